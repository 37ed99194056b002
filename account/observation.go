package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// Observation is what a directory said about the account's user, and when.
type Observation struct {
	Directory      string    `json:"directory"` // the ID of the directory that said it
	Observed       time.Time `json:"observed"`
	LedgerRevision int64     `json:"generation"` // the ledger's revision before the lookup
	ChargesBefore  int       `json:"charges_before"`
	// IntegrationID and CredentialVersion name the stored password of which a date of setting speaks.
	IntegrationID     string            `json:"integration_id,omitempty"`
	CredentialVersion int               `json:"credential_version,omitempty"`
	Status            oracle.UserStatus `json:"view"`
}

// Evidence is what a directory said, unless a login was accepted or a password written since.
func (l Ledger) Evidence() (oracle.UserStatus, bool) {
	if l.Observation == nil || l.Observation.LedgerRevision != l.Revision {
		return oracle.UserStatus{}, false
	}
	return l.Observation.Status, true
}

// PasswordRules is what the directory said last that a new password has to be; nil when that is not known.
func (l Ledger) PasswordRules() *oracle.PasswordRules {
	if l.Observation == nil {
		return nil
	}
	return l.Observation.Status.Rules.Password
}

// ObservedBy returns the ledger without the observations of other directories.
func (l Ledger) ObservedBy(directory string) Ledger {
	if l.Observation != nil && l.Observation.Directory != directory {
		l.Observation, l.SeenLocked, l.SeenInactive, l.Lifted, l.Counts, l.Counted = nil, false, false, time.Time{}, false, false
	}
	return l
}

// WantsSecondLook reports whether to query the directory again after a login. There is no need if the last observation still holds
// and it is already known whether the directory sees such logins.
func (l Ledger) WantsSecondLook() bool {
	view, fresh := l.Evidence()
	return !fresh || len(l.Charges) > 0 || view.LoginAttempts != nil && !l.Counts
}

// Observed records a directory's observation. The charges drop to the directory's count if a locked user is now unlocked, or if the
// count is 0 and no hold is active. The count is trusted only if the directory is known to have counted the refusals. A reactivated
// user gets a second try from the remaining budget. A password change alone proves nothing.
func (l Ledger) Observed(s Observation, p Policy, now time.Time) Ledger {
	if s.LedgerRevision != l.Revision || now.Before(l.InFlightUntil(now)) {
		return l // something happened while the directory was asked, or may still happen
	}
	l.Ping = l.Ping || l.anyPending() // by the charge alone it is known that a login was not answered
	_, held := l.hold(p, now)
	attempts := s.Status.LoginAttempts
	counts := attempts != nil && l.Counts
	switch {
	case s.Status.Locked == oracle.Yes:
		l.SeenLocked, l.Lifted = true, time.Time{}
	case s.Status.Locked == oracle.No && l.SeenLocked && l.triedAfterLock(p):
		l.SeenLocked = false
		if counts && l.Counted {
			l.Charges = newest(l.Charges, *attempts)
		} else if counts { // it does not count such a refusal, and its 0 says nothing of the login that lifted the lock
			l.Charges = newest(l.Charges, max(*attempts, l.chargesSince(l.lockEnds())))
		}
	case s.Status.Locked == oracle.No && l.SeenLocked:
		l.SeenLocked, l.Lifted, l.Rejections = false, now, nil
		if counts {
			l.Charges = newest(l.Charges, *attempts)
		}
	case s.Status.Locked == oracle.No && counts && *attempts == 0 && !held && (l.Counted || l.refusals() == 0):
		l.Charges = nil
	}
	l.Counted = l.Counted && l.refusals() > 0
	switch {
	case s.Status.Active == oracle.No:
		l.SeenInactive, l.Lifted = true, time.Time{}
	case s.Status.Active == oracle.Yes && l.SeenInactive:
		l.SeenInactive = false
		if l.Lifted.IsZero() && !l.SeenLocked {
			l.Lifted = now
		}
	}
	s.ChargesBefore = len(l.Charges)
	if s.Status.Rules == (oracle.Rules{}) && l.Observation != nil {
		s.Status.Rules = l.Observation.Status.Rules // a policy that could not be read just now is still in force
	}
	l.Observation = &s
	return l
}

// NotAnswered returns the ledger after a failed lookup, which invalidates the last observation. SeenLocked and SeenInactive are kept
// so that a later unlock is noticed.
func (l Ledger) NotAnswered() Ledger {
	if _, fresh := l.Evidence(); fresh {
		l.Revision++
	}
	return l
}

// AfterLogin notes whether two looks around one login show that the directory saw it.
func (l Ledger) AfterLogin(before, after oracle.UserStatus, login oracle.LoginResult) Ledger {
	counted := before.LoginAttempts != nil && after.LoginAttempts != nil
	switch login {
	case oracle.LoginAccepted:
		l.Counts = l.Counts || after.LastLogin.After(before.LastLogin) ||
			counted && *before.LoginAttempts > 0 && *after.LoginAttempts == 0
	case oracle.LoginRefused:
		if counted && *after.LoginAttempts > *before.LoginAttempts {
			l.Counts, l.Counted = true, true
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

// shown returns the denial that follows from the directory's observation.
func (l Ledger) shown() Denial {
	view, fresh := l.Evidence()
	if !fresh {
		return Allowed
	}
	if view.Locked == oracle.Yes {
		return DenyLocked
	}
	if left, known := l.attemptsLeft(); known && left <= 1 {
		return DenyLastAttempt
	}
	return Allowed
}

// stopped says whether nothing logs in any more because one more refusal would lock. A login under way, which
// may be accepted, stops nothing yet.
func (l Ledger) stopped(now time.Time) bool {
	return l.shown() == DenyLastAttempt && !now.Before(l.InFlightUntil(now))
}

// unable says whether a directory shows why the engine's next login would be refused. Where logins are
// accepted all the same, only a user who is not active is left alone: some pods let an expired password in.
func (l Ledger) unable() bool {
	view, fresh := l.Evidence()
	if !fresh {
		return false
	}
	return view.Active == oracle.No || l.refusals() > 0 && troubled(view)
}

// afterAcceptance is what remains of an observation when a login was accepted: one that showed nothing to the
// contrary holds on, for an accepted login leaves the count at 0 where it was (OCI SDK, ExtUserState
// loginAttempts: 0 after success). Any other is older than the login, and no evidence.
func (l Ledger) afterAcceptance() *Observation {
	view, fresh := l.Evidence()
	if !fresh || !clean(view) {
		return l.Observation
	}
	kept := *l.Observation
	kept.LedgerRevision, kept.ChargesBefore = l.Revision+1, 0
	return &kept
}

// clean says whether a view shows nothing that an accepted login could contradict or change.
func clean(v oracle.UserStatus) bool {
	return !troubled(v) && (v.LoginAttempts == nil || *v.LoginAttempts == 0)
}

// troubled says whether a view shows anything for which a login may be refused.
func troubled(v oracle.UserStatus) bool {
	return v.Found == oracle.No || v.Active == oracle.No || v.Locked == oracle.Yes || v.Expired == oracle.Yes || v.MustChange == oracle.Yes
}

// attemptsLeft is how many refused logins remain before the directory locks the account: the engine's own
// since it was asked are taken off. Not known where it does not count, or never locks.
func (l Ledger) attemptsLeft() (left int, known bool) {
	view, fresh := l.Evidence()
	if !fresh || view.LoginAttempts == nil || view.Rules.LockAfter == nil || *view.Rules.LockAfter == 0 {
		return 0, false
	}
	since := max(0, len(l.Charges)-l.Observation.ChargesBefore)
	return max(0, *view.Rules.LockAfter-*view.LoginAttempts-since), true
}

// ForeignFailures is how many of the refused logins that the directory counts were certainly not the
// engine's own.
func (l Ledger) ForeignFailures() int {
	view, fresh := l.Evidence()
	if !fresh || view.LoginAttempts == nil {
		return 0
	}
	return max(0, *view.LoginAttempts-l.Observation.ChargesBefore)
}
