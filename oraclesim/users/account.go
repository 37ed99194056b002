package users

import (
	"crypto/sha256"
	"crypto/subtle"
	"maps"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/journal"
	"vault-plugin-secrets-oracle-financials/oraclesim/switches"
)

// Account is the state machine of one user. Its methods take the time as a parameter, and use no mutex, logger or I/O.
//
//	            refused, count < threshold
//	             +------+
//	             v      |
//	accepted -> open ---+---- count = threshold ----> locked
//	             ^                                      |
//	             |  lock duration over: count = 0       |  (with LockEndsAtLogin, only at the next login)
//	             +--------------------------------------+
//	             |                                      | unlocked by an administrator: count = 0
//	             +------------ lagging <----------------+
//	               lag over    (every login refused, right password or not)
//
// By default every refused login counts, whatever its cause. Oracle does not document which refusals count, but a client that
// is tested against this strictest rule will not lock a real account.
type Account struct {
	Name          string
	Number        int    // sequence number, starting at 1 for the first user created
	ID            string // in Fusion
	DomainID      string // in the identity domain
	Created       time.Time
	Modified      time.Time
	Disabled      bool
	federated     bool
	identityAdmin bool
	access        map[Module]Access
	Roles         []Role
	logins        journal.Ring[Login]
	changes       journal.Ring[PasswordChange]

	password       Digest
	history        []Digest // password history, ending with the current password
	previous       Digest   // the password that is accepted until effectiveAt
	effectiveAt    time.Time
	PasswordSet    time.Time
	passwordMaxAge time.Duration // negative if passwords never expire
	PasswordExpiry time.Time     // zero if the password never expires
	MustChange     bool

	Failed        int       // refused logins in a row
	LockedAt      time.Time // when the last lock began
	LockedUntil   time.Time // zero if not locked
	LockedByAdmin bool
	lagUntil      time.Time // end of Switches.APILockLag
	locks         int       // number of times the account was locked
	streak        streak

	Accepted        time.Time // last accepted login, or zero if none
	AcceptedEarlier time.Time // second-to-last accepted login
	Refused         time.Time // last refused login
	domainCopy      *Account  // the domain's account if Switches.DomainNotLoginStore is set
}

// A Digest is stored instead of a password, so that a dump of the simulator's data shows no passwords.
type Digest [sha256.Size]byte

// DigestOf returns the digest of a password, or of another secret.
func DigestOf(password string) Digest { return sha256.Sum256([]byte(password)) }

func (a *Account) setPassword(password string, at time.Time) {
	a.password = DigestOf(password)
	a.history = append(a.history, a.password)
	a.history = a.history[max(0, len(a.history)-switches.MaxPasswordHistory):]
	a.MustChange = false
	a.PasswordSet = at
	a.effectiveAt = time.Time{}
	a.PasswordExpiry = time.Time{}
	if a.passwordMaxAge > 0 {
		a.PasswordExpiry = at.Add(a.passwordMaxAge)
	}
}

// effectivePassword returns the digest that logins are checked against. For Switches.PasswordDelay after a change, this is still the
// digest of the previous password.
func (a *Account) effectivePassword(now time.Time) Digest {
	if now.Before(a.effectiveAt) {
		return a.previous
	}
	return a.password
}

// Expired reports whether the current password has expired.
func (a *Account) Expired(now time.Time) bool {
	return !a.PasswordExpiry.IsZero() && !now.Before(a.PasswordExpiry)
}

// Locked reports whether the account is locked. The caller must refresh the account first.
func (a *Account) Locked() bool { return !a.LockedUntil.IsZero() }

func (a *Account) lock(now time.Time, s switches.Switches) {
	if !a.Locked() {
		a.locks++
	}
	a.LockedAt = now
	a.LockedUntil = now.Add(s.LockDuration)
	a.LockedByAdmin = false
}

// LockByAdmin locks the account for s.LockDuration. The identity domain shows that an administrator caused the lock.
func (a *Account) LockByAdmin(now time.Time, s switches.Switches) {
	a.lock(now, s)
	a.LockedByAdmin = true
}

// Unlock clears the lock and the failure count, as an administrator does. The API keeps refusing logins for s.Lag().
func (a *Account) Unlock(now time.Time, s switches.Switches) {
	if !a.Locked() {
		return
	}
	a.LockedUntil = time.Time{}
	a.Failed = 0
	a.lagUntil = now.Add(s.Lag())
}

// refresh clears an expired lock, unless s.LockEndsAtLogin is set.
func (a *Account) refresh(now time.Time, s switches.Switches) {
	if !s.LockEndsAtLogin {
		a.endLock(now, s)
	}
}

// endLock clears the lock if it has expired.
func (a *Account) endLock(now time.Time, s switches.Switches) {
	if !a.Locked() || now.Before(a.LockedUntil) {
		return
	}
	if s.LagAfterTimedUnlock {
		a.lagUntil = a.LockedUntil.Add(s.Lag())
	}
	a.LockedUntil = time.Time{}
	a.Failed = 0
}

// login records a login attempt and returns its outcome. The caller must refresh the account first.
func (a *Account) login(password string, now time.Time, s switches.Switches) Reason {
	a.endLock(now, s)
	reason := a.judge(password, now, s)
	a.streak.add(reason == ReasonAccepted)
	if reason == ReasonAccepted {
		a.Failed = 0
		a.AcceptedEarlier = a.Accepted
		a.Accepted = now
		return reason
	}

	a.refuse(counts(reason, s), now, s)
	return reason
}

// refuse records a refused login, and locks the account if the failure count reaches the threshold.
func (a *Account) refuse(counts bool, now time.Time, s switches.Switches) {
	a.Refused = now
	if counts {
		a.Failed++
	}
	extend := a.Locked() && s.LockedLoginsExtendLock
	if extend || (!a.Locked() && !s.NeverLocks && a.Failed >= s.LockThreshold) {
		a.lock(now, s)
	}
}

func (a *Account) judge(password string, now time.Time, s switches.Switches) Reason {
	given := DigestOf(password)
	effectivePassword := a.effectivePassword(now)
	switch {
	case a.Disabled:
		return ReasonDisabled
	case a.federated:
		return ReasonFederated
	case a.Locked():
		return ReasonLocked
	case now.Before(a.lagUntil):
		return ReasonLockLag
	case subtle.ConstantTimeCompare(given[:], effectivePassword[:]) != 1:
		return ReasonWrongPassword
	case a.Expired(now) && !s.ExpiredAcceptedUntilReport:
		return ReasonExpired
	case a.MustChange && !s.MustChangeAccepted:
		return ReasonMustChange
	}

	return ReasonAccepted
}

func (a *Account) state(now time.Time) State {
	s := State{
		Name:           a.Name,
		ID:             a.ID,
		DomainID:       a.DomainID,
		Disabled:       a.Disabled,
		Federated:      a.federated,
		IdentityAdmin:  a.identityAdmin,
		MustChange:     a.MustChange,
		Roles:          slices.Clone(a.Roles),
		Locked:         a.Locked(),
		LockedUntil:    a.LockedUntil,
		Expired:        a.Expired(now),
		PasswordSet:    a.PasswordSet,
		PasswordExpiry: a.PasswordExpiry,
		FailedInARow:   a.Failed,
		Locks:          a.locks,

		RefusedInARowMax: a.streak.longest,

		Access: make(map[Module]Access, len(a.access)),
	}
	if now.Before(a.lagUntil) {
		s.APILockedUntil = a.lagUntil
	}
	if now.Before(a.effectiveAt) {
		s.PasswordTakenFrom = a.effectiveAt
	}
	maps.Copy(s.Access, a.access)
	return s
}

// counts reports whether a refusal adds to the count of failed logins.
func counts(reason Reason, s switches.Switches) bool {
	switch reason {
	case ReasonWrongPassword:
		return true
	case ReasonLocked, ReasonLockLag:
		return !s.LockedLoginsUncounted && !s.OnlyWrongPasswordsCount
	default:
		return !s.OnlyWrongPasswordsCount
	}
}

// InDomain returns the account as the domain sees it, which is a separate copy if s.DomainNotLoginStore is set.
func (a *Account) InDomain(s switches.Switches) *Account {
	if s.DomainNotLoginStore {
		return a.domainCopy
	}
	return a
}

// SetActive activates or suspends the account. If s.ActiveFlipsOnLock is set, activating also unlocks it.
func (a *Account) SetActive(active bool, now time.Time, s switches.Switches) {
	a.Disabled = !active
	a.Modified = now
	if active && s.ActiveFlipsOnLock {
		a.Unlock(now, s)
	}
}

// Active returns SCIM's "active" attribute. It is false for a suspended account, and for a locked one if s.ActiveFlipsOnLock is set.
func (a *Account) Active(s switches.Switches) bool {
	return !a.Disabled && (!s.ActiveFlipsOnLock || !a.Locked())
}
