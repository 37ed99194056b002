package rotation_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestReleaseOfOneAccountHasResult(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.AsPair, oraclesim.Switches{})
	for _, side := range []string{"current", "standby"} {
		release := map[string]any{"action": "release", "account": side}
		mounttest.Must(t, m.Sim.Pod().SetSwitches(oraclesim.Switches{}))
		mounttest.AssertFields(t, side, m.Put("reconcile/gl", release).Data, map[string]any{"no_result": nil})
		mounttest.Must(t, m.Sim.Pod().SetSwitches(oraclesim.Switches{Firewall: oraclesim.FirewallText}))
		mounttest.AssertFields(t, side+", blocked", m.Put("reconcile/gl", release).Data, map[string]any{"no_result": true})
	}
}

func TestReleaseOfPodSaysIfItSentNoLogin(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		release := func(want string, logins int) {
			t.Helper()
			before := m.Logins()
			warnings := strings.Join(m.Put("release", fields{"server_url": m.Sim.URL()}).Warnings, "\n")
			if sent := m.Logins() - before; sent != logins || !strings.HasPrefix(warnings, want) || strings.Contains(warnings, "\n") {
				t.Errorf("the release has sent %d logins and warns %q, want %d and only %q", sent, warnings, logins, want)
			}
		}
		release("no login was sent", 0)

		m.ChangePassword("Other-Horse-3")
		m.Put("check/gl", nil)
		nextWindow := mounttest.FormatTime(time.Now().Add(time.Hour))
		release("no login was accepted for gl", 1)
		release("no login was accepted for gl", 1)
		release("no login was sent for gl: operator_login_budget is used up: try again after "+nextWindow, 0)
	})
}

func TestReleaseSaysIfItSentNoToken(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddSigner(nil)
		m.Patch("integrations/gl", fields{"signer": "fin"})
		m.Patch("integrations/gl", fields{"password": nil})
		mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusUnauthorized}))
		mounttest.AssertFields(t, "a check", m.Put("check/gl", nil).Data, fields{"reason": "token_refused", "release_refused": nil})

		pod := fields{"server_url": m.Sim.URL()}
		for range 2 {
			m.Put("release", pod)
		}
		mounttest.AssertFields(t, "two releases", m.Read("status/gl"), fields{"release_refused": true})

		m.Sim.Pod().ClearFaults()
		for path, data := range map[string]fields{"release": pod, "reconcile/gl": {"action": "release"}} {
			warnings := strings.Join(m.Put(path, data).Warnings, " ")
			if !strings.HasPrefix(warnings, "no login was sent") || !strings.Contains(warnings, "count_reset=true") {
				t.Errorf("%s warns %q, want that no login was sent, and count_reset", path, warnings)
			}
		}

		m.Put("release", mounttest.Merge(pod, fields{"count_reset": true}))
		mounttest.AssertFields(t, "a reset", m.Read("status/gl"), fields{"state": "ok", "release_refused": nil})
	})
}
