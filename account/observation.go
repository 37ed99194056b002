package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// An Observation is a directory's report about a user at one time.
type Observation struct {
	Directory      string    `json:"directory"` // the directory's ID
	Observed       time.Time `json:"observed"`
	LedgerRevision int64     `json:"generation"` // the ledger's revision before the lookup
	ChargesBefore  int       `json:"charges_before"`
	// IntegrationID and CredentialVersion identify the stored password that Status.PasswordSet refers to.
	IntegrationID     string            `json:"integration_id,omitempty"`
	CredentialVersion int               `json:"credential_version,omitempty"`
	Status            oracle.UserStatus `json:"view"`
	// PreviousRules is set if the password policy could not be read, so that Status.Rules comes from an earlier report.
	PreviousRules bool `json:"rules_kept,omitempty"`

	lockCleared bool // the directory showed a lock, which Ledger.at has cleared from Status; not stored
}

// Evidence returns the directory's last report about the user, and whether that report is up to date. See Ledger.Revision.
func (l Ledger) Evidence() (oracle.UserStatus, bool) {
	if l.Observation == nil || l.Observation.LedgerRevision != l.Revision {
		return oracle.UserStatus{}, false
	}
	return l.Observation.Status, true
}

// PasswordRules returns the directory's last known rules for new passwords, or nil if they are unknown.
func (l Ledger) PasswordRules() *oracle.PasswordRules {
	if l.Observation == nil {
		return nil
	}
	return l.Observation.Status.Rules.Password
}

// ObservedBy returns the ledger without anything learned from a directory other than the one with the given ID.
func (l Ledger) ObservedBy(directory string) Ledger {
	if l.Observation != nil && l.Observation.Directory != directory {
		l.Observation = nil
		l.SeenLocked = false
		l.SeenInactive = false
		l.Lifted = time.Time{}
		l.DirectorySeesLogins = false
		l.DirectoryCountedRefusal = false
		l.AcceptedPasswordSet = time.Time{}
	}
	return l
}

// NeedsSecondLookup reports whether to query the directory again after a login. That is needed if the last report is outdated, if a
// login has failed, or to learn whether the directory's failure count covers this user's logins.
func (l Ledger) NeedsSecondLookup() bool {
	status, fresh := l.Evidence()
	countUnproved := status.LoginAttempts != nil && !l.DirectorySeesLogins
	return !fresh || len(l.Charges) > 0 || countUnproved
}

// Observed records a directory's report about the user. If the directory is known to count this user's failed logins, Observed may drop
// the charges that exceed the directory's count. A report of a changed password is no reason to do so.
func (l Ledger) Observed(s Observation, p Policy, now time.Time) Ledger {
	if s.LedgerRevision != l.Revision || now.Before(l.InFlightUntil(now)) {
		return l // a login or write overlapped the lookup, or a login is still in flight
	}

	l.Ping = l.Ping || l.anyPending() // remember that a login got no answer, even if it is removed from Charges below
	_, held := l.hold(p, now)
	attempts := s.Status.LoginAttempts
	counts := attempts != nil && l.DirectorySeesLogins
	countsAll := counts && (l.DirectoryCountedRefusal || l.refusals() == 0)
	switch {
	case s.Status.Locked == oracle.Yes:
		l.SeenLocked = true
		l.Lifted = time.Time{}
	case s.Status.Locked != oracle.No: // the directory does not say
	case l.SeenLocked && l.triedAfterLock(p): // the lock ended by time, and its one retry has failed already
		l.SeenLocked = false
		if counts && l.DirectoryCountedRefusal {
			l.Charges = newest(l.Charges, *attempts)
		} else if counts { // the directory's count may omit the engine's failed logins, so keep all since the lock ended
			l.Charges = newest(l.Charges, max(*attempts, l.chargesSince(l.lockEnds())))
		}
	case l.SeenLocked: // unlocked, so one login follows after UnlockDelay
		l.SeenLocked = false
		l.Lifted = now
		l.Rejections = nil
		if counts {
			l.Charges = newest(l.Charges, *attempts)
		}
	case countsAll && *attempts == 0 && !held: // Oracle counts none of the charges any more
		l.Charges = nil
	}

	l.DirectoryCountedRefusal = l.DirectoryCountedRefusal && l.refusals() > 0
	switch {
	case s.Status.Active == oracle.No:
		l.SeenInactive = true
		l.Lifted = time.Time{}
	case s.Status.Active == oracle.Yes && l.SeenInactive: // reactivated, so the engine may log in again within its budget
		l.SeenInactive = false
		if l.Lifted.IsZero() && !l.SeenLocked {
			l.Lifted = now
		}
	}

	s.ChargesBefore = len(l.Charges)
	if s.Status.Rules == (oracle.Rules{}) && l.Observation != nil {
		s.Status.Rules = l.Observation.Status.Rules // the rules could not be read this time, but still apply
		s.PreviousRules = s.Status.Rules != oracle.Rules{}
	}

	l.Observation = &s
	return l
}

// NotAnswered returns the ledger after a failed directory lookup, with the directory's last report marked as outdated. SeenLocked and
// SeenInactive are kept so that a later unlock is noticed.
func (l Ledger) NotAnswered() Ledger {
	if _, fresh := l.Evidence(); fresh {
		l.Revision++
	}
	return l
}

// AfterLogin records whether a login changed the user's last login time or failure count in the directory. Such a change proves that the
// directory tracks this user's logins.
func (l Ledger) AfterLogin(before, after oracle.UserStatus, login oracle.LoginResult) Ledger {
	counted := before.LoginAttempts != nil && after.LoginAttempts != nil
	switch login {
	case oracle.LoginAccepted:
		countReset := counted && *before.LoginAttempts > 0 && *after.LoginAttempts == 0
		l.DirectorySeesLogins = l.DirectorySeesLogins || after.LastLogin.After(before.LastLogin) || countReset
	case oracle.LoginRefused:
		if counted && *after.LoginAttempts > *before.LoginAttempts {
			l.DirectorySeesLogins = true
			l.DirectoryCountedRefusal = true
		}
	case oracle.LoginUnanswered, oracle.LoginUnproved:
	}

	return l
}

func newest(charges []Charge, n int) []Charge {
	if len(charges) <= n {
		return charges
	}
	return slices.Clone(charges[len(charges)-n:])
}

// observedDenial denies a login if the directory shows that the account is locked or one failure away from a lock.
func (l Ledger) observedDenial() Denial {
	status, fresh := l.Evidence()
	if !fresh {
		return Allowed
	}
	if status.Locked == oracle.Yes {
		return DenyLocked
	}
	if left, known := l.attemptsLeft(); known && left <= 1 {
		return DenyLastAttempt
	}

	return Allowed
}

// stopped reports whether logins are blocked because one more refusal would lock the account. It is false while a login is in
// flight, because that login may succeed.
func (l Ledger) stopped(now time.Time) bool {
	return l.observedDenial() == DenyLastAttempt && !now.Before(l.InFlightUntil(now))
}

// Unable reports whether the directory shows that the next login would be refused. That is always so for an inactive user. Other
// problems count only after a login has been refused, because some pods accept an expired password.
func (l Ledger) Unable() bool {
	status, fresh := l.Evidence()
	if !fresh {
		return false
	}
	return status.Active == oracle.No || (l.refusals() > 0 && hasProblem(status))
}

// afterAcceptance returns the directory's report to keep after an accepted login. Such a login resets Oracle's failure count to 0 (OCI SDK,
// ExtUserState loginAttempts). A report that already showed no failures and no other problem therefore stays up to date. Any other report
// becomes outdated.
func (l Ledger) afterAcceptance() *Observation {
	status, fresh := l.Evidence()
	if !fresh || !clean(status) {
		return l.Observation
	}
	report := *l.Observation
	report.LedgerRevision = l.Revision + 1
	report.ChargesBefore = 0
	return &report
}

func clean(v oracle.UserStatus) bool {
	return !hasProblem(v) && (v.LoginAttempts == nil || *v.LoginAttempts == 0)
}

// hasProblem reports whether v shows a reason for Oracle to refuse a login.
func hasProblem(v oracle.UserStatus) bool {
	return v.Found == oracle.No || v.Active == oracle.No || v.Locked == oracle.Yes || v.Expired == oracle.Yes || v.MustChange == oracle.Yes
}

// showsProblem reports whether the directory's last report is up to date and shows a reason for Oracle to refuse a login.
func (l Ledger) showsProblem() bool {
	status, fresh := l.Evidence()
	return fresh && hasProblem(status)
}

// closed reports whether the directory's last report is up to date, and shows a locked or inactive user.
func (l Ledger) closed() bool {
	status, _ := l.Evidence()
	return status.Locked == oracle.Yes || status.Active == oracle.No
}

// afterWrite returns the directory's report to keep after an operator has stored another password. That opens no account, so a report
// of a closed one stays up to date, without the problems of the old password. Any other report becomes outdated.
func (l Ledger) afterWrite() *Observation {
	if !l.closed() {
		return l.Observation
	}
	report := *l.Observation
	report.LedgerRevision = l.Revision + 1
	report.Status.Expired = oracle.NotKnown
	report.Status.MustChange = oracle.NotKnown
	return &report
}

// knownHealthy reports whether v rules out each problem of an existing account. A directory may leave some of them unknown.
func knownHealthy(v oracle.UserStatus) bool {
	return v.Active == oracle.Yes && v.Locked == oracle.No && v.Expired == oracle.No && v.MustChange == oracle.No
}

// attemptsLeft returns how many more refused logins would lock the account, allowing for the engine's logins since the lookup. It
// returns false if the directory does not count failures or never locks accounts.
func (l Ledger) attemptsLeft() (left int, known bool) {
	status, fresh := l.Evidence()
	if !fresh || status.LoginAttempts == nil || status.Rules.LockAfter == nil || *status.Rules.LockAfter == 0 {
		return 0, false
	}
	since := max(0, len(l.Charges)-l.Observation.ChargesBefore)
	return max(0, *status.Rules.LockAfter-*status.LoginAttempts-since), true
}

// ForeignFailures returns how many of the failed logins that the directory counts must have come from other clients.
func (l Ledger) ForeignFailures() int {
	status, fresh := l.Evidence()
	if !fresh || status.LoginAttempts == nil {
		return 0
	}
	return max(0, *status.LoginAttempts-l.Observation.ChargesBefore)
}
