package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file decides which accounts a round of lookups asks about, and which answers make a check due.

// AccountsToLookUp returns the integration's accounts that a round should look up in their identity domain. It omits an account that was
// looked up since the given time, or that a rotation has taken over. It returns none if a check or rotation is about to ask the domain.
func (s Snapshot) AccountsToLookUp(since, now time.Time) []Snapshot {
	i := s.Integration
	if i.DirectoryKind != oracle.IdentityDomain || i.NotServedErr != nil || !s.HostAllowed || now.Before(i.PausedUntil) {
		return nil
	}
	if _, due := s.NextSweepAction(now); reached(due, now) {
		return nil
	}

	return slices.DeleteFunc(s.Accounts(), func(one Snapshot) bool {
		_, observed, _ := one.UserStatus()
		return one.ChecksBarred() || (!observed.Before(since) && !observed.After(now)) // a later time comes from a clock that was ahead
	})
}

// A LookupChange identifies a difference between the directory's last stored report and a lookup. It is comparable.
type LookupChange struct {
	lastCheckLookupAt time.Time // when the directory was last asked by a check
	facts             accountFacts
	passwordSetAt     time.Time
	failures          int // the count of failed logins if nothing else has changed, and otherwise 0
}

// OnlyFailures reports whether more failed logins are the only difference.
func (c LookupChange) OnlyFailures() bool { return c.failures > 0 }

// accountFacts holds the parts of a directory's report that decide whether Oracle accepts a login.
type accountFacts struct {
	missing, inactive, locked, expired, mustChange bool
	lockedSince                                    time.Time
}

func factsOf(status oracle.UserStatus) accountFacts {
	return accountFacts{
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
// failed logins than at the last check. Set afterStart if the stored data may come from a restored snapshot.
func (s Snapshot) ChangeSinceCheck(status oracle.UserStatus, afterStart bool) (change LookupChange, changed bool) {
	last, observed, known := s.UserStatus()
	change = LookupChange{
		lastCheckLookupAt: observed.UTC(),
		facts:             factsOf(status),
		passwordSetAt:     status.PasswordSetAt.UTC(),
	}
	if s.EffectiveRecord().DirectorySilent { // that check stored no report, so the same change needs another check
		change.lastCheckLookupAt = s.EffectiveRecord().SlotComputedAt.UTC()
	}

	// After a write without verification, which asked for no login, there is no date to compare.
	otherDate := (known || afterStart) && !status.PasswordSetAt.Equal(last.PasswordSetAt)
	// After a start, the last report may be from a write or rotation that was interrupted.
	unverifiedDate := afterStart && s.Ledger.PasswordDateChanged(status) && s.EffectiveRecord().LastLoginResult == LoginAccepted
	// A check without the directory's answer has made the status forget a problem that still holds.
	forgotten := s.EffectiveRecord().DirectorySilent && change.facts != accountFacts{}
	switch {
	case change.facts != factsOf(last), otherDate, unverifiedDate, forgotten:
		return change, true
	case failuresOf(status) > failuresOf(last):
		change.failures = failuresOf(status)
		return change, true
	}
	return change, false
}
