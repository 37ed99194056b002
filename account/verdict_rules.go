package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// A rule looks for one condition of an account. It returns the verdict for that condition and reports whether the condition holds.
// The order of the rules is in verdict.go.
type rule func(s Snapshot, r Record, now time.Time) (Verdict, bool)

// unresolvedRotation returns a verdict if an operator has to name the valid password.
func unresolvedRotation(s Snapshot, _ Record, _ time.Time) (Verdict, bool) {
	unresolved := s.Integration.Rotation.Phase == PhaseUnresolved
	return Verdict{Reason: ReasonUnresolved, Confidence: Confirmed}, unresolved
}

// passwordsEnded returns a verdict if Oracle seems to have turned off password logins. If tokens fail too, it returns their verdict.
func passwordsEnded(s Snapshot, now time.Time) (Verdict, bool) {
	if !s.PasswordLoginsEnded() {
		return Verdict{}, false
	}
	if token := judgeToken(s, now); s.isCriticalDespitePause(token, now) {
		return token, true
	}
	return Verdict{Reason: ReasonPasswordLoginsEnded, Confidence: Inferred, RaisedToCritical: !s.MoveProved(now)}, true
}

// observedProblem returns a verdict if the directory's last report is up to date and shows a problem with the account.
func observedProblem(s Snapshot, _ Record, _ time.Time) (Verdict, bool) {
	status, fresh := s.Ledger.FreshStatus()
	if !fresh {
		return Verdict{}, false
	}

	v := Verdict{Confidence: Confirmed}
	switch {
	case status.Locked == oracle.Yes:
		v.Reason = ReasonLocked
	case status.Active == oracle.No:
		v.Reason = ReasonInactive
	case status.MustChange == oracle.Yes:
		v.Reason = ReasonMustChange
	case status.Expired == oracle.Yes:
		v.Reason = ReasonExpired
	default:
		return Verdict{}, false
	}

	return v, true
}

// loginRefused returns a verdict after a 401, or during the delay after an unlock.
func loginRefused(s Snapshot, r Record, now time.Time) (Verdict, bool) {
	lastAttempt := s.Ledger.AtLastAttempt(now)
	loginLeft := !lastAttempt && (s.Ledger.MayTryNewPassword || !s.Ledger.EngineBudgetSpent(s.Policy.Limits))
	awaitsRetry := !s.Ledger.UnblockedAt.IsZero() && loginLeft

	// The last login was not refused, but Oracle may refuse the next one so soon after an unlock.
	if r.LastLoginResult != LoginRefused {
		failsSinceUnlock := lastAttempt && s.Ledger.WaitsAfterUnlock(s.Policy.Limits, now)
		if awaitsRetry || failsSinceUnlock {
			return Verdict{Reason: ReasonUnlockedWaiting, Confidence: Inferred}, true
		}
		return Verdict{}, false
	}

	v := Verdict{Reason: ReasonUnlockedWaiting, Confidence: Confirmed}
	atMax := s.Ledger.ConsecutiveFailuresAtMax() && !s.Ledger.AnyPending() // a pending login may be the retry
	if !awaitsRetry || atMax {
		v = s.causeOfRefusal(now)
	}
	if s.Refusal().OnlyReported() { // only an application has reported the refusal; the engine has not seen it
		v.Confidence = Inferred
	}
	return v, true
}

// causeOfRefusal returns the most likely reason for a 401. Oracle gives the same 401 for a wrong or expired password and a locked or
// disabled account, so without a directory only the password's age suggests a cause.
func (s Snapshot) causeOfRefusal(now time.Time) Verdict {
	status, fresh := s.Ledger.FreshStatus()

	switch {
	case fresh && status.Found == oracle.No:
		return Verdict{Reason: ReasonNoSuchUser, Confidence: Confirmed}
	case fresh && s.refusedAfterOutsideChange():
		return Verdict{Reason: ReasonSetElsewhere, Confidence: Inferred}
	case fresh && SuggestsWrongPassword(status):
		return Verdict{Reason: ReasonWrongPassword, Confidence: Inferred}
	case s.ageExplainsRefusal(now):
		return Verdict{Reason: ReasonLoginRefusedPastAge, Confidence: Inferred}
	}
	return Verdict{Reason: ReasonLoginRefused, Confidence: Confirmed}
}

// ageExplainsRefusal reports whether the password has expired by its age, and no directory has shown since then that it has not.
func (s Snapshot) ageExplainsRefusal(now time.Time) bool {
	status, fresh := s.Ledger.FreshStatus()
	expiry := s.Expiry()
	ruledOut := fresh && status.Expired == oracle.No && !s.Ledger.Observation.ObservedAt.Before(expiry)
	return reached(expiry, now) && !s.maxAgeUnenforced() && !ruledOut
}

// SuggestsWrongPassword reports whether the directory's report v shows failed logins and no other problem with the account, which
// suggests a wrong password.
func SuggestsWrongPassword(v oracle.UserStatus) bool {
	counted := v.FailedLoginCount != nil && *v.FailedLoginCount > 0
	return counted && v.Found == oracle.Yes && knownHealthy(v)
}

// PointsToSignOnPolicy reports whether the directory shows a healthy account with no failed logins, which suggests that a refusal has
// another cause than the password, such as a sign-on policy. The directory must be known to record this user's logins, so that a wrong
// password would have raised its failure count.
func (s Snapshot) PointsToSignOnPolicy() bool {
	status, fresh := s.Ledger.FreshStatus()
	if !fresh || !knownHealthy(status) || s.Refusal().OnlyReported() {
		return false
	}
	noFailures := status.FailedLoginCount != nil && *status.FailedLoginCount <= 0
	return noFailures && s.Ledger.DirectorySeesLogins && !s.Ledger.DirectoryCountedRefusal
}

// knownHealthy reports whether v shows that the account is active and not locked, and that its password has not expired and need not be
// changed. It is false if the directory leaves any of these unknown.
func knownHealthy(v oracle.UserStatus) bool {
	return v.Active == oracle.Yes && v.Locked == oracle.No && v.Expired == oracle.No && v.MustChange == oracle.No
}

// unverifiedRotation returns a verdict while no login has verified a rotation's new password.
func unverifiedRotation(s Snapshot, record Record, now time.Time) (Verdict, bool) {
	r := s.Integration.Rotation
	v := Verdict{Reason: ReasonUnverified, Confidence: Inferred}

	switch {
	case r.Pair: // Only the standby is rotated, so applications still read a valid password.
		_, unreachable := podUnreachable(s, record, now)
		return v, r.Phase == PhaseUnverified && !unreachable
	case r.Propagating(): // The pod gets time to accept the new password. If that takes too long, warningsDespitePause reports it.
		return Verdict{}, false
	case r.Phase == PhaseSent && r.SettleBackoff.Failures > 0, reached(r.unsettledFrom(), now):
		return Verdict{Reason: ReasonUnsettled, Confidence: Inferred}, true
	}

	// The verdict is critical if applications probably cannot log in.
	replacedOrRefused := !r.NewPasswordServed || r.NewPasswordRefusals > 0
	readersStopped := s.Ledger.ReadersStopped()
	podSilent := r.SettleBackoff.Failures >= s.Policy.FailureThreshold
	v.RaisedToCritical = replacedOrRefused || readersStopped || podSilent
	return v, r.Phase == PhaseUnverified
}

// podUnreachable returns a verdict with the state unreachable after failure_threshold checks without a usable answer, or at
// once if retrying cannot help.
func podUnreachable(s Snapshot, r Record, now time.Time) (Verdict, bool) {
	// Readers that have used three attempts leave the fourth to a check, which a pause prevents.
	pauseStopsReaders := s.Ledger.ReaderFailures >= lockout.MaxInARow-1 && now.Before(s.Integration.PausedUntil)

	unreachable := Verdict{Confidence: Confirmed}
	switch {
	case s.Ledger.BudgetSpentByUnanswered(s.Policy.Limits, now), pauseStopsReaders:
		unreachable.Reason = ReasonLoginUnanswered
	case !s.HostAllowed:
		unreachable.Reason = ReasonHostNotAllowed
	case r.FailureReason == ReasonHostNotAllowed: // the host is allowed again, so wait for the next check
		return Verdict{}, false
	case r.unreachable(s.Policy):
		unreachable.Reason = r.FailureReason
	default:
		return Verdict{}, false
	}

	return unreachable, true
}

// tokenUnreachable returns a verdict if the host is not allowed, or if token checks get no usable answer from the pod or from a client
// secret's identity domain. Unlike podUnreachable, it ignores the login budget, which token checks do not use.
func tokenUnreachable(s Snapshot, r Record, _ time.Time) (Verdict, bool) {
	switch {
	case !s.HostAllowed:
		return Verdict{Reason: ReasonHostNotAllowed}, true
	case s.UnreachableDomainURL() != "" && r.FailureReason != ReasonHostNotAllowed:
		return Verdict{Reason: ReasonDomainUnreachable}, r.InconclusiveCheckCount >= s.Policy.FailureThreshold
	}
	return Verdict{Reason: r.FailureReason}, r.unreachable(s.Policy)
}

// unreachable reports whether failure_threshold checks in a row got no usable answer, or the last check failed for a cause
// that a retry does not fix.
func (r Record) unreachable(p Policy) bool {
	permanent := r.FailureReason == ReasonNoOracleAPI || r.FailureReason == ReasonRequestForbidden
	return r.InconclusiveCheckCount > 0 && (permanent || r.InconclusiveCheckCount >= p.FailureThreshold)
}

// moduleForbidden returns a verdict if the login works, but a selected module is forbidden.
func moduleForbidden(_ Snapshot, r Record, _ time.Time) (Verdict, bool) {
	if countResults(r, oracle.NoPrivilege)+countResults(r, oracle.Missing) == len(r.Modules) {
		return r.moduleResultVerdict(oracle.NoPrivilege, ReasonAllModulesForbidden)
	}
	return r.moduleResultVerdict(oracle.NoPrivilege, ReasonModuleForbidden)
}

// moduleMissing returns a verdict if the login works, but the pod has no resource for a selected module.
func moduleMissing(_ Snapshot, r Record, _ time.Time) (Verdict, bool) {
	return r.moduleResultVerdict(oracle.Missing, ReasonModuleNotFound)
}

// moduleError returns a verdict if the login works, but a selected module returns an error.
func moduleError(_ Snapshot, r Record, _ time.Time) (Verdict, bool) {
	return r.moduleResultVerdict(oracle.ModuleInError, ReasonModuleError)
}

// moduleResultVerdict returns the verdict with the given reason, and reports whether the login works and a module has the given result.
func (r Record) moduleResultVerdict(result oracle.ModuleResult, reason Reason) (Verdict, bool) {
	return Verdict{Reason: reason, Confidence: Confirmed}, r.LastLoginResult == LoginAccepted && countResults(r, result) > 0
}

// nearExpiry returns a verdict if a verified password expires soon by its age, or is past its expiry and still works.
func nearExpiry(s Snapshot, r Record, now time.Time) (Verdict, bool) {
	expiry := s.Expiry()
	if !r.loggedInAndProbed(s.Integration) || expiry.IsZero() || now.Before(s.ExpiryWarnFrom()) {
		return Verdict{}, false
	}
	if now.Before(expiry) {
		return Verdict{Reason: ReasonExpiring, Confidence: Inferred}, true
	}
	if s.maxAgeUnenforced() {
		return Verdict{Reason: ReasonPastMaxAge, Confidence: Inferred}, true
	}

	return Verdict{Reason: ReasonPastExpiry, Confidence: Inferred}, true
}

// unusableNeverVerified returns a critical verdict for a password that no login has verified, if it has expired by its age or proxies may not
// send it.
func unusableNeverVerified(s Snapshot, r Record, now time.Time) (Verdict, bool) {
	v := Verdict{Reason: ReasonNeverChecked, Confidence: NoConfidence, RaisedToCritical: true}
	return v, !r.loggedInAndProbed(s.Integration) && (s.PasswordExpired(now) || s.UnverifiedAtLastAttempt(now))
}

// certificateExpiring returns a verdict if tokens work, but the signer's certificate expires soon.
func certificateExpiring(s Snapshot, r Record, now time.Time) (Verdict, bool) {
	expiresSoon := reached(s.Token.Signer.CertificateWarnFrom(), now)
	return Verdict{Reason: ReasonCertificateExpiring}, r.LastLoginResult == LoginAccepted && expiresSoon
}

// loginAndModulesWork returns a verdict if Oracle accepted the login and each selected module returned a collection, even an empty one. It
// is the only rule that yields the state ok.
func loginAndModulesWork(s Snapshot, r Record, _ time.Time) (Verdict, bool) {
	if !r.loggedInAndProbed(s.Integration) || len(accessibleModules(r.Modules)) < len(r.Modules) {
		return Verdict{}, false
	}
	verdict := Verdict{Reason: ReasonLoggedIn, Confidence: Confirmed}
	switch {
	case s.Integration.LoginOnly():
		verdict.Reason = ReasonLoginOnly
	case countResults(r, oracle.Empty) == len(r.Modules):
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

// ForeignFailureCount returns the number of other clients' failed logins that the last check found.
func ForeignFailureCount(r Record) int {
	if r.ForeignFailures == nil {
		return 0
	}
	return *r.ForeignFailures
}

// hasNonBlockingConfigProblem reports whether the configuration has a problem that applications do not notice yet.
func (s Snapshot) hasNonBlockingConfigProblem(now time.Time) bool {
	return s.DirectoryPasswordExpiring(now) || s.hasOwnConfigProblem()
}

// hasOwnConfigProblem reports whether the configuration has a problem that concerns this integration, and not all those of its directory.
func (s Snapshot) hasOwnConfigProblem() bool {
	standbyUnsigned := s.Token != nil && s.Token.StandbySignerAllowlistErr != nil
	_, excluded := s.ExcludedByDirectory()
	return standbyUnsigned || excluded || len(s.EntryValidationMessages) > 0
}

// DirectoryPasswordExpiring reports whether the integration has a password, and the own password of its directory expires soon.
func (s Snapshot) DirectoryPasswordExpiring(now time.Time) bool {
	return !s.Integration.NoPassword && s.DirectoryPasswordExpiry.InWarningPeriod(now)
}

// OnlyDirectoryPasswordExpiring reports whether the verdict is configuration_trouble, for no other cause than DirectoryPasswordExpiring.
func (s Snapshot) OnlyDirectoryPasswordExpiring(v Verdict) bool {
	return v.Reason == ReasonConfigurationTrouble && !s.hasOwnConfigProblem()
}
