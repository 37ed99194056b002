package lockout

import (
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// FreshStatus returns the directory's last report about the user and true if that report is up to date; see Ledger.Revision.
// Otherwise it returns a zero status and false.
func (l Ledger) FreshStatus() (status oracle.UserStatus, fresh bool) {
	if l.Observation == nil || l.Observation.LedgerRevision != l.Revision {
		return oracle.UserStatus{}, false
	}
	return l.Observation.Status, true
}

// WithOutdatedReportAsFresh returns the ledger as if the directory's last report were up to date. It is for deciding what readers get, and
// never for a login of the engine. The ledger must have a report, and the result must not be stored.
func (l Ledger) WithOutdatedReportAsFresh() Ledger {
	report := *l.Observation
	report.LedgerRevision = l.Revision
	l.Observation = &report
	return l
}

// recentReportAge is how long a report of a lock or a deactivation keeps a password from readers if nothing confirms it. It is fixed,
// because UnlockDelay may be shorter than the time between two reports.
const recentReportAge = time.Hour

// ReportIsRecent reports whether the directory's last report, even an outdated one, is at most an hour old.
func (l Ledger) ReportIsRecent(now time.Time) bool {
	return l.Observation != nil && now.Sub(l.Observation.ObservedAt).Abs() <= recentReportAge
}

// ObservedDenial denies a login if the directory shows that the account is locked or one failure away from a lock.
func (l Ledger) ObservedDenial() Denial {
	if status, fresh := l.FreshStatus(); fresh && status.Locked == oracle.Yes {
		return DenyLocked
	}
	if left, known := l.AttemptsBeforeLockout(); known && left <= 1 {
		return DenyLastAttempt
	}
	return Allowed
}

// AtLastAttempt reports whether logins are blocked because one more refusal would lock the account. It is false while a login is in
// flight, because that login may succeed.
func (l Ledger) AtLastAttempt(now time.Time) bool {
	return l.ObservedDenial() == DenyLastAttempt && !l.inFlight(now)
}

// AttemptsBeforeLockout returns how many more refused logins would lock the account, allowing for the engine's logins since the lookup. It
// returns false if the directory does not count failures or never locks accounts.
func (l Ledger) AttemptsBeforeLockout() (left int, known bool) {
	status, fresh := l.FreshStatus()
	threshold := status.Rules.LockAfter
	if !fresh || status.FailedLoginCount == nil || threshold == nil || *threshold == 0 {
		return 0, false
	}

	sinceLookup := max(0, len(l.Charges)-l.Observation.PriorChargeCount)
	failures := *status.FailedLoginCount + sinceLookup
	return max(0, *threshold-failures), true
}

// ForeignFailures returns how many of the failed logins that the directory counts must have come from other clients. The failures that
// readers have reported are not among them.
func (l Ledger) ForeignFailures() int {
	status, fresh := l.FreshStatus()
	if !fresh || status.FailedLoginCount == nil {
		return 0
	}
	return max(0, *status.FailedLoginCount-l.Observation.PriorChargeCount-l.ReaderFailures)
}

// DirectoryPredictsRefusal reports whether the directory shows that the next login would be refused. That is always so for an inactive user.
// Other problems count only after a login has been refused, because some pods accept an expired password.
func (l Ledger) DirectoryPredictsRefusal() bool {
	status, fresh := l.FreshStatus()
	if !fresh {
		return false
	}
	return status.Active == oracle.No || (l.RefusedLogins() > 0 && HasProblem(status))
}

// HasProblem reports whether status shows a reason for Oracle to refuse a login.
func HasProblem(status oracle.UserStatus) bool {
	return status.Found == oracle.No ||
		status.Active == oracle.No ||
		status.Locked == oracle.Yes ||
		status.Expired == oracle.Yes ||
		status.MustChange == oracle.Yes
}

// ShowsProblem reports whether the directory's last report is up to date and shows a reason for Oracle to refuse a login.
func (l Ledger) ShowsProblem() bool {
	status, fresh := l.FreshStatus()
	return fresh && HasProblem(status)
}

// ShowsLockedOrInactive reports whether the directory's last report is up to date, and shows a locked or inactive user.
func (l Ledger) ShowsLockedOrInactive() bool {
	status, fresh := l.FreshStatus()
	return fresh && (status.Locked == oracle.Yes || status.Active == oracle.No)
}

// PasswordRules returns the directory's last known rules for new passwords, or nil if they are unknown.
func (l Ledger) PasswordRules() *oracle.PasswordRules {
	if l.Observation == nil {
		return nil
	}
	return l.Observation.Status.Rules.Password
}
