//go:build sim

package switches_test

import (
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// lockSwitches covers what is unknown about how a pod locks accounts.
var lockSwitches = map[string]switchCase{
	"LockThreshold": {on: oraclesim.Switches{LockThreshold: 3}, directory: "domain", run: func(m *mounttest.Mount, _ *oraclesim.Pod) {
		m.CheckAndAssert("quiet", map[string]any{"state": "ok", "attempts_left": 3})
		m.FailLogins(mounttest.User, 2)
		m.Sim.Pod().ResetLogs()
		m.CheckAndAssert("two refused", map[string]any{"state": "ok", "severity": "warning", "attempts_left": 1, "held": true})
		m.Put("check/gl", map[string]any{"force": true})
		m.AssertLogins(0)
	}},
	"LockDuration": {on: oraclesim.Switches{LockDuration: 10 * time.Minute}, directory: "domain", run: func(m *mounttest.Mount, _ *oraclesim.Pod) {
		m.FailLogins(mounttest.User, 5)
		m.CheckAndAssert("locked", map[string]any{"state": "locked"})
		m.Advance(11 * time.Minute)
		m.CheckAndAssert("its end has come", map[string]any{"state": "rejected", "reason": "unlocked_waiting"})
		m.Advance(61 * time.Minute)
		m.CheckAndAssert("later", map[string]any{"state": "ok"})
	}},
	"APILockLag": {on: oraclesim.Switches{APILockLag: 3 * time.Hour}, directory: "domain", run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		m.LockAndUnlock()
		m.Advance(61 * time.Minute)
		m.CheckAndAssert("the lag is longer than unlock_delay", map[string]any{"state": "rejected", "refused_logins": 1, "held": true})

		m.Advance(2 * time.Hour)
		m.Check()
		if n := p.FailedInARow(mounttest.User); n != 1 {
			m.T.Errorf("%d failed logins in a row", n)
		}

		m.Advance(23 * time.Hour)
		m.CheckAndAssert("after the hold", map[string]any{"state": "ok"})
	}},
	"NoAPILockLag": {on: oraclesim.Switches{NoAPILockLag: true}, directory: "domain", run: func(m *mounttest.Mount, _ *oraclesim.Pod) {
		m.Put("policies/default", map[string]any{"unlock_delay": 0})
		mounttest.Must(m.T, m.Sim.Pod().Lock(mounttest.User))
		m.CheckAndAssert("locked", map[string]any{"state": "locked"})
		mounttest.Must(m.T, m.Sim.Pod().Unlock(mounttest.User))
		m.CheckAndAssert("unlocked", map[string]any{"state": "ok"})
		m.AssertLogins(1)
	}},
	"LagAfterTimedUnlock": {on: oraclesim.Switches{LagAfterTimedUnlock: true}, directory: "domain", run: func(m *mounttest.Mount, _ *oraclesim.Pod) {
		m.FailLogins(mounttest.User, 5)
		m.Check()
		m.Sim.Pod().ResetLogs()
		m.Advance(61 * time.Minute)
		m.CheckAndAssert("it ended by itself", map[string]any{"state": "rejected", "reason": "unlocked_waiting"})
		m.Advance(61 * time.Minute)
		m.CheckAndAssert("later", map[string]any{"state": "ok"})
		m.AssertLogins(1)
	}},
	"LockEndsAtLogin": {
		on: oraclesim.Switches{LockEndsAtLogin: true, LockDuration: 10 * time.Minute}, directory: "domain",
		run: func(m *mounttest.Mount, p *oraclesim.Pod) {
			p.AdvanceClock(-3 * time.Hour)
			m.FailLogins(mounttest.User, 5)
			p.AdvanceClock(3 * time.Hour)
			m.Sim.Pod().ResetLogs()

			if state, err := p.State(mounttest.User); err != nil || !state.Locked {
				m.T.Errorf("the lock is not shown any more (%v)", err)
			}
			m.CheckAndAssert("it was over hours ago", map[string]any{"state": "ok"})
			m.AssertLogins(1)
		},
	},
	"LockedLoginsExtendLock": {on: oraclesim.Switches{LockedLoginsExtendLock: true}, directory: "domain", run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		m.FailLogins(mounttest.User, 5)
		before, err := p.State(mounttest.User)
		mounttest.Must(m.T, err)
		m.Sim.Pod().ResetLogs()
		for range 5 {
			m.CheckAndAssert("locked", map[string]any{"state": "locked"})
			m.Put("reconcile/gl", map[string]any{"action": "release"})
		}

		if after, err := p.State(mounttest.User); err != nil || !after.LockedUntil.Equal(before.LockedUntil) {
			m.T.Errorf("the engine extended the lock from %v to %v (%v)", before.LockedUntil, after.LockedUntil, err)
		}
		m.AssertLogins(0)
	}},
	"NeverLocks": {on: oraclesim.Switches{NeverLocks: true}, directory: "domain", run: func(m *mounttest.Mount, _ *oraclesim.Pod) {
		m.FailLogins(mounttest.User, 12)
		m.Sim.Pod().ResetLogs()
		status := m.CheckAndAssert("twelve refused", map[string]any{"state": "ok", "severity": "warning", "foreign_failed_logins": 12, "attempts_left": nil})
		mounttest.AssertFields(m.T, "the rules", status["rules"].(map[string]any), map[string]any{"lock_threshold": 0, "source": "directory"})
		m.AssertLogins(1)
	}},
	"LockedLoginsUncounted": {on: oraclesim.Switches{LockedLoginsUncounted: true}, directory: "domain", run: func(m *mounttest.Mount, _ *oraclesim.Pod) {
		m.LockAndUnlock()
		m.Put("reconcile/gl", map[string]any{"action": "release"})
		// The directory counts no failure, so the status does not claim that the password is wrong.
		mounttest.AssertFields(m.T, "in the lag", m.Read("status/gl"),
			map[string]any{"state": "rejected", "reason": "unlocked_waiting", "refused_logins": 1, "attempts_left": 5})
		m.Advance(61 * time.Minute)
		m.CheckAndAssert("after the lag", map[string]any{"state": "ok"})
	}},
	"OnlyWrongPasswordsCount": {on: oraclesim.Switches{OnlyWrongPasswordsCount: true}, directory: "domain", run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		mounttest.Must(m.T, p.Expire(mounttest.User))
		m.CheckAndAssert("expired", map[string]any{"state": "expired", "confidence": "confirmed", "attempts_left": 5, "refused_logins": 1})
		mounttest.AssertFields(m.T, "ten days later", checkDaily(m, 10), map[string]any{"state": "expired"})
		m.AssertAtMostDailyLogins(10)
	}},
	"MustChangeAccepted": {on: oraclesim.Switches{MustChangeAccepted: true}, directory: "domain", run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		mounttest.Must(m.T, p.SetMustChange(mounttest.User, true))
		m.CheckAndAssert("the directory says so", map[string]any{"state": "must_change", "confidence": "confirmed", "refused_logins": 0})
		mounttest.Must(m.T, p.SetMustChange(mounttest.User, false))
		m.CheckAndAssert("changed", map[string]any{"state": "ok"})
	}},
	"ActiveFlipsOnLock": {on: oraclesim.Switches{ActiveFlipsOnLock: true}, directory: "fusion", run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		mounttest.Must(m.T, p.Lock(mounttest.User))
		m.CheckAndAssert("locked", map[string]any{"state": "disabled", "reason": "inactive", "confidence": "confirmed"})
		m.AssertLogins(0)
		mounttest.Must(m.T, p.Unlock(mounttest.User))
		m.CheckAndAssert("unlocked", map[string]any{"state": "rejected", "reason": "unlocked_waiting"})
		m.Advance(61 * time.Minute)
		m.CheckAndAssert("later", map[string]any{"state": "ok"})
		m.AssertLogins(1)
	}},
	"PatchUnlocks": {on: oraclesim.Switches{PatchUnlocks: true}, directory: "domain", run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		mounttest.Must(m.T, p.Lock(mounttest.User))
		m.CheckAndAssert("locked", map[string]any{"state": "locked"})
		m.SetPasswordAsAdmin(mounttest.User, "Second-Horse-9")
		m.CheckAndAssert("another password unlocked it", map[string]any{"state": "rejected", "reason": "unlocked_waiting"})
		m.Advance(61 * time.Minute)
		m.CheckAndAssert("the stored one is not the new one", map[string]any{"state": "rejected", "refused_logins": 1})
		m.Patch("integrations/gl", map[string]any{"password": "Second-Horse-9"})
		m.CheckAndAssert("the new one", map[string]any{"state": "ok"})
	}},
}
