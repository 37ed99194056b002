package byhand_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// wantKept asserts that the application gets in with the password from before, and that the command has waited for unlock_delay.
func (f *fixture) wantKept() {
	f.T.Helper()
	f.wantWaited(time.Hour)
	f.wantServed()
	f.wantFailedLogins(0)
	if f.cached != mounttest.Password {
		f.T.Error("the application has got another password")
	}
}

func TestKeepRepairsWithoutAPassword(t *testing.T) {
	t.Parallel()
	for repair, shut := range map[string]func(*fixture) error{
		"UNLOCK":   func(f *fixture) error { return f.pod.Lock(user) },
		"ACTIVATE": func(f *fixture) error { return f.pod.Disable(user) },
	} {
		for _, kind := range []string{"", "fusion", "identity_domain"} {
			for when, delay := range map[string]time.Duration{"before a check": 0, "after a check": time.Hour, "after days": 50 * time.Hour} {
				runTest(t, repair+" "+kind+" "+when, func(f *fixture) {
					f.Patch("policies/default", fields{"check_period": "1h"})
					if kind != "" {
						f.Put("directories/idm", f.DirectoryKinds()[kind])
						f.Patch("integrations/gl", fields{"directory": "idm"})
					}
					set := f.Read("status/gl")["password_set_time"]
					mounttest.Must(f.T, shut(f))
					f.Advance(delay)
					f.pod.ResetLogs()

					f.wantExit(0, "yes skip "+repair+" keep yes wait")

					f.wantKept()
					mounttest.AssertFields(f.T, "the status", f.Read("status/gl"), fields{"state": "ok", "password_set_time": set})
				})
			}
		}
	}
}

func TestKeepIsReachedAfterADetour(t *testing.T) {
	t.Parallel()
	for name, script := range map[string]string{
		"an empty password":      "yes wait UNLOCK done NOTHING keep yes wait",
		"a colleague enables it": "yes wait COLLEAGUE-ENABLES keep wait UNLOCK keep yes wait",
		"still locked":           "yes wait keep no UNLOCK done wait",
	} {
		runTest(t, name, func(f *fixture) {
			f.lock(true)
			f.wantExit(0, script)
			f.wantKept()
		})
	}
}

func TestKeepWaitsAfterAnUnlockThatOnlyTheDirectoryHasShown(t *testing.T) {
	t.Parallel()
	runTest(t, "", func(f *fixture) {
		f.lock(true)
		mounttest.Must(f.T, f.pod.Unlock(user))
		f.Check()

		f.wantExit(0, "yes skip keep no wait")
		f.wantKept()
	})
}

func TestKeepEnablesNoPasswordThatHasEnded(t *testing.T) {
	t.Parallel()
	runTest(t, "without a directory", func(f *fixture) {
		mounttest.Must(f.T, f.pod.SetPassword(user, fresh))
		f.lock(false)

		f.wantExit(0, "yes wait UNLOCK keep yes wait change skip done"+twice+"today no")
		f.wantServed()
		f.wantFailedLogins(1)
	})

	for name, end := range map[string]func(*fixture) error{
		"replaced": func(f *fixture) error { return f.pod.SetPassword(user, "Other-Horse-5") },
		"expired":  func(f *fixture) error { return f.pod.Expire(user) },
	} {
		runTest(t, name, func(f *fixture) {
			f.addDomain(nil)
			f.Advance(time.Hour)
			mounttest.Must(f.T, end(f))
			f.lock(false)

			f.wantExit(0, "yes wait keep change skip SET UNLOCK done"+twice+"today yes wait")
			f.wantServed()
			f.wantFailedLogins(0)
		})
	}
}
