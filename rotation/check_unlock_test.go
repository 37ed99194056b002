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
			scheduled := m.Read("status/gl")["next_check_time"].(string)
			mounttest.Must(t, tt.do(m.Sim.Pod()))
			m.Check()
			mounttest.Must(t, tt.undo(m.Sim.Pod()))

			before := time.Now()
			status := m.Check()
			after := time.Now()

			mounttest.AssertFields(t, what, status, map[string]any{"state": "rejected", "reason": "unlocked_waiting", "held": true})
			if text := status["action"].(string); !strings.Contains(text, "status/gl") {
				t.Errorf("the action is %q, want a read of the status, because a check would send no login", text)
			}

			// The hold lasts for unlock_delay. The hourly check is due sooner, and keeps its time because it can ask the directory.
			assertTimeBetween(t, status, "held_until", before.Add(time.Hour), after.Add(time.Hour))
			mounttest.AssertExactFields(t, status, map[string]any{"next_check_time": scheduled})

			m.SkipTime(50 * time.Minute)
			mounttest.AssertFields(t, "soon after", m.Check(), map[string]any{"state": "rejected", "reason": "unlocked_waiting"})
			if n := len(m.Sim.Pod().Logins(mounttest.User)); n != 0 {
				t.Errorf("%d logins before unlock_delay was over", n)
			}

			// That check did not prolong the hold. A check that is scheduled for later is brought forward to the hold's end.
			m.Patch("policies/default", map[string]any{"check_period": "24h"})
			status = m.Read("status/gl")
			assertTimeBetween(t, status, "held_until", before.Add(10*time.Minute), after.Add(10*time.Minute))
			mounttest.AssertExactFields(t, status, map[string]any{"next_check_time": status["held_until"]})

			m.SkipTime(11 * time.Minute)
			mounttest.AssertFields(t, "after unlock_delay", m.Check(), map[string]any{"state": "ok", "held": false, "reason": "logged_in"})
			if n := len(m.Sim.Pod().Logins(mounttest.User)); n != 1 {
				t.Errorf("the recovery cost %d logins", n)
			}
		})
	}
}

// assertTimeBetween checks that a time of the status, which shows whole seconds, is neither before earliest nor after latest.
func assertTimeBetween(t *testing.T, status map[string]any, field string, earliest, latest time.Time) {
	t.Helper()
	got, err := time.Parse(time.RFC3339, fmt.Sprint(status[field]))
	if err != nil {
		t.Fatalf("%s = %v, want a time", field, status[field])
	}

	if got.Before(earliest.Truncate(time.Second)) || got.After(latest) {
		t.Errorf("%s = %v, want between %v and %v", field, got, earliest.UTC(), latest.UTC())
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
