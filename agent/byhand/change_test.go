package byhand_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func (f *fixture) addDomain(more fields) {
	f.Put("directories/idm", f.DomainFields(nil))
	f.Patch("integrations/gl", mounttest.Merge(fields{"directory": "idm"}, more))
}

func TestChangeCausesNoFailedLogin(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(*fixture){
		"no directory": func(*fixture) {},
		"domain":       func(f *fixture) { f.addDomain(nil) },
		"schedule": func(f *fixture) {
			f.addDomain(nil)
			f.Patch("policies/default", fields{"rotation_period": "30d"})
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
		f.wantExit(0, "yes wait done"+twice+"today yes")
	case disabled:
		f.wantExit(0, "yes wait SET done"+twice+"today yes")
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
	const begin, typo, other = "yes wait SET done ", " Horse-3 Horse-3 ", " Horse-4 Horse-4 "
	for name, tt := range map[string]struct {
		script       string
		code, failed int
	}{
		"short answers":                 {"Y wait SET yes" + twice, 0, 0},
		"the two entries differ":        {begin + "Horse-3 Horse-4" + twice, 0, 0},
		"a password at another prompt":  {"yes wait SET " + fresh + " done" + twice, 0, 0},
		"one typo":                      {begin + typo + "retype" + twice + "today n", 0, 1},
		"entered before Fusion":         {"yes wait done" + twice + "SET retry today no", 0, 1},
		"two typos use up the budget":   {begin + typo + "retype" + other + "today no retype" + twice + "no store no test no", 0, 2},
		"enabled without a login":       {"yes wait quit enable yes", 1, 0},
		"a colleague enables it":        {"yes wait COLLEAGUE-ENABLES done wait SET done" + twice, 0, 0},
		"giving up before Fusion":       {"yes wait quit test", 0, 0},
		"the old password, after a new": {begin + stored + "change wait done" + twice + "today no", 0, 1},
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
		f.Patch("integrations/gl", fields{"disabled": true})
		f.wantExit(2, "no test no")
	})
}

func TestAbandonedChangeContinuesAfterItsPause(t *testing.T) {
	t.Parallel()
	for _, reason := range []string{"", "somebody is running change-password"} { // the second is that of an earlier version
		runTest(t, reason, func(f *fixture) {
			f.Patch("policies/default", fields{"check_period": "24h"})
			f.wantExit(2, "yes wait SET")
			if reason != "" {
				f.Patch("integrations/gl", fields{"pause_reason": reason})
			}
			f.pass(time.Hour)

			f.wantExit(0, "yes wait done"+twice+"today yes")
			f.wantServed()
			f.wantFailedLogins(0)
		})
	}
}

func TestSlowChangeKeepsReasonOfItsPause(t *testing.T) {
	t.Parallel()
	runTest(t, "", func(f *fixture) {
		f.Patch("policies/default", fields{"check_period": "24h"})
		f.wantExit(2, "yes wait HOURS-PASS done"+twice+"store today no quit")
		if reason := fmt.Sprint(f.Read("integrations/gl")["pause_reason"]); !strings.Contains(reason, "change-password") {
			f.T.Errorf("pause_reason is %s, so the status cannot tell that a change is unfinished", reason)
		}
	})
}

func TestLastLineGivesNewExpiry(t *testing.T) {
	t.Parallel()
	for _, domain := range []bool{false, true} {
		runTest(t, fmt.Sprint(domain), func(f *fixture) {
			if domain {
				f.addDomain(nil)
			}
			f.Advance(48 * time.Hour)
			f.wantExit(0, wholeChange)

			f.Check()
			day, _, _ := strings.Cut(clock.ReadableIn(fmt.Sprint(f.Read("status/gl")["password_expiry_time"])), ",")
			if last := f.screen[len(f.screen)-1]; !strings.Contains(last, day) {
				f.T.Errorf("the last line is %q, want %s in it", last, day)
			}
		})
	}
}

func TestOnlyUnexplainedRefusalAdvisesToChangeNothing(t *testing.T) {
	t.Parallel()
	for _, domain := range []bool{false, true} {
		runTest(t, fmt.Sprint(domain), func(f *fixture) {
			f.lock(domain)
			f.wantExit(1, "no")
			if got := f.shows("If applications still work"); got == domain {
				f.T.Errorf("the advice is shown: %t", got)
			}
		})
	}
}

func TestAdviceToChangeNothingLeadsToLogin(t *testing.T) {
	t.Parallel()
	runTest(t, "only Vault is rejected", func(f *fixture) {
		mounttest.Must(f.T, f.pod.Inject(oraclesim.Fault{Kind: "status", Status: http.StatusUnauthorized}))
		f.Advance(72 * time.Hour) // the engine stops trying
		f.pod.ClearFaults()
		f.wantExit(1, "no")
		if state := f.Read("status/gl")["state"]; state != "rejected" {
			f.T.Fatalf("before the advice, the state is %v, want rejected", state)
		}

		if !f.shows("newer password than Vault") {
			f.T.Error("the advice has no exception for applications that work with a newer password")
		}

		commands := mounttest.CommandsIn(strings.Join(f.screen, " "))
		if len(commands) != 1 {
			f.T.Fatalf("the output has the vault commands %v, want one", commands)
		}
		_, err := f.Do(commands[0].Operation, commands[0].Path, commands[0].Fields)
		mounttest.Must(f.T, err)

		if state := f.Read("status/gl")["state"]; state != "ok" {
			f.T.Errorf("after %s, the state is %v, want ok", commands[0].Line, state)
		}
		f.wantServed()
	})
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
				script += " no retry no yes"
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
		f.wantExit(1, "yes wait done"+stored)
		f.wantServed()
		mounttest.AssertFields(f.T, "status", f.Read("status/gl"), fields{"state": "expiring"})
	})
}

func TestChangeRespectsOthers(t *testing.T) {
	t.Parallel()
	runTest(t, "a pause stays", func(f *fixture) {
		pause := fields{"paused_until": time.Now().UTC().Add(48 * time.Hour).Format(time.RFC3339), "pause_reason": "close"}
		f.Patch("integrations/gl", pause)
		f.wantExit(0, wholeChange)
		mounttest.AssertFields(f.T, "the pause", f.Read("integrations/gl"), pause)
	})

	runTest(t, "a pause that ends sooner is replaced", func(f *fixture) {
		pause := fields{"paused_until": time.Now().UTC().Add(time.Minute).Format(time.RFC3339), "pause_reason": "close"}
		f.Patch("integrations/gl", pause)
		f.wantExit(0, wholeChange)
		f.wantFailedLogins(0)
	})

	runTest(t, "enabled during the wait", func(f *fixture) { f.wantExit(3, "yes COLLEAGUE-ENABLES wait") })
	runTest(t, "a pair with copies is offered one rotation", func(f *fixture) {
		f.addDomain(fields{"standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword, "auto_rotate": false})
		f.wantExit(3, "")
		want := fmt.Sprint("`vault write oracle-financials/rotate/gl cas=", f.Read("status/gl")["credential_version"], "`")
		if shown := strings.Join(f.screen, "\n"); !strings.Contains(shown, want) {
			f.T.Errorf("want %s in:\n%s", want, shown)
		}
	})
	runTest(t, "a pair is left alone", func(f *fixture) {
		f.addDomain(fields{"standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword})
		f.wantExit(3, "")
		f.wantServed()
	})
}

func TestChangeNamesTheEndOfPasswordLogins(t *testing.T) {
	t.Parallel()
	for date, want := range map[string]int{"2026-11-01": 2, "2027-03-31": 0} {
		runTest(t, date, func(f *fixture) {
			f.Put("config", fields{"password_end_date": date})
			mounttest.Must(f.T, f.pod.SetSwitches(oraclesim.Switches{PasswordLoginsEnded: true}))
			f.Put("check/gl", nil)

			f.wantExit(2, "yes wait keep no quit")

			if got := strings.Count(fmt.Sprint(f.screen), "ended password logins"); got != want {
				f.T.Errorf("the command names the cause %d times, want %d: at its start and after the rejection", got, want)
			}
		})
	}
}
