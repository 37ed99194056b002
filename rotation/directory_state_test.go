package rotation_test

import (
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestDirectoryStates(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		kind    string
		arrange func(*mounttest.Mount, *oraclesim.Pod)
		want    map[string]any
		says    string
	}{
		"ok":           {"fusion", func(*mounttest.Mount, *oraclesim.Pod) {}, map[string]any{"state": "ok"}, ""},
		"ok, a domain": {"identity_domain", func(*mounttest.Mount, *oraclesim.Pod) {}, map[string]any{"state": "ok"}, ""},
		"held": {"fusion", func(m *mounttest.Mount, p *oraclesim.Pod) {
			mounttest.Must(m.T, p.SetPassword(mounttest.AdminUser, "Another-Horse-7"))
			m.Check()
		}, map[string]any{"state": "held"}, "directories/d"},
		"held, a domain": {"identity_domain", func(m *mounttest.Mount, p *oraclesim.Pod) {
			mounttest.Must(m.T, p.Domain.SetClientSecret(mounttest.ClientID, "Another-Horse-7"))
			p.Domain.RevokeTokens()
			m.Check()
		}, map[string]any{"state": "held"}, "directories/d"},
		"rejected": {"fusion", func(m *mounttest.Mount, p *oraclesim.Pod) {
			mounttest.Must(m.T, p.SetPassword(mounttest.AdminUser, "Another-Horse-7"))
			m.Check()
			m.SkipTime(25 * time.Hour)
		}, map[string]any{"state": "rejected"}, ""},
		"forbidden": {"fusion", func(m *mounttest.Mount, p *oraclesim.Pod) {
			mounttest.Must(m.T, p.SetIdentityAdmin(mounttest.AdminUser, false))
			m.Check()
		}, map[string]any{"state": "forbidden"}, "Use REST Service - Identity Integration"},
		"forbidden, a domain": {"identity_domain", func(m *mounttest.Mount, p *oraclesim.Pod) {
			mounttest.Must(m.T, p.Domain.RemoveClient(mounttest.ClientID))
			mounttest.Must(m.T, p.Domain.AddClient(oraclesim.Client{ID: mounttest.ClientID, Secret: mounttest.ClientKey, Rights: []oraclesim.Right{}}))
			m.Check()
		}, map[string]any{"state": "forbidden"}, "User Administrator"},
		"unreachable": {"identity_domain", func(m *mounttest.Mount, p *oraclesim.Pod) {
			mounttest.Must(m.T, p.SetDomainDown(true))
			m.Check()
		}, map[string]any{"state": "unreachable"}, "ca_cert"},
		"unchecked": {"fusion", func(m *mounttest.Mount, _ *oraclesim.Pod) {
			m.Patch("directories/d", map[string]any{"password": "Another-Horse-7", "verify_connection": false})
		}, map[string]any{"state": "unchecked", "last_success_time": nil}, ""},
	}

	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewDomainMount(t, oraclesim.Switches{})
			m.Put("directories/d", m.DirectoryKinds()[tt.kind])
			m.Write(map[string]any{"directory": "d"})
			verified := m.Read("directories/d")["last_success_time"]
			tt.arrange(m, m.Sim.Pod())
			got := m.Read("directories/d")
			mounttest.AssertFields(t, name, got, tt.want)
			if text := mounttest.AdviceOf(got); !strings.Contains(text, tt.says) || strings.Contains(text, mounttest.AdminSecret) {
				t.Errorf("its message is %q, not %q", text, tt.says)
			}
			if held := got["held_since"] != nil; held != (tt.want["state"] == "held") {
				t.Errorf("held_since is %v", got["held_since"])
			}
			if _, stated := tt.want["last_success_time"]; !stated && got["last_success_time"] == nil || verified == nil {
				t.Errorf("it forgot its last success: %v", got)
			}
			if state := m.Check()["state"]; state != "ok" {
				t.Errorf("the integration that it serves is %v", state)
			}
			got = m.Read("directories/d")
			m.Restart()
			if after := m.Read("directories/d"); !cmp.Equal(got, after) {
				t.Errorf("after a restart:\n%s", cmp.Diff(got, after))
			}
			row := maps.Clone(m.Read("report")["directories"].([]any)[0].(map[string]any))
			delete(got, "name")
			if row["name"] != "d" {
				t.Errorf("report shows %v", row)
			}
			delete(row, "name")

			if _, shown := row["failures"]; shown != (got["state"] == "unreachable") {
				t.Errorf("the report has the failures %v in the state %s, want them only while unreachable", row["failures"], got["state"])
			}
			delete(row, "failures")
			if !cmp.Equal(got, row) {
				t.Errorf("report shows another:\n%s", cmp.Diff(got, row))
			}
		})
	}
}

func TestDirectoryHasItsOwnLoginBudget(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Put("directories/d", m.FusionFields(nil))
	m.Write(map[string]any{"directory": "d"})
	pod := m.Sim.Pod()
	mounttest.Must(t, pod.SetPassword(mounttest.AdminUser, "Another-Horse-7"))
	pod.ResetLogs()
	for range 10 {
		m.Check()
		m.SkipTime(25 * time.Hour)
	}
	if n := len(pod.Logins(mounttest.AdminUser)); n != 2 {
		t.Errorf("in ten days of checks the directory's user was refused %d times", n)
	}

	if n := len(pod.Logins(mounttest.User)); n != 10 {
		t.Errorf("the integration logged in %d times", n)
	}
	mounttest.AssertFields(t, "after ten days", m.Read("directories/d"), map[string]any{"state": "held"})

	m.Patch("directories/d", map[string]any{"password": "Another-Horse-7"})
	mounttest.AssertFields(t, "with the right password", m.Read("directories/d"), map[string]any{"state": "ok"})
}
