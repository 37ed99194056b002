package rotation_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestDirectoryServesOnlyAllowedUsersAndHosts(t *testing.T) {
	t.Parallel()
	elsewhere := func(m *mounttest.Mount) map[string]any {
		return map[string]any{"server_url": mounttest.Alias(m.Sim.URL())}
	}
	sends := func(fields map[string]any) func(*mounttest.Mount) map[string]any {
		return func(*mounttest.Mount) map[string]any { return fields }
	}

	tests := map[string]struct {
		directory map[string]any
		send      func(*mounttest.Mount) map[string]any
		code      usererror.Code // empty if the write succeeds
		says      string         // part of the error, to distinguish causes with the same code
	}{
		"a user by a glob":       {nil, sends(nil), "", ""},
		"a user by another case": {map[string]any{"allowed_usernames": "api_gl"}, sends(nil), "", ""},
		"a user of another case": {nil, sends(map[string]any{"username": "api_gl"}), "", ""},
		"a user not named": {
			nil, sends(map[string]any{"username": "CFO", "password": "Victim-Horse-1"}),
			usererror.NotPermitted, "allowed_usernames",
		},
		"a glob anchored at the end": {map[string]any{"allowed_usernames": "API"}, sends(nil), usererror.NotPermitted, "allowed_usernames"},
		"a glob of a part":           {map[string]any{"allowed_usernames": "PI_*"}, sends(nil), usererror.NotPermitted, "allowed_usernames"},
		"its own user": {
			map[string]any{"allowed_usernames": "*"},
			sends(map[string]any{"username": mounttest.AdminUser, "password": mounttest.AdminSecret}),
			usererror.NotPermitted, "own user",
		},
		"its own user, another case": {
			map[string]any{"allowed_usernames": mounttest.AdminUser},
			sends(map[string]any{"username": strings.ToLower(mounttest.AdminUser), "password": mounttest.AdminSecret}),
			usererror.NotPermitted, "own user",
		},
		"another host":      {nil, elsewhere, usererror.NotPermitted, "host"},
		"no such directory": {nil, sends(map[string]any{"directory": mounttest.Canary}), usererror.MissingReference, "directory"},
	}

	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewDomainMount(t, oraclesim.Switches{})
			for kind, fields := range m.DirectoryKinds() {
				if strings.Contains(tt.says, "own user") && kind == "identity_domain" {
					continue // a domain logs in as a client, not as a user
				}
				m.Put("directories/d-"+kind, mounttest.Merge(fields, tt.directory))
				before := m.Stored()
				m.Sim.Pod().ResetLogs()

				send := mounttest.Merge(m.Fields(map[string]any{"directory": "d-" + kind}), tt.send(m))
				if tt.code == "" {
					m.Put("integrations/gl", send)
					mounttest.AssertFields(t, kind, m.Read("status/gl"), map[string]any{"state": "ok"})
					if m.Read("status/gl")["directory_view"] == nil || m.Read("integrations/gl")["directory"] != "d-"+kind {
						t.Errorf("%s: it was not asked", kind)
					}
					m.Delete("integrations/gl")
					continue
				}

				for _, more := range []map[string]any{nil, {"verify_connection": false}} {
					text := m.RefusedAs(tt.code, logical.UpdateOperation, "integrations/gl", mounttest.Merge(send, more), tt.says)
					if strings.Contains(text, mounttest.Canary) {
						t.Errorf("%s: it repeats a value: %q", kind, text)
					}
				}

				if after := m.Stored(); !cmp.Equal(before, after) || len(m.Sim.Pod().Requests()) != 0 {
					t.Errorf("%s: after %d requests storage changed:\n%s", kind, len(m.Sim.Pod().Requests()), cmp.Diff(before, after))
				}
			}
		})
	}
}

func TestRemovingDirectoryFromIntegrationClearsItsView(t *testing.T) {
	t.Parallel()
	for name, empty := range map[string]any{"null": nil, "empty": ""} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewDomainMount(t, oraclesim.Switches{})
			m.Put("directories/d", m.DomainFields(nil))
			m.Write(map[string]any{"directory": "d"})
			mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
			mounttest.AssertFields(t, "locked", m.Check(), map[string]any{"state": "locked"})

			m.Sim.Pod().ResetLogs()
			m.Patch("integrations/gl", map[string]any{"directory": empty})
			status := m.Read("status/gl")
			mounttest.AssertFields(t, "without it", status, map[string]any{
				"state": "unchecked", "directory_view": nil,
				"attempts_left": nil, "foreign_failed_logins": nil, "password_set_source": "assumed",
			})
			if source := status["rules"].(map[string]any)["source"]; source != "policy" || m.Read("integrations/gl")["directory"] != nil {
				t.Errorf("the rules come from %v", source)
			}
			if n := len(m.Sim.Pod().Requests()); n != 0 {
				t.Errorf("taking it off made %d requests", n)
			}
		})
	}
}

func TestForeignFailuresAreClearedWhenDirectoryChanges(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Put("directories/domain", m.DomainFields(nil))
	m.Put("directories/fusion", m.FusionFields(nil))
	m.Write(map[string]any{"directory": "domain"})

	for _, next := range []any{"fusion", nil} {
		m.Patch("integrations/gl", map[string]any{"directory": "domain"})
		m.FailLogins(mounttest.User, 2)
		mounttest.AssertFields(t, "over the domain", m.Check(), map[string]any{"state": "ok", "severity": "warning", "foreign_failed_logins": 2})
		m.Patch("integrations/gl", map[string]any{"directory": next})
		mounttest.AssertFields(t, "without it",
			m.Read("status/gl"), map[string]any{"state": "ok", "severity": "ok", "reason": "logged_in", "foreign_failed_logins": nil})
	}
}

func TestWithdrawnPermissionStopsLookUps(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"fusion", "identity_domain"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewDomainMount(t, oraclesim.Switches{})
			m.Put("directories/d", m.DirectoryKinds()[kind])
			m.Write(map[string]any{"directory": "d"})

			answer := m.Patch("directories/d", map[string]any{"allowed_usernames": "INT_*", "force": true})
			if text := strings.Join(answer.Warnings, " "); !strings.Contains(text, "no longer serves gl") {
				t.Errorf("the write warns %q", text)
			}

			observed := m.Read("status/gl")["directory_view"]
			mounttest.Must(t, m.Sim.Pod().Disable(mounttest.User))
			m.Sim.Pod().ResetLogs()

			status := m.Check()
			if n := m.CountRequests(lookUps); n != 0 {
				t.Errorf("%d look-ups of a user who is not permitted", n)
			}
			mounttest.AssertFields(t, "a refused login", status, map[string]any{"state": "rejected", "reason": "login_refused", "confidence": "confirmed"})
			if text := mounttest.AdviceOf(status); !strings.Contains(text, "allowed_usernames") {
				t.Errorf("the message is %q", text)
			}
			if view := status["directory_view"]; view != nil && !cmp.Equal(view, observed) {
				t.Errorf("the directory was not asked and status shows %v", view)
			}

			m.RefusedAs(usererror.NotPermitted, logical.PatchOperation, "integrations/gl", map[string]any{"timeout": 5}, "allowed_usernames")

			m.Patch("directories/d", map[string]any{"allowed_usernames": "API_*"})
			mounttest.AssertFields(t, "permitted again", m.Check(), map[string]any{"state": "disabled", "reason": "inactive"})
		})
	}
}

func TestSwitchingDirectoryDiscardsPreviousView(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Put("directories/domain", m.DomainFields(nil))
	m.Put("directories/fusion", m.FusionFields(nil))
	m.Write(map[string]any{"directory": "domain"})
	mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
	mounttest.AssertFields(t, "over the domain", m.Check(), map[string]any{"state": "locked"})

	m.Patch("integrations/gl", map[string]any{"directory": "fusion"})
	mounttest.AssertFields(t, "switched", m.Read("status/gl"), map[string]any{"state": "unchecked", "attempts_left": nil})

	status := m.Check()
	mounttest.AssertFields(t, "over fusion", status, map[string]any{"state": "rejected", "reason": "login_refused", "attempts_left": nil})
	if view := status["directory_view"].(map[string]any); view["locked"] != nil || view["active"] != true {
		t.Errorf("fusion is reported to have said %v", view)
	}

	mounttest.Must(t, m.Sim.Pod().Unlock(mounttest.User))
	m.Patch("integrations/gl", map[string]any{"directory": "domain"})
	if status := m.Check(); status["state"] == "locked" || status["directory_view"].(map[string]any)["locked"] != false {
		t.Errorf("back at the domain status answered %v", status)
	}
}

// A directory with the same name and another ID, as after a restore of storage, counts as a different directory.
func TestDirectoryWithNewIDDiscardsPreviousView(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Put("directories/d", m.DomainFields(nil))
	m.Write(map[string]any{"directory": "d"})
	mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
	mounttest.AssertFields(t, "before", m.Check(), map[string]any{"state": "locked"})

	renamed := regexp.MustCompile(`"id":"[^"]*"`).ReplaceAllString(m.Stored()["directory/d"], `"id":"another"`)
	mounttest.Must(t, m.Storage.Put(t.Context(), &logical.StorageEntry{Key: "directory/d", Value: []byte(renamed)}))
	m.Restart()
	mounttest.AssertFields(t, "with the new ID", m.Read("status/gl"), map[string]any{"state": "unchecked", "directory_view": nil})
	mounttest.AssertFields(t, "its health with the new ID", m.Read("directories/d"), map[string]any{"state": "unchecked", "last_success_time": nil})
	mounttest.AssertFields(t, "asked", m.Check(), map[string]any{"state": "locked"})
}

func TestDirectoryChangeReportsAffectedIntegrations(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Put("directories/d", m.DomainFields(nil))

	for i := range 12 {
		name := fmt.Sprintf("API_%d", i)
		mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: name, Password: mounttest.Password}))
		m.Put(fmt.Sprintf("integrations/i%02d", i),
			m.Fields(map[string]any{"username": name, "directory": "d", "verify_connection": false}))
	}

	revision := m.Read("report")["revision"]
	answer := m.Patch("directories/d", map[string]any{"allowed_server_hosts": "elsewhere.oraclecloud.com", "force": true})
	if text := strings.Join(answer.Warnings, " "); !strings.Contains(text, "i00, i01") || !strings.Contains(text, "and 2 more") {
		t.Errorf("the write warns %q", text)
	}
	if n := len(m.ReadSince(revision)["integrations"].([]any)); n != 12 {
		t.Errorf("report names %d integrations as changed", n)
	}
}

func TestNewDirectoryIsAskedByTheWrite(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Put("directories/domain", m.DomainFields(nil))
	m.Write()
	mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
	m.Sim.Pod().ResetLogs()
	answer := m.Patch("integrations/gl", map[string]any{"directory": "domain"})
	mounttest.AssertFields(t, "the write", answer.Data, map[string]any{"state": "locked"})
	m.AssertLogins(0)
}
