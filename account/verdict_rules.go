package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// A rule looks for one condition of an account. It returns the verdict for that condition and reports whether the condition holds.
// The order of the rules is in verdict.go.
type rule func(s Snapshot, r Record, now time.Time) (Verdict, bool)

func unresolvedRotation(s Snapshot, _ Record, _ time.Time) (Verdict, bool) {
	return Verdict{Reason: ReasonUnresolved, Confidence: Confirmed},
		s.Integration.Rotation.Phase == PhaseUnresolved
}

// passwordsEnded returns a verdict if Oracle seems to have turned off password logins. If tokens fail too, it returns their verdict.
func passwordsEnded(s Snapshot, now time.Time) (Verdict, bool) {
	if !s.PasswordLoginsEnded() {
		return Verdict{}, false
	}
	if token := judgeToken(s, now); s.alerts(token, now) {
		return token, true
	}
	return Verdict{Reason: ReasonPasswordsEnded, Confidence: Inferred, Raised: inUse(s.Usage.Password, now)}, true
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
	loginLeft := !s.Ledger.AtLastAttempt(now) && (s.Ledger.NewPassword || !s.Ledger.EngineBudgetSpent(s.Policy.Limits))
	waits := !s.Ledger.Lifted.IsZero() && loginLeft
	refused := Verdict{Reason: ReasonRefused, Confidence: Confirmed}
	failsSinceUnlock := s.Ledger.AtLastAttempt(now) && s.Ledger.WaitsAfterUnlock(s.Policy.Limits, now)
	switch {
	case r.Login != LoginRefused && (waits || failsSinceUnlock): // no login was refused yet, but the next one would be
		refused.Reason = ReasonUnlockedWaiting
		refused.Confidence = Inferred
		return refused, true
	case r.Login != LoginRefused:
		return Verdict{}, false
	}

	if s.Refusal().onlyReported() {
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
		refused.Reason = ReasonSetElsewhere
		refused.Confidence = Inferred
	case fresh && blamesPassword(status):
		refused.Reason = ReasonWrongPassword
		refused.Confidence = Inferred
	case fresh && status.Expired == oracle.No && !s.Ledger.Observation.Observed.Before(expiry): // the directory rules out expiry
	case !expiry.IsZero() && !now.Before(expiry) && !s.outlivesMaxAge():
		refused.Reason = ReasonRefusedPastAge
		refused.Confidence = Inferred
	}

	return refused, true
}

// blamesPassword reports whether the directory counted a refusal and shows no other problem, which suggests a wrong password.
func blamesPassword(v oracle.UserStatus) bool {
	counted := v.LoginAttempts != nil && *v.LoginAttempts > 0
	return counted && v.Found == oracle.Yes && knownHealthy(v)
}

// unverifiedRotation returns a verdict while no login has verified a rotation's new password. The verdict is critical if applications read
// a password that was replaced or refused, if their failed logins have stopped them, or if the pod does not answer.
func unverifiedRotation(s Snapshot, record Record, now time.Time) (Verdict, bool) {
	r := s.Integration.Rotation
	v := Verdict{Reason: ReasonUnverified, Confidence: Inferred}
	switch {
	case r.Pair:
		_, unreachable := couldNotAsk(s, record, now)
		return v, r.Phase == PhaseUnverified && !unreachable
	case r.propagating(): // if that lasts, the reason is rotation_unconfirmed
		return Verdict{}, false
	case r.Phase == PhaseSent && r.Wait.Failures > 0:
		return Verdict{Reason: ReasonUnsettled, Confidence: Inferred}, true
	}

	v.Raised = !r.Served || r.Refusals > 0 || s.Ledger.SpentWithReaders() || r.Wait.Failures >= s.Policy.FailureThreshold
	return v, r.Phase == PhaseUnverified
}

// couldNotAsk reports the pod as unreachable after failure_threshold failures, or at once if retrying cannot help.
func couldNotAsk(s Snapshot, r Record, now time.Time) (Verdict, bool) {
	unreachable := Verdict{Confidence: Confirmed}
	switch {
	case s.Ledger.SpentUnanswered(s.Policy.Limits, now):
		unreachable.Reason = ReasonLoginUnanswered
	case !s.HostAllowed:
		unreachable.Reason = ReasonHostNotAllowed
	case r.Cause == ReasonHostNotAllowed: // the host is allowed again, so wait for the next check
		return Verdict{}, false
	case r.unreachable(s.Policy):
		unreachable.Reason = r.Cause
	default:
		return Verdict{}, false
	}

	return unreachable, true
}

// tokenUnreachable is like couldNotAsk for checks with a token, which use no login budget.
func tokenUnreachable(s Snapshot, r Record, _ time.Time) (Verdict, bool) {
	if !s.HostAllowed {
		return Verdict{Reason: ReasonHostNotAllowed}, true
	}
	return Verdict{Reason: r.Cause}, r.unreachable(s.Policy)
}

// unreachable reports whether failure_threshold checks got no usable answer, or one did for a cause that a retry does not fix.
func (r Record) unreachable(p Policy) bool {
	permanent := r.Cause == ReasonNoOracleAPI || r.Cause == ReasonBlocked
	return r.Failures > 0 && (permanent || r.Failures >= p.FailureThreshold)
}

func moduleWithheld(s Snapshot, r Record, _ time.Time) (Verdict, bool) {
	if r.Login != LoginAccepted {
		return Verdict{}, false
	}

	limited := Verdict{Confidence: Confirmed}
	forbidden := countResults(r, oracle.NoPrivilege)
	missing := countResults(r, oracle.Missing)
	switch {
	case forbidden > 0 && forbidden+missing == len(r.Modules):
		limited.Reason = ReasonAllModulesForbidden
	case forbidden > 0:
		limited.Reason = ReasonModuleForbidden
	case missing > 0:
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
	verified := r.Login == LoginAccepted && len(r.Modules) > 0
	if !verified || expiry.IsZero() || now.Before(s.WarnFrom()) {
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

// expiredUnchecked returns a critical verdict for a password that no login has verified, and that has expired by its age.
func expiredUnchecked(s Snapshot, r Record, now time.Time) (Verdict, bool) {
	verified := r.Login == LoginAccepted && len(r.Modules) > 0
	return Verdict{Reason: ReasonNeverChecked, Confidence: NoConfidence, Raised: true}, !verified && s.expired(now)
}

func certificateExpiring(s Snapshot, r Record, now time.Time) (Verdict, bool) {
	warnFrom := s.Token.Signer.WarnFrom()
	return Verdict{Reason: ReasonCertificateExpiring}, r.Login == LoginAccepted && !warnFrom.IsZero() && !now.Before(warnFrom)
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

// foreignFailures returns the number of other clients' failed logins that the last check found.
func foreignFailures(r Record) int {
	if r.ForeignFailures == nil {
		return 0
	}
	return *r.ForeignFailures
}

// misconfigured reports whether the configuration has a problem that applications do not notice yet.
func (s Snapshot) misconfigured(now time.Time) bool {
	directoryExpires := !s.Integration.NoPassword && s.DirectoryPassword.warns(now)
	standbyUnsigned := s.Token != nil && s.Token.StandbyNotServed != nil
	return directoryExpires || standbyUnsigned || len(s.Violations) > 0
}

// knownHealthy reports whether v rules out each problem of an existing account. A directory may leave some of them unknown.
func knownHealthy(v oracle.UserStatus) bool {
	return v.Active == oracle.Yes && v.Locked == oracle.No && v.Expired == oracle.No && v.MustChange == oracle.No
}
