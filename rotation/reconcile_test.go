package rotation_test

import (
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// action returns the fields of a reconcile request for the fixture's user.
func (f *fixture) action(action string) fields {
	data := fields{"action": action}
	if f.user == mounttest.StandbyUser {
		data["account"] = "standby"
	}
	return data
}

// choose returns the fields of a reconcile request that refers to the named password, which only adopt sends.
func (f *fixture) choose(action, name string) fields {
	data := f.action(action)
	if action == "adopt" {
		data["password"] = f.password(name)
	}
	return data
}

type reconcileCase struct {
	mode                    mounttest.RotationMode
	state, action, password string
	want                    string
}

// run sends the request twice. While Oracle has another password, it must cost one login and change nothing. Then it must succeed.
func (tt reconcileCase) run(t *testing.T) {
	t.Helper()
	runRotation(t, tt.state+"/"+tt.action+" "+tt.password, tt.mode, func(f *fixture) {
		f.reach(tt.state)
		before := f.state()
		f.setInOracle("unknown")
		f.RefusedAs(usererror.LoginRefused, write, f.path("reconcile"), f.choose(tt.action, "typo"))
		f.expect("-", before)
		f.setInOracle(tt.password)
		f.Put(f.path("reconcile"), f.choose(tt.action, tt.password))
		f.expect("+", tt.want)
	})
}

// An unresolved rotation is the case for which reconcile exists. TestReconcileInEveryPhase has the others.
func TestReconcileEndsUnresolvedRotation(t *testing.T) {
	t.Parallel()
	for _, tt := range []reconcileCase{
		{fusion, unresolved, "use_current", "old", "idle | old previous=older kept=new1 | stopped_by_person"},
		{fusion, unresolved, "use_pending", "new1", "idle | new1 previous=old kept=new1"},
		{fusion, unresolved, "use_previous", "older", "idle | older previous=old kept=new1 | stopped_by_person"},
		{fusion, unresolved, "adopt", "manual", "idle | manual previous=old kept=new1 | stopped_by_person"},
		{pair, unresolved, "use_pending", "new1", "idle | new1 previous=old2 kept=new1 | old previous=older"},
	} {
		tt.run(t)
	}
}

func TestReconcileWithoutLoginChangesNothing(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		state, action, password string
		want                    usererror.Code
	}{
		{idle, "use_pending", "", usererror.NoPassword},
		{prepared, "use_pending", "", usererror.NoPassword}, // the password was never sent
		// Oracle has just refused these passwords.
		{unverified, "adopt", "new1", usererror.LoginHeld},
		{served, "adopt", "new1", usererror.LoginHeld},
		{unresolved, "adopt", "new1", usererror.LoginHeld},
		{unresolved, "adopt", "old", usererror.LoginHeld},
	} {
		runRotation(t, tt.state+"/"+tt.action+" "+tt.password, fusion, func(f *fixture) {
			f.reach(tt.state)
			before := f.state()
			f.RefusedAs(tt.want, write, "reconcile/gl", f.choose(tt.action, tt.password))
			f.expect("", before)
		})
	}

	runRotation(t, "operator budget spent", self, func(f *fixture) {
		f.rotateOnce()
		f.setInOracle("older")
		for range 2 {
			f.RefusedAs(usererror.LoginRefused, write, "reconcile/gl", f.action("use_current"))
		}
		f.RefusedAs(usererror.LoginHeld, write, "reconcile/gl", f.action("use_previous"))
		f.expect("--", "idle | old previous=older")
		mounttest.AssertFields(f.T, "status", f.Read("status/gl"), fields{"password_refused": true})
	})

	runRotation(t, "another login does not end", self, func(f *fixture) {
		proceed := f.blockLogins()
		f.start("check/gl", nil)
		f.RefusedAs(usererror.LoginHeld, write, "reconcile/gl", f.choose("adopt", "manual"))
		close(proceed)
		synctest.Wait()
		f.expect("", "idle | old")
	})
}

func TestReconcileDatesPassword(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		state, action, password string
		source                  string
		age                     time.Duration // of the password; negative if it keeps the date that it had
	}{
		{idle, "use_current", "old", "engine", -1},
		{idle, "use_previous", "older", "assumed", -1},
		{idle, "use_pending", "k1", "engine", time.Hour + time.Second},
		{idle, "adopt", "manual", "assumed", 0},
		{sent, "use_pending", "new1", "engine", 0},
		{served, "use_current", "new1", "engine", -1},
	} {
		runRotation(t, tt.state+"/"+tt.action, fusion, func(f *fixture) {
			set := f.statusTime("password_set_time")
			f.reach(tt.state)
			f.stopRetries()
			f.keep("k1")
			if tt.action != "use_previous" {
				set = f.statusTime("password_set_time")
			}

			seq := f.Read("status/gl")["event_seq"]
			f.setInOracle(tt.password)
			status := f.Put("reconcile/gl", f.choose(tt.action, tt.password)).Data
			if tt.age >= 0 {
				set = time.Now().Add(-tt.age)
			}

			mounttest.AssertFields(f.T, "status", status, fields{
				"password_set_time": mounttest.FormatTime(set), "password_set_source": tt.source,
				"state": "ok", "rotation_phase": idle, "last_success_time": mounttest.FormatTime(time.Now()),
			})
			f.expectNoRetries()
			if tt.action != "use_current" {
				mounttest.AssertFields(f.T, "event", f.lastEvent(seq), fields{"kind": "reconcile", "actor": "unknown"})
			}
		})
	}
}

// A reconciled password says nothing about the directory, so the next rotation still counts as the first.
func TestReconcileDoesNotProveDirectory(t *testing.T) {
	t.Parallel()
	runRotation(t, "adopt", fusion, func(f *fixture) {
		f.setInOracle("manual")
		f.Put("reconcile/gl", f.choose("adopt", "manual"))
		f.ignoreChanges()
		f.rotate()
		f.expect("+--", "unverified new1 | manual previous=old")
	})
}

// The refusal of the replaced password is recorded for its login revision, and must not apply to the reconciled one.
func TestReconcileChangesLoginRevision(t *testing.T) {
	t.Parallel()
	runRotation(t, "adopt", fusion, func(f *fixture) {
		before := f.stored().LoginRevision
		f.setInOracle("manual")
		f.Put("reconcile/gl", f.choose("adopt", "manual"))
		if after := f.stored().LoginRevision; after <= before {
			f.T.Errorf("the login revision is %d, and was %d", after, before)
		}
	})
}
