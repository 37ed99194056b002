package backend_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestRefusedWriteIncludesDirectoryDiagnosis(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		arrange func(*oraclesim.Pod) error
		says    string
		logins  int
	}{
		"locked":   {func(p *oraclesim.Pod) error { return p.Lock(mounttest.User) }, "sent, because the directory shows that the account is locked", 0},
		"disabled": {func(p *oraclesim.Pod) error { return p.Disable(mounttest.User) }, "The directory shows that the account is not active", 1},
		"must change": {
			func(p *oraclesim.Pod) error { return p.SetMustChange(mounttest.User, true) },
			"The directory shows that the password must be changed first", 1,
		},
		"expired": {func(p *oraclesim.Pod) error { return p.Expire(mounttest.User) }, "The directory shows that the password has expired", 1},
		"wrong": {
			func(p *oraclesim.Pod) error { return p.SetPassword(mounttest.User, "Second-Horse-9") },
			"The directory shows no other problem, so the password is probably wrong", 1,
		},
		"unknown": {func(p *oraclesim.Pod) error { return p.RemoveUser(mounttest.User) }, "The directory does not know this user", 0},
	}

	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "")
			mounttest.Must(t, tt.arrange(m.Sim.Pod()))

			text := m.Refused(400, logical.UpdateOperation, "integrations/gl", m.Fields(map[string]any{"directory": "domain"}))
			if !strings.Contains(text, tt.says) || !strings.Contains(text, "nothing was stored") {
				t.Errorf("it says %q, not %q", text, tt.says)
			}
			m.Refused(404, logical.ReadOperation, "integrations/gl", nil)
			m.AssertLogins(tt.logins)
		})
	}
}

func TestNewDirectoryThatLacksUserIsWarnedOf(t *testing.T) {
	t.Parallel()
	for _, known := range []bool{true, false} {
		m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "")
		m.Write()
		if !known {
			mounttest.Must(t, m.Sim.Pod().RemoveUser(mounttest.User))
		}

		warnings := strings.Join(m.Patch("integrations/gl", map[string]any{"directory": "domain"}).Warnings, "\n")
		if strings.Contains(warnings, "another pod") == known {
			t.Errorf("the directory knows the user: %t, but the write warns %q", known, warnings)
		}
	}
}

// An integration may have the same user that a directory logs in as. Both then use one login ledger.
func TestIntegrationSharesLedgerWithDirectoryUser(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Put("directories/domain", m.DomainFields(map[string]any{"allowed_usernames": "VAULT_*"}))
	m.Put("directories/fusion", m.FusionFields(nil))
	m.Write(map[string]any{"username": mounttest.AdminUser, "password": mounttest.AdminSecret, "directory": "domain"})
	mounttest.Must(t, m.Sim.Pod().Lock(mounttest.AdminUser))
	m.CheckAndAssert("locked", map[string]any{"state": "locked"})
	m.Delete("directories/fusion")
	mounttest.AssertFields(t, "with the other directory gone", m.Read("status/gl"), map[string]any{"state": "locked"})
	m.Restart()
	mounttest.AssertFields(t, "after a restart", m.Read("status/gl"), map[string]any{"state": "locked"})
}

func TestIntegrationAndDirectoryShareLoginBudget(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Put("directories/fusion", m.FusionFields(nil))
	m.Write(map[string]any{"username": mounttest.AdminUser, "password": mounttest.AdminSecret})
	for _, wrong := range []string{"Wrong-Horse-1", "Wrong-Horse-2"} {
		m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "directories/fusion", map[string]any{"password": wrong})
	}

	m.Sim.Pod().ResetLogs()
	text := m.RefusedAs(usererror.LoginHeld, logical.PatchOperation, "integrations/gl", map[string]any{"password": "Wrong-Horse-3"}, "operator_login_budget")
	if len(m.Sim.Pod().Logins(mounttest.AdminUser)) != 0 {
		t.Errorf("it says %q", text)
	}
	mounttest.AssertFields(t, "the stored one is good", m.Read("directories/fusion"), map[string]any{"state": "ok"})
	mounttest.AssertFields(t, "both count", m.Read("status/gl"), map[string]any{"held": false, "refused_logins": 2})

	for _, path := range []string{"directories/fusion", "integrations/gl"} {
		m.Delete(path)
	}
	m.RefusedAs(usererror.LoginHeld, logical.UpdateOperation, "directories/fusion", m.FusionFields(nil), "operator_login_budget")
}

// Its login ledger is deleted too, because it holds no failed login. The audit keeps its events, and the age of its client secret.
func TestDeletedDirectoryLeavesNoEntries(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	for kind, fields := range m.DirectoryKinds() {
		m.Put("directories/"+kind, fields)
		m.Delete("directories/" + kind)
	}
	for key := range m.Stored() {
		if key != "config" && key != "fingerprint_key" && !strings.HasPrefix(key, "audit/") && !strings.HasPrefix(key, "former_password/") {
			t.Errorf("left in storage: %s", key)
		}
	}
}

// The result of a lookup is dropped if the directory was changed, deleted or replaced in the meantime.
func TestStaleDirectoryHealthIsNotStored(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*mounttest.Mount){
		"another secret": func(m *mounttest.Mount) {
			m.Patch("directories/d", map[string]any{"client_secret": "Second-Horse-9", "verify_connection": false})
		},
		"deleted": func(m *mounttest.Mount) { m.Delete("directories/d") },
		"deleted and created": func(m *mounttest.Mount) {
			m.Delete("directories/d")
			m.Put("directories/d", m.DomainFields(nil))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewDomainMount(t, oraclesim.Switches{})
			m.Put("directories/d", m.DomainFields(nil))
			store := backend.StoreOf(m.Backend)
			seen, _, _, err := store.LoadDirectory(t.Context(), "d")
			mounttest.Must(t, err)
			change(m)
			before, shown := m.Stored(), m.Read("report")["directories"]
			look := oracle.LookupResult{Answer: oracle.Answer{Outcome: oracle.NoConnection}}
			mounttest.Must(t, store.SaveHealth(t.Context(), seen, look, time.Now()))

			if after := m.Stored(); !cmp.Equal(before, after) {
				t.Errorf("storage changed:\n%s", cmp.Diff(before, after))
			}
			if after := m.Read("report")["directories"]; !cmp.Equal(shown, after) {
				t.Errorf("report changed:\n%s", cmp.Diff(shown, after))
			}
		})
	}
}

func TestRejectedDirectoryNamesTheEndOfPasswordLogins(t *testing.T) {
	t.Parallel()
	for endDate, want := range map[string]bool{"2020-03-31": true, "2099-03-31": false} {
		m := mounttest.NewDomainMount(t, oraclesim.Switches{})
		m.Put("config", map[string]any{"password_end_date": endDate})
		m.Put("directories/d", m.FusionFields(map[string]any{"password": "Wrong-Horse-1", "verify_connection": false}))
		m.Write(map[string]any{"directory": "d", "password": "Wrong-Horse-2", "verify_connection": false})
		m.Check()

		status := m.Read("directories/d")

		message, _ := status["message"].(string)
		if got := strings.Contains(message, "delete it"); got != want {
			t.Errorf("with the end on %s, advising the deletion is %t, want %t, in: %s", endDate, got, want, message)
		}
		if advice := mounttest.AdviceOf(status); strings.Contains(advice, "identity_domain") != want {
			t.Errorf("with the end on %s, naming the other type is %t, want %t, in: %s", endDate, !want, want, advice)
		}
	}
}
