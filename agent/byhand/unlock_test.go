package byhand_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// untilWait has the answers up to the wait after an unlock.
const untilWait = "yes wait SET UNLOCK done" + twice + "today yes "

// lock locks the user, lets a check find that, and forgets the failed logins so far.
func (f *fixture) lock(domain bool) {
	if domain {
		f.addDomain(nil)
	}
	mounttest.Must(f.T, f.pod.Lock(user))
	f.Advance(6 * time.Minute)
	f.pod.ResetLogs()
}

func (f *fixture) wantWaited(want time.Duration) {
	f.T.Helper()
	if (f.waited - want).Abs() > time.Second {
		f.T.Errorf("the last wait took %v, want %v", f.waited, want)
	}
}

func TestChangeWaitsAfterUnlockAndVerifies(t *testing.T) {
	t.Parallel()
	for name, script := range map[string]string{
		"new password":     untilWait + "wait",
		"stored password":  "yes wait UNLOCK done" + stored + "today yes wait",
		"only a test":      "yes wait UNLOCK quit test yes wait",
		"skipped at first": untilWait + "skip wait wait",
	} {
		for _, domain := range []bool{false, true} {
			runTest(t, fmt.Sprint(name, domain), func(f *fixture) {
				f.lock(domain)
				f.wantExit(0, script)
				f.wantWaited(time.Hour)
				f.wantServed()
				f.wantFailedLogins(0)
			})
		}
	}
}

func TestUnlockThatStatusReportsCausesWait(t *testing.T) {
	t.Parallel()
	runTest(t, "the directory shows the lock", func(f *fixture) {
		f.lock(true)
		f.wantExit(0, "yes wait SET done"+twice+"today no UNLOCK done wait")
		f.wantServed()
		f.wantFailedLogins(0)
	})

	runTest(t, "the directory has shown the unlock", func(f *fixture) {
		f.lock(true)
		mounttest.Must(f.T, f.pod.Unlock(user))
		f.Check()
		f.Advance(20 * time.Minute)

		f.wantExit(0, "yes skip done"+stored+"today no wait")
		f.wantWaited(40 * time.Minute)
		f.wantServed()
		f.wantFailedLogins(0)
	})
}

func TestPersonsAnswerDecidesTheWaitAfterARefusedRelease(t *testing.T) {
	t.Parallel()
	refuseRelease := func(f *fixture) {
		f.Check()
		f.Put("reconcile/gl", map[string]any{"action": "release"})
		mounttest.AssertFields(f.T, "after the release", f.Read("status/gl"), map[string]any{"reason": "unlocked_waiting"})
		f.pod.ResetLogs()
	}

	runTest(t, "no unlock", func(f *fixture) {
		f.ChangePassword("Somebody-Elses-1")
		refuseRelease(f)

		f.wantExit(0, "yes skip SET done"+twice+"today no")

		f.wantServed()
		f.wantFailedLogins(0)
	})

	runTest(t, "an unlock", func(f *fixture) {
		f.lock(false)
		refuseRelease(f)

		f.wantExit(0, untilWait+"wait")

		f.wantWaited(time.Hour)
		f.wantServed()
		f.wantFailedLogins(0)
	})
}

func TestLockDuringChangeIsRepaired(t *testing.T) {
	t.Parallel()
	for _, domain := range []bool{false, true} {
		runTest(t, fmt.Sprint(domain), func(f *fixture) {
			if domain {
				f.addDomain(nil)
			}
			f.wantExit(0, "yes wait SET LOCK done"+twice+"UNLOCK retry today yes wait")
			f.wantServed()
			if !f.shows("stop that application before you unlock") {
				f.T.Error("the refusal does not say to stop the application that has locked the user")
			}
		})
	}
}

func TestLaterRunAsksAboutUnlockAfterEarlierRefusal(t *testing.T) {
	t.Parallel()
	runTest(t, "", func(f *fixture) {
		f.wantExit(2, "yes wait SET LOCK done"+twice)
		f.wantExit(0, "yes skip UNLOCK done"+twice+"today yes wait yes")
		f.wantServed()
		f.wantFailedLogins(1)
	})
}

func TestLaterRunContinuesWait(t *testing.T) {
	t.Parallel()
	for _, domain := range []bool{false, true} {
		runTest(t, fmt.Sprint("during the wait", domain), func(f *fixture) {
			f.lock(domain)
			f.wantExit(2, untilWait)
			f.pass(18 * time.Minute) // two more have passed after the run

			f.wantExit(0, "wait yes")
			f.wantWaited(40 * time.Minute)
			f.wantServed()
			f.wantFailedLogins(0)
		})

		runTest(t, fmt.Sprint("after the wait", domain), func(f *fixture) {
			f.lock(domain)
			f.wantExit(2, untilWait)
			f.pass(3 * time.Hour)

			f.wantExit(0, "yes")
			f.wantServed()
			f.wantFailedLogins(0)
		})
	}

	runTest(t, "begun by an earlier version", func(f *fixture) {
		f.Patch("integrations/gl", fields{
			"disabled":     true,
			"paused_until": clock.Stamp(time.Now().Add(10 * time.Minute)),
			"pause_reason": "somebody has unlocked the user, and has to run change-password again then",
		})
		f.wantExit(0, "wait yes")
		f.wantWaited(10 * time.Minute)
		f.wantServed()
	})
}

func TestPauseEndsSoonAfterAbandonedWait(t *testing.T) {
	t.Parallel()
	runTest(t, "", func(f *fixture) {
		f.lock(false)
		f.wantExit(2, untilWait)

		f.pass(58*time.Minute + 10*time.Second) // two more have passed after the run
		if f.Read("status/gl")["paused_until"] == nil {
			f.T.Error("the pause does not outlast the wait")
		}
		f.pass(time.Minute)
		if until := f.Read("status/gl")["paused_until"]; until != nil {
			f.T.Errorf("the pause lasts until %v, so nobody is told to continue", until)
		}
	})
}

func TestSkippedWaitSendsNoLogin(t *testing.T) {
	t.Parallel()
	runTest(t, "", func(f *fixture) {
		f.lock(false)
		f.wantExit(2, untilWait+"skip quit")
		f.wantFailedLogins(0)
	})
}

func TestLaterRunDoesNotRepeatRefusedLogin(t *testing.T) {
	t.Parallel()
	const typo = "yes wait SET UNLOCK done Horse-3 Horse-3 today yes "
	for name, script := range map[string]string{"by the command": typo + "wait", "by a check": typo} {
		runTest(t, name, func(f *fixture) {
			f.lock(false)
			f.wantExit(2, script)
			if script == typo {
				f.pass(time.Hour)
			}
			f.wantFailedLogins(1)

			f.wantExit(2, "no quit")
			f.wantFailedLogins(1)
		})
	}
}

func TestUnlockResetsCountOfFailedLogins(t *testing.T) {
	t.Parallel()
	runTest(t, "", func(f *fixture) {
		mounttest.Must(f.T, f.pod.SetPassword(user, "Other-Horse-5"))
		f.Advance(72 * time.Hour)
		for i := range 2 { // now four logins in a row have failed
			f.Refused(400, logical.PatchOperation, "integrations/gl", fields{"password": fmt.Sprint("typo", i)})
		}
		f.Advance(72 * time.Hour)
		f.lock(false)

		f.wantExit(0, untilWait+"wait")
		f.wantServed()
	})
}

func TestWaitEndsWithoutLoginAfterColleaguesChange(t *testing.T) {
	t.Parallel()
	runTest(t, "", func(f *fixture) {
		f.lock(false)
		f.wantExit(3, untilWait+"COLLEAGUE-ENABLES wait")
	})
}

func TestRefusedPasswordExemptsOnlyTheProxy(t *testing.T) {
	t.Parallel()
	for _, refused := range []bool{false, true} {
		runTest(t, fmt.Sprint(refused), func(f *fixture) {
			if refused {
				f.lock(false)
			}

			f.change("no")
			if exempt := f.shows("reads Vault each minute"); exempt == refused {
				f.T.Errorf("exempts applications that obey ttl: %t, want %t", exempt, !refused)
			}
		})
	}
}
