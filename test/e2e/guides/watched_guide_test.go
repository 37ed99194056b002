//go:build e2e

package guides_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// The guide's commands work with the shipped policies, and only its last one sends a login.
func TestGuideForWatchedUsers(t *testing.T) {
	t.Parallel()
	r := newReader(t, vaultdev.StartDev)
	r.install()
	r.handOutPolicies()
	users := []string{"INT_BANK", "INT_VENDOR", "INT_PAYROLL"}
	for _, name := range users {
		e2etest.MustDo(t, r.oracle.Pod().AddUser(oraclesim.User{Name: name, Password: r.password}))
	}
	watching, storing := cut(t, r.steps("docs/watched-users.md"), "Store the password later")

	r.wantIn(r.follow(watching), "2 done.")
	for _, name := range users {
		if n := e2etest.Logins(r.oracle, name); n > 0 {
			t.Errorf("got %d logins of %s, want none", n, name)
		}
	}

	r.follow(storing)
	r.as(installer).Read("status/payroll").Has(e2etest.Fields{"reason": "logged_in", "auto_rotate": false})
}
