package rotation_test

import (
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A restored copy of a Vault must not replace a password that the original has set since.
func TestScheduledRotationReplacesOnlyOwnPassword(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		mode          mounttest.RotationMode
		inOracle      string // set before the rotation, if not empty
		logins, state string
	}{
		"same date":                {domain, "", "+", "idle | new1 previous=old"},
		"new date, same password":  {domain, "old", "++", "idle | new1 previous=old"},
		"new date, other password": {domain, "other", "-", "idle | old previous=older | password_not_own"},
		"no date, other password":  {fusion, "other", "-", "idle | old | password_not_own"},
		"other standby password":   {pair, "other", "-", "idle | old | old2 | password_not_own"},
	} {
		runRotation(t, name, tt.mode, func(f *fixture) {
			if tt.mode == domain {
				f.rotateOnce() // the first rotation logs in whatever the date
			}
			if tt.inOracle != "" {
				f.setInOracle(tt.inOracle)
			}
			f.rotateOnSchedule()
			f.expect(tt.logins, tt.state)
		})
	}

	runRotation(t, "pod unavailable", pair, func(f *fixture) {
		f.failLogin(1, mounttest.Unavailable)
		f.rotateOnSchedule()
		f.expect("", "idle | old | old2 | pod_unanswered")
		f.expectInOracle("old2")
		if next := f.statusTime("next_check_time"); next.After(time.Now()) {
			f.T.Errorf("the current account is checked at %v, want at once", next)
		}
	})

	runRotation(t, "new date, no login allowed", domain, func(f *fixture) {
		f.setPolicy(fields{"unlock_delay": "3h"})
		f.lockAndCheck()
		f.setInOracle("other")
		f.unlock()
		f.Check()
		f.rotateOnSchedule()
		f.expect("", "idle | old | login_held_back")
		f.expectInOracle("other")
	})

	runRotation(t, "requested rotation replaces any password", domain, func(f *fixture) {
		f.setInOracle("other")
		f.rotate()
		f.expect("+", "idle | new1 previous=old")
	})
}

// No login could verify a new password of a locked or disabled user. Only an operator's rotation goes ahead.
func TestScheduledRotationSkipsBlockedUser(t *testing.T) {
	t.Parallel()
	for name, block := range map[string]func(*fixture) error{
		"locked":   func(f *fixture) error { return f.pod.Lock(f.user) },
		"disabled": func(f *fixture) error { return f.pod.Disable(f.user) },
	} {
		runRotation(t, name, domain, func(f *fixture) {
			setSwitches(f.Mount, oraclesim.Switches{LockDuration: 24 * time.Hour})
			mounttest.Must(f.T, block(f))
			f.rotateOnSchedule()
			f.expect("", "idle | old | login_held_back")
			f.expectInOracle("old")
			mounttest.AssertFields(f.T, "after the lookup", f.Read("status/gl"), fields{"state": name})
			f.rotate()
			f.expectInOracle(f.name(f.stored().Rotation.Turn.Password))
		})
	}
}

// A process died after it had stored a new password. The next one sends that password only if a rotation may still begin.
func TestPreparedRotationIsSentOnlyIfStillAllowed(t *testing.T) {
	t.Parallel()
	pause := func(f *fixture) {
		until := mounttest.FormatTime(time.Now().Add(time.Hour))
		f.Patch("integrations/gl", fields{"paused_until": until, "pause_reason": "month end"})
	}

	refuseLogin := func(f *fixture) {
		f.setInOracle("other")
		f.Check()
		f.setInOracle("old")
	}

	shareUser := func(f *fixture) {
		mounttest.Must(f.T, f.pod.SetIdentityAdmin(f.user, true))
		f.Put("directories/other", f.FusionFields(fields{"username": f.user, "password": f.password("old")}))
		f.pod.ResetLogs()
	}

	forgetUser := func(f *fixture) { f.edit(func(entry fields) { delete(entry, "known_user") }) }
	for name, tt := range map[string]struct {
		by                      lockout.Initiator
		change                  func(*fixture)
		logins, state, inOracle string
	}{
		"paused":               {lockout.ByEngine, pause, "", "idle | old | paused", "old"},
		"paused, requested":    {lockout.ByOperator, pause, "+", "idle | new1 previous=old", "new1"},
		"refused login":        {lockout.ByEngine, refuseLogin, "-", "idle | old | logins_refused", "old"},
		"shared user":          {lockout.ByEngine, shareUser, "", "idle | old | shared_account", "old"},
		"user never logged in": {lockout.ByEngine, forgetUser, "", "idle | old | never_logged_in", "old"},
	} {
		runRotation(t, name, fusion, func(f *fixture) {
			tt.change(f)
			f.prepare(tt.by)
			f.sweep()
			f.expect(tt.logins, tt.state)
			f.expectInOracle(tt.inOracle)
		})
	}
}

// The lockout guard protects the directory's own user too.
func TestHeldDirectorySetsNoPassword(t *testing.T) {
	t.Parallel()
	release := func(f *fixture) { _, _ = f.Do(write, "directories/idm/reconcile", fields{"action": "release"}) }
	hold := func(f *fixture) {
		mounttest.Must(f.T, f.pod.SetPassword(mounttest.AdminUser, "Other-Horse-1"))
		release(f)
		mounttest.Must(f.T, f.pod.SetPassword(mounttest.AdminUser, mounttest.AdminSecret))
	}

	disconnect := func(f *fixture) {
		mounttest.Must(f.T, f.pod.Inject(lostRequest))
		release(f)
		time.Sleep(time.Minute) // until the unanswered login cannot arrive any more, so that the next one begins with a ping
	}

	runRotation(t, "held before the lookup", fusion, func(f *fixture) {
		hold(f)
		f.rotate()
		f.expect("", "idle | old | directory_unanswered")
	})

	for name, fail := range map[string]func(*fixture){"held after the lookup": hold, "ping unanswered": disconnect} {
		runRotation(t, name, fusion, func(f *fixture) {
			// A scheduled rotation logs in with the stored password between its lookup and its request.
			f.Client.After(func(*mounttest.Call) { fail(f) }, mounttest.CallLogin)
			f.rotateOnSchedule()
			f.Advance(time.Minute)
			f.expect("+", "idle | old | not_done")
			f.expectInOracle("old")
		})
	}
}

// blockLogins makes each login wait for a value from the returned channel, or for the channel to be closed.
func (f *fixture) blockLogins() chan<- struct{} {
	proceed := make(chan struct{})
	f.Client.Before(func(*mounttest.Call) { <-proceed }, mounttest.CallLogin)
	return proceed
}

// start sends a request in the background, and returns when the request is blocked.
func (f *fixture) start(path string, data fields) {
	go func() { _, _ = f.Do(write, path, data) }()
	synctest.Wait()
}

func TestRotationWaitsForRunningLogin(t *testing.T) {
	t.Parallel()
	swap := func(entry fields) {
		standby := entry["standby"].(fields)
		for field := range standby {
			entry[field], standby[field] = standby[field], entry[field]
		}
	}

	for name, tt := range map[string]struct {
		mode          mounttest.RotationMode
		meanwhile     func(*fixture)
		logins, state string
	}{
		"login ends":       {fusion, func(*fixture) {}, "++", "idle | new1 previous=old"},
		"accounts swapped": {pair, func(f *fixture) { f.edit(swap) }, "+", "idle | old2 | old"},
		"cas outdated":     {fusion, func(f *fixture) { f.edit(func(e fields) { e["credential_version"] = 2 }) }, "+", "idle | old"},
		// A rotation has four minutes. A self-managed one begins with a login, which needs more than the last seconds of them.
		"wait times out":      {fusion, func(f *fixture) { f.Advance(5 * time.Minute) }, "", "idle | old"},
		"no time for a login": {self, func(f *fixture) { f.Advance(4*time.Minute - 19*time.Second) }, "", "idle | old | login_held_back"},
	} {
		runRotation(t, name, tt.mode, func(f *fixture) {
			proceed := f.blockLogins()
			f.start("check/gl", nil)
			f.start("rotate/gl", fields{"cas": 1})
			tt.meanwhile(f)
			close(proceed)
			f.Advance(time.Minute)
			f.expect(tt.logins, tt.state)
		})
	}
}

func TestRotationCorrectsFutureDeadline(t *testing.T) {
	t.Parallel()
	runRotation(t, sent, domain, func(f *fixture) {
		f.reach(sent)
		f.edit(func(entry fields) {
			entry["rotation"].(fields)["turn"].(fields)["deadline"] = time.Now().AddDate(1, 0, 0)
		})
		f.run(account.SetTimeout) // the request may just have been sent, so not even an operator may settle it
		f.rotate()
		f.expect("", "sent new1 | old previous=older | answer_lost")

		f.run(10 * time.Second)
		f.expect("", "idle | old previous=older kept=new1 | not_applied")
	})
}
