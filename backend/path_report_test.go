package backend_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestSweepTimesAreOldOnlyWhileWorkWaits(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		wantTimes := func(what string, want time.Time) {
			m.T.Helper()
			sweep, _ := m.Read("report")["sweep"].(map[string]any)
			mounttest.AssertFields(m.T, what, sweep, map[string]any{"last_started_time": clock.Stamp(want), "last_finished_time": clock.Stamp(want)})
		}

		m.Put("config", map[string]any{"disable_automated_sweep": true})
		wantTimes("before any sweep", time.Now())
		m.Advance(30 * time.Second)
		lastIdle := time.Now()
		wantTimes("with nothing due", lastIdle)

		m.Advance(25 * time.Hour)
		wantTimes("with a check that nobody starts", lastIdle)
	})
}

func TestWorkingSignerResendsNoStatus(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddSigner(nil)
		m.Patch("integrations/gl", map[string]any{"signer": "fin", "password_set_time": "2026-11-30"})
		m.Put("signers/fin/rotate", nil) // the next key is tested every hour
		m.Read("token/gl")
		m.Advance(time.Minute) // the first read is stored

		resent := 0
		for range 24 {
			revision := m.Read("report")["revision"]
			m.Advance(time.Hour)
			m.Read("token/gl")
			resent += len(m.ReadSince(revision)["integrations"].([]any))
		}

		if resent != 1 {
			t.Errorf("the status was sent %d times in a day, want once for its check", resent)
		}

		revision := m.Read("report")["revision"]
		m.Patch("signers/fin", map[string]any{"disabled": true})
		if got := mounttest.ReportNames(m.ReadSince(revision)); got != "gl" {
			t.Errorf("after the signer was disabled, the report has the changes of %q, want gl", got)
		}
	})
}

func TestUnblockedRotationIsNotLate(t *testing.T) {
	t.Parallel()
	for _, automated := range []bool{true, false} {
		mounttest.InFakeTime(t, oraclesim.Switches{LockDuration: 7 * account.Day, NoAPILockLag: true}, func(m *mounttest.Mount) {
			m.AddDirectories("domain")
			m.Put("policies/default", map[string]any{"check_period": "1h", "rotation_period": "1d", "unlock_delay": 0})
			mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
			m.Advance(2 * account.Day)
			mounttest.Must(t, m.Sim.Pod().Unlock(mounttest.User))

			// A scheduled check unblocks the rotation, or else a requested one, after which the rotation waits for the agent's sweep.
			if automated {
				for m.Read("status/gl")["state"] != "ok" {
					m.Advance(20 * time.Second)
				}
			} else {
				m.Put("config", map[string]any{"disable_automated_sweep": true})
				m.Put("reconcile/gl", map[string]any{"action": "release"})
			}

			health, _ := m.Read("report")["sweep"].(map[string]any)
			if lag, _ := health["lag_seconds"].(int64); health["due"] != 1 || lag > 60 {
				t.Errorf("automated: %t; got the sweep %v, want the rotation due for at most a minute", automated, health)
			}
		})
	}
}
