package account

import (
	"slices"
	"time"
)

// This file decides which of several problems a status shows: the first of the numbered cases that holds. Only a pause can hide it; see
// shown. judgePassword and tokenReason each give that list one reason for their credential, again the first that holds, even if a later
// one is more severe. The conditions of the password's rules are in verdict_rules.go, and the meaning of each reason is in reason.go.

// A Verdict is the engine's assessment of an integration.
type Verdict struct {
	State      State
	Severity   Severity
	Reason     Reason
	Confidence Confidence
	Advice
	Expiry time.Time // zero if there is none or it is unknown
	// Raised is set if the severity is critical instead of the usual warning, because applications read a password that does not work.
	Raised  bool
	byToken bool // the verdict is about token access
	// ChangesAt is when the passage of time may next change the verdict, as when a password expires; zero if never.
	ChangesAt time.Time
}

// Judge returns the verdict for an integration. Status, reports, events and the sweep all rely on it.
func Judge(s Snapshot, now time.Time) Verdict {
	v := judge(s, now)
	v.Advice = inputFor(s, v, now).diagnose().advice()
	return v
}

// judge is like Judge but leaves out the advice, which most callers do not need.
func judge(s Snapshot, now time.Time) Verdict {
	s = s.asOf(now)
	a := assess(s, now)
	v := a.shown(a.problem())
	v.Expiry = s.Expiry()
	if s.Integration.NoPassword {
		v.Expiry = s.Token.Signer.CertificateEnds()
	}
	v.ChangesAt = changesAt(s, v, now)
	return v
}

// problem returns the integration's first problem. If there is none, it returns logged_in, no_rows or never_checked.
func (a assessment) problem() Verdict {
	switch {
	// These are critical.
	case a.Integration.Disabled: // 1. An operator has disabled the integration.
		return verdictOf(ReasonDisabled, Confirmed)
	case a.password.critical() && !a.tokensReplacePassword(): // 2. The password has a critical reason.
		return a.password
	case a.token.critical() && a.tokensUsed(): // 3. Tokens fail, and applications use them.
		return a.token

	// These are warnings.
	case a.password.critical(): // 4. As case 2, but applications use only tokens, which work.
		return verdictOf(ReasonPasswordTrouble, a.password.Confidence)
	case a.password.warning() && !a.expiryPrevented: // 5. The password has a warning, other than that of case 13.
		return a.password
	case a.passwordOK && a.Ledger.stopped(a.now): // 6. One more failed login locks the account.
		return verdictOf(ReasonForeignFailures, Inferred)
	case a.passwordOK && foreignFailures(a.Current()) > 0: // 7. Another client's logins fail.
		return verdictOf(ReasonForeignFailures, Confirmed)
	case a.passwordOK && a.heldIndefinitely(a.now): // 8. The engine's logins wait for an operator.
		return verdictOf(ReasonLoginsHeld, Inferred)
	case a.passwordOK && a.rotationStopped(): // 9. Rotations have failed too often.
		return verdictOf(ReasonRotationStopped, Confirmed)
	case a.passwordOK && a.standbyInTrouble(a.now): // 10. The standby fails, is held, or lacks a module or its rows.
		return verdictOf(ReasonStandby, Confirmed)
	case a.token.warning() && a.tokensUsed() && a.password.Reason != ReasonNeverChecked: // 11. Tokens in use have a warning.
		return a.token
	case a.passwordOK && a.token.critical(): // 12. Tokens fail, but no application uses them.
		return verdictOf(ReasonTokenTrouble, Confirmed)
	case a.expiryPrevented: // 13. The password is expiring, but a scheduled rotation comes first.
		return a.password
	case a.primary().Severity == SeverityOK && len(a.configurationTrouble(a.now).causes) > 0: // 14. The configuration cannot last.
		return verdictOf(ReasonConfiguration, Confirmed)
	}
	return a.primary()
}

// shown returns the problem, unless there is none or a pause hides it, as it does a warning or an unreachable pod. Then the list
// continues with the cases that no pause hides.
func (a assessment) shown(problem Verdict) Verdict {
	paused := a.now.Before(a.Integration.PausedUntil)
	found := problem.critical() || problem.warning()
	hidden := paused && (problem.warning() || a.expectedInPause(problem))
	switch {
	case found && !hidden: // Cases 1 to 14.
		return problem

	// These are warnings.
	case a.Integration.Rotation.unconfirmed(a.now): // 15. The outcome of a password change has been unknown for some seconds.
		return verdictOf(ReasonUnconfirmed, NoConfidence)
	case a.StorageFailing: // 16. Results cannot be stored.
		return verdictOf(ReasonStorageFailing, NoConfidence)

	// These need nobody.
	case paused: // 17. An operator has paused the checks.
		return verdictOf(ReasonPaused, problem.Confidence)
	default: // 18. The login works, or was never checked.
		return problem
	}
}

// judgePassword returns the verdict for the password that applications read.
func judgePassword(s Snapshot, now time.Time) Verdict {
	r := s.Current()
	for _, applies := range []rule{
		unresolvedRotation, // critical: rotation_unresolved
		passwordsEnded,     // password_logins_ended, a warning unless the password is in use; if tokens fail too, their reason
		observedProblem,    // critical: account_locked, then inactive, password_must_change and password_expired
		loginRefused,       // critical: unlocked_waiting, then a known cause of a 401, then login_refused
		unverifiedRotation, // rotation_unsettled is critical; rotation_unverified is a warning unless applications cannot log in
		couldNotAsk,        // the state unreachable: host_not_allowed is a warning; login_unanswered, timeout and the like are critical
		moduleWithheld,     // all_modules_forbidden is critical; module_forbidden, module_not_found and module_error are warnings
		nearExpiry,         // password_past_expiry is critical; password_expiring and password_past_max_age are warnings
		loggedIn,           // ok: logged_in or no_rows
	} {
		if v, found := applies(s, r, now); found {
			return v.classified()
		}
	}
	return verdictOf(ReasonNeverChecked, NoConfidence)
}

// tokenReason returns the reason of the verdict for token access. The integration must have a signer.
func tokenReason(s Snapshot, now time.Time) Reason {
	r, signer := s.TokenRecord(), s.Token.Signer
	ends, warnFrom := signer.CertificateEnds(), signer.WarnFrom()
	observed, _ := observedProblem(s, r, now)
	module, limited := moduleWithheld(s, r, now)
	login, works := loggedIn(s, r, now)
	switch { // critical, unless a comment says otherwise
	case s.Integration.Disabled:
		return ReasonDisabled
	case signer.Disabled:
		return ReasonSignerDisabled
	case s.Token.NotServed != nil:
		return ReasonNotSigned
	case observed.Reason == ReasonLocked, observed.Reason == ReasonInactive:
		return observed.Reason
	case !ends.IsZero() && !now.Before(ends):
		return ReasonCertificateExpired
	case signer.State() == SignerRefused, ends.IsZero(), signer.State() == SignerUnreachable && r.AtDomain:
		return ReasonSigner
	case r.Login == LoginRefused:
		return ReasonTokenRefused
	case r.Cause == ReasonTokenDenied:
		return ReasonTokenDenied
	case !s.HostAllowed: // a warning
		return ReasonHostNotAllowed
	case r.unreachable(s.Policy):
		return r.Cause
	case limited: // a warning, unless all modules are forbidden
		return module.Reason
	case r.Login == LoginAccepted && !warnFrom.IsZero() && !now.Before(warnFrom): // a warning
		return ReasonCertificateExpiring
	case works: // ok
		return login.Reason
	}
	return ReasonNeverChecked
}

// An assessment holds the verdict for each credential of an integration.
type assessment struct {
	Snapshot
	now             time.Time
	password, token Verdict // neither critical nor a warning if the integration has no such credential
	expiryPrevented bool    // the password's verdict is password_expiring, but a scheduled rotation precedes the expiry
	passwordOK      bool    // the password's verdict is ok, or expiryPrevented is set
}

func assess(s Snapshot, now time.Time) assessment {
	a := assessment{Snapshot: s, now: now, token: judgeToken(s, now)}
	if !s.Integration.NoPassword {
		a.password = judgePassword(s, now)
	}
	a.expiryPrevented = a.password.Reason == ReasonExpiring && s.rotatesBeforeExpiry(now)
	a.passwordOK = a.password.Severity == SeverityOK || a.expiryPrevented
	return a
}

// primary returns the verdict for the password, or for tokens if there is no password.
func (a assessment) primary() Verdict {
	if a.Integration.NoPassword {
		return a.token
	}
	return a.password
}

// tokensUsed reports whether tokens are the only credential, or an application has read one in the last 35 days.
func (a assessment) tokensUsed() bool { return a.Integration.NoPassword || inUse(a.Usage.Token, a.now) }

// tokensReplacePassword reports whether applications do not notice the password's problem. A locked or inactive account, an unreachable
// pod and an unfinished rotation are more than a problem of the password.
func (a assessment) tokensReplacePassword() bool {
	onlyPassword := slices.Contains([]State{StateRejected, StateExpired, StateExpiring, StateMustChange}, a.password.State)
	onlyTokensUsed := a.tokensUsed() && !inUse(a.Usage.Password, a.now)
	tokensWork := a.TokenRecord().Login == LoginAccepted && !a.token.critical()
	return onlyPassword && onlyTokensUsed && tokensWork
}

// expectedInPause reports whether v is an unreachable pod, which is usual during maintenance. It returns false if applications
// have reported so many failed logins that they wait for an operator.
func (a assessment) expectedInPause(v Verdict) bool {
	return v.State == StateUnreachable && v.Reason != ReasonSigner && !a.Ledger.spentWithReaders()
}

// TokenVerdict returns the verdict for token access, which uses the same states as password access.
func TokenVerdict(s Snapshot, now time.Time) Verdict {
	s = s.asOf(now)
	v := judgeToken(s, now)
	v.Advice = inputFor(s, v, now).ofReason().after(failedCheckText(s, s.TokenRecord(), v)).advice()
	return v
}

// judgeToken is like TokenVerdict, but leaves out the advice.
func judgeToken(s Snapshot, now time.Time) Verdict {
	v := Verdict{Reason: ReasonNeverChecked, Confidence: NoConfidence, byToken: true}
	if s.Token != nil {
		v.Reason, v.Expiry = tokenReason(s, now), s.Token.Signer.CertificateEnds()
	}
	if v.Reason != ReasonNeverChecked {
		v.Confidence = Confirmed
	}
	return v.classified()
}

func verdictOf(reason Reason, confidence Confidence) Verdict {
	return Verdict{Reason: reason, Confidence: confidence}.classified()
}

// classified returns the verdict with the state and severity that follow from its reason.
func (v Verdict) classified() Verdict {
	v.State, v.Severity = v.Reason.ShownAs()
	if v.Raised {
		v.Severity = SeverityCritical
	}
	return v
}

func (v Verdict) critical() bool { return v.Severity == SeverityCritical }
func (v Verdict) warning() bool  { return v.Severity == SeverityWarning }
