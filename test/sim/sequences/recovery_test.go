//go:build sim

package sequences_test

import (
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/logical"
	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// slack is added to each promised time. It covers the wait for an unanswered login and the sweep's sleep.
const slack = 3 * time.Minute

// healthy reports whether each user's stored password would log in now, and no rotation or suspended process is pending.
func (w *world) healthy() bool {
	for _, name := range w.users() {
		password, s := w.storedPassword(name), w.truth(name)
		lastAttempt := w.directory == domainDirectory && s.FailedInARow >= w.usualSwitches.LockThreshold-1
		if !w.pod.HasPassword(name, password) || w.failedAtDomain[name] || lastAttempt || s.Locked ||
			s.Disabled || s.Expired || s.MustChange || !s.APILockedUntil.IsZero() || !s.PasswordTakenFrom.IsZero() {
			return false
		}
	}
	return w.phase() == "idle" && w.suspended == nil
}

// noFaultPending reports whether the process is alive and has no fault armed. Only then can a test expect a recovery.
func (w *world) noFaultPending() bool {
	_, armed := w.injector.state()
	return !armed && !w.injector.isDead()
}

// outage makes the pod fail for a while, and checks that the status is ok within a check period afterwards (promise 5).
func (w *world) outage(rt *rapid.T) {
	status := w.status()
	if status == nil || !mounttest.LoginAccepted(status) || !w.healthy() || !w.noFaultPending() ||
		w.charged() || w.isPaused() || w.canRotate() && w.changesHaveNoEffect() {
		rt.Skip()
	}
	w.endOutages(rt)
	if w.canRotate() {
		w.restoreRights(rt)
	}

	kinds := []string{"down", "unavailable"}
	if w.policy().LoginFailureBudget > 1 {
		kinds = append(kinds, "resets", "replies are lost")
	}
	kind := rapid.SampledFrom(kinds).Draw(rt, "weather")
	long := time.Duration(rapid.IntRange(1, 600).Draw(rt, "minutes")) * time.Minute
	w.log("  %s for %v", kind, long)

	switch kind {
	case "down":
		must(rt, w.pod.SetDown(true))
	case "unavailable":
		must(rt, w.pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 503}))
	case "resets":
		must(rt, w.pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultReset}))
	case "replies are lost":
		must(rt, w.pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultLostReply}))
	}

	w.sleep(long)
	if !w.healthy() { // an outage cannot lock the account, but the password can expire
		rt.Skip()
	}
	w.endOutages(rt)
	w.sleep(w.policy().CheckPeriod + slack)
	if w.healthy() {
		w.mustBeOK(5, "a check period after the pod was back")
	}
}

func (w *world) mustBeOK(promise int, when string) {
	status := w.status()
	if status == nil || !mounttest.LoginAccepted(status) {
		w.checker.failf("promise %d: %s it is %v (%v): %v", promise, when, status["state"], status["reason"], status["message"])
		return
	}
	w.counters.add(map[int]string{5: "outages ended in ok", 6: "recoveries by itself"}[promise], 1)
}

// charged reports whether any account's ledger has a charge.
func (w *world) charged() bool {
	for _, ledger := range w.ledgers() {
		if len(ledger.Charges) > 0 {
			return true
		}
	}
	return false
}

// canRotate reports whether the policy and the integration allow scheduled rotations.
func (w *world) canRotate() bool {
	p := w.policy()
	return w.kind != noDirectory && !p.DisableAutomatedRotation && (p.RotationPeriod > 0 || p.RotateBeforeExpiry > 0)
}

func (w *world) isPaused() bool {
	stored, _ := w.integration()
	return stored.PausedUntil.After(time.Now())
}

// heal repairs the accounts in Oracle, without the engine. The API may still refuse logins for a while after a lock.
func (w *world) heal(rt *rapid.T) {
	w.endOutages(rt)
	w.spy.late.Wait() // a delayed login could lock the account again
	w.applyDelayedChanges()
	w.restoreRights(rt)
	for _, name := range w.users() {
		w.healUser(rt, name)
	}
	w.forgetRefusals()
	w.healDomain()
}

// healUser repairs one account for good. A password with an expiry is set anew, because after a clock was set back the expiry may
// still lie ahead. Otherwise a password that the engine has set is left alone.
func (w *world) healUser(rt *rapid.T, name string) {
	must(rt, w.pod.Enable(name))
	must(rt, w.pod.SetMustChange(name, false))
	must(rt, w.pod.Unlock(name))
	if w.changedByHand(name) || !w.truth(name).PasswordExpiry.IsZero() {
		w.restore(rt, name)
	}
}

// lag returns how much longer the API refuses the right password, after a lock or a password change.
func (w *world) lag() time.Duration {
	longest := time.Duration(0)
	for _, name := range w.users() {
		state := w.truth(name)
		for _, until := range []time.Time{state.APILockedUntil, state.PasswordTakenFrom} {
			if !until.IsZero() {
				longest = max(longest, until.Sub(w.pod.Now()))
			}
		}
	}
	return longest
}

// recovery repairs an account that is not ok. If the rules promise that the engine notices this by itself, it checks that the
// engine does so in time (promise 6).
func (w *world) recovery(rt *rapid.T) {
	status := w.status()
	if _, exists := w.integration(); status == nil || !exists || mounttest.LoginAccepted(status) || !w.noFaultPending() ||
		w.phase() != "idle" || w.suspended != nil || w.isPaused() || w.canRotate() && w.changesHaveNoEffect() {
		rt.Skip()
	}
	w.heal(rt)

	for _, name := range w.users() {
		if !w.pod.HasPassword(name, w.storedPassword(name)) {
			rt.Skip() // only a login can show which password is valid
		}
	}

	name := w.current()
	if w.others && rapid.Bool().Draw(rt, "others sign in") {
		w.signInRight(name)
	}
	ledger, policy := w.ledgers()[name], w.policy()
	wait, known := w.recoveryByDirectory(name, ledger, policy)
	if at, held := w.recoveryBySecondTry(name, ledger, policy); held && (!known || rapid.Bool().Draw(rt, "by the second try")) {
		wait, known = at, true
	}

	if !known {
		w.log("  not promised")
		return
	}
	w.log("  promised within %v", wait)
	w.sleep(wait + slack)

	// A rotation became due meanwhile, and the pod applies new passwords late. The engine verifies it again after unlock_delay.
	if w.phase() == "unverified" {
		if engineCharges(w.ledgers()[name]) >= policy.LoginFailureBudget {
			w.log("  not promised: the rotation's refused login has used up the budget")
			return
		}
		// Otherwise the next rotation is due by then.
		w.ask(logical.PatchOperation, "policies/default", map[string]any{"disable_automated_rotation": true}, nil)
		w.sleep(policy.UnlockDelay + slack)
	}

	w.mustBeOK(6, "after the time in which it recovers by itself")
}

// recoveryBySecondTry returns how soon the engine's second try verifies a healthy account, and whether that is promised.
func (w *world) recoveryBySecondTry(name string, l lockout.Ledger, p account.Policy) (time.Duration, bool) {
	end, comes := holdEnds(l, p)
	s := w.truth(name)

	// The last attempt that cannot lock the account belongs to the person who repairs. If a directory counts, the pod's threshold says
	// which attempt that is.
	left := w.pod.Switches().LockThreshold - s.FailedInARow
	blocked := left <= 1 || len(l.Charges) >= maxFailedInARow-1 || l.DirectoryCountedRefusal && left <= 2
	soon := l.DirectoryCountedRefusal && w.lag() > 0 // the second try may come an hour after the first, which is within the lag
	if !comes || blocked || soon || w.untriedCandidates(name) >= p.LoginFailureBudget-engineCharges(l) || w.failedAtDomain[name] ||
		l.SeenLocked || l.SeenInactive || !l.UnblockedAt.IsZero() || l.MayTryNewPassword || w.lag() > time.Until(end) {
		return 0, false
	}
	return max(0, time.Until(end)) + p.CheckPeriod, true
}

// recoveryByDirectory returns how soon the engine logs in because a directory that counts failed logins shows none, and whether
// that is promised.
func (w *world) recoveryByDirectory(name string, l lockout.Ledger, p account.Policy) (time.Duration, bool) {
	stored, _ := w.integration()
	if stored.Directory == "" || !l.DirectorySeesLogins || !l.DirectoryCountedRefusal && refusedIn(l) > 0 ||
		w.truth(name).FailedInARow > 0 || w.lag() > 0 || !w.directoryAnswers() {
		return 0, false
	}
	if p.HoldPeriod == 0 && refusedIn(l) > 0 || w.untriedCandidates(name) > 0 && engineCharges(l) < p.LoginFailureBudget {
		return 0, false
	}

	end := time.Duration(0)
	for _, charge := range l.Charges {
		end = max(end, time.Until(charge.Time.Add(p.HoldPeriod)))
	}
	return end + p.UnlockDelay + 2*p.CheckPeriod, true
}

func refusedIn(l lockout.Ledger) int {
	n := 0
	for _, charge := range l.Charges {
		if charge.State == lockout.ChargeRefused {
			n++
		}
	}
	return n
}

// directoryAnswers reports whether the guard lets the engine use the directory to look up the current user.
func (w *world) directoryAnswers() bool {
	ledgers := w.ledgers()
	charges := len(ledgers[mounttest.AdminUser].Charges) + len(ledgers[strings.ToUpper(mounttest.ClientID)].Charges)
	d, _ := w.directoryEntry()
	return charges == 0 && d.Rotation.phase() == "idle" && permits(d.Allowed, w.current())
}
