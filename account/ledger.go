package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// An Initiator identifies the party that caused a login.
type Initiator string

// The initiators of a login.
const (
	ByEngine Initiator = "engine"
	ByPerson Initiator = "person"
	// BySettling marks a login to find the valid password after a rotation. It uses the engine's budget but is allowed during a hold.
	BySettling Initiator = "settling"
)

// ChargeState is the outcome of a login that Oracle may count towards locking the account.
type ChargeState string

// The states of a charge.
const (
	ChargePending    ChargeState = "pending"    // no outcome stored yet
	ChargeRefused    ChargeState = "refused"    // Oracle answered 401
	ChargeUnanswered ChargeState = "unanswered" // the login may have reached Oracle, but no answer came
)

// A Charge is a login that Oracle may count towards a lock.
type Charge struct {
	ID  string  `json:"id"`
	For Subject `json:"for,omitzero"` // the credential that was tried; zero for a password that is not stored
	// Other marks a login that did not use the stored password. Its refusal does not start a hold. Older versions omit the field.
	Other    bool        `json:"other,omitempty"`
	By       Initiator   `json:"by"`
	State    ChargeState `json:"state"`
	Time     time.Time   `json:"time"`
	Deadline time.Time   `json:"deadline"` // the login's requests are never sent after this time
	// Token marks a request with a fresh access token. Oracle may count its refusal towards a lock, but the refusal does not use up the
	// policy's login budgets.
	Token bool `json:"token,omitempty"`
	// TokenSince is set if the pod has accepted a token for the user since this login failed. The failure then still counts when
	// deciding whether to send a password, but not when deciding whether to send a token.
	TokenSince bool `json:"token_since,omitempty"`
	// Change marks a request in which the user changes its own password. The old password logged in just before, so a lost response
	// does not count as a failed login. The rotation finds out later whether the change was applied.
	Change bool `json:"change,omitempty"`
	// Reporter is set if an application says that it sent this login in place of the engine's check. The engine has not seen it.
	Reporter *Reporter `json:"reporter,omitempty"`
}

// A Subject identifies the revision of an integration's credential that a login tested.
type Subject struct {
	IntegrationID string `json:"integration_id,omitempty"`
	LoginRevision int64  `json:"basis,omitempty"`
	Token         string `json:"token,omitempty"` // the signer and user, for token access
}

// A Fingerprint is a keyed hash of a password, or empty if there is no password. Testing a guess against it needs the mount's key.
type Fingerprint string

// Rejection is a password that Oracle refused.
type Rejection struct {
	Fingerprint Fingerprint `json:"fingerprint"`
	Time        time.Time   `json:"time"`
}

// maxRejections limits Ledger.Rejections. The policy's login budgets allow fewer refusals than this within one OperatorLoginWindow.
const maxRejections = 8

// A Ledger is the lockout guard's state for one user on one pod. It holds the logins since Oracle last accepted a login, and the
// directory's last report about the user.
type Ledger struct {
	Charges []Charge `json:"charges,omitempty"`
	// Ping is set after an unanswered request. The next attempt then starts with a request without the password.
	Ping bool `json:"knock,omitempty"`
	// NewPassword is set if an operator wrote a password during a hold. One scheduled check may try that password, and the login counts
	// against OperatorLoginBudget.
	NewPassword bool `json:"new_password,omitempty"`
	// Rejections are the passwords that were refused since the last accepted login or unlock.
	Rejections []Rejection `json:"rejections,omitempty"`
	// StoredRejected is set if an unverified write stored a password that Oracle had already refused.
	StoredRejected bool `json:"stored_rejected,omitempty"`
	// AcceptedPassword identifies the password of the last accepted login. Replaced lists the passwords that worked earlier.
	AcceptedPassword Fingerprint   `json:"logged_in,omitempty"`
	Replaced         []Replacement `json:"replaced,omitempty"`
	// AcceptedPasswordSet is the identity domain's password date at the last accepted login, or zero if it is not known.
	AcceptedPasswordSet time.Time `json:"logged_in_set,omitzero"`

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
	// Lifted is when a block on logins last ended: the user was unlocked or reactivated, or an operator released the hold. The next
	// login with the stored password resets Lifted to zero.
	Lifted time.Time `json:"lifted,omitzero"`
	// LagsOn is set if Oracle still refused a login UnlockDelay after an unlock, which suggests that its API needs longer to catch up.
	LagsOn bool `json:"lags_on,omitempty"`
	// ReaderFailures is the highest number of failed logins in a row that an application has reported.
	ReaderFailures int `json:"reader_failures,omitempty"`
}

// Charged adds a login that is about to be sent, and marks overdue pending logins as unanswered.
func (l Ledger) Charged(charge Charge) Ledger {
	l.Charges = slices.Clone(l.Charges)
	for i, c := range l.Charges {
		if c.State == ChargePending {
			l.Charges[i].State = ChargeUnanswered
			l.Ping = true
		}
	}
	charge.State = ChargePending
	l.Charges = append(l.Charges, charge)
	return l
}

// WithChargesOf merges in the logins recorded for the same user under another URL of the pod. It is idempotent.
func (l Ledger) WithChargesOf(other Ledger) Ledger {
	for _, charge := range other.Charges {
		l = l.Refunded(charge.ID)
	}
	l.Charges = slices.Concat(other.Charges, l.Charges)
	slices.SortStableFunc(l.Charges, func(a, b Charge) int { return a.Time.Compare(b.Time) })
	return l
}

// Refunded removes the login with this ID. Use it if the login cannot count towards a lock: it was not sent, or the answer was not 401.
func (l Ledger) Refunded(id string) Ledger {
	l.Charges = slices.DeleteFunc(slices.Clone(l.Charges), func(c Charge) bool { return c.ID == id })
	return l
}

// Failed records that a login was refused or unanswered. The request must have ended. If an accepted login cleared the ledger
// meanwhile, the failed login is added again, because Oracle may have counted it after the accepted login.
func (l Ledger) Failed(charge Charge, state ChargeState, now time.Time) Ledger {
	l = l.Refunded(charge.ID)
	charge.State = state
	charge.Time = now
	charge.Deadline = clock.Earlier(charge.Deadline, now)
	l.Charges = append(l.Charges, charge)
	l.Ping = l.Ping || state == ChargeUnanswered
	if !charge.Other { // the stored password was tried, which uses up the extra login allowed after a password write or an unlock
		l.NewPassword = false
		l.Lifted = time.Time{}
	}

	return l
}

// Rejected notes a password that Oracle refused.
func (l Ledger) Rejected(fingerprint Fingerprint, now time.Time) Ledger {
	if fingerprint == "" {
		return l
	}
	l.Rejections = slices.DeleteFunc(slices.Clone(l.Rejections), func(r Rejection) bool { return r.Fingerprint == fingerprint })
	l.Rejections = append(l.Rejections, Rejection{fingerprint, now})
	if extra := len(l.Rejections) - maxRejections; extra > 0 {
		l.Rejections = l.Rejections[extra:]
	}
	return l
}

// Accepted clears the failed logins, because an accepted login resets Oracle's failure count.
func (l Ledger) Accepted() Ledger {
	return Ledger{
		Revision:            l.Revision + 1,
		Observation:         l.afterAcceptance(),
		DirectorySeesLogins: l.DirectorySeesLogins,
		AcceptedPassword:    l.AcceptedPassword,
		Replaced:            l.Replaced,
		AcceptedPasswordSet: l.AcceptedPasswordSet,
	}
}

// acceptedAt is like Accepted, but keeps any logins that other processes recorded after the login with this ID. Logins never
// overlap, so Oracle counted the later logins after it had reset its failure count.
func (l Ledger) acceptedAt(id string) Ledger {
	at := slices.IndexFunc(l.Charges, func(c Charge) bool { return c.ID == id })
	switch {
	case at < 0: // a later login has already removed this login from the ledger
		return l
	case at < len(l.Charges)-1:
		l.Charges = slices.Clone(l.Charges[at+1:])
		return l
	}
	return l.Accepted()
}

// PasswordWritten records that an operator wrote another password. The engine may try that password once even during a hold, unless Oracle
// has already refused it. The login counts against OperatorLoginBudget.
func (l Ledger) PasswordWritten(fingerprint Fingerprint, p Policy, now time.Time) Ledger {
	_, known := l.KnowsRejected(fingerprint, p, now)
	l.NewPassword = len(l.Charges) > 0 && !known
	l.StoredRejected = known
	l.Replaced = withoutReplaced(l.Replaced, fingerprint) // an operator may deliberately restore a replaced password
	l.Observation = l.afterWrite()
	l.Revision++
	return l
}

// minRejection is the minimum time for which a refused password is remembered.
const minRejection = time.Hour

// RejectedSince reports whether Oracle refused this password at or after since, and has accepted no login afterwards.
func (l Ledger) RejectedSince(fingerprint Fingerprint, since time.Time) bool {
	return slices.ContainsFunc(l.Rejections, func(r Rejection) bool {
		return fingerprint != "" && r.Fingerprint == fingerprint && !r.Time.Before(since)
	})
}

// PasswordSet marks the directory's last report as outdated, because the engine may have changed the password since.
func (l Ledger) PasswordSet() Ledger {
	l.Revision++
	return l
}

// ChangesRefunded removes unanswered password changes from the ledger. Call it after their deadline. Oracle cannot have counted
// them as failed logins, because they were authenticated with a password that had just worked.
func (l Ledger) ChangesRefunded() Ledger {
	l.Ping = l.Ping || slices.ContainsFunc(l.Charges, func(c Charge) bool { return c.Change && c.State == ChargePending })
	l.Charges = slices.DeleteFunc(slices.Clone(l.Charges), func(c Charge) bool { return c.Change && c.State != ChargeRefused })
	return l
}

// KnowsRejected reports whether Oracle refused this password recently, and returns when it may be tried again. The refusal expires
// because Oracle also refuses the right password for a while after an unlock.
func (l Ledger) KnowsRejected(fingerprint Fingerprint, p Policy, now time.Time) (until time.Time, known bool) {
	for _, r := range l.Rejections {
		end := r.Time.Add(max(p.OperatorLoginWindow, minRejection))
		if fingerprint != "" && r.Fingerprint == fingerprint && now.Before(end) {
			return end, true
		}
	}
	return time.Time{}, false
}

// Rebased moves future times back to now, so that a wrong clock cannot block logins for years. This errs on the safe side:
// HoldPeriod and OperatorLoginWindow start again from now.
func (l Ledger) Rebased(now time.Time) Ledger {
	latest := now.Add(clock.MaxStep)
	l.Charges = slices.Clone(l.Charges)
	l.Rejections = slices.Clone(l.Rejections)
	for i, c := range l.Charges {
		if c.Time.After(latest) {
			l.Charges[i].Time = now
			if c.State != ChargePending {
				l.Charges[i].Deadline = clock.Earlier(c.Deadline, now)
			}
		}
	}

	for i, r := range l.Rejections {
		if r.Time.After(latest) {
			l.Rejections[i].Time = now
		}
	}

	if l.Lifted.After(latest) {
		l.Lifted = now
	}
	return l
}

// HasFutureTimestamps reports whether the ledger holds times written by a clock that was ahead.
func (l Ledger) HasFutureTimestamps(now time.Time) bool {
	latest := now.Add(clock.MaxStep)
	return l.Lifted.After(latest) ||
		slices.ContainsFunc(l.Charges, func(c Charge) bool { return c.Time.After(latest) }) ||
		slices.ContainsFunc(l.Rejections, func(r Rejection) bool { return r.Time.After(latest) })
}

// Empty reports whether the ledger can be deleted without weakening the account's protection.
func (l Ledger) Empty() bool {
	hasFailures := len(l.Charges) > 0 || len(l.Rejections) > 0 || l.Ping
	needsUnlockDelay := l.SeenLocked || l.SeenInactive || !l.Lifted.IsZero()
	return !hasFailures && !needsUnlockDelay && !slices.ContainsFunc(l.Replaced, Replacement.byRotation)
}

// InFlightUntil returns the latest time at which a pending or unanswered login could still reach Oracle.
func (l Ledger) InFlightUntil(now time.Time) time.Time {
	var end time.Time
	for _, c := range l.Charges {
		at := c.Deadline.Add(loginMargin)
		if c.State != ChargeRefused && at.After(end) && !c.Deadline.After(now.Add(maxInFlight)) {
			end = at
		}
	}
	return end
}

// triedStored reports whether any failed or pending login used the stored password.
func (l Ledger) triedStored() bool {
	return slices.ContainsFunc(l.Charges, func(c Charge) bool { return !c.Other })
}

func (l Ledger) anyPending() bool {
	return slices.ContainsFunc(l.Charges, func(c Charge) bool { return c.State == ChargePending })
}

func (l Ledger) countBy(by Initiator, since time.Time) int {
	n := 0
	for _, c := range l.Charges {
		if c.By == by && !c.Token && c.Time.After(since) {
			n++
		}
	}
	return n
}

func (l Ledger) oldestBy(by Initiator, since time.Time) time.Time {
	var oldest time.Time
	for _, c := range l.Charges {
		if c.By == by && c.Time.After(since) && (oldest.IsZero() || c.Time.Before(oldest)) {
			oldest = c.Time
		}
	}
	return oldest
}

func (l Ledger) refusals() int {
	n := 0
	for _, c := range l.Charges {
		if c.State == ChargeRefused {
			n++
		}
	}
	return n
}

// holdStart returns the time of the last refusal that starts a hold, or zero. A hold belongs to the account, and outlasts the write of
// another password.
func (l Ledger) holdStart() time.Time {
	var last time.Time
	for _, c := range l.Charges {
		wasStored := !c.Other || l.StoredRejected
		if c.State == ChargeRefused && wasStored && c.Time.After(last) {
			last = c.Time
		}
	}
	return last
}

// WithOutcome returns the ledger updated with the outcome of a login that Ledger.Charged added before it was sent.
func WithOutcome(l Ledger, charge Charge, f oracle.Findings, pinged bool, now time.Time) Ledger {
	if pinged {
		l.Ping = false
	}

	switch f.Login {
	case oracle.LoginAccepted:
		l = l.acceptedAt(charge.ID)
		if f.LastUnanswered {
			l = l.Failed(charge, ChargeUnanswered, now)
		}
		return l
	case oracle.LoginRefused:
		return l.Failed(charge, ChargeRefused, now)
	case oracle.LoginUnanswered:
		if charge.Change { // the password worked just before, so Oracle cannot have counted a failed login
			l = l.Refunded(charge.ID)
			l.Ping = true
			return l
		}
		return l.Failed(charge, ChargeUnanswered, now)
	case oracle.LoginUnproved:
	}

	return l.Refunded(charge.ID)
}
