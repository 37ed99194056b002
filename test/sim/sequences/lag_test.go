//go:build sim

package sequences_test

import (
	"context"
	"time"

	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// lagActions returns the actions that make the pod's behaviour lag behind its answers.
func (w *world) lagActions() map[string]func(*rapid.T) {
	return map[string]func(*rapid.T){"late environment": w.setPasswordDelay, "locks end at a login": w.toggleLockEndsAtLogin}
}

// setPasswordDelay sets how long after confirming a new password the pod begins to accept it. The delay may be zero.
func (w *world) setPasswordDelay(rt *rapid.T) {
	w.usualSwitches.PasswordDelay = rapid.SampledFrom([]time.Duration{0, 3 * time.Second, 20 * time.Second, 20 * time.Minute}).Draw(rt, "delay")
	w.log("  %v", w.usualSwitches.PasswordDelay)
	w.applyLagSwitches(rt)
}

// awaitPasswordDelays lets time pass until the pod accepts every password that was set.
func (w *world) awaitPasswordDelays() {
	for _, user := range w.pod.States() {
		time.Sleep(user.PasswordTakenFrom.Sub(time.Now().Add(w.podClockOffset)))
	}
}

// toggleLockEndsAtLogin switches between locks that end after their duration and locks that remain until the next login.
func (w *world) toggleLockEndsAtLogin(rt *rapid.T) {
	w.usualSwitches.LockEndsAtLogin = !w.usualSwitches.LockEndsAtLogin
	w.log("  %v", w.usualSwitches.LockEndsAtLogin)
	w.applyLagSwitches(rt)
}

// applyLagSwitches applies these two switches to the pod, and leaves the others unchanged.
func (w *world) applyLagSwitches(rt *rapid.T) {
	now := w.pod.Switches()
	now.PasswordDelay = w.usualSwitches.PasswordDelay
	now.LockEndsAtLogin = w.usualSwitches.LockEndsAtLogin
	must(rt, w.pod.SetSwitches(now))
}

// lockIsOver reports whether a lock that a domain shows has expired by the domain's own rules. A domain may show such a lock
// until the next login.
func lockIsOver(view oracle.UserStatus, now time.Time) bool {
	ends := lockEnds(view)
	return !ends.IsZero() && !now.Before(ends)
}

// lockEnds returns when a lock expires. It returns the zero time if there is no lock, or the directory does not say when it
// began.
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

// observeRelease records that Oracle refused a login that an operator forced, for example by a release.
func (w *world) observeRelease(ctx context.Context, name string, by party, login oracle.LoginResult) {
	if asked := ctx.Value(byKey{}); by != person || login != oracle.LoginRefused || asked != byCommand && asked != byDirectoryCommand {
		return
	}
	w.Lock()
	defer w.Unlock()
	// Keep the earliest, because only some later releases postpone the engine's try.
	if waits := &w.user(name).waits; waits.released.IsZero() {
		waits.released = w.engineTime()
	}
}

// lagIsOver reports whether unlock_delay has passed since an operator's refused release. If the account was unlocked just before
// that release, the API has stopped refusing it by now. The engine may then log in once without waiting for the hold.
func (w waits) lagIsOver(p account.Policy, now time.Time) bool {
	return w.releasedBefore || !w.released.IsZero() && p.UnlockDelay > 0 && !now.Before(w.released.Add(p.UnlockDelay))
}
