package rotation_test

import (
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// When Oracle refuses the stored password, the engine tries the candidates: newest first, and within its login budget.
func TestCandidatesAreTriedAfterRefusal(t *testing.T) {
	t.Parallel()
	one, two := []string{"k1"}, []string{"k1", "k2"}
	check := func(f *fixture) { f.Check() }

	// The first login of a release counts against the operator's budget, so the engine has both of its own left.
	release := func(f *fixture) { f.Put("reconcile/gl", fields{"action": "release"}) }
	usePending := func(f *fixture) { f.RefusedAs(usererror.LoginRefused, write, "reconcile/gl", f.action("use_pending")) }
	endlessHold := func(f *fixture) { f.setPolicy(fields{"hold_period": 0}) }
	unverifyStored := func(f *fixture) { f.edit(func(entry fields) { delete(entry, "logged_in") }) }
	aMonthLater := func(f *fixture) { f.Advance(30 * account.Day) }

	aMinuteLater := func(f *fixture) { f.Advance(time.Minute) }
	prepare := func(f *fixture) { f.prepare(lockout.ByEngine) }
	for name, tt := range map[string]struct {
		mode          mounttest.RotationMode
		kept          []string
		inOracle      string
		steps         []step
		logins, state string
	}{
		"no candidate":      {fusion, nil, "other", []step{check}, "-", "idle | old"},
		"one":               {fusion, one, "k1", []step{check}, "-+", "idle | k1 previous=old kept=k1"},
		"newest":            {domain, two, "k2", []step{check}, "-+", "idle | k2 previous=old kept=k1 kept=k2"},
		"older, no budget":  {domain, two, "k1", []step{check}, "--", "idle | old kept=k1 kept=k2"},
		"older":             {self, two, "k1", []step{release}, "--+", "idle | k1 previous=old kept=k2 kept=k1"},
		"none works":        {self, one, "other", []step{release}, "--", "idle | old kept=k1"},
		"refused before":    {self, one, "other", []step{usePending, release}, "--", "idle | old kept=k1"},
		"refused 1m before": {self, one, "other", []step{usePending, aMinuteLater, release}, "--", "idle | old kept=k1"},
		"newest refused":    {self, two, "k1", []step{usePending, release}, "--+", "idle | k1 previous=old kept=k2 kept=k1"},
		"reply lost":        {self, two, "k2", []step{failingLogin(2, lostReply), check}, "-+", "idle | old kept=k1 kept=k2"},
		"unavailable":       {self, one, "k1", []step{failingLogin(2, mounttest.Unavailable), check}, "-", "idle | old kept=k1"},
		"older not tried":   {self, two, "k1", []step{failingLogin(2, mounttest.Unavailable), check}, "-", "idle | old kept=k1 kept=k2"},
		"expired":           {self, one, "k1", []step{aMonthLater, check}, "-+", "idle | k1 previous=old"},
		"endless hold":      {fusion, one, "k1", []step{endlessHold, check}, "-+", "idle | k1 previous=old kept=k1"},
		"budget of 1":       {fusion, one, "k1", []step{budgetOfOne, check}, "-", "idle | old kept=k1"},
		"just unlocked":     {domain, one, "k1", []step{(*fixture).lockAndCheck, (*fixture).unlock, release}, "-", "idle | old kept=k1"},
		"standby":           {pair, one, "k1", []step{check}, "-+", "idle | old | k1 previous=old2 kept=k1"},
		"stored unverified": {self, one, "k1", []step{unverifyStored, check}, "-+", "idle | k1 kept=k1 kept=old"},
		"during a rotation": {self, one, "k1", []step{prepare, check}, "-", "prepared new1 | old kept=k1"},
	} {
		runRotation(t, name, tt.mode, func(f *fixture) {
			f.keep(tt.kept...)
			f.setInOracle(tt.inOracle)
			for _, step := range tt.steps {
				step(f)
			}
			f.expect(tt.logins, tt.state)
		})
	}

	runRotation(t, "current account", pair, func(f *fixture) {
		f.keep("k2")
		f.user = mounttest.User
		f.keep("k1")
		f.setInOracle("k1")
		f.Check()
		f.expect("-+", "idle | k1 previous=old kept=k1 | old2 kept=k2")
	})

	runRotation(t, "sweep", directoryUser, func(f *fixture) {
		f.keep("k1")
		f.setInOracle("k1")
		f.RefusedAs(usererror.LoginRefused, write, f.path("reconcile"), f.action("release"))
		f.sweep()
		f.expect("-+", "idle | k1 previous=old kept=k1")
	})
}

// A pair's current account is still checked while the standby rotates, but its candidates wait until that rotation has ended.
func TestCandidateIsNotTriedDuringRotationOfStandby(t *testing.T) {
	t.Parallel()
	for _, state := range []string{sent, unverified, unresolved} {
		runRotation(t, state, pair, func(f *fixture) {
			f.reach(state)
			f.user = mounttest.User
			f.keep("k1")
			f.setInOracle("k1")
			before := f.state()
			f.Check()
			f.expect("-", before)
		})
	}
}

func TestCandidateIsNotTriedOnceStoredPasswordWorks(t *testing.T) {
	t.Parallel()
	runRotation(t, "release comes first", self, func(f *fixture) {
		f.keep("k1")
		f.setInOracle("other")
		proceed := f.blockLogins()
		f.start("check/gl", nil)
		f.start("reconcile/gl", f.action("release"))
		proceed <- struct{}{}
		synctest.Wait() // the check was refused, and its login with the candidate waits for the release
		f.setInOracle("old")
		close(proceed)
		synctest.Wait()
		f.expect("-+", "idle | old kept=k1")
	})
}

func TestLoginDropsExpiredCandidates(t *testing.T) {
	t.Parallel()
	runRotation(t, "check", self, func(f *fixture) {
		f.keep("k1", "k2")
		f.Advance(22*time.Hour + time.Minute)
		f.expect("", "idle | old kept=k1 kept=k2")
		f.Check()
		f.expect("+", "idle | old kept=k2")
	})
}

// A password that Oracle confirmed setting does not expire by age alone. Its day starts when Oracle accepts the stored password.
func TestConfirmedCandidateIsKeptForDayAfterLogin(t *testing.T) {
	t.Parallel()
	runRotation(t, "change ignored", fusion, func(f *fixture) {
		const kept = "idle | old kept=new1 | not_proved"
		f.ignoreChanges()
		f.rotateOnSchedule()
		f.run(time.Hour + time.Second)
		f.expect("+--", kept)

		f.Advance(30 * account.Day)
		f.Put("check/gl", fields{"force": true})
		f.expect("+", kept)

		f.Advance(account.Day + time.Minute)
		f.Check()
		f.expect("+", "idle | old | not_proved")
	})
}

// With five passwords that Oracle may still set, no rotation begins until the oldest is a day old. That rotation sends the newest again.
func TestFiveCandidatesBlockRotation(t *testing.T) {
	t.Parallel()
	runRotation(t, "requested", fusion, func(f *fixture) {
		f.keep("k1", "k2", "k3", "k4", "k5")
		f.Advance(19 * time.Hour)
		f.RefusedAs(usererror.RotationFailed, write, "rotate/gl", nil)
		f.expect("", "idle | old kept=k1 kept=k2 kept=k3 kept=k4 kept=k5")
		f.Advance(time.Second)
		f.rotate()
		f.expect("+", "idle | k5 previous=old kept=k2 kept=k3 kept=k4 kept=k5")
	})
}

// Whoever may write an integration must not be able to choose the password that a rotation sets.
func TestOperatorPasswordIsNeverSent(t *testing.T) {
	t.Parallel()
	for want, kept := range map[string][]string{"k1": {"k1", "written"}, "new1": {"written"}} {
		runRotation(t, "sends "+want, fusion, func(f *fixture) {
			f.keep(kept...)
			f.rotate()
			if got := f.name(f.stored().Password); got != want {
				f.T.Errorf("the rotation set %s", got)
			}
			f.expectInOracle(want)
		})
	}
}
