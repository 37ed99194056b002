package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// Verdict is what is really the case, as far as it is known.
type Verdict struct {
	State      State
	Severity   Severity
	Reason     Reason
	Confidence Confidence
	Message    string
	Expiry     time.Time // zero: never, or not known
	// Raised makes a reason critical that is otherwise a warning, because applications read a password that does not work.
	Raised  bool
	byToken bool // the verdict is that of access by tokens
	// ChangesAt is when the verdict changes by time alone; zero if never.
	ChangesAt time.Time
}

// rule is one row of the table of states: it answers only when it applies.
type rule func(s Snapshot, r Record, now time.Time) (Verdict, bool)

// Judge is the one function that says what state an integration is in. Status, report, events and the
// sweep all ask it.
func Judge(s Snapshot, now time.Time) Verdict {
	verdict, record := judge(s, now), s.Current()
	if verdict.byToken {
		record = s.TokenRecord()
	}
	verdict.Message = message(s, record, verdict, now)
	return verdict
}

// judge is Judge without the sentence for people, which most who ask do not read.
func judge(s Snapshot, now time.Time) Verdict {
	s.Ledger = s.Ledger.at(s.Policy, now)
	verdict := judgeToken
	expiry := s.Expiry()
	if s.Integration.NoPassword {
		expiry = s.Token.Signer.CertificateEnds()
	} else {
		verdict = judgePassword
	}
	v := verdict(s, now).shown()
	if v.Severity == SeverityOK && len(s.ConfigurationWarnings(now)) > 0 {
		v.Reason = ReasonConfiguration
		v = v.shown()
	}
	if s.Integration.Disabled {
		v = Verdict{Reason: ReasonDisabled, Confidence: Confirmed}.shown()
	}
	// A pause is for maintenance, so it also hides an unreachable pod.
	if now.Before(s.Integration.PausedUntil) && (v.Severity != SeverityCritical || v.State == StateUnreachable && v.Reason != ReasonSigner) {
		v = Verdict{Reason: ReasonPaused, Confidence: v.Confidence}.shown()
	}
	v.Expiry = expiry
	v.ChangesAt = changesAt(s, v, now)
	return v
}

// judgePassword returns the verdict of an integration that has a password.
func judgePassword(s Snapshot, now time.Time) Verdict {
	return withToken(s, withStandby(s, passwordVerdict(s, now), now).shown(), now)
}

// passwordVerdict returns the verdict of the served password alone. The first rule that applies wins.
func passwordVerdict(s Snapshot, now time.Time) Verdict {
	r := s.Current()
	verdict := Verdict{Reason: ReasonNeverChecked, Confidence: NoConfidence}
	for _, applies := range []rule{unresolvedRotation, passwordsEnded, directorySays, loginRefused, unverifiedRotation, couldNotAsk, moduleWithheld, nearExpiry, loggedIn} {
		if v, found := applies(s, r, now); found {
			verdict = v
			break
		}
	}
	return withWarnings(s, r, verdict.shown(), now).shown()
}

// shown is the verdict with what its reason is shown with.
func (v Verdict) shown() Verdict {
	v.State, v.Severity = v.Reason.ShownAs()
	if v.Raised {
		v.Severity = SeverityCritical
	}
	return v
}

// withWarnings makes somebody else's refused logins a warning of their own. Where one more refusal would lock, nothing
// logs in any more, so that what the last login said is no longer verified.
func withWarnings(s Snapshot, r Record, v Verdict, now time.Time) Verdict {
	stopped := s.Ledger.stopped(now)
	switch {
	case v.State != StateOK:
		return v
	case !stopped && others(r) == 0 && s.heldForGood(now):
		v.Reason, v.Confidence = ReasonLoginsHeld, Inferred
		return v
	case !stopped && others(r) == 0 && s.Integration.Rotation.Retry.Stopped && s.rotates():
		v.Reason = ReasonRotationStopped
		return v
	case !stopped && others(r) == 0:
		return v
	}
	v.Reason = ReasonForeignFailures
	if stopped {
		v.Confidence = Inferred
	}
	return v
}

// withStandby makes trouble of a pair's other account a warning of its own: applications do not feel it yet.
func withStandby(s Snapshot, v Verdict, now time.Time) Verdict {
	if s.Standby == nil || v.Severity != SeverityOK {
		return v
	}
	if s.Standby.expired(now) && !s.beginsAt(now).IsZero() {
		return v // the schedule replaces that password
	}
	if other := judge(*s.Standby, now); other.Severity == SeverityCritical || other.Reason == ReasonLoginsHeld {
		v.Reason = ReasonStandby
	}
	return v
}

// unresolvedRotation: no password is known to be the live one.
func unresolvedRotation(s Snapshot, _ Record, _ time.Time) (Verdict, bool) {
	return Verdict{Reason: ReasonUnresolved, Confidence: Confirmed},
		s.Integration.Rotation.Phase == PhaseUnresolved
}

// passwordsEnded: the same user's token works, so that neither account nor password is to blame. Where it works no more, that is
// what is wrong.
func passwordsEnded(s Snapshot, _ Record, now time.Time) (Verdict, bool) {
	if !s.PasswordLoginsEnded() {
		return Verdict{}, false
	}
	if token := judgeToken(s, now).shown(); token.Severity == SeverityCritical {
		return token, true
	}
	return Verdict{Reason: ReasonPasswordsEnded, Confidence: Inferred, Raised: inUse(s.Usage.Password, now)}, true
}

// unverifiedRotation applies while no login has verified a new password. It is critical if applications read a password that
// was replaced or refused, or if the pod does not answer.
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

// directorySays: what a directory shows of the account is what is the case, as long as no login was
// accepted and no password written since.
func directorySays(s Snapshot, _ Record, _ time.Time) (Verdict, bool) {
	view, fresh := s.Ledger.Evidence()
	if !fresh {
		return Verdict{}, false
	}
	said := Verdict{Confidence: Confirmed}
	switch {
	case view.Locked == oracle.Yes:
		said.Reason = ReasonLocked
	case view.Active == oracle.No:
		said.Reason = ReasonInactive
	case view.MustChange == oracle.Yes:
		said.Reason = ReasonMustChange
	case view.Expired == oracle.Yes:
		said.Reason = ReasonExpired
	default:
		return Verdict{}, false
	}
	return said, true
}

// loginRefused: over Basic authentication Oracle answers wrong, locked, expired and disabled alike, so that
// without a directory only the password's age can suggest more.
func loginRefused(s Snapshot, r Record, now time.Time) (Verdict, bool) {
	waits := !s.Ledger.Lifted.IsZero() && !s.Ledger.stopped(now) && (s.Ledger.NewPassword || !s.Ledger.budgetSpent(s.Policy))
	refused := Verdict{Reason: ReasonRefused, Confidence: Confirmed}
	switch {
	case r.Login != LoginRefused && waits: // nothing has been refused yet, but it would be
		refused.Reason, refused.Confidence = ReasonUnlockedWaiting, Inferred
		return refused, true
	case r.Login != LoginRefused:
		return Verdict{}, false
	}
	view, fresh := s.Ledger.Evidence()
	expiry := s.Expiry()
	switch {
	case waits:
		refused.Reason = ReasonUnlockedWaiting
	case fresh && view.Found == oracle.No:
		refused.Reason = ReasonNoSuchUser
	case fresh && s.setElsewhere():
		refused.Reason, refused.Confidence = ReasonSetElsewhere, Inferred
	case fresh && blamesPassword(view):
		refused.Reason, refused.Confidence = ReasonWrongPassword, Inferred
	case fresh && view.Expired == oracle.No && !s.Ledger.Observation.Observed.Before(expiry): // refused for something else than its age
	case !expiry.IsZero() && !now.Before(expiry):
		refused.Reason, refused.Confidence = ReasonRefusedPastAge, Inferred
	}
	return refused, true
}

// blamesPassword says whether a view leaves nothing but a wrong password: the directory counted the refusal
// and shows nothing else that is wrong.
func blamesPassword(v oracle.UserStatus) bool {
	return v.LoginAttempts != nil && *v.LoginAttempts > 0 && v.Found == oracle.Yes && v.Active == oracle.Yes &&
		v.Locked == oracle.No && v.Expired == oracle.No && v.MustChange == oracle.No
}

// couldNotAsk: one lost request is weather, several in a row are a state; what retrying cannot help is one
// at once.
func couldNotAsk(s Snapshot, r Record, now time.Time) (Verdict, bool) {
	unreachable := Verdict{Confidence: Confirmed}
	switch {
	case !s.HostAllowed:
		unreachable.Reason = ReasonHostNotAllowed
	case s.Ledger.spentUnanswered(s.Policy, now):
		unreachable.Reason = ReasonLoginUnanswered
	case r.Cause == ReasonHostNotAllowed: // it is allowed again; the next check shows how things are
		return Verdict{}, false
	case r.Failures > 0 && (r.Cause == ReasonNoOracleAPI || r.Failures >= s.Policy.FailureThreshold):
		unreachable.Reason = r.Cause
	default:
		return Verdict{}, false
	}
	return unreachable, true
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
	return Verdict{Reason: ReasonPastExpiry, Confidence: Inferred}, true
}

func loggedIn(_ Snapshot, r Record, _ time.Time) (Verdict, bool) {
	if r.Login != LoginAccepted || len(r.Modules) == 0 {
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

// changesAt is the first instant after now at which time alone changes a verdict.
func changesAt(s Snapshot, v Verdict, now time.Time) time.Time {
	// A login whose process died counts as unanswered from the end of its time on.
	instants := []time.Time{s.Integration.PausedUntil, s.Ledger.InFlightUntil(now), s.Ledger.lockEnds(), s.WarnFrom(), s.Expiry(), s.DirectoryPassword.WarnFrom}
	if s.Standby != nil {
		instants = append(instants, changesAt(*s.Standby, Verdict{}, now))
	}
	instants = append(instants, s.tokenChangesAt()...)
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

// DaysUntil counts whole days of exactly 24 hours, rounded down: -1 from the first instant past the date.
func DaysUntil(expiry, now time.Time) int {
	left := expiry.Sub(now)
	days := int(left / Day)
	if left < 0 && left%Day != 0 {
		days--
	}
	return days
}
