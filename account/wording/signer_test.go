package wording_test

import (
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestMessageOfRefusedSignerKeepsTheDomainsResponse(t *testing.T) {
	t.Parallel()
	const detail = "HTTP 400: invalid_grant: The assertion is invalid, has expired, or was not issued by a partner that this domain trusts"
	for _, refusal := range []oracle.TokenRefusal{oracle.ClientRefused, oracle.AssertionRefused, oracle.ScopeRefused, oracle.OtherRefusal} {
		signer := account.Signer{
			Keys:   []account.SigningKey{{Alias: "one", Phase: account.KeyCurrent, NotAfter: accounttest.Start.Add(365 * account.Day)}},
			Health: account.SignerHealth{State: account.SignerRefused, Refusal: refusal, Detail: detail, TestedUsername: "API_GL"},
		}

		message := wording.SignerAdvice("erp", "fin", signer, accounttest.Start).Message

		if !strings.Contains(message, detail) || accounttest.Words(message) > accounttest.MaxWords {
			t.Errorf("%s: got %q, want a short message with the response", refusal, message)
		}
	}
}
