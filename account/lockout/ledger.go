package lockout

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// A Ledger is the lockout guard's state for one user on one pod. It holds the logins since Oracle last accepted a login, and the
// directory's last report about the user.
type Ledger struct {
	Charges []Charge `json:"charges,omitempty"`
	// PingFirst is set after an unanswered request. The next attempt then starts with a request without the password.
	PingFirst bool `json:"knock,omitempty"`

	// MayTryNewPassword is set if an operator wrote a password during a hold, or if the directory showed a later password date after a
	// refusal. One scheduled check may then try the stored password, and the login counts against OperatorLoginBudget.
	MayTryNewPassword bool `json:"new_password,omitempty"`
	// RejectedPasswords are the passwords that were refused since the last accepted login or unlock.
	RejectedPasswords []RejectedPassword `json:"rejections,omitempty"`
	// WroteRejectedPassword is set if a write stored a password without a login, although Oracle had already refused that password.
	WroteRejectedPassword bool `json:"stored_rejected,omitempty"`

	// AcceptedPassword identifies the password of the last accepted login. ReplacedPasswords lists the passwords that worked earlier.
	AcceptedPassword  Fingerprint        `json:"logged_in,omitempty"`
	ReplacedPasswords []ReplacedPassword `json:"replaced,omitempty"`
	// AcceptedPasswordSetAt is the identity domain's password date at the last accepted login, or zero if it is not known.
	AcceptedPasswordSetAt time.Time `json:"logged_in_set,omitzero"`

	// Revision increases with each accepted login or new password. A directory's report (Observation) from an earlier revision is outdated.
	// Comparing timestamps would not work, because clocks can jump.
	Revision    int64        `json:"generation,omitempty"`
	Observation *Observation `json:"sighting,omitempty"`

	// DirectorySeesLogins is set once a login has changed the user's last login time or failure count in the directory. Until then the
	// failure count is not trusted, because an identity domain that the pod does not use always shows 0.
	DirectorySeesLogins bool `json:"counts,omitempty"`
	// DirectoryCountedRefusal is set if a refused login in Charges raised the directory's failure count. Otherwise a count of 0
	// proves nothing, because Oracle may count such refusals elsewhere.
	DirectoryCountedRefusal bool `json:"counted,omitempty"`

	// SeenLocked and SeenInactive are set when a directory shows that condition, and cleared when it shows the opposite.
	SeenLocked   bool `json:"seen_locked,omitempty"`
	SeenInactive bool `json:"seen_inactive,omitempty"`
	// UnblockedAt is when a block on logins last ended: the user was unlocked or reactivated, or an operator released the hold. The next
	// login with the stored password resets UnblockedAt to zero.
	UnblockedAt time.Time `json:"lifted,omitzero"`
	// ManualUnlockAt is when a directory showed that a person had just unlocked the user. Unlike UnblockedAt, it is not set by a release, a
	// reactivation or a lock that ends by time, and it stays until a login is accepted.
	ManualUnlockAt time.Time `json:"unlocked_by_person,omitzero"`
	// RefusedAfterUnlockDelay is set if Oracle still refused a login UnlockDelay after an unlock, which suggests that its API needs longer
	// to catch up.
	RefusedAfterUnlockDelay bool `json:"lags_on,omitempty"`

	// ReaderFailures is the highest number of failed logins in a row that applications have reported together; see Readers.
	ReaderFailures int `json:"reader_failures,omitempty"`
}

// WithCharge adds a login that is about to be sent, and marks overdue pending logins as unanswered.
func (l Ledger) WithCharge(charge Charge) Ledger {
	// The guard allows no login while another is in flight, so one that is still pending has passed its deadline.
	l.Charges = slices.Clone(l.Charges)
	for i, c := range l.Charges {
		if c.State == ChargePending {
			l.Charges[i].State = ChargeUnanswered
			l.PingFirst = true
		}
	}

	charge.State = ChargePending
	l.Charges = append(l.Charges, charge)
	return l
}

// WithOutcome returns the ledger updated with the outcome of a login that Ledger.WithCharge added before it was sent.
// Set pinged if the pod answered a ping before the login.
func WithOutcome(l Ledger, charge Charge, f oracle.SurveyResult, pinged bool, now time.Time) Ledger {
	if pinged {
		l.PingFirst = false
	}

	switch f.Login {
	case oracle.LoginAccepted:
		l = l.afterChargeAccepted(charge.ID)
		if f.LastUnanswered { // a later request of the same check got no answer, and Oracle may have counted it
			l = l.AfterFailedLogin(charge, ChargeUnanswered, now)
		}
		return l

	case oracle.LoginRefused:
		charge.OracleMessage = f.Cause.Detail
		return l.AfterFailedLogin(charge, ChargeRefused, now)

	case oracle.LoginUnanswered:
		if charge.IsPasswordChange { // the password worked just before, so Oracle cannot have counted a failed login
			l.PingFirst = true
			return l.WithoutCharge(charge.ID)
		}
		return l.AfterFailedLogin(charge, ChargeUnanswered, now)

	case oracle.LoginUnproved: // nothing was sent, or the answer was not 401
	}
	return l.WithoutCharge(charge.ID)
}

// AfterFailedLogin records that a login was refused or unanswered. The request must have ended. If an accepted login cleared the ledger
// meanwhile, the failed login is added again, because Oracle may have counted it after the accepted login.
func (l Ledger) AfterFailedLogin(charge Charge, state ChargeState, now time.Time) Ledger {
	l = l.withFinishedCharge(charge, state, now)
	if state == ChargeUnanswered {
		l.PingFirst = true
	}

	// A login with the stored password uses up the extra login that a new password or an unlock allows.
	if !charge.OtherPassword {
		l.MayTryNewPassword = false
		l.UnblockedAt = time.Time{}
	}
	return l
}

// withFinishedCharge returns the ledger with charge as its newest entry, for a request that ended now in the given state.
func (l Ledger) withFinishedCharge(charge Charge, state ChargeState, now time.Time) Ledger {
	charge.State = state
	charge.Time = now
	charge.SendDeadline = clock.Earlier(charge.SendDeadline, now)

	l = l.WithoutCharge(charge.ID)
	l.Charges = append(l.Charges, charge)
	return l
}

// AfterAcceptedLogin clears the failed logins, because an accepted login resets Oracle's failure count.
func (l Ledger) AfterAcceptedLogin() Ledger {
	return Ledger{
		Revision:              l.Revision + 1,
		Observation:           l.observationAfterAcceptance(),
		DirectorySeesLogins:   l.DirectorySeesLogins,
		AcceptedPassword:      l.AcceptedPassword,
		AcceptedPasswordSetAt: l.AcceptedPasswordSetAt,
		ReplacedPasswords:     l.ReplacedPasswords,
	}
}

// afterChargeAccepted returns the ledger after Oracle accepted the login with this ID. It clears that login and the earlier ones, but keeps
// those that other processes recorded later. Logins never overlap, so Oracle counted the later logins after it had reset its failure count.
func (l Ledger) afterChargeAccepted(id string) Ledger {
	i := slices.IndexFunc(l.Charges, func(c Charge) bool { return c.ID == id })
	if i < 0 { // a later login has already removed this login from the ledger
		return l
	}

	if later := l.Charges[i+1:]; len(later) > 0 {
		l.Charges = slices.Clone(later)
		return l
	}
	return l.AfterAcceptedLogin()
}

// WithoutCharge removes the login with this ID. Use it if the login cannot count towards a lock: it was not sent, or the answer was not 401.
func (l Ledger) WithoutCharge(id string) Ledger {
	l.Charges = without(l.Charges, func(c Charge) bool { return c.ID == id })
	return l
}

// WithoutPasswordChangeCharges removes unanswered password changes from the ledger. Call it after their deadline. Oracle cannot have counted
// them as failed logins, because they were authenticated with a password that had just worked.
func (l Ledger) WithoutPasswordChangeCharges() Ledger {
	if slices.ContainsFunc(l.Charges, func(c Charge) bool { return c.IsPasswordChange && c.State == ChargePending }) {
		l.PingFirst = true
	}
	l.Charges = without(l.Charges, func(c Charge) bool { return c.IsPasswordChange && c.State != ChargeRefused })
	return l
}

// AfterCountReset returns the ledger after an operator states that Oracle's failure count is 0 again. It keeps the charges within
// OperatorLoginWindow, so that repeated resets do not allow extra attempts. It drops all failures of readers, and all refused tokens, because
// a token-only user cannot clear them by logging in with a password.
func (l Ledger) AfterCountReset(limits Limits, now time.Time) Ledger {
	windowStart := now.Add(-limits.OperatorLoginWindow)
	l.Charges = without(l.Charges, func(c Charge) bool {
		return c.State != ChargePending && (c.Token || !c.Time.After(windowStart))
	})
	l.ReaderFailures = 0
	l.RejectedPasswords = without(l.RejectedPasswords, func(r RejectedPassword) bool { return !r.Time.After(windowStart) })
	return l
}

// WithChargesOf merges in the logins recorded for the same user under another URL of the pod. It is idempotent.
func (l Ledger) WithChargesOf(other Ledger) Ledger {
	for _, charge := range other.Charges {
		l = l.WithoutCharge(charge.ID)
	}

	l.ReaderFailures = max(l.ReaderFailures, other.ReaderFailures)
	l.Charges = slices.Concat(other.Charges, l.Charges)
	slices.SortStableFunc(l.Charges, func(a, b Charge) int { return a.Time.Compare(b.Time) })
	return l
}

// Empty reports whether the ledger has no failed login, no unlock to wait for, and no replaced password.
func (l Ledger) Empty() bool {
	hasFailures := len(l.Charges) > 0 || l.ReaderFailures > 0 || len(l.RejectedPasswords) > 0 || l.PingFirst
	needsUnlockDelay := l.SeenLocked || l.SeenInactive || !l.UnblockedAt.IsZero()
	return !hasFailures && !needsUnlockDelay && len(l.ReplacedPasswords) == 0
}

// LastChargeOrLookupAt returns the time of the newest charge or directory report, or zero if there is none.
func (l Ledger) LastChargeOrLookupAt() time.Time {
	var at time.Time
	if l.Observation != nil {
		at = l.Observation.ObservedAt
	}
	for _, c := range l.Charges {
		at = clock.Later(at, c.Time)
	}
	return at
}

// without returns a copy of list without the elements for which drop is true. Copies of a ledger share their slices, so a method
// must not change one in place.
func without[T any](list []T, drop func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), drop)
}
