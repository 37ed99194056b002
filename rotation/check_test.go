package rotation_test

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestCheckSettlesItsCharge(t *testing.T) {
	t.Parallel()
	type test struct {
		arrange func(*fixture)
		charges []lockout.ChargeState
		ping    bool // the next check must start with a request without the password
		state   string
	}

	refused := []lockout.ChargeState{lockout.ChargeRefused}
	unanswered := []lockout.ChargeState{lockout.ChargeUnanswered}
	loseSecondModule := func(f *fixture) {
		f.Patch("integrations/gl", fields{"modules": "GL,AP"})
		f.must(f.pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultReset, Skip: 1}))
	}

	each(t, map[string]test{
		"accepted":                 {func(*fixture) {}, nil, false, "ok"},
		"refused":                  {(*fixture).changePassword, refused, false, "rejected"},
		"no answer":                {inject(oraclesim.Fault{Kind: oraclesim.FaultReset}), unanswered, true, "ok"},
		"no answer to next module": {loseSecondModule, unanswered, true, "limited"},
		"no connection":            {inject(oraclesim.Fault{Kind: oraclesim.FaultDrop}), nil, false, "ok"},
		"404 for every module":     {inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 404}), nil, false, "unreachable"},
	}, func(t *testing.T, tt test) {
		runCheck(t, none, func(t *testing.T, f *fixture) {
			tt.arrange(f)
			f.before(mounttest.CallLogin, func() { f.assertCharges(mounttest.User, lockout.ChargePending) })
			f.CheckAndAssert("after the check", fields{"state": tt.state})
			f.assertCharges(mounttest.User, tt.charges...)
			if got := f.ledger(mounttest.User).PingFirst; got != tt.ping {
				t.Errorf("Ping is %t", got)
			}
		})
	})
}

func TestParallelChecksSendOneRefusedLogin(t *testing.T) {
	t.Parallel()
	runCheck(t, none, func(_ *testing.T, f *fixture) {
		f.changePassword()
		f.before(mounttest.CallLogin, func() { time.Sleep(200 * time.Millisecond) })
		var checks sync.WaitGroup
		for range 50 {
			checks.Go(func() { f.Check() })
		}
		checks.Wait()
		f.AssertLogins(1)
	})
}

func TestOutageCostsOneLogin(t *testing.T) {
	t.Parallel()
	runCheck(t, none, func(t *testing.T, f *fixture) {
		f.must(f.pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultReset}))
		for range 4 {
			f.Check()
			f.Advance(time.Hour)
		}
		wantStatus(f.Mount, "during the outage", fields{"state": "unreachable"})
		f.assertCharges(mounttest.User, lockout.ChargeUnanswered)
		if n := f.passwordsSent(mounttest.User); n != 1 {
			t.Errorf("the password was sent %d times, want 1", n)
		}

		f.pod.ClearFaults()
		f.CheckAndAssert("after the outage", fields{"state": "ok"})
		f.assertCharges(mounttest.User)
	})
}

func TestTimeoutIsNotRefusal(t *testing.T) {
	t.Parallel()
	runCheck(t, none, func(t *testing.T, f *fixture) {
		f.Put("policies/default", fields{"failure_threshold": 1})
		f.Client.Hang(mounttest.CallLogin)
		began := time.Now()
		f.CheckAndAssert("after the timeout", fields{"state": "unreachable", "reason": "timeout", "refused_logins": 0})
		if took := time.Since(began); took != 36*time.Second {
			t.Errorf("the check took %v", took)
		}
	})
}

// Another process has given the integration a new user. An ordinary check goes on with that user. A forced check fails, because the
// operator decided to risk a login of the previous user.
func TestCheckAfterAnotherProcessReplacedUser(t *testing.T) {
	t.Parallel()
	each(t, map[string]bool{"ordinary": false, "forced": true}, func(t *testing.T, force bool) {
		runCheck(t, none, func(t *testing.T, f *fixture) {
			f.OtherProcess(f.storage.Inner).Patch("integrations/gl", fields{
				"username": mounttest.StandbyUser, "password": mounttest.StandbyPassword, "replace_user": true, "verify_connection": false,
			})

			if force {
				f.RefusedAs(usererror.Conflict, logical.UpdateOperation, "check/gl", fields{"force": true})
				if requests := f.pod.Requests(); len(requests) != 0 {
					t.Errorf("the failed check sent %v", requests)
				}
			}

			status := f.Put("check/gl", fields{"force": force}).Data
			mounttest.AssertFields(t, "after the check", status, fields{"state": "ok"})
			if n := f.passwordsSent(mounttest.StandbyUser); n != 1 {
				t.Errorf("%d logins of the new user, want 1", n)
			}
			f.AssertLogins(0)
			f.assertCharges(mounttest.User)
		})
	})
}

func TestCheckGivesUpIfUserKeepsChanging(t *testing.T) {
	t.Parallel()
	runCheck(t, none, func(t *testing.T, f *fixture) {
		var reads atomic.Int32
		f.storage.SetHook(mounttest.On(mounttest.Get, "integration/gl", func(op *mounttest.Op) error {
			if n := reads.Add(1); n < 20 { // an endless loop must not hang the test
				f.overwriteFields(op.Key, fields{"username": fmt.Sprint("API_", n), "revision": 100 + n})
			}
			return op.Do()
		}))

		f.RefusedAs(usererror.Conflict, logical.UpdateOperation, "check/gl", nil)
		if requests := f.pod.Requests(); len(requests) != 0 {
			t.Errorf("the check sent %v", requests)
		}
	})
}

// A process is suspended before it can store a refusal, and another process logs in meanwhile. Oracle may have counted the refusal
// after that login, so it must still be charged.
func TestLateRefusalIsCharged(t *testing.T) {
	t.Parallel()
	runCheck(t, none, func(_ *testing.T, f *fixture) {
		other := f.OtherProcess(f.storage.Inner)
		f.changePassword()
		f.Client.After(func(*mounttest.Call) { time.Sleep(10 * time.Minute) })
		var suspended sync.WaitGroup
		suspended.Go(func() { _, _ = f.Do(logical.UpdateOperation, "check/gl", nil) })

		f.Advance(41*time.Second - 1) // the login's deadline and its margin
		f.must(f.pod.SetPassword(mounttest.User, mounttest.Password))
		other.Put("check/gl", fields{"force": true})
		f.AssertLogins(1)
		f.Advance(1)
		other.CheckAndAssert("after the deadline", fields{"state": "ok", "no_result": nil})
		f.assertCharges(mounttest.User)
		suspended.Wait()
		f.assertCharges(mounttest.User, lockout.ChargeRefused)

		f.changePassword()
		f.pod.ResetLogs()
		other.CheckDaily(10)
		f.AssertLogins(1)
	})
}

// If the correction were not stored, every check would start the hold again.
func TestCorrectionOfFutureTimestampsIsStored(t *testing.T) {
	t.Parallel()
	runCheck(t, none, func(_ *testing.T, f *fixture) {
		ahead := time.Now().AddDate(5, 0, 0)
		f.editLedger(mounttest.User, func(l *lockout.Ledger) {
			l.Charges = []lockout.Charge{{ID: "x", By: lockout.ByEngine, State: lockout.ChargeRefused, Time: ahead, SendDeadline: ahead}}
		})
		end := time.Now().Add(24 * time.Hour).UTC().Format(time.RFC3339)
		for _, wait := range []time.Duration{23 * time.Hour, time.Hour} {
			f.CheckAndAssert("during the hold", fields{"held": true, "held_until": end, "next_check_time": end})
			f.Advance(wait)
		}

		f.AssertLogins(0)
		f.CheckAndAssert("after the hold", fields{"held": false, "no_result": nil})
	})
}

func TestUnverifiedWriteCreatesNoLedger(t *testing.T) {
	t.Parallel()
	runCheck(t, none, func(t *testing.T, f *fixture) {
		f.Put("integrations/ap", f.Fields(fields{"username": "API_AP", "verify_connection": false}))
		f.Patch("integrations/ap", fields{"password": "Another-Horse-4", "verify_connection": false})
		if key, ledger := f.findLedger("API_AP"); key != "" {
			t.Errorf("stored %+v", ledger)
		}
	})
}

// A check that waits for another login until its own deadline has no result, but does not fail.
func TestCheckBehindSlowLoginHasNoResult(t *testing.T) {
	t.Parallel()
	runCheck(t, none, func(t *testing.T, f *fixture) {
		f.Client.After(func(*mounttest.Call) { time.Sleep(10 * time.Minute) })
		var slow sync.WaitGroup
		defer slow.Wait()
		slow.Go(func() { _, _ = f.Do(logical.UpdateOperation, "check/gl", nil) })
		f.Advance(time.Second)

		if status := f.Check(); status["no_result"] == nil {
			t.Errorf("the second check answered %v", status)
		}
		f.AssertLogins(1)
	})
}

// Between the login of a write and its storage, the stored password is the one that Oracle no longer accepts.
func TestCheckDoesNotOvertakeWriteOfNewPassword(t *testing.T) {
	t.Parallel()
	runCheck(t, none, func(t *testing.T, f *fixture) {
		f.ChangePassword(otherPassword)
		f.storage.SetHook(mounttest.On(mounttest.Put, "integration/", delay(2*time.Second)))
		var waiting sync.WaitGroup
		f.Client.BeforeNext(mounttest.CallLogin, func() { waiting.Go(func() { f.Check() }) })
		f.Patch("integrations/gl", fields{"password": otherPassword})
		waiting.Wait()

		if logins := f.pod.Logins(mounttest.User); slices.ContainsFunc(logins, func(l oraclesim.Login) bool { return !l.Accepted }) {
			t.Errorf("the logins were %v", logins)
		}
	})
}
