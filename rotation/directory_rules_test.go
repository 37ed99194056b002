package rotation_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestNoLoginWhenOneMoreFailureWouldLock(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "domain")
	m.FailLogins(mounttest.User, 4)
	m.Sim.Pod().ResetLogs()

	for what, ask := range map[string]func() []string{
		"check": func() []string { return m.Put("check/gl", nil).Warnings },
		"force": func() []string {
			return m.Put("check/gl", map[string]any{"force": true}).Warnings
		},
		"release": func() []string {
			return m.Put("reconcile/gl", map[string]any{"action": "release"}).Warnings
		},
		"write": func() []string {
			return []string{m.RefusedAs(usererror.LoginHeld, logical.PatchOperation, "integrations/gl", map[string]any{"password": "Second-Horse-9"})}
		},
	} {
		text := strings.Join(ask(), " ")
		if !strings.Contains(text, "one more failed login locks the account") ||
			!strings.Contains(text, "no login was sent") {
			t.Errorf("%s is told %q", what, text)
		}
	}

	if n := len(m.Sim.Pod().Logins(mounttest.User)); n != 0 {
		t.Errorf("%d logins were spent though one more refusal would lock", n)
	}
}

func TestPasswordAgeComesFromDirectory(t *testing.T) {
	t.Parallel()
	for age, want := range map[int]map[string]any{
		75: {"state": "ok", "severity": "ok"},
		77: {"state": "expiring", "severity": "warning", "reason": "password_expiring"},
		91: {"state": "expired", "severity": "critical", "reason": "password_expired"},
	} {
		t.Run(fmt.Sprint(age), func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "")
			mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: "API_OLD", Password: mounttest.Password, PasswordSet: time.Now().AddDate(0, 0, -age)}))
			m.Write(map[string]any{"username": "API_OLD", "directory": "domain", "verify_connection": false, "replace_user": true})

			status := m.Check()
			mounttest.AssertFields(t, "status", status, want)
			if age < 90 {
				mounttest.AssertFields(t, "its age", status, map[string]any{"password_set_source": "directory", "days_until_expiry": 89 - age})
			}

			m.Sim.Pod().ResetLogs()
			m.Patch("integrations/gl", map[string]any{"timeout": 7})
			if n := len(m.Sim.Pod().Requests()); n != 0 {
				t.Errorf("a write of something else made %d requests", n)
			}
		})
	}
}
