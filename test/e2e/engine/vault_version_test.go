//go:build e2e

package engine_test

import (
	"fmt"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// needsMinor skips the test on a Vault older than 1.minor, which lacks the feature what. No other code here checks Vault's version.
func needsMinor(t *testing.T, minor int, what string) {
	t.Helper()
	version, err := vaultdev.Version(t.Context())
	e2etest.MustDo(t, err)
	var major, is int
	_, err = fmt.Sscanf(version, "%d.%d.", &major, &is)
	e2etest.MustDo(t, err)
	if major == 1 && is < minor {
		t.Skipf("Vault has it since 1.%d: %s", minor, what)
	}
}
