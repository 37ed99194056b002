package rotation_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Two crashes between a login's charge and its result use up the engine's budget, and the status must say so. Only an identity domain
// can show that Oracle counted neither login.
func TestTwoCrashesDuringLoginsAreReported(t *testing.T) {
	t.Parallel()
	each(t, map[string]mounttest.RotationMode{"no directory": none, "fusion": fusion, "domain": domain}, func(t *testing.T, directory mounttest.RotationMode) {
		runCheck(t, directory, func(t *testing.T, f *fixture) {
			crash := func() {
				f.before(mounttest.CallLogin, func() { f.storage.SetHook(mounttest.Fail) })
				f.Refused(500, logical.UpdateOperation, "check/gl", nil)
				f.Stop()
				f.storage.SetHook(nil)
				f.Restart()
			}
			f.must(f.pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 503, Domain: true}))
			crash()
			f.Advance(time.Hour)
			crash()
			wantStatus(f.Mount, "while the second login may be running", fields{"state": "ok"})
			f.Advance(time.Minute)
			wantStatus(f.Mount, "after its deadline", fields{"state": "unreachable", "reason": "login_unanswered"})
			if action := fmt.Sprint(f.Read("status/gl")["action"]); action != "vault write oracle-financials/reconcile/gl action=release" {
				t.Errorf("the action is %s", action)
			}

			f.pod.ClearFaults()
			f.enableSweep()
			f.Advance(3 * time.Hour)
			if state := f.Read("status/gl")["state"]; (state == "ok") != (directory == domain) {
				t.Errorf("three hours later the state is %s", state)
			}
			mounttest.AssertFields(t, "after a forced check", f.forceCheck(), fields{"state": "ok"})
		})
	})
}

// A password that was written during the lock may be tried once, but not while the API still refuses logins after the unlock.
func TestPasswordWrittenDuringLockWaitsForUnlockDelay(t *testing.T) {
	t.Parallel()
	runCheck(t, domain, func(_ *testing.T, f *fixture) {
		f.changePassword()
		f.Check()
		f.lock()
		f.enableSweep()
		f.Advance(2 * time.Hour)
		f.Patch("integrations/gl", fields{"password": "Another-Horse-4", "verify_connection": false})
		f.Advance(2 * time.Hour)
		wantStatus(f.Mount, "during the lock", fields{"state": "locked"})

		f.must(f.pod.Unlock(mounttest.User))
		f.Advance(59 * time.Minute)
		wantStatus(f.Mount, "after the unlock", fields{"state": "rejected", "reason": "unlocked_waiting"})
		f.AssertLogins(1)

		f.Advance(2 * time.Hour)
		wantStatus(f.Mount, "after unlock_delay", fields{"state": "ok", "refused_logins": 0})
	})
}

// The login that is due after an unlock must not be retried in a tight loop.
func TestOutageAfterUnlockIsRetriedWithBackoff(t *testing.T) {
	t.Parallel()
	faults := map[string]oraclesim.Fault{"503": mounttest.Unavailable, "no connection": {Kind: oraclesim.FaultDrop}}
	each(t, faults, func(t *testing.T, fault oraclesim.Fault) {
		runCheck(t, domain, func(t *testing.T, f *fixture) {
			f.Put("policies/default", fields{"check_period": "1h"})
			f.lock()
			f.Check()
			f.must(f.pod.Unlock(mounttest.User))
			f.must(f.pod.Inject(fault))
			before := f.Client.Count(mounttest.CallLogin)
			f.enableSweep()
			f.Advance(10 * time.Hour)

			// One login, six retries after 1 to 32 minutes, and then hourly checks, whose number depends on the time of day.
			if n := f.Client.Count(mounttest.CallLogin) - before; n < 13 || n > 15 {
				t.Errorf("%d attempts in ten hours, want 13 to 15", n)
			}

			f.pod.ClearFaults()
			f.Advance(2 * time.Hour)
			wantStatus(f.Mount, "after the outage", fields{"state": "ok"})
		})
	})
}
