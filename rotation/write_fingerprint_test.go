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

const knownRefused = "Oracle rejected this password before"

func TestRefusedPasswordIsNotSentAgain(t *testing.T) {
	t.Parallel()
	wrong := map[string]any{"password": "Wrong-Horse-9"}
	tests := map[string]func(*mounttest.Mount) string{
		"another create": func(m *mounttest.Mount) string {
			return m.RefusedAs(usererror.LoginHeld, logical.UpdateOperation, "integrations/gl", m.Fields(wrong))
		},
		"another name": func(m *mounttest.Mount) string {
			return m.RefusedAs(usererror.LoginHeld, logical.UpdateOperation, "integrations/other", m.Fields(wrong))
		},
		"another case": func(m *mounttest.Mount) string {
			return m.RefusedAs(usererror.LoginHeld, logical.UpdateOperation, "integrations/gl",
				m.Fields(wrong, map[string]any{"username": strings.ToLower(mounttest.User)}))
		},
		"another process": func(m *mounttest.Mount) string {
			m.Restart()
			return m.RefusedAs(usererror.LoginHeld, logical.UpdateOperation, "integrations/gl", m.Fields(wrong))
		},
		"with a directory": func(m *mounttest.Mount) string {
			return m.RefusedAs(usererror.LoginHeld, logical.UpdateOperation, "integrations/gl", m.Fields(wrong, map[string]any{"directory": "domain"}))
		},
		"the connector's field name": func(m *mounttest.Mount) string {
			fields := m.Fields()
			delete(fields, "password")
			return m.RefusedAs(usererror.LoginHeld, logical.UpdateOperation, "integrations/gl",
				mounttest.Merge(fields, map[string]any{"oracle-financials-password": "Wrong-Horse-9"}))
		},
		"after a delete": func(m *mounttest.Mount) string {
			m.Delete("integrations/gl")
			return m.RefusedAs(usererror.LoginHeld, logical.UpdateOperation, "integrations/gl", m.Fields(wrong))
		},
		"within the hour": func(m *mounttest.Mount) string {
			m.SkipTime(59 * time.Minute)
			return m.RefusedAs(usererror.LoginHeld, logical.UpdateOperation, "integrations/gl", m.Fields(wrong))
		},
	}

	for name, again := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "")
			m.RefusedAs(usererror.LoginRefused, logical.UpdateOperation, "integrations/gl", m.Fields(wrong))

			text := again(m)
			if !strings.Contains(text, knownRefused) || strings.Contains(text, "Wrong-Horse-9") {
				t.Errorf("it says %q", text)
			}
			if n := len(m.Sim.Pod().Logins(mounttest.User)); n != 1 {
				t.Errorf("%d logins were spent", n)
			}
		})
	}
}

func TestRepeatedPatchWithRefusedPasswordSpendsOneLogin(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	m.Sim.Pod().ResetLogs()
	for range 3 {
		m.Refused(400, logical.PatchOperation, "integrations/gl", map[string]any{"password": "Wrong-Horse-9"})
	}
	if n := len(m.Sim.Pod().Logins(mounttest.User)); n != 1 {
		t.Errorf("%d logins were spent", n)
	}

	mounttest.AssertFields(t, "the stored one", m.Read("creds/gl"), map[string]any{"password": mounttest.Password, "credential_version": 1})

	// A password that was refused in a check is remembered too.
	mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Second-Horse-9"))
	m.Put("check/gl", map[string]any{"force": true})
	m.Delete("integrations/gl")

	if text := m.RefusedAs(usererror.LoginHeld, logical.UpdateOperation, "integrations/gl", m.Fields()); !strings.Contains(text, knownRefused) {
		t.Errorf("it says %q", text)
	}
}

func TestRefusedPasswordCanBeRetriedLater(t *testing.T) {
	t.Parallel()
	tests := map[string]func(*mounttest.Mount){
		"the window is over": func(m *mounttest.Mount) { m.SkipTime(61 * time.Minute) },
		"an accepted login":  func(m *mounttest.Mount) { m.Put("check/gl", map[string]any{"force": true}) },
		"an unlock that the directory shows": func(m *mounttest.Mount) {
			m.Patch("integrations/gl", map[string]any{"directory": "domain"})
			mounttest.Must(m.T, m.Sim.Pod().Lock(mounttest.User))
			m.CheckAndAssert("locked", map[string]any{"state": "locked"})
			mounttest.Must(m.T, m.Sim.Pod().Unlock(mounttest.User))
			m.Check()
		},
	}

	for name, arrange := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewDirectoryMount(t, oraclesim.Switches{NoAPILockLag: true}, "")
			m.Write()
			m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", map[string]any{"password": "Second-Horse-9"})
			arrange(m)
			mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Second-Horse-9"))
			m.Patch("integrations/gl", map[string]any{"password": "Second-Horse-9"})
			mounttest.AssertFields(t, name, m.Read("status/gl"), map[string]any{"state": "ok", "credential_version": 2, "refused_logins": 0})
		})
	}
}

func TestRefusedPasswordIsHeldForWholeLoginWindow(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Put("policies/default", map[string]any{"operator_login_window": "3h"})
	m.Write()
	m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", map[string]any{"password": "Second-Horse-9"})
	m.SkipTime(2 * time.Hour)
	text := m.RefusedAs(usererror.LoginHeld, logical.PatchOperation, "integrations/gl",
		map[string]any{"password": "Second-Horse-9"})
	if !strings.Contains(text, knownRefused) {
		t.Errorf("after two of three hours it says %q", text)
	}
}

func TestRefusedPasswordStoredUnverifiedIsNotTried(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Write()
	m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", map[string]any{"password": "Wrong-Horse-9"})

	m.Sim.Pod().ResetLogs()
	answer := m.Patch("integrations/gl", map[string]any{"password": "Wrong-Horse-9", "verify_connection": false})
	if text := strings.Join(answer.Warnings, " "); !strings.Contains(text, knownRefused) || !strings.Contains(text, "action=release") {
		t.Errorf("it warns %q", text)
	}
	mounttest.AssertFields(t, "stored", m.Read("creds/gl"), map[string]any{"password": "Wrong-Horse-9", "credential_version": 2})

	for range 3 {
		m.CheckAndAssert("held", map[string]any{"state": "rejected", "password_refused": true, "held": true, "refused_logins": 1})
		m.SkipTime(10 * time.Minute)
	}
	if n := len(m.Sim.Pod().Logins(mounttest.User)); n != 0 {
		t.Errorf("%d logins tried it by themselves", n)
	}

	events := m.ConsistentEvents("held")
	mounttest.AssertFields(t, "the last event", events[len(events)-1], map[string]any{"kind": "write", "to_state": "rejected"})

	// A different password is tried, on the budget of the operator who wrote it.
	mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Second-Horse-9"))
	answer = m.Patch("integrations/gl", map[string]any{"password": "Second-Horse-9", "verify_connection": false})
	if text := strings.Join(answer.Warnings, " "); strings.Contains(text, knownRefused) {
		t.Errorf("another password is told %q", text)
	}

	mounttest.AssertFields(t, "before its check", m.Read("status/gl"), map[string]any{"state": "unchecked"})

	m.ConsistentEvents("before its check")
	mounttest.AssertFields(t, "another", m.Check(), map[string]any{"state": "ok"})
}

func TestFingerprintsRevealNothing(t *testing.T) {
	t.Parallel()
	prints := func() (*mounttest.Mount, []string) {
		m := mounttest.NewMount(t, mounttest.SomeUsers(2)...)
		for _, name := range []string{"API_0", "API_1"} {
			m.RefusedAs(usererror.LoginRefused, logical.UpdateOperation, "integrations/gl",
				m.Fields(map[string]any{"username": name, "password": "Wrong-Horse-9"}))
		}
		return m, m.RejectedFingerprints()
	}

	m, first := prints()
	_, second := prints()
	all := append(first, second...)
	for i, print := range all {
		for _, other := range all[i+1:] {
			if print == other || print == "" {
				t.Errorf("the same password of two users, or on two mounts, shows: %v", all)
			}
		}
	}

	if len(all) != 4 {
		t.Fatalf("%d fingerprints were kept", len(all))
	}

	key := m.Stored()["fingerprint_key"]
	if key == "" {
		t.Fatal("there is no key")
	}

	m.Write(map[string]any{"username": "API_0", "verify_connection": false, "replace_user": true})
	for _, path := range []string{"status/gl", "history/gl", "report", "integrations/gl", "creds/gl", "config", "info"} {
		if text := fmt.Sprint(m.Read(path)); strings.Contains(text, key) || strings.Contains(text, all[0]) {
			t.Errorf("%s shows the key or a fingerprint: %s", path, text)
		}
	}

	special := m.Backend.SpecialPaths().SealWrapStorage
	if !strings.Contains(fmt.Sprint(special), "fingerprint_key") ||
		!strings.Contains(fmt.Sprint(special), "directory/") {
		t.Errorf("sealed are %v", special)
	}
}

func TestNoLoginWithoutFingerprintKey(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "domain")
	m.Sim.Pod().ResetLogs()
	m.WrapStorage(mounttest.On(mounttest.Get, "fingerprint_key", mounttest.Fail))
	m.Refused(500, logical.PatchOperation, "integrations/gl", map[string]any{"password": "Second-Horse-9"})
	m.Refused(500, logical.UpdateOperation, "check/gl", nil)
	m.Refused(500, logical.PatchOperation, "directories/domain", map[string]any{"client_secret": "Second-Horse-9"})
	if n := len(m.Sim.Pod().Requests()); n != 0 {
		t.Errorf("%d requests were made", n)
	}
	if m.Read("creds/gl")["password"] != mounttest.Password {
		t.Error("creds must be served all the same")
	}
}
