package account

import (
	"cmp"
	"slices"
	"time"
)

// This file decides which of several problems a status shows, in three steps:
//
//  1. PasswordVerdict and tokenReason each find one reason for their credential: the first that applies, critical ones first.
//  2. problem picks the most important problem of the whole integration, from those two reasons and the other warnings.
//  3. verdictToShow picks another verdict, if one applies, when there is no problem or when a pause or a rotation hides it.
//
// The conditions of the rules are in verdict_rules.go, and the meaning of each reason is in reason.go. A watched user has its own rules, in
// watched.go.

// A Verdict is the engine's assessment of an integration.
type Verdict struct {
	State      State
	Severity   Severity
	Reason     Reason
	Confidence StateConfidence
	Expiry     time.Time // zero if there is none or it is unknown
	// RaisedToCritical is set if the severity is critical instead of the reason's usual one, because applications may send a password that does
	// not work or has expired.
	RaisedToCritical bool
	LoginKind        LoginKind // the login that the verdict is about
	// ChangesAt is when the passage of time may next change the verdict, as when a password expires; zero if never.
	ChangesAt time.Time
}

// Judge returns the verdict for an integration. Status, reports, events and the sweep all rely on it.
func Judge(s Snapshot, now time.Time) Verdict {
	if s.Unreadable != nil {
		return verdictOf(ReasonStorageUnreadable, NoConfidence)
	}

	s = s.WithoutEndedLock(now)
	var v Verdict
	if s.Integration.Watched {
		v = judgeWatched(s, now)
	} else {
		a := assess(s, now)
		v = a.verdictToShow(a.problem())
	}

	v.Expiry = s.Expiry()
	if s.Integration.OnlyTokens() {
		v.Expiry = s.Token.Signer.CertificateEnds()
	}
	v.ChangesAt = changesAt(s, v, now)
	return v
}

// problem returns the verdict for the integration's most important problem: a critical one, or else the first warning. If there is none,
// the verdict's reason is logged_in, no_rows, login_only or never_checked.
func (a passwordAndTokenVerdicts) problem() Verdict {
	// The cases of this switch are the critical problems, in order of precedence.
	switch {
	case a.Integration.Disabled: // An operator has disabled the integration.
		return verdictOf(ReasonDisabledInVault, Confirmed)
	case a.isCriticalDespitePause(a.password, a.now) && !a.tokensReplacePassword(): // The password has a critical problem that tokens do not make up for.
		return a.password
	case a.isCriticalDespitePause(a.token, a.now) && a.tokensUsed(): // Tokens fail, and applications use them.
		return a.token
	}

	if warnings := a.warnings(); len(warnings) > 0 {
		return warnings[0]
	}
	return a.passwordOrTokenVerdict()
}

// A warningList collects the warnings that apply to an integration. The status shows the first as its reason, and names the
// others in its message.
type warningList []Verdict

func (l *warningList) addIf(holds bool, reason Reason, confidence StateConfidence) {
	if holds {
		*l = append(*l, verdictOf(reason, confidence))
	}
}

// warnings returns the warnings of an integration without a critical problem. A pause hides them.
func (a passwordAndTokenVerdicts) warnings() (l warningList) {
	loginWorks := a.password.State.LoginWorks()
	lastAttempt := a.Ledger.AtLastAttempt(a.now)
	held := loginWorks && a.HeldIndefinitely(a.now)
	if a.Integration.NoPassword {
		held = a.token.State.LoginWorks() && a.tokenChecksStopped(a.now)
	}
	checked := a.passwordOrTokenVerdict().Reason != ReasonNeverChecked
	passwordChecked := checked && !a.Integration.NoPassword

	// A critical problem of the password is only a warning here, because applications use only tokens, which work.
	l.addIf(a.password.critical(), ReasonPasswordTrouble, a.password.Confidence)

	// The warnings about an imminent lock precede the password's own, which can last for weeks.
	l.addIf((loginWorks || held) && lastAttempt, ReasonForeignFailedLogins, Inferred)
	l.addIf(loginWorks && ForeignFailureCount(a.EffectiveRecord()) > 0, ReasonForeignFailedLogins, Confirmed)
	l.addIf(held && !lastAttempt, ReasonLoginsHeld, Inferred)
	if a.password.warning() {
		l = append(l, a.credentialWarnings(a.password, a.EffectiveRecord(), passwordVerdictRules())...)
	}
	l.addIf(passwordChecked && a.rotationStoppedByFailures(a.now), ReasonRotationStopped, Confirmed)
	l.addIf(passwordChecked && a.standbyInTrouble(a.now), ReasonStandbyTrouble, Confirmed)

	// A warning about tokens is shown only if applications use tokens. A critical failure of tokens that nobody uses is
	// shown as the warning token_trouble.
	if a.token.warning() && a.tokensUsed() && checked {
		l = append(l, a.credentialWarnings(a.token, a.TokenRecord(), tokenVerdictRules())...)
	}
	l.addIf(passwordChecked && a.token.critical() && !a.tokenFailureMayBeOutage(), ReasonTokenTrouble, Confirmed)

	l.addIf(checked && a.hasNonBlockingConfigProblem(a.now), ReasonConfigurationTrouble, Confirmed)
	return l
}

// credentialWarnings returns the warnings of one credential: its verdict first, followed by any other warnings that rules find in r. It
// omits the warning of an expiry that a scheduled rotation will prevent.
func (a passwordAndTokenVerdicts) credentialWarnings(first Verdict, r Record, rules []rule) []Verdict {
	all := []Verdict{first}
	for _, applies := range rules {
		if v, found := applies(a.Snapshot, r, a.now); found && v.Reason != first.Reason {
			v.LoginKind = first.LoginKind
			all = append(all, v.withStateAndSeverity())
		}
	}
	return slices.DeleteFunc(all, func(v Verdict) bool { return !v.warning() || a.rotationPreventsExpiry(v) })
}

// rotationPreventsExpiry reports whether v is the warning of an expiry that a scheduled rotation will prevent.
func (a passwordAndTokenVerdicts) rotationPreventsExpiry(v Verdict) bool {
	return v.Reason == ReasonExpiring && a.rotatesInTime(a.now)
}

// warningsDespitePause returns the warnings about an unconfirmed password change and about failing storage, which a pause does not hide. They
// rank after all other warnings.
func (a passwordAndTokenVerdicts) warningsDespitePause() (l warningList) {
	l.addIf(a.Integration.Rotation.confirmationOverdue(a.now), ReasonUnconfirmed, NoConfidence)
	l.addIf(a.StorageFailing, ReasonStorageFailing, NoConfidence)
	return l
}

func (a passwordAndTokenVerdicts) paused() bool { return a.now.Before(a.Integration.PausedUntil) }

// verdictToShow returns problem if it is critical or a warning, and no pause hides it. Otherwise it returns the first of warningsDespitePause, or
// else paused during a pause, or else expiry_unknown if nothing is wrong, or else problem after all. The warning of an expiry that a rotation
// will prevent also ranks last, because nobody is notified of it.
func (a passwordAndTokenVerdicts) verdictToShow(problem Verdict) Verdict {
	if a.isCriticalDespitePause(problem, a.now) || (problem.warning() && !a.paused() && !a.rotationPreventsExpiry(problem)) {
		return problem
	}
	if warnings := a.warningsDespitePause(); len(warnings) > 0 {
		return warnings[0]
	}

	if a.paused() {
		return verdictOf(ReasonPaused, problem.Confidence)
	}
	if warnings := a.unknownExpiryWarning(); len(warnings) > 0 && problem.Severity == SeverityOK {
		return warnings[0]
	}
	return problem // the login works, or was never checked
}

// PasswordVerdict returns the verdict for the password that applications read.
func PasswordVerdict(s Snapshot, now time.Time) Verdict {
	r := s.EffectiveRecord()
	if ended, found := passwordsEnded(s, now); found && s.Integration.Rotation.Phase != PhaseUnresolved {
		return ended.withStateAndSeverity() // this verdict explains the refusal, and is critical until the move to tokens is proved
	}

	return s.worstOf(r, now, passwordVerdictRules()...)
}

func passwordVerdictRules() []rule {
	return []rule{
		unresolvedRotation,    // yields rotation_unresolved, which is critical
		observedProblem,       // yields account_locked, inactive, password_must_change or password_expired, in that order; all critical
		loginRefused,          // yields unlocked_waiting, a known cause of a 401, or login_refused, in that order; all critical
		unverifiedRotation,    // rotation_unsettled is critical; rotation_unverified is a warning unless applications cannot log in
		podUnreachable,        // host_not_allowed is a warning; its other reasons, such as login_unanswered and timeout, are critical
		moduleForbidden,       // all_modules_forbidden is critical; module_forbidden is a warning
		moduleMissing,         // yields module_not_found, a warning
		moduleError,           // yields module_error, a warning
		nearExpiry,            // password_past_expiry is critical; password_expiring and password_past_max_age are warnings
		unusableNeverVerified, // yields never_checked, raised to critical
		loginAndModulesWork,   // yields logged_in, no_rows or login_only, all ok
	}
}

// worstOf returns the verdict of the first rule that finds a critical problem that no pause hides. If there is none, it returns the verdict
// of the first rule whose condition holds, or else never_checked.
func (s Snapshot) worstOf(r Record, now time.Time, rules ...rule) Verdict {
	var first Verdict
	for _, applies := range rules {
		v, found := applies(s, r, now)
		if !found {
			continue
		}
		v = v.withStateAndSeverity()
		if s.isCriticalDespitePause(v, now) {
			return v
		}
		if first.Reason == "" {
			first = v
		}
	}

	if first.Reason == "" {
		return verdictOf(ReasonNeverChecked, NoConfidence)
	}
	return first
}

// isCriticalDespitePause reports whether v is critical, and no pause hides it. A pause hides an unreachable pod, because that is usual
// during maintenance. It does not if applications have reported so many failed logins that they have stopped until an operator acts.
func (s Snapshot) isCriticalDespitePause(v Verdict, now time.Time) bool {
	atDomain := v.Reason == ReasonSignerTrouble || v.Reason == ReasonDomainUnreachable
	maintenance := v.State == StateUnreachable && !atDomain && !s.Ledger.ReadersStopped()
	hidden := maintenance && now.Before(s.Integration.PausedUntil)
	return v.critical() && !hidden
}

// tokenReason returns the reason of the verdict for token access. The integration must have a signer or a client secret.
func tokenReason(s Snapshot, now time.Time) Reason {
	r := s.TokenRecord()
	observed, _ := observedProblem(s, r, now)
	signerFault := s.signerFault(now)

	// The cases of this switch are the critical reasons, in order of precedence.
	switch {
	case s.Unreadable != nil:
		return ReasonStorageUnreadable
	case s.Integration.Disabled:
		return ReasonDisabledInVault
	case s.Token.Signer.Disabled:
		return ReasonSignerDisabled
	case s.Token.SignerAllowlistErr != nil:
		return ReasonNotSigned
	case observed.Reason == ReasonLocked, observed.Reason == ReasonInactive: // the other problems concern only the password
		return observed.Reason
	case signerFault != "":
		return signerFault
	case r.LastLoginResult == LoginRefused:
		return ReasonTokenRefused
	case r.FailureReason == ReasonTokenDenied:
		return ReasonTokenDenied
	}

	return s.worstOf(r, now, tokenVerdictRules()...).Reason
}

// signerFault returns the reason why the integration's signer gets no tokens. It returns "" if the signer gets tokens, or if the
// integration has no signer.
func (s Snapshot) signerFault(now time.Time) Reason {
	signer := s.Token.Signer
	certificateEnds := signer.CertificateEnds()
	domainUnreachable := signer.State() == SignerUnreachable && s.TokenRecord().FailedAtDomain

	switch {
	case s.TokenLoginKind() != LoginBySigner:
	case reached(certificateEnds, now):
		return ReasonCertificateExpired
	case signer.State() == SignerRefused, certificateEnds.IsZero(), domainUnreachable:
		return ReasonSignerTrouble
	}
	return ""
}

func tokenVerdictRules() []rule {
	return []rule{tokenUnreachable, moduleForbidden, moduleMissing, moduleError, certificateExpiring, secretOld, loginAndModulesWork}
}

// A passwordAndTokenVerdicts holds the verdict for each credential of an integration.
type passwordAndTokenVerdicts struct {
	Snapshot
	now             time.Time
	password, token Verdict // each is neither critical nor a warning if the integration lacks that credential
}

// assess judges the password and the token separately.
func assess(s Snapshot, now time.Time) passwordAndTokenVerdicts {
	a := passwordAndTokenVerdicts{Snapshot: s, now: now, token: judgeToken(s, now)}
	if !s.Integration.NoPassword {
		a.password = PasswordVerdict(s, now)
	}
	return a
}

// passwordOrTokenVerdict returns the verdict for the password, or for tokens if there is no password.
func (a passwordAndTokenVerdicts) passwordOrTokenVerdict() Verdict {
	if a.Integration.NoPassword {
		return a.token
	}
	return a.password
}

// tokensUsed reports whether tokens are the only credential, or an application has read one in the last 35 days.
func (a passwordAndTokenVerdicts) tokensUsed() bool {
	return a.Integration.NoPassword || a.TokensInUse(a.now)
}

// tokenFailureMayBeOutage reports whether the token's problem is that the pod does not answer, and the password's last check got no answer
// either or is still to come. The password's verdict then decides whether there is an outage. A check tries the token before the password,
// so the token's first failure is not reported until the password has a result.
func (a passwordAndTokenVerdicts) tokenFailureMayBeOutage() bool {
	r := a.TokenRecord()
	awaitsPassword := r.InconclusiveCheckCount == 1 && !r.FailedAtDomain && a.EffectiveRecord().LastCheck.Before(r.LastCheck)
	return a.token.Reason == r.FailureReason && (a.TokenSharesOutage() || awaitsPassword)
}

// tokensReplacePassword reports whether the password's problem does not affect applications, because they use only tokens, which work. For a
// refused password that needs a proved move, because an application may have its own copy.
func (a passwordAndTokenVerdicts) tokensReplacePassword() bool {
	return a.onlyUnusedPasswordFails() && (!a.Refusal().StoredPasswordRefused || a.MoveProved(a.now))
}

// OnlyUnusedPasswordFails reports whether the password has a critical problem, while applications read only tokens, which work. It is false
// for a locked or inactive account, an unreachable pod and an unfinished rotation, which concern more than the password.
func (s Snapshot) OnlyUnusedPasswordFails(now time.Time) bool {
	a := assess(s, now)
	return a.password.critical() && a.onlyUnusedPasswordFails()
}

func (a passwordAndTokenVerdicts) onlyUnusedPasswordFails() bool {
	passwordStates := []State{StateRejected, StateExpired, StateExpiring, StateMustChange, StateUnchecked}
	onlyPassword := slices.Contains(passwordStates, a.password.State)
	tokensWork := a.TokenRecord().LastLoginResult == LoginAccepted && !a.token.critical()
	return (onlyPassword || a.onlyPasswordGetsErrors()) && a.PasswordUnused(a.now) && tokensWork
}

// OnlyPasswordGetsErrors reports whether the pod answers the password with an error such as 400, 403 or 410, while the last check with a token
// accessed a module. Such an error may mean that Oracle has ended password logins, since nobody knows which status it will return then.
func (s Snapshot) OnlyPasswordGetsErrors(now time.Time) bool {
	return assess(s, now).onlyPasswordGetsErrors()
}

func (a passwordAndTokenVerdicts) onlyPasswordGetsErrors() bool {
	errorReasons := []Reason{ReasonAllModulesForbidden, ReasonRequestForbidden, ReasonBlockedByFirewall, ReasonUnexpectedContent, ReasonNoOracleAPI}
	return slices.Contains(errorReasons, a.password.Reason) && a.TokenRecord().InconclusiveCheckCount == 0 && a.TokenAccessedModule()
}

// TokenVerdict returns the verdict for token access, which uses the same states as password access.
func TokenVerdict(s Snapshot, now time.Time) Verdict { return judgeToken(s.WithoutEndedLock(now), now) }

// judgeToken returns the verdict for token access. The caller must already have applied WithoutEndedLock to s.
func judgeToken(s Snapshot, now time.Time) Verdict {
	v := Verdict{Reason: ReasonNeverChecked, Confidence: NoConfidence, LoginKind: cmp.Or(s.TokenLoginKind(), LoginBySigner)}
	if s.Token != nil {
		v.Reason = tokenReason(s, now)
		v.Expiry = s.Token.Signer.CertificateEnds()
	}
	if v.Reason != ReasonNeverChecked {
		v.Confidence = Confirmed
	}
	return v.withStateAndSeverity()
}

// verdictOf returns the verdict for a reason.
func verdictOf(reason Reason, confidence StateConfidence) Verdict {
	return Verdict{Reason: reason, Confidence: confidence}.withStateAndSeverity()
}

// withStateAndSeverity returns the verdict with the state and severity that follow from its reason.
func (v Verdict) withStateAndSeverity() Verdict {
	v.State, v.Severity = v.Reason.ShownAs()
	if v.RaisedToCritical {
		v.Severity = SeverityCritical
	}
	return v
}

// AboutTokens reports whether the verdict is about access by tokens.
func (v Verdict) AboutTokens() bool { return v.LoginKind.sendsToken() }

func (v Verdict) critical() bool { return v.Severity == SeverityCritical }
func (v Verdict) warning() bool  { return v.Severity == SeverityWarning }
