package e2etest

import (
	"time"

	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// AnswerLimit is the time within which the engine promises to answer every request, whatever Oracle does.
const AnswerLimit = 45 * time.Second

// WaitLimit bounds every wait whose length is no promise of the product.
const WaitLimit = vaultdev.WaitLimit
