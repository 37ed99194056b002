package account_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// A policy without rules for new passwords is not the same as no policy: it replaces the rules that were read earlier.
func TestPasswordRulesOfUnrestrictedPolicyAreEmpty(t *testing.T) {
	t.Parallel()
	if got := account.PasswordRules(accounttest.Counted(0)); got == nil || *got != (oracle.PasswordRules{}) {
		t.Errorf("with a policy: got %+v, want empty rules", got)
	}
	if got := account.PasswordRules(accounttest.Uncounted(oracle.Yes)); got != nil {
		t.Errorf("without a policy: got %+v, want nil", got)
	}
}
