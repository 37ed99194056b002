package sequences_test

import (
	"context"
	"time"

	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// lagActions are what environments do that are not in step with what they said.
func (w *world) lagActions() map[string]func(*rapid.T) {
	return map[string]func(*rapid.T){"late environment": w.lateEnvironment, "locks end at a login": w.locksEndAtLogin}
}

// lateEnvironment lets the pod take new passwords some time after it said that they are set, or at once again.
func (w *world) lateEnvironment(rt *rapid.T) {
	w.stage.DefaultSwitches.PasswordDelay = rapid.SampledFrom([]time.Duration{0, 3 * time.Second, 20 * time.Second, 20 * time.Minute}).Draw(rt, "delay")
	w.log("  %v", w.stage.DefaultSwitches.PasswordDelay)
	w.asUsual(rt)
}

// locksEndAtLogin lets a lock stand until somebody logs in, or end by time again.
func (w *world) locksEndAtLogin(rt *rapid.T) {
	w.stage.DefaultSwitches.LockEndsAtLogin = !w.stage.DefaultSwitches.LockEndsAtLogin
	w.log("  %v", w.stage.DefaultSwitches.LockEndsAtLogin)
	w.asUsual(rt)
}

// asUsual brings these two into force, and leaves the others as they are.
func (w *world) asUsual(rt *rapid.T) {
	now := w.stage.Pod.Switches()
	now.PasswordDelay, now.LockEndsAtLogin = w.stage.DefaultSwitches.PasswordDelay, w.stage.DefaultSwitches.LockEndsAtLogin
	mounttest.MustRapid(rt, w.stage.Pod.SetSwitches(now))
}

// isOver says whether the lock that a domain shows is over by its own rules, which it may show until somebody logs in.
func isOver(view oracle.UserStatus, now time.Time) bool {
	ends := lockEnds(view)
	return !ends.IsZero() && !now.Before(ends)
}

// lockEnds is when that is; zero: never, or the directory does not say when the lock began.
func lockEnds(view oracle.UserStatus) time.Time {
	if view.Locked != oracle.Yes || view.LockedSince.IsZero() {
		return time.Time{}
	}
	lasts := 24 * time.Hour
	if view.Rules.LockDuration != nil {
		lasts = *view.Rules.LockDuration
	}
	return view.LockedSince.Add(lasts)
}

// releasedBy notes that a person insisted on an account, and was refused.
func (w *world) releasedBy(ctx context.Context, name string, by party, login oracle.LoginResult) {
	if asked := ctx.Value(byKey{}); by != person || login != oracle.LoginRefused || asked != asking && asked != statingD {
		return
	}
	w.Lock()
	defer w.Unlock()
	if waits := &w.of(name).waits; waits.released.IsZero() { // the earliest: some of those who insist again put the engine's try off
		waits.released = w.engineTime()
	}
}

// lagIsOver says whether the API remembers no lock any more that was lifted right before a person's release: the engine then
// logs in once, and does not wait for the hold.
func (w waits) lagIsOver(p account.Policy, now time.Time) bool {
	return w.releasedBefore || !w.released.IsZero() && p.UnlockDelay > 0 && !now.Before(w.released.Add(p.UnlockDelay))
}
