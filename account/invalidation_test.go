package account_test

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

func TestNoCommandForNameThatVaultMisreads(t *testing.T) {
	t.Parallel()
	for name, offered := range map[string]bool{"API GL": true, "gl@example.com": true, "@svc.gl": false, "Feed, GL": false, "-": false} {
		target := account.PasswordResetTarget{FormerUser: account.FormerUser{Username: name}, Integration: account.Integration{Name: "gl"}}
		if message := target.PlanReset(time.Time{}).Message; strings.Contains(message, "forget_former_users=") != offered {
			t.Errorf("%s: %s", name, message)
		}
	}
}
