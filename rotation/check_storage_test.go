package rotation_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// delay returns a hook that waits before it applies an operation.
func delay(d time.Duration) mounttest.Hook {
	return func(op *mounttest.Op) error {
		time.Sleep(d)
		return op.Do()
	}
}

// A Vault node that is no longer active cannot write. It must not contact Oracle either.
func TestNoRequestWithoutPriorWrite(t *testing.T) {
	t.Parallel()
	each(t, map[string]mounttest.RotationMode{"no directory": none, "fusion": fusion, "domain": domain}, func(t *testing.T, directory mounttest.RotationMode) {
		runCheck(t, directory, func(t *testing.T, f *fixture) {
			f.storage.SetHook(mounttest.FailPuts("ledger/"))
			f.Refused(500, logical.UpdateOperation, "check/gl", nil)
			if requests := f.pod.Requests(); len(requests) != 0 {
				t.Errorf("the check sent %v", requests)
			}
		})
	})
}

// A check stores its charge, the login's outcome and its record. It starts with a fourth write only if the mount has made none lately.
func TestCheckSkipsFirstWriteAfterRecentWrite(t *testing.T) {
	t.Parallel()
	type test struct {
		age    time.Duration
		writes int32
	}
	each(t, map[string]test{"recent": {5 * time.Second, 3}, "old": {5*time.Second + 1, 4}}, func(t *testing.T, tt test) {
		runCheck(t, domain, func(t *testing.T, f *fixture) {
			f.Put("policies/other", fields{"check_period": "1h"})
			f.Advance(tt.age)

			var writes atomic.Int32
			f.storage.SetHook(func(op *mounttest.Op) error {
				if op.IsWrite() {
					writes.Add(1)
				}
				return op.Do()
			})
			f.Check()

			if got := writes.Load(); got != tt.writes {
				t.Errorf("got %d writes, want %d", got, tt.writes)
			}
		})
	})
}

// A node that is deposed just after a write may look one user up. It sends no login, and nothing at all once a write has failed.
func TestDeposedNodeStopsAtFirstFailedWrite(t *testing.T) {
	t.Parallel()
	runCheck(t, domain, func(t *testing.T, f *fixture) {
		f.Put("policies/other", fields{"check_period": "1h"})
		f.storage.SetHook(mounttest.FailPuts(""))

		f.Refused(500, logical.UpdateOperation, "check/gl", nil)
		f.AssertLogins(0)

		f.pod.ResetLogs()
		f.Refused(500, logical.UpdateOperation, "check/gl", nil)
		if requests := f.pod.Requests(); len(requests) != 0 {
			t.Errorf("the second check sent %v, want nothing", requests)
		}
	})
}

// A rotation stores its progress just before the login that verifies the new password. If that write is at most five seconds old, it
// proves that the node is active, and the lookup needs no write of its own.
func TestRecentWriteProvesNodeIsActive(t *testing.T) {
	t.Parallel()
	each(t, map[string]time.Duration{"recent": 5 * time.Second, "old": 5*time.Second + 1}, func(t *testing.T, age time.Duration) {
		runCheck(t, domain, func(t *testing.T, f *fixture) {
			var deposed atomic.Bool
			f.storage.SetHook(func(op *mounttest.Op) error {
				changed := !f.pod.HasPassword(mounttest.User, mounttest.Password)
				if changed && op.Is(mounttest.Get, "ledger/") && deposed.CompareAndSwap(false, true) {
					time.Sleep(age)
					f.pod.ResetLogs()
				}
				if deposed.Load() && op.IsWrite() {
					return mounttest.ErrStorage
				}
				return op.Do()
			})

			_, _ = f.Do(logical.UpdateOperation, "rotate/gl", nil)
			if requests := f.pod.Requests(); !deposed.Load() || (len(requests) > 0) != (age <= 5*time.Second) {
				t.Errorf("the rotation sent %v", requests)
			}
			f.AssertLogins(0)
		})
	})
}

func TestRefusalIsKeptIfSecondLookupFails(t *testing.T) {
	t.Parallel()
	each(t, map[string]mounttest.Hook{
		"directory unreadable": mounttest.On(mounttest.Get, "directory/", mounttest.Fail),
		"answer not stored":    mounttest.On(mounttest.Put, "ledger/", (&mounttest.FailNth{N: 2}).Hook), // the first write settles the login
	}, func(t *testing.T, hook mounttest.Hook) {
		runCheck(t, domain, func(t *testing.T, f *fixture) {
			f.FailLogins(mounttest.User, 2)
			f.before(mounttest.CallLogin, func() {
				f.changePassword()
				f.storage.SetHook(hook)
			})
			status := f.CheckAndAssert("after the check", fields{"state": "rejected"})
			f.assertCharges(mounttest.User, lockout.ChargeRefused)

			events := f.Events()
			mounttest.AssertFields(t, "the last event", events[len(events)-1], fields{"reason": status["reason"]})
		})
	})
}

func TestLockIsObeyedIfDirectoryHealthIsNotStored(t *testing.T) {
	t.Parallel()
	each(t, map[string]time.Duration{"fails at once": 0, "hangs first": 40 * time.Second}, func(t *testing.T, wait time.Duration) {
		runCheck(t, domain, func(t *testing.T, f *fixture) {
			// Only a change of the directory's health is stored.
			f.must(f.pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 503, Domain: true}))
			f.Check()
			f.pod.ClearFaults()
			f.pod.Domain.RevokeTokens()
			f.pod.ResetLogs()
			f.lock()
			f.storage.SetHook(mounttest.On(mounttest.Put, "health/", func(*mounttest.Op) error {
				time.Sleep(wait)
				return mounttest.ErrStorage
			}))

			f.CheckAndAssert("after the check", fields{"state": "locked"})
			f.AssertLogins(0)
			f.assertErrorsLogged(1)
		})
	})
}
