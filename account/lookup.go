package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// Between checks, the engine looks up accounts in their identity domain, in periodic rounds. This file decides which accounts a round looks
// up, and which answers make a check due.

// AccountsToLookUp returns the integration's accounts that a periodic round of lookups should ask the identity domain about. It omits an
// account that was looked up since the given time, or whose password an unfinished rotation may have replaced. It returns none if a check or
// rotation is due, because that asks the domain itself.
func (s Snapshot) AccountsToLookUp(since, now time.Time) []Snapshot {
	i := s.Integration
	if i.DirectoryKind != oracle.IdentityDomain || i.DirectoryAllowlistErr != nil || !s.HostAllowed || now.Before(i.PausedUntil) {
		return nil
	}
	if _, due := s.NextSweepAction(now); reached(due, now) || s.Unreadable != nil {
		return nil
	}

	return slices.DeleteFunc(s.Accounts(), func(one Snapshot) bool {
		_, observed, _ := one.UserStatus()
		return one.ChecksBarred() || (!observed.Before(since) && !observed.After(now)) // a later time comes from a clock that was ahead
	})
}

// blockConfirmationPeriod is the default check_period, so that rounds store nothing for an account whose checks are at least as frequent.
const blockConfirmationPeriod = 15 * time.Minute

// BlockNeedsConfirmation reports whether a round of lookups should store that the user is still locked or inactive. PasswordWithheld
// depends on when that was last seen, and checks may be hours apart.
func (s Snapshot) BlockNeedsConfirmation(now time.Time) bool {
	_, observed, _ := s.UserStatus()
	return !s.Integration.NoPassword && s.Ledger.ShowsLockedOrInactive() && now.Sub(observed).Abs() > blockConfirmationPeriod
}

// A LookupChange identifies a difference between the directory's last stored report about an account and a new lookup. Callers compare
// values with == to recognize a change that has already made a check due.
type LookupChange struct {
	lastCheckLookupAt        time.Time // when the directory was last asked by a check
	blockers                 loginBlockers
	passwordSetAt            time.Time
	failedLoginsIfSoleChange int // the count of failed logins if only that count has changed, and otherwise 0
}

// OnlyMoreFailedLogins reports whether the lookup differs from the stored report only by a higher count of failed logins.
func (c LookupChange) OnlyMoreFailedLogins() bool { return c.failedLoginsIfSoleChange > 0 }

// loginBlockers holds the parts of a directory's report that decide whether Oracle accepts a login.
type loginBlockers struct {
	missing, inactive, locked, expired, mustChange bool
	lockedSince                                    time.Time
}

func loginBlockersOf(status oracle.UserStatus) loginBlockers {
	return loginBlockers{
		missing:     status.Found == oracle.No,
		inactive:    status.Active == oracle.No,
		locked:      status.Locked == oracle.Yes,
		expired:     status.Expired == oracle.Yes,
		mustChange:  status.MustChange == oracle.Yes,
		lockedSince: status.LockedSince.UTC(),
	}
}

// failuresOf returns the directory's count of failed logins, or 0 if it has none. It is also 0 for a locked account, where further
// failures change nothing.
func failuresOf(status oracle.UserStatus) int {
	if status.FailedLoginCount == nil || status.Locked == oracle.Yes {
		return 0
	}
	return *status.FailedLoginCount
}

// ChangeSinceCheck reports whether a lookup shows a reason for a check: a problem that has begun or ended, another password date, or more
// failed logins than at the last check. Set afterStart if the engine has just started, so that its storage may have been restored from a
// backup.
func (s Snapshot) ChangeSinceCheck(status oracle.UserStatus, afterStart bool) (change LookupChange, changed bool) {
	last, observed, known := s.UserStatus()
	change = LookupChange{
		lastCheckLookupAt: observed.UTC(),
		blockers:          loginBlockersOf(status),
		passwordSetAt:     status.PasswordSetAt.UTC(),
	}
	// The last check stored no report if the directory did not answer. Use the check's own time, so that the same difference counts as a new
	// change and makes another check due.
	if s.EffectiveRecord().DirectoryAnswerMissing {
		change.lastCheckLookupAt = s.EffectiveRecord().SlotComputedAt.UTC()
	}

	// A write without verification leaves no report whose date could be compared. That is no reason for a check, because the operator asked
	// for no login.
	otherDate := (known || afterStart) && !status.PasswordSetAt.Equal(last.PasswordSetAt)
	// After a start, the last report may be from an interrupted write or rotation, whose password was never stored. So also compare the date
	// with the one that the directory showed at the last accepted login.
	unverifiedDate := afterStart && s.Ledger.PasswordDateChanged(status) && s.EffectiveRecord().LastLoginResult == LoginAccepted
	// If the directory did not answer the last check, the status stopped showing the problems that it had reported. A problem that persists
	// needs a check to appear again.
	forgotten := s.EffectiveRecord().DirectoryAnswerMissing && change.blockers != loginBlockers{}
	// Only a check can show that a watched user is seen again, or that its failed logins have ended.
	watchedRecovered := s.Integration.Watched && (!s.seenAtLastCheck() || failuresOf(status) < failuresOf(last))
	switch {
	case change.blockers != loginBlockersOf(last), otherDate, unverifiedDate, forgotten, watchedRecovered:
		return change, true
	case failuresOf(status) > failuresOf(last):
		change.failedLoginsIfSoleChange = failuresOf(status)
		return change, true
	}
	return change, false
}
