package byhand_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

func (f *fixture) addDomain(more fields) {
	f.Ok(logical.UpdateOperation, "directories/idm", f.DomainFields(nil))
	f.Ok(logical.PatchOperation, "integrations/gl", mounttest.Merge(fields{"directory": "idm"}, more))
}

func TestChangeCausesNoFailedLogin(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(*fixture){
		"no directory": func(*fixture) {},
		"domain":       func(f *fixture) { f.addDomain(nil) },
		"schedule": func(f *fixture) {
			f.addDomain(nil)
			f.Ok(logical.PatchOperation, "policies/default", fields{"rotation_period": "30d"})
			f.pass(2 * time.Minute) // the application reads a ttl of one hour
		},
	} {
		runTest(t, name, func(f *fixture) {
			prepare(f)
			f.wantExit(0, wholeChange)
			f.wantServed()
			f.wantFailedLogins(0)
			if strings.Contains(fmt.Sprint(f.screen), "agent rotate") != (name == "schedule") {
				f.T.Error("the command must point to rotate exactly if a schedule works")
			}
		})
	}
}

// finish runs the command again, as a person who knows what was done in Fusion.
func (f *fixture) finish() {
	f.T.Helper()
	switch disabled, set := f.Read("status/gl")["disabled"] == true, f.pod.HasPassword(user, fresh); {
	case disabled && set:
		f.wantExit(0, "change wait done"+twice+"today no yes")
	case disabled:
		f.wantExit(0, "change wait SET done"+twice+"today no yes")
	case !set:
		f.wantExit(0, wholeChange)
	}
	f.wantServed()
	f.wantFailedLogins(0)
}

func TestInterruptedChangeContinues(t *testing.T) {
	t.Parallel()
	words := strings.Fields(wholeChange)
	for n := range words {
		runTest(t, fmt.Sprint(n), func(f *fixture) {
			f.wantExit(min(n+1, 2), strings.Join(words[:n], " "))
			f.finish()
		})
	}
}

func TestChangeSurvivesFailureOfEachRequest(t *testing.T) {
	t.Parallel()
	const requests = 19
	for n := range 2 * requests {
		runTest(t, fmt.Sprint(n), func(f *fixture) {
			f.failAt = n/2 + 1
			f.applied = n%2 == 1
			if code := f.change(wholeChange); code == 0 && !f.call() {
				f.T.Error("exit code 0, but the application does not get in")
			}
			if f.requests < f.failAt || f.failAt == requests && f.requests > requests {
				f.T.Fatalf("a change has %d requests", f.requests)
			}
			f.finish()
		})
	}
}

func TestMistakesHaveAWayOut(t *testing.T) {
	t.Parallel()
	const begin, typo, other = "yes wait SET done ", " Horse-3 Horse-3 no ", " Horse-4 Horse-4 "
	for name, tt := range map[string]struct {
		script       string
		code, failed int
	}{
		"the two entries differ":        {begin + "Horse-3 Horse-4" + twice + "no", 0, 0},
		"a password at another prompt":  {"yes wait SET " + fresh + " done" + twice + "no", 0, 0},
		"one typo":                      {begin + typo + "retype" + twice + "no", 0, 1},
		"entered before Fusion":         {"yes wait done" + twice + "no SET retry no", 0, 1},
		"two typos use up the budget":   {begin + typo + "retype" + other + "no retype" + twice + "no store no test", 0, 2},
		"enabled without a login":       {"yes wait quit enable yes", 1, 0},
		"a colleague enables it":        {"yes wait COLLEAGUE-ENABLES done wait SET done" + twice + "today no", 0, 0},
		"giving up before Fusion":       {"yes wait quit test", 0, 0},
		"the old password, after a new": {begin + mounttest.Password + " " + mounttest.Password + " no change wait done" + twice + "today no", 0, 1},
	} {
		runTest(t, name, func(f *fixture) {
			f.wantExit(tt.code, tt.script)
			f.wantServed()
			f.wantFailedLogins(tt.failed)
		})
	}
}

func TestOnlyLoginOrExplicitWordEnables(t *testing.T) {
	t.Parallel()
	runTest(t, "refused", func(f *fixture) { f.wantExit(2, "yes wait SET quit test enable no") })
	runTest(t, "no answer", func(f *fixture) {
		mounttest.Must(f.T, f.pod.Inject(oraclesim.Fault{Kind: "status", Status: 503}))
		f.wantExit(2, "yes wait quit test quit")
	})
	runTest(t, "disabled by somebody else", func(f *fixture) {
		f.Ok(logical.PatchOperation, "integrations/gl", fields{"disabled": true})
		f.wantExit(2, "test no")
	})
}

func TestChangeWaitsAfterUnlock(t *testing.T) {
	t.Parallel()
	for name, steps := range map[string]string{
		"new password":    "SET UNLOCK done" + twice,
		"stored password": "UNLOCK done " + mounttest.Password + " " + mounttest.Password,
	} {
		for _, domain := range []bool{false, true} {
			runTest(t, fmt.Sprint(name, domain), func(f *fixture) {
				if domain {
					f.addDomain(nil)
				}
				mounttest.Must(f.T, f.pod.Lock(user))
				f.Advance(6 * time.Minute) // a check finds the lock
				f.pod.ResetLogs()
				f.wantExit(2, "yes wait "+steps+" today yes")
				if action := fmt.Sprint(f.Read("status/gl")["action"]); !strings.Contains(action, "change-password") {
					f.T.Errorf("colleagues are offered %s", action)
				}
				f.pass(time.Hour)
				f.wantExit(0, "test yes")
				f.wantServed()
				f.wantFailedLogins(0)
			})
		}
	}
}

func TestPasswordChangedDaysAgoKeepsItsDate(t *testing.T) {
	t.Parallel()
	for _, typos := range []int{0, 2} { // with two, four logins in a row have failed
		runTest(t, fmt.Sprint(typos), func(f *fixture) {
			date := time.Now().UTC().Format(time.DateOnly)
			mounttest.Must(f.T, f.pod.SetPassword(user, fresh))
			f.Advance(72 * time.Hour)
			script := "yes wait done" + twice + "01/02/2026 2999-01-01 " + date + " no"
			for i := range typos {
				f.Refused(400, logical.PatchOperation, "integrations/gl", fields{"password": fmt.Sprint("typo", i)})
			}
			if typos > 0 {
				script += " store no test yes"
			}
			f.Advance(72 * time.Hour)
			f.wantExit(0, script)
			f.wantServed()
			mounttest.AssertFields(f.T, "status", f.Read("status/gl"), fields{"password_set_time": date + "T00:00:00Z"})
		})
	}
}

func TestStoredPasswordKeepsItsDate(t *testing.T) {
	t.Parallel()
	runTest(t, "", func(f *fixture) {
		f.SetPasswordAge(85)
		f.wantExit(1, "yes wait done "+mounttest.Password+" "+mounttest.Password+" no")
		f.wantServed()
		mounttest.AssertFields(f.T, "status", f.Read("status/gl"), fields{"state": "expiring"})
	})
}

func TestChangeRespectsOthers(t *testing.T) {
	t.Parallel()
	runTest(t, "a pause stays", func(f *fixture) {
		pause := fields{"paused_until": time.Now().UTC().Add(48 * time.Hour).Format(time.RFC3339), "pause_reason": "close"}
		f.Ok(logical.PatchOperation, "integrations/gl", pause)
		f.wantExit(0, wholeChange)
		mounttest.AssertFields(f.T, "the pause", f.Read("integrations/gl"), pause)
	})
	runTest(t, "enabled during the wait", func(f *fixture) { f.wantExit(3, "yes COLLEAGUE-ENABLES wait") })
	runTest(t, "a pair is left alone", func(f *fixture) {
		f.addDomain(fields{"standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword})
		f.wantExit(3, "")
		f.wantServed()
	})
}
