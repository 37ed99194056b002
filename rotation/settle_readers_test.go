package rotation_test

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// These tests are about what applications and operators get while it is unknown whether Oracle has set a rotation's password.

// inRotationMode calls test with an integration whose sweep is running.
func inRotationMode(t *testing.T, mode mounttest.RotationMode, switches oraclesim.Switches, test func(*fixture)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, mode, switches)
		f.configure()
		f.Advance(time.Minute)
		test(f)
	})
}

// readAndLogIn reads the password as a plain application does, and logs in if it gets one. It returns the status of the step that ended.
func (f *fixture) readAndLogIn() int {
	answer, err := f.Do(logical.ReadOperation, "creds/gl", nil)
	if err != nil {
		status, _ := f.StatusOf(logical.ReadOperation, "connector/gl", nil)
		return status
	}
	if f.OracleAccepts(answer.Data) {
		return http.StatusOK
	}
	return http.StatusUnauthorized
}

func TestReaderGetsNoReplacedPassword(t *testing.T) {
	t.Parallel()
	for _, mode := range []mounttest.RotationMode{domain, fusion, self, pair} {
		inRotationMode(t, mode, oraclesim.Switches{}, func(f *fixture) {
			f.failChanges(oraclesim.Fault{Kind: oraclesim.FaultLostReply, Count: 2})
			f.must(f.pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultReset, User: f.user, Path: "/fscmRestApi", Count: 1}))
			go func() { _, _ = f.Do(write, "rotate/gl", nil) }()

			statuses := map[int]int{}
			for range 100 {
				f.Advance(time.Second)
				statuses[f.readAndLogIn()]++
			}

			if unavailable := statuses[http.StatusServiceUnavailable] > 0; statuses[http.StatusUnauthorized] > 0 || unavailable == isPair(mode) {
				f.t.Errorf("%s: got the statuses %v, want no 401, and 503 only for a single account", mode, statuses)
			}
			if got := f.readAndLogIn(); got != http.StatusOK {
				f.t.Errorf("%s: got %d in the end, want 200", mode, got)
			}
		})
	}
}

func TestReaderWaitsForAnOrdinaryRotation(t *testing.T) {
	t.Parallel()
	inRotationMode(t, domain, oraclesim.Switches{}, func(f *fixture) {
		f.ReadWith("creds/gl", fields{"watch": true}) // so the rotation gives two seconds' notice
		go func() { _, _ = f.Do(write, "rotate/gl", nil) }()
		f.Advance(time.Second)

		mounttest.AssertFields(f.t, "with watch", f.ReadWith("creds/gl", fields{"watch": true}), fields{"password_state": "rotating"})
		mounttest.AssertFields(f.t, "without watch", f.Read("creds/gl"), fields{"credential_version": 2})
	})
}

// The answer to the change is lost, the user is locked and unlocked, and an operator releases it at once.
func TestReleaseAfterAnUnlockFindsTheNewPassword(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		lags bool
		wait time.Duration
	}{
		"the pod accepts logins at once":   {},
		"the pod refuses them for an hour": {lags: true, wait: 62 * time.Minute},
	} {
		inRotationMode(t, domain, oraclesim.Switches{NoAPILockLag: !tc.lags, LockDuration: 24 * time.Hour}, func(f *fixture) {
			f.failChanges(oraclesim.Fault{Kind: oraclesim.FaultLostReply, Count: 1})
			f.Put("rotate/gl", nil)
			f.must(f.pod.Lock(f.user))
			f.Advance(5 * time.Minute)
			f.must(f.pod.Unlock(f.user))
			f.Advance(2 * time.Minute)

			f.Put("reconcile/gl", fields{"action": "release"})
			f.Advance(tc.wait)

			mounttest.AssertFields(f.t, name, f.Read("status/gl"), fields{"state": "ok", "rotation_phase": "idle", "credential_version": 2})
		})
	}
}
