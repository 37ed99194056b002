package lockout

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file records a directory's reports in the ledger. evidence.go draws conclusions from them.

// An Observation is a directory's report about a user at one time.
type Observation struct {
	DirectoryID      string    `json:"directory"`
	ObservedAt       time.Time `json:"observed"`
	LedgerRevision   int64     `json:"generation"`     // the ledger's revision before the lookup
	PriorChargeCount int       `json:"charges_before"` // the number of charges when the report was recorded
	// IntegrationID and CredentialVersion identify the stored password that Status.PasswordSetAt refers to.
	IntegrationID     string            `json:"integration_id,omitempty"`
	CredentialVersion int               `json:"credential_version,omitempty"`
	Status            oracle.UserStatus `json:"view"`
	// RulesFromEarlierLookup is set if the password policy could not be read, so that Status.Rules comes from an earlier report.
	RulesFromEarlierLookup bool `json:"rules_kept,omitempty"`

	lockExpired bool // the directory showed a lock, which Ledger.AsOf has cleared from Status; not stored
}

// WithObservation records a directory's report about the user. If the directory is known to count this user's failed logins, the charges
// that exceed its count may be dropped. A report that the password has changed drops no charge, but may allow one login.
func (l Ledger) WithObservation(report Observation, limits Limits, now time.Time) Ledger {
	// The report may be outdated already if a login or write overlapped the lookup, or if a login may still arrive.
	if report.LedgerRevision != l.Revision || l.inFlight(now) {
		return l
	}

	l.PingFirst = l.needsPing() // remember that a login got no answer, even if its charge is dropped below
	l = l.withLockStatus(report.Status, limits, now)
	l = l.withActiveStatus(report.Status.Active, now)
	if l.RefusedLogins() == 0 {
		l.DirectoryCountedRefusal = false
	}

	// If the password policy could not be read this time, its last known rules still apply.
	if report.Status.Rules == (oracle.PasswordAndLockRules{}) && l.Observation != nil {
		report.Status.Rules = l.Observation.Status.Rules
		report.RulesFromEarlierLookup = report.Status.Rules != oracle.PasswordAndLockRules{}
	}

	// Somebody may have set the refused password again. More often they have set a new one, and need the spare attempt to store it.
	setAgain := !l.holdStart().IsZero() && report.showsLaterPasswordDate(l.Observation)
	report.PriorChargeCount = len(l.Charges)
	l.Observation = &report
	if setAgain && !l.AtSpareAttempt() {
		l.MayTryNewPassword = true
	}
	return l
}

// showsLaterPasswordDate reports whether somebody else has set the password between the previous report and o. It is false for the lookup of
// a write that brings a newer credential version, because the writer says that the stored password is no longer the valid one.
func (o Observation) showsLaterPasswordDate(previous *Observation) bool {
	if previous == nil || previous.CredentialVersion == 0 || previous.Status.PasswordSetAt.IsZero() {
		return false
	}
	ofStoredPassword := o.IntegrationID == previous.IntegrationID && o.CredentialVersion <= previous.CredentialVersion
	return ofStoredPassword && o.Status.PasswordSetAt.After(previous.Status.PasswordSetAt)
}

// withLockStatus notes a lock or an unlock that a new report shows, and drops the charges that Oracle no longer counts.
func (l Ledger) withLockStatus(status oracle.UserStatus, limits Limits, now time.Time) Ledger {
	hasCount := status.FailedLoginCount != nil && l.DirectorySeesLogins

	switch {
	case status.Locked == oracle.Yes:
		l.SeenLocked = true
		l.UnblockedAt = time.Time{}
		l.ManualUnlockAt = time.Time{}

	case status.Locked != oracle.No: // The directory does not say whether the user is locked.

	case l.SeenLocked && l.refusedAfterLockExpiry(limits): // The lock expired, and Oracle refused the one retry that followed.
		l.SeenLocked = false
		if hasCount {
			keep := *status.FailedLoginCount
			// The directory's count may omit the engine's failed logins, so keep every charge since the lock ended.
			if !l.DirectoryCountedRefusal {
				keep = max(keep, l.chargesSince(l.LockEnds()))
			}
			l.Charges = newest(l.Charges, keep)
		}

	case l.SeenLocked: // The account was unlocked, so one login follows after UnlockDelay.
		if l.justUnlockedByPerson(now) {
			l.ManualUnlockAt = now
		}
		l.SeenLocked = false
		l.UnblockedAt = now
		l.RejectedPasswords = nil
		l.ReaderFailures = 0
		if hasCount {
			l.Charges = newest(l.Charges, *status.FailedLoginCount)
		}

	case hasCount && *status.FailedLoginCount == 0:
		// A count of 0 says nothing about a refusal that the directory never counted.
		uncountedRefusal := l.RefusedLogins() > 0 && !l.DirectoryCountedRefusal
		if !uncountedRefusal && !l.InHoldPeriod(limits, now) {
			l.Charges = nil
		}
	}
	return l
}

// newest returns the last n charges.
func newest(charges []Charge, n int) []Charge {
	if len(charges) <= n {
		return charges
	}
	return slices.Clone(charges[len(charges)-n:])
}

// withActiveStatus notes a deactivation or a reactivation that a new report shows.
func (l Ledger) withActiveStatus(active oracle.Tristate, now time.Time) Ledger {
	switch {
	case active == oracle.No:
		l.SeenInactive = true
		l.UnblockedAt = time.Time{}

	case active == oracle.Yes && l.SeenInactive: // A reactivation allows a retry, but Oracle's count stays.
		l.SeenInactive = false
		if l.UnblockedAt.IsZero() && !l.SeenLocked {
			l.UnblockedAt = now
		}
	}
	return l
}

// WithSeenBlock notes a lock or a deactivation that a round of lookups has shown. If it has ended by the next check, that check then waits
// for UnlockDelay.
func (l Ledger) WithSeenBlock(status oracle.UserStatus) Ledger {
	l.SeenLocked = l.SeenLocked || status.Locked == oracle.Yes
	l.SeenInactive = l.SeenInactive || status.Active == oracle.No
	return l
}

// WithReportConfirmed returns the ledger after a round of lookups has shown, at the given time, the same as the directory's last report.
func (l Ledger) WithReportConfirmed(at time.Time) Ledger {
	if _, fresh := l.FreshStatus(); fresh {
		report := *l.Observation
		report.ObservedAt = at
		l.Observation = &report
	}
	return l
}

// AfterFailedLookup returns the ledger after a failed directory lookup, with the directory's last report marked as outdated. SeenLocked and
// SeenInactive are kept so that a later unlock is noticed.
func (l Ledger) AfterFailedLookup() Ledger {
	if _, fresh := l.FreshStatus(); fresh {
		l.Revision++
	}
	return l
}

// AfterPasswordSet marks the directory's last report as outdated, because the engine may have changed the password since.
func (l Ledger) AfterPasswordSet() Ledger {
	if l.Observation != nil { // detach the report from the stored password, so that a later date is not taken for somebody else's change
		report := *l.Observation
		report.CredentialVersion = 0
		l.Observation = &report
	}

	l.Revision++
	return l
}

// OnlyFromDirectory returns the ledger without anything learned from a directory other than the one with the given ID.
func (l Ledger) OnlyFromDirectory(directory string) Ledger {
	if l.Observation == nil || l.Observation.DirectoryID == directory {
		return l
	}

	l.Observation = nil
	l.SeenLocked = false
	l.SeenInactive = false
	l.UnblockedAt = time.Time{}
	l.ManualUnlockAt = time.Time{}
	l.DirectorySeesLogins = false
	l.DirectoryCountedRefusal = false
	l.AcceptedPasswordSetAt = time.Time{}
	return l
}

// NeedsLookupAfterLogin reports whether to query the directory again after a login. That is needed if the last report is outdated, if a
// login has failed, or to learn whether the directory's failure count covers this user's logins.
func (l Ledger) NeedsLookupAfterLogin() bool {
	status, fresh := l.FreshStatus()
	countUnproved := status.FailedLoginCount != nil && !l.DirectorySeesLogins
	return !fresh || len(l.Charges) > 0 || countUnproved
}

// WithLoginTrackingEvidence records whether a login changed the user's last login time or failure count in the directory. Such a change
// proves that the directory tracks this user's logins.
func (l Ledger) WithLoginTrackingEvidence(before, after oracle.UserStatus, login oracle.LoginResult) Ledger {
	hasCounts := before.FailedLoginCount != nil && after.FailedLoginCount != nil

	switch login {
	case oracle.LoginAccepted:
		countReset := hasCounts && *before.FailedLoginCount > 0 && *after.FailedLoginCount == 0
		if countReset || after.LastLogin.After(before.LastLogin) {
			l.DirectorySeesLogins = true
		}

	case oracle.LoginRefused:
		if hasCounts && *after.FailedLoginCount > *before.FailedLoginCount {
			l.DirectorySeesLogins = true
			l.DirectoryCountedRefusal = true
		}

	case oracle.LoginUnanswered, oracle.LoginUnproved:
	}
	return l
}

// observationAfterAcceptance returns the directory's report to keep after an accepted login, which increases the ledger's revision.
// Such a login resets Oracle's failure count to 0 (OCI SDK, ExtUserState loginAttempts). A report that already showed no failures
// and no other problem therefore stays up to date. Any other report becomes outdated.
func (l Ledger) observationAfterAcceptance() *Observation {
	status, fresh := l.FreshStatus()
	hasFailures := status.FailedLoginCount != nil && *status.FailedLoginCount != 0
	if !fresh || hasFailures || HasProblem(status) {
		return l.Observation
	}

	report := *l.Observation
	report.LedgerRevision = l.Revision + 1
	report.PriorChargeCount = 0
	return &report
}

// observationKeptOnWrite returns the directory's report to keep after an operator has stored another password, which increases the
// ledger's revision. A write unlocks nothing, so a report of a locked or inactive user stays up to date, without the problems of
// the old password. Any other report becomes outdated.
func (l Ledger) observationKeptOnWrite() *Observation {
	if !l.ShowsLockedOrInactive() {
		return l.Observation
	}

	report := *l.Observation
	report.LedgerRevision = l.Revision + 1
	// Detach the report's password date from the new password. An earlier write that Oracle refused may have looked the user up under the
	// same version number that the new password gets.
	report.CredentialVersion = 0
	report.Status.Expired = oracle.NotKnown
	report.Status.MustChange = oracle.NotKnown
	return &report
}
