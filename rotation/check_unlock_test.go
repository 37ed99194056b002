package rotation_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Tests of how many logins the recovery from a lock or a deactivation costs, and when they are sent.

func TestLoginAfterUnlockWaitsForDelay(t *testing.T) {
	t.Parallel()
	for what, tt := range map[string]struct {
		directory string
		do, undo  func(*oraclesim.Pod) error
	}{
		"unlocked": {
			"domain", func(p *oraclesim.Pod) error { return p.Lock(mounttest.User) },
			func(p *oraclesim.Pod) error { return p.Unlock(mounttest.User) },
		},
		"activated": {
			"fusion", func(p *oraclesim.Pod) error { return p.Disable(mounttest.User) },
			func(p *oraclesim.Pod) error { return p.Enable(mounttest.User) },
		},
	} {
		t.Run(what, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, tt.directory)
			mounttest.Must(t, tt.do(m.Sim.Pod()))
			m.Check()
			mounttest.Must(t, tt.undo(m.Sim.Pod()))

			status := m.Check()
			mounttest.AssertFields(t, what, status, map[string]any{"state": "rejected", "reason": "unlocked_waiting", "held": true})
			if text := status["action"].(string); !strings.Contains(text, "check/gl") {
				t.Errorf("it says %q", text)
			}
			if status["held_until"] != status["next_check_time"] && status["held_until"] == nil {
				t.Errorf("the next check is at %v, the hold ends at %v", status["next_check_time"], status["held_until"])
			}

			m.SkipTime(50 * time.Minute)
			mounttest.AssertFields(t, "soon after", m.Check(), map[string]any{"state": "rejected", "reason": "unlocked_waiting"})
			if n := len(m.Sim.Pod().Logins(mounttest.User)); n != 0 {
				t.Errorf("%d logins before unlock_delay was over", n)
			}

			m.SkipTime(11 * time.Minute)
			mounttest.AssertFields(t, "after unlock_delay", m.Check(), map[string]any{"state": "ok", "held": false, "reason": "logged_in"})
			if n := len(m.Sim.Pod().Logins(mounttest.User)); n != 1 {
				t.Errorf("the recovery cost %d logins", n)
			}
		})
	}
}

func TestUnlockDelayComesFromPolicy(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDirectoryMount(t, oraclesim.Switches{NoAPILockLag: true}, "domain")
	if got := m.Read("policies/default")["unlock_delay"]; got != int64(3600) {
		t.Errorf("by default it is %v", got)
	}

	m.Put("policies/now", map[string]any{"unlock_delay": 0})
	m.Put("policies/later", map[string]any{"unlock_delay": "2h"})
	m.Patch("integrations/gl", map[string]any{"policy": "later"})
	mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
	m.Check()
	mounttest.Must(t, m.Sim.Pod().Unlock(mounttest.User))
	m.Check()
	m.SkipTime(time.Hour + time.Minute)
	mounttest.AssertFields(t, "with two hours", m.Check(), map[string]any{"state": "rejected", "reason": "unlocked_waiting"})

	m.Patch("integrations/gl", map[string]any{"policy": "now"})
	mounttest.AssertFields(t, "with none", m.Check(), map[string]any{"state": "ok"})

	m.Patch("policies/later", map[string]any{"unlock_delay": nil})
	if got := m.Read("policies/later")["unlock_delay"]; got != int64(3600) {
		t.Errorf("null gave %v", got)
	}
	for _, wrong := range []any{-1, "x", "40000d"} {
		m.RefusedAs(usererror.Invalid, logical.UpdateOperation, "policies/p", map[string]any{"unlock_delay": wrong}, "unlock_delay")
	}
}

// A release logs in at once. If that is refused because Oracle's API lags, checks do not try again.
func TestReleaseDuringLockLagSpendsOneLogin(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "domain")
	mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
	m.Check()
	mounttest.Must(t, m.Sim.Pod().Unlock(mounttest.User))
	m.Check()

	status := m.Put("reconcile/gl", map[string]any{"action": "release"}).Data
	mounttest.AssertFields(t, "released too early", status, map[string]any{"state": "rejected", "held": true, "refused_logins": 1})

	for range 3 {
		m.Check()
	}
	if n := len(m.Sim.Pod().Logins(mounttest.User)); n != 1 {
		t.Errorf("%d logins", n)
	}

	m.SkipTime(2 * time.Hour)
	mounttest.AssertFields(t, "released again", m.Put("reconcile/gl", map[string]any{"action": "release"}).Data,
		map[string]any{"state": "ok", "refused_logins": 0})
}

func TestReactivationGrantsNoExtraLogins(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "fusion")
	pod := m.Sim.Pod()
	mounttest.Must(t, pod.SetPassword(mounttest.User, "Second-Horse-9"))
	m.Check()
	mounttest.Must(t, pod.Disable(mounttest.User))
	m.Check()
	mounttest.Must(t, pod.Enable(mounttest.User))
	m.Check()
	m.SkipTime(61 * time.Minute)

	for range 4 {
		m.Check()
		mounttest.Must(t, pod.Disable(mounttest.User))
		m.Check()
		mounttest.Must(t, pod.Enable(mounttest.User))
		m.SkipTime(26 * time.Hour)
	}

	if n := len(pod.Logins(mounttest.User)); n != 2 {
		t.Errorf("by itself the engine caused %d failed logins", n)
	}
	mounttest.AssertFields(t, "its budget spent", m.Check(), map[string]any{"state": "rejected", "held": true, "held_until": nil})
}
