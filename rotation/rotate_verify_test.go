package rotation_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func delayed(f *fixture)     { f.delayChanges(30 * time.Minute) }
func budgetOfOne(f *fixture) { f.setPolicy(fields{"login_failure_budget": 1}) }

func failingLogin(n int, fault oraclesim.Fault) step {
	return func(f *fixture) { f.failLogin(n, fault) }
}

// Oracle confirms the change of a scheduled rotation, but the first login does not verify it. Applications get the unverified password
// only if the integration has a single account, and an earlier rotation was verified. The engine retries a refused login after
// unlock_delay, and any other after about a minute.
func TestUnverifiedRotation(t *testing.T) {
	t.Parallel()
	const (
		pending   = "unverified new1 | old"
		inUse     = "unverified | new1? previous=old"
		rotated   = "idle | new1 previous=old"
		pairs     = "unverified new1 | old previous=older | old2 previous=older2"
		swapped   = "idle | new1 previous=old2 | old previous=older"
		soon      = 80 * time.Second
		afterLag  = time.Hour + time.Second
		muchLater = 3 * time.Hour
	)

	proven, ignored, unavailable := (*fixture).rotateOnce, (*fixture).ignoreChanges, mounttest.Unavailable
	for name, tt := range map[string]struct {
		mode                    mounttest.RotationMode
		setup                   []step
		logins, state           string
		wait                    time.Duration
		laterLogins, laterState string
	}{
		"reply lost":         {domain, []step{failingLogin(2, lostReply)}, "++", pending, soon, "+", rotated},
		"request lost":       {domain, []step{proven, failingLogin(1, lostRequest)}, "", inUse, soon, "+", rotated},
		"unavailable":        {fusion, []step{failingLogin(2, unavailable)}, "+", pending, soon, "+", rotated},
		"unavailable, pair":  {pair, []step{proven, failingLogin(2, unavailable)}, "+", pairs, soon, "+", swapped},
		"delayed":            {fusion, []step{delayed}, "+-", pending, afterLag, "+", rotated},
		"delayed, proven":    {domain, []step{proven, delayed}, "-", inUse, afterLag, "+", rotated},
		"delayed, pair":      {pair, []step{proven, delayed}, "+-", pairs, afterLag, "+", swapped},
		"delayed, self":      {self, []step{delayed}, "++-", pending, afterLag, "+", rotated},
		"retry unavailable":  {self, []step{delayed, failingLogin(2, unavailable)}, "++-", pending, afterLag + soon, "+", rotated},
		"retry lost":         {fusion, []step{proven, ignored, failingLogin(3, lostRequest)}, "+-", inUse, muchLater, "", inUse},
		"ignored":            {fusion, []step{ignored}, "+-", pending, afterLag, "-", "idle | old kept=new1 | not_proved"},
		"ignored, proven":    {fusion, []step{proven, ignored}, "+-", inUse, afterLag, "-", "idle | new1? previous=old | not_proved"},
		"ignored, self":      {self, []step{proven, ignored}, "++-", inUse, afterLag, "-", "idle | new1? previous=old | not_proved"},
		"budget of 1":        {fusion, []step{ignored, budgetOfOne}, "+-", pending, muchLater, "", pending},
		"budget of 1, again": {fusion, []step{proven, ignored, budgetOfOne}, "+-", inUse, muchLater, "", inUse},
		"budget of 1, self":  {self, []step{ignored, budgetOfOne}, "++-", pending, muchLater, "", pending},
		"ignored, pair": {
			pair,
			[]step{proven, ignored},
			"+-", pairs,
			afterLag, "-", "idle | old previous=older | old2 previous=older2 kept=new1 | not_proved",
		},
	} {
		runRotation(t, name, tt.mode, func(f *fixture) {
			for _, setup := range tt.setup {
				setup(f)
			}
			f.rotateOnSchedule()
			f.expect(tt.logins, tt.state)

			f.run(tt.wait / 2)
			f.expect("", tt.state)

			f.run(tt.wait / 2)
			f.expect(tt.laterLogins, tt.laterState)
		})
	}
}

func TestVerificationUsesEngineBudgetIfOperatorsHaveNone(t *testing.T) {
	t.Parallel()
	spend := func(f *fixture) {
		for _, name := range []string{"typo1", "typo2"} {
			f.RefusedAs(usererror.LoginRefused, write, "reconcile/gl", fields{"action": "adopt", "password": f.password(name)})
		}
	}

	runRotation(t, "engine has logins left", fusion, func(f *fixture) {
		spend(f)
		f.rotate()
		f.expect("--", "unverified new1 | old")
		f.run(80 * time.Second)
		f.expect("+", "idle | new1 previous=old")
	})

	runRotation(t, "engine has none either", fusion, func(f *fixture) {
		f.setInOracle("other")
		f.run(75 * time.Hour)
		spend(f)
		f.rotate()
		f.run(25 * time.Hour)
		f.expect("----", "unverified new1 | old")
		f.expectInOracle("new1")
	})
}

// The rotation's own lookup shows that the user was unlocked. The engine must wait for unlock_delay even if the domain then fails.
func TestVerificationWaitsAfterUnlock(t *testing.T) {
	t.Parallel()
	unlock := func(f *fixture) {
		f.unlock()
		secondLookup := oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 503, Domain: true, Path: "/admin/v1/Users", Skip: 1}
		mounttest.Must(f.T, f.pod.Inject(secondLookup))
	}

	runRotation(t, "confirmed change", domain, func(f *fixture) {
		f.lockAndCheck()
		unlock(f)
		f.rotate()
		f.run(59 * time.Minute)
		f.expect("-", "unverified new1 | old") // only the operator's own login
		f.run(2 * time.Minute)
		f.expect("+", "idle | new1 previous=old")
	})

	runRotation(t, "lost reply", domain, func(f *fixture) {
		f.lockAndCheck()
		f.failChanges(lostReply)
		f.rotate()
		unlock(f)
		f.run(59 * time.Minute)
		f.expect("", "sent new1 | old | outcome_unknown")
		f.run(2 * time.Minute)
		f.expect("+", "idle | new1 previous=old kept=new1")
	})
}

// A second refusal within unlock_delay of the first does not show that the new password is wrong.
func TestEarlyReleaseDoesNotEndRotation(t *testing.T) {
	t.Parallel()
	for _, mode := range []mounttest.RotationMode{fusion, self, pair} {
		for _, state := range []string{unverified, served} {
			runRotation(t, state, mode, func(f *fixture) {
				if state == served {
					f.rotateOnce()
				}
				delayed(f)
				f.rotateOnSchedule()
				before := f.state()
				f.pod.ResetLogs()
				f.Advance(10 * time.Minute)
				f.Put("reconcile/gl", f.action("release"))
				f.expect("-", before)

				f.run(time.Hour)
				mounttest.AssertFields(f.T, "after the delay", f.Read("status/gl"), fields{"state": "ok", "rotation_phase": idle})
				f.expectInOracle(f.name(f.Read("creds/gl")["password"].(string)))
			})
		}
	}
}

// A pod may accept a new password only seconds after it has confirmed the change. Until the first rotation is verified, applications
// have no working password, so the engine waits for those seconds or logs in twice.
func TestVerificationAllowsForPropagation(t *testing.T) {
	t.Parallel()
	const rotated = "idle | new1 previous=old"
	requested, proven := (*fixture).rotate, (*fixture).rotateOnce
	oneOperatorLogin := func(f *fixture) { f.setPolicy(fields{"operator_login_budget": 1}) }
	for name, tt := range map[string]struct {
		mode          mounttest.RotationMode
		steps         []step
		logins, state string
	}{
		"requested":             {domain, []step{requested}, "-+", rotated},
		"scheduled":             {fusion, []step{(*fixture).rotateOnSchedule}, "++", rotated},
		"self-managed":          {self, []step{requested}, "++-+", rotated},
		"every rotation":        {directoryUser, []step{proven, requested}, "++-+", rotated},
		"second rotation":       {domain, []step{proven, requested}, "+", rotated},
		"operator budget of 1":  {domain, []step{oneOperatorLogin, requested}, "+", rotated},
		"longer than the retry": {domain, []step{delayed, requested}, "--", "unverified new1 | old"},
	} {
		runRotation(t, name, tt.mode, func(f *fixture) {
			f.delayChanges(4 * time.Second)
			for _, step := range tt.steps {
				step(f)
			}
			f.expect(tt.logins, tt.state)

			f.run(time.Hour + time.Second)
			if got := f.state(); got != rotated {
				f.T.Errorf("an hour later: %s", got)
			}
		})
	}
}

func TestNewDirectoryIsNotTrustedBeforeVerification(t *testing.T) {
	t.Parallel()
	runRotation(t, "change ignored", fusion, func(f *fixture) {
		f.rotateOnce()
		f.Put("directories/other", f.DomainFields(nil))
		f.Patch("integrations/gl", fields{"directory": "other"})
		f.pod.ResetLogs()
		f.ignoreChanges()
		f.rotate()
		f.expect("--", "unverified new1 | old previous=older")
		f.expectInOracle("old")
	})
}

func TestTwoUnverifiedRotationsKeepAllPasswords(t *testing.T) {
	t.Parallel()
	runRotation(t, "changes ignored", fusion, func(f *fixture) {
		f.reach(served)
		f.ignoreChanges()
		f.run(time.Hour)
		f.rotate()
		f.expect("--", "unverified | new2? previous=old kept=new1 | not_proved")
		f.expectInOracle("old")
	})
}
