package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
)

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

// A rule looks for one condition of an integration. It returns the verdict for that condition and reports whether the condition holds.
type rule func(s Snapshot, r Record, now time.Time) (Verdict, bool)

// Judge returns the verdict for an integration. Status, reports, events and the sweep all rely on it.
func Judge(s Snapshot, now time.Time) Verdict {
	verdict := judge(s, now).withStorage(s)
	verdict.Advice = inputFor(s, verdict, now).diagnose().advice()
	return verdict
}

// judge is like Judge but leaves out the advice, which most callers do not need.
func judge(s Snapshot, now time.Time) Verdict {
	s.Ledger = s.Ledger.at(s.Policy, now)
	verdict := judgeToken
	expiry := s.Expiry()
	if s.Integration.NoPassword {
		expiry = s.Token.Signer.CertificateEnds()
	} else {
		verdict = judgePassword
	}
	v := verdict(s, now).classified()
	if v.Severity == SeverityOK && len(s.configurationTrouble(now).causes) > 0 {
		v.Reason = ReasonConfiguration
		v = v.classified()
	}
	if s.Integration.Disabled {
		v = Verdict{Reason: ReasonDisabled, Confidence: Confirmed}.classified()
	}
	// A pause hides every non-critical state. It also hides an unreachable pod, which is expected during maintenance, unless an application
	// has stopped until an operator acts.
	expected := v.State == StateUnreachable && v.Reason != ReasonSigner && !s.Ledger.spentWithReaders()
	if now.Before(s.Integration.PausedUntil) && (v.Severity != SeverityCritical || expected) {
		v = Verdict{Reason: ReasonPaused, Confidence: v.Confidence}.classified()
	}
	if from := s.Integration.Rotation.unconfirmedFrom(); !from.IsZero() && !now.Before(from) && v.belowWarning() {
		v = Verdict{Reason: ReasonUnconfirmed, Confidence: NoConfidence}.classified()
	}
	v.Expiry = expiry
	v.ChangesAt = changesAt(s, v, now)
	return v
}

func (v Verdict) belowWarning() bool {
	return v.Severity == SeverityOK || v.Severity == SeverityUnknown
}

// withStorage turns a verdict into a warning while results cannot be stored. That is no part of judge, because the history of a
// mount with this problem cannot be written either.
func (v Verdict) withStorage(s Snapshot) Verdict {
	if !s.StorageFailing || !v.belowWarning() {
		return v
	}
	v.Reason, v.Confidence = ReasonStorageFailing, NoConfidence
	return v.classified()
}

// judgePassword returns the verdict of an integration that has a password. An expiry that a rotation will prevent needs nobody, so it
// gives way to a warning that does.
func judgePassword(s Snapshot, now time.Time) Verdict {
	withOthers := func(v Verdict) Verdict { return withToken(s, withStandby(s, v, now).classified(), now).classified() }
	v := withOthers(passwordVerdict(s, now))
	if v.Reason != ReasonExpiring || !s.rotatesBeforeExpiry(now) {
		return v
	}
	works, _ := loggedIn(s, s.Current(), now)
	if other := withOthers(withWarnings(s, s.Current(), works.classified(), now).classified()); other.Severity == SeverityWarning {
		return other
	}
	return v
}

// rotatesBeforeExpiry reports whether a scheduled rotation lies between now and the password's expiry, and the last one did not fail.
func (s Snapshot) rotatesBeforeExpiry(now time.Time) bool {
	next := s.NextRotation(now)
	return next.After(now) && next.Before(s.Expiry()) && s.Integration.Rotation.Error == NoFailure
}

// passwordVerdict judges only the password that applications read, ignoring tokens and the standby. The first rule that applies wins.
func passwordVerdict(s Snapshot, now time.Time) Verdict {
	r := s.Current()
	verdict := Verdict{Reason: ReasonNeverChecked, Confidence: NoConfidence}
	for _, applies := range []rule{
		unresolvedRotation, passwordsEnded, observedProblem, loginRefused, unverifiedRotation, couldNotAsk, moduleWithheld, nearExpiry, loggedIn,
	} {
		if v, found := applies(s, r, now); found {
			verdict = v
			break
		}
	}
	return withWarnings(s, r, verdict.classified(), now).classified()
}

// classified returns the verdict with the state and severity that follow from its reason.
func (v Verdict) classified() Verdict {
	v.State, v.Severity = v.Reason.ShownAs()
	if v.Raised {
		v.Severity = SeverityCritical
	}
	return v
}

// withWarnings turns an ok verdict into a warning if logins are on hold, rotation has stopped or another client's logins fail.
// While the engine cannot log in to confirm the verdict, the confidence is Inferred.
func withWarnings(s Snapshot, r Record, v Verdict, now time.Time) Verdict {
	stopped := s.Ledger.stopped(now)
	switch {
	case v.State != StateOK:
		return v
	case !stopped && foreignFailures(r) == 0 && s.heldIndefinitely(now):
		v.Reason, v.Confidence = ReasonLoginsHeld, Inferred
		return v
	case !stopped && foreignFailures(r) == 0 && s.Integration.Rotation.Retry.Stopped && s.rotates():
		v.Reason = ReasonRotationStopped
		return v
	case !stopped && foreignFailures(r) == 0:
		return v
	}
	v.Reason = ReasonForeignFailures
	if stopped {
		v.Confidence = Inferred
	}
	return v
}

// withStandby reports a problem of the standby account as a warning, because it does not affect applications yet.
func withStandby(s Snapshot, v Verdict, now time.Time) Verdict {
	if s.Standby == nil || v.Severity != SeverityOK {
		return v
	}
	if s.Standby.expired(now) && !s.beginsAt(now).IsZero() {
		return v // a scheduled rotation will replace the standby's expired password
	}
	if other := judge(*s.Standby, now); other.Severity == SeverityCritical || other.Reason == ReasonLoginsHeld || len(s.StandbyLacks()) > 0 {
		v.Reason = ReasonStandby
	}
	return v
}

func unresolvedRotation(s Snapshot, _ Record, _ time.Time) (Verdict, bool) {
	return Verdict{Reason: ReasonUnresolved, Confidence: Confirmed},
		s.Integration.Rotation.Phase == PhaseUnresolved
}

// passwordsEnded returns a verdict if Oracle seems to have turned off password logins. If tokens fail too, it returns their verdict.
func passwordsEnded(s Snapshot, _ Record, now time.Time) (Verdict, bool) {
	if !s.PasswordLoginsEnded() {
		return Verdict{}, false
	}
	if token := judgeToken(s, now).classified(); token.Severity == SeverityCritical {
		return token, true
	}
	return Verdict{Reason: ReasonPasswordsEnded, Confidence: Inferred, Raised: inUse(s.Usage.Password, now)}, true
}

// unverifiedRotation returns a verdict while no login has verified a rotation's new password. The verdict is critical if applications read
// a password that was replaced or refused, or if the pod does not answer.
func unverifiedRotation(s Snapshot, record Record, now time.Time) (Verdict, bool) {
	r := s.Integration.Rotation
	v := Verdict{Reason: ReasonUnverified, Confidence: Inferred}
	switch {
	case r.Pair:
		_, unreachable := couldNotAsk(s, record, now)
		return v, r.Phase == PhaseUnverified && !unreachable
	case r.Phase == PhaseSent && r.Wait.Failures > 0:
		return Verdict{Reason: ReasonUnsettled, Confidence: Inferred}, true
	}
	v.Raised = !r.Served || r.Refusals > 0 || r.Wait.Failures >= s.Policy.FailureThreshold
	return v, r.Phase == PhaseUnverified
}

// observedProblem returns a verdict if the directory's last report is up to date and shows a problem with the account.
func observedProblem(s Snapshot, _ Record, _ time.Time) (Verdict, bool) {
	status, fresh := s.Ledger.Evidence()
	if !fresh {
		return Verdict{}, false
	}
	said := Verdict{Confidence: Confirmed}
	switch {
	case status.Locked == oracle.Yes:
		said.Reason = ReasonLocked
	case status.Active == oracle.No:
		said.Reason = ReasonInactive
	case status.MustChange == oracle.Yes:
		said.Reason = ReasonMustChange
	case status.Expired == oracle.Yes:
		said.Reason = ReasonExpired
	default:
		return Verdict{}, false
	}
	return said, true
}

// loginRefused returns a verdict after a 401 or during the delay after an unlock. Oracle gives the same 401 for a wrong or expired password
// and a locked or disabled account, so without a directory only the password's age suggests a cause.
func loginRefused(s Snapshot, r Record, now time.Time) (Verdict, bool) {
	waits := !s.Ledger.Lifted.IsZero() && !s.Ledger.stopped(now) && (s.Ledger.NewPassword || !s.Ledger.budgetSpent(s.Policy))
	refused := Verdict{Reason: ReasonRefused, Confidence: Confirmed}
	switch {
	case r.Login != LoginRefused && waits: // no login was refused yet, but the next one would be
		refused.Reason, refused.Confidence = ReasonUnlockedWaiting, Inferred
		return refused, true
	case r.Login != LoginRefused:
		return Verdict{}, false
	}
	if s.refusalOnlyReported() {
		refused.Confidence = Inferred
	}
	status, fresh := s.Ledger.Evidence()
	expiry := s.Expiry()
	switch {
	case waits:
		refused.Reason = ReasonUnlockedWaiting
	case fresh && status.Found == oracle.No:
		refused.Reason = ReasonNoSuchUser
	case fresh && s.setElsewhere():
		refused.Reason, refused.Confidence = ReasonSetElsewhere, Inferred
	case fresh && blamesPassword(status):
		refused.Reason, refused.Confidence = ReasonWrongPassword, Inferred
	case fresh && status.Expired == oracle.No && !s.Ledger.Observation.Observed.Before(expiry): // the directory rules out expiry
	case !expiry.IsZero() && !now.Before(expiry) && !s.outlivesMaxAge():
		refused.Reason, refused.Confidence = ReasonRefusedPastAge, Inferred
	}
	return refused, true
}

// blamesPassword reports whether the directory counted a refusal and shows no other problem, which suggests a wrong password.
func blamesPassword(v oracle.UserStatus) bool {
	return v.LoginAttempts != nil && *v.LoginAttempts > 0 && v.Found == oracle.Yes && v.Active == oracle.Yes &&
		v.Locked == oracle.No && v.Expired == oracle.No && v.MustChange == oracle.No
}

// couldNotAsk reports the pod as unreachable after failure_threshold failures, or at once if retrying cannot help.
func couldNotAsk(s Snapshot, r Record, now time.Time) (Verdict, bool) {
	unreachable := Verdict{Confidence: Confirmed}
	switch {
	case !s.HostAllowed:
		unreachable.Reason = ReasonHostNotAllowed
	case s.Ledger.spentUnanswered(s.Policy, now):
		unreachable.Reason = ReasonLoginUnanswered
	case r.Cause == ReasonHostNotAllowed: // the host is allowed again, so wait for the next check
		return Verdict{}, false
	case r.unreachable(s.Policy):
		unreachable.Reason = r.Cause
	default:
		return Verdict{}, false
	}
	return unreachable, true
}

// unreachable reports whether failure_threshold checks got no usable answer, or one did for a cause that a retry does not fix.
func (r Record) unreachable(p Policy) bool {
	return r.Failures > 0 && (r.Cause == ReasonNoOracleAPI || r.Cause == ReasonBlocked || r.Failures >= p.FailureThreshold)
}

func moduleWithheld(s Snapshot, r Record, _ time.Time) (Verdict, bool) {
	if r.Login != LoginAccepted {
		return Verdict{}, false
	}
	limited := Verdict{Confidence: Confirmed}
	forbidden := countResults(r, oracle.NoPrivilege)
	switch {
	case forbidden > 0 && forbidden == len(r.Modules):
		limited.Reason = ReasonAllModulesForbidden
	case forbidden > 0:
		limited.Reason = ReasonModuleForbidden
	case countResults(r, oracle.Missing) > 0:
		limited.Reason = ReasonModuleMissing
	case countResults(r, oracle.ModuleInError) > 0:
		limited.Reason = ReasonModuleError
	default:
		return Verdict{}, false
	}
	return limited, true
}

func nearExpiry(s Snapshot, r Record, now time.Time) (Verdict, bool) {
	expiry := s.Expiry()
	if r.Login != LoginAccepted || len(r.Modules) == 0 || expiry.IsZero() || now.Before(s.WarnFrom()) {
		return Verdict{}, false
	}
	if now.Before(expiry) {
		return Verdict{Reason: ReasonExpiring, Confidence: Inferred}, true
	}
	if s.outlivesMaxAge() {
		return Verdict{Reason: ReasonPastMaxAge, Confidence: Inferred}, true
	}
	return Verdict{Reason: ReasonPastExpiry, Confidence: Inferred}, true
}

// loggedIn is the only rule that yields the state ok. It needs an accepted login, and a collection from each module.
func loggedIn(_ Snapshot, r Record, _ time.Time) (Verdict, bool) {
	if r.Login != LoginAccepted || len(r.Modules) == 0 || len(accessibleModules(r.Modules)) < len(r.Modules) {
		return Verdict{}, false
	}
	verdict := Verdict{Reason: ReasonLoggedIn, Confidence: Confirmed}
	if countResults(r, oracle.Empty) == len(r.Modules) {
		verdict.Reason = ReasonNoRows
	}
	return verdict, true
}

func countResults(r Record, result oracle.ModuleResult) int {
	n := 0
	for _, finding := range r.Modules {
		if finding.Result == result {
			n++
		}
	}
	return n
}

// changesAt returns the next time at which the verdict may change without a check or write, or zero.
func changesAt(s Snapshot, v Verdict, now time.Time) time.Time {
	// InFlightUntil is included because a login left pending by a crash starts to count as unanswered at that time.
	instants := []time.Time{s.Integration.PausedUntil, s.Ledger.InFlightUntil(now), s.Ledger.lockEnds(), s.WarnFrom(), s.Expiry(), s.DirectoryPassword.WarnFrom}
	if s.Standby != nil {
		instants = append(instants, changesAt(*s.Standby, Verdict{}, now))
	}
	instants = append(instants, s.Integration.Rotation.unconfirmedFrom())
	instants = append(instants, s.tokenChangesAt()...)
	if v.Severity == SeverityWarning && v.Reason != ReasonExpiring && !now.Before(s.WarnFrom()) {
		instants = append(instants, s.NextRotation(now)) // see judgePassword
	}
	if s.Access() == AccessBoth && v.Severity != SeverityOK {
		instants = append(instants, s.Usage.Password.Add(UsageWindow), s.Usage.Token.Add(UsageWindow))
	}
	var first time.Time
	for _, at := range instants {
		if at.After(now) && (first.IsZero() || at.Before(first)) {
			first = at
		}
	}
	return first
}

// DaysUntil returns the number of 24-hour days until expiry, rounded down. It is negative as soon as expiry has passed.
func DaysUntil(expiry, now time.Time) int {
	left := expiry.Sub(now)
	days := int(left / Day)
	if left < 0 && left%Day != 0 {
		days--
	}
	return days
}
