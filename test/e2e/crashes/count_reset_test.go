//go:build e2e

package crashes_test

import (
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// resetCount acts as an operator whom the status asks to reset Oracle's count of failed logins, because the kills have lost too many.
// It returns the account whose count it has reset. It sets no password, because that would hide one that the engine has lost.
func (l *load) resetCount(r e2etest.Rotating, status e2etest.Answer) (account string) {
	// An operator whose own logins were lost too has to wait for the end of this window. The test cannot wait for the usual hour.
	_, _ = l.try("write", "policies/default", e2etest.Fields{"operator_login_window": "1m"}) // a failure is repeated at the next look

	account = "current"
	user := status.Text("username")
	if strings.Contains(status.Text("action"), "account=standby") {
		account = "standby"
		user = r.Users[1-slices.Index(r.Users, user)]
	}

	if err := r.ResetCount(l.pod.Pod(), user); err != nil {
		l.t.Errorf("reset the count of %s: %v", user, err)
	}
	return account
}
