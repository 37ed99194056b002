package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// OwnerKind is what holds passwords. The list is closed.
type OwnerKind string

// The kinds of owner.
const (
	OwnerIntegration OwnerKind = "integration"
	OwnerDirectory   OwnerKind = "directory"
)

// An Owner identifies the integration or directory that holds passwords.
type Owner struct {
	Kind OwnerKind
	Name string
}

// Method is how an owner's password is set. The list is closed.
type Method string

// The ways.
const (
	MethodNone      Method = ""          // nobody can set it
	MethodDirectory Method = "directory" // an administrator does, through a directory
	MethodSelf      Method = "self"      // the user itself does, with the password that is being replaced
)

// Side names an account of a pair.
type Side string

// The sides. Without a pair there is only the current one.
const (
	SideCurrent Side = "current"
	SideStandby Side = "standby"
)

// Rotations is an owner's stored rotation state, apart from its passwords and the rotation in progress.
type Rotations struct {
	// Revision counts changes of passwords and phase, to detect concurrent writes.
	Revision int64 `json:"step,omitempty"`
	// VerifiedBy is the SetBy value of a rotation that a login verified, or empty if there was none.
	VerifiedBy string `json:"proven_by,omitempty"`
	Retry      Retry  `json:"retry,omitzero"`
	KeptWait   Retry  `json:"kept_wait,omitzero"` // backoff after unanswered logins with kept passwords
	// LastRotation is the time of the last promotion. LastError is why the last attempt failed; a promotion clears it.
	LastRotation    time.Time `json:"last,omitzero"`
	LastError       Failure   `json:"error,omitempty"`
	LastErrorDetail string    `json:"error_detail,omitempty"`
	// LastLoginRevision is the highest revision given so far.
	LastLoginRevision int64 `json:"basis_made,omitempty"`
}

// A Credential holds an owner's stored passwords and the context needed to rotate them.
type Credential struct {
	Owner    Owner
	ID       string
	Current  Passwords  // what applications read
	Standby  *Passwords // of a pair: the account that the next rotation changes
	Progress Progress
	Rotations

	// The fields below are filled in on each load and never stored.
	Method          Method
	SetBy           string // identifies the directory and address that set the password
	Shared          bool   // another owner in this mount logs in as the same user
	Policy          Policy
	Ledger          Ledger      // the rotating account's ledger before this operation, on which the last status was based
	Integration     Integration // of the account that rotates; zero for a directory
	Directory       Directory   // of a directory
	DirectoryLogin  oracle.Directory
	Endpoint        oracle.Endpoint
	ServerURL       string
	ReplacesExpired bool // see Snapshot.ReplacesExpired
	Announce        bool // a proxy may be using the password, so a change waits for RotationNotice
	// PasswordRules holds the rules that this rotation read from the directory, or nil if it has read none.
	PasswordRules *oracle.PasswordRules
}

// Rotating is the account that a rotation changes: the standby of a pair.
func (h *Credential) Rotating() *Passwords {
	if h.Standby != nil {
		return h.Standby
	}
	return &h.Current
}

// Side returns one account of a pair, or the current account if there is no pair.
func (h *Credential) Side(side Side) *Passwords {
	if side == SideStandby && h.Standby != nil {
		return h.Standby
	}
	return &h.Current
}

// Served is the stored password of one of the owner's users.
func (h Credential) Served(username string) secret.Value {
	if h.Standby != nil && h.Standby.Username == username {
		return h.Standby.Stored
	}
	return h.Current.Stored
}

// Account returns the ID of the account that the passwords belong to.
func (h Credential) Account(k Passwords) ID { return IDOf(k.Username, h.ServerURL) }

// Subject returns the subject that a login with the stored password verifies.
func (h Credential) Subject(k Passwords) Subject {
	return Subject{IntegrationID: h.ID, LoginRevision: k.LoginRevision}
}

// NextLoginRevision is a revision that none of the accounts has had.
func (h *Credential) NextLoginRevision() int64 {
	h.LastLoginRevision = max(h.LastLoginRevision, h.Current.LoginRevision)
	if h.Standby != nil {
		h.LastLoginRevision = max(h.LastLoginRevision, h.Standby.LoginRevision)
	}
	h.LastLoginRevision++
	return h.LastLoginRevision
}

// Cloned returns a copy that a transition can modify without affecting the original.
func (h Credential) Cloned() Credential {
	if h.Standby != nil {
		other := *h.Standby
		h.Standby = &other
	}
	return h
}

// Prepared starts a rotation whose new password has not been sent yet.
func (h Credential) Prepared(password secret.Value, drawn int, by Initiator, actor string, now time.Time) Credential {
	h.Progress = Progress{Phase: PhasePrepared, Password: password, Drawn: drawn, Began: now, By: by, Actor: actor}
	return h
}

// Sent returns the credential that must be stored before the password change is sent.
func (h Credential) Sent(view oracle.UserStatus, deadline time.Time) Credential {
	if h.Progress.Sends == 0 {
		h.Progress.UserID, h.Progress.SetBefore = view.ID, view.PasswordSet
	}
	h.Progress.Phase, h.Progress.Deadline = PhaseSent, deadline
	h.Progress.Sends++
	return h
}

// Promoted makes the new password the stored one: of a pair, the accounts change places.
func (h Credential) Promoted(password secret.Value, verified, now time.Time) Credential {
	h = h.Cloned()
	passwords := h.Rotating()
	if h.Progress.Served {
		*passwords = passwords.Verified(verified)
	} else {
		*passwords = passwords.replaced(password, verified, now, h.NextLoginRevision())
		if h.Progress.Lost {
			*passwords = passwords.stillSent(h.Progress.Deadline)
		}
		h.LastRotation = now
		h.swap()
	}
	h.Progress, h.Retry, h.VerifiedBy, h.LastError, h.LastErrorDetail = Progress{}, Retry{}, h.SetBy, NoFailure, ""
	return h
}

// verifiedOnce reports whether a login has ever verified a password set by the current method.
func (h Credential) verifiedOnce() bool { return h.VerifiedBy != "" && h.VerifiedBy == h.SetBy }

// Awaited reports whether a client lacks a working password until the new one is verified. Applications do if no rotation was ever
// verified, because they still read the old password. A directory cannot be used at all in the meantime.
func (h Credential) Awaited() bool {
	return h.Owner.Kind == OwnerDirectory || h.Standby == nil && !h.verifiedOnce()
}

// Ahead reports whether the credential holds times written by a clock that was ahead.
func (h Credential) Ahead(now time.Time) bool {
	return h.Progress.ahead(now) || h.Current.ahead(now) || h.Standby != nil && h.Standby.ahead(now)
}

// Rebased returns the credential with such future times corrected.
func (h Credential) Rebased(now time.Time) Credential {
	h = h.Cloned()
	h.Progress, h.Current = h.Progress.rebased(now), h.Current.rebased(now)
	if h.Standby != nil {
		*h.Standby = h.Standby.rebased(now)
	}
	return h
}

// swap makes the standby of a pair the current account.
func (h *Credential) swap() {
	if h.Standby != nil {
		h.Current, *h.Standby = *h.Standby, h.Current
	}
}

// Unverified returns the credential after Oracle acknowledged a password that no login has verified. The password is served only if
// an earlier rotation was verified, because the pod might not use this directory. A pair never needs to serve it.
func (h Credential) Unverified(refused bool, now time.Time) Credential {
	h = h.Cloned()
	if h.verifiedOnce() && h.Standby == nil && !h.Progress.Served {
		h.Current = h.Current.replaced(h.Progress.Password, time.Time{}, now, h.NextLoginRevision())
		if h.Progress.Lost {
			h.Current = h.Current.stillSent(h.Progress.Deadline)
		}
		h.Progress.Password, h.Progress.Served, h.LastRotation = secret.Value{}, true, now
	}
	h.Progress.Phase = PhaseUnverified
	if refused {
		h.Progress.Refusals++
		h.Progress.RefusedAt = now
	}
	return h
}

// Settled ends a rotation with the stored password as it is. A new one that was sent is kept for as long as
// Oracle may still set it.
func (h Credential) Settled() Credential {
	h = h.Cloned()
	if passwords := h.Rotating(); h.Progress.Sends > 0 {
		*passwords = passwords.kept(Candidate{
			Password: h.Progress.Password, Deadline: h.Progress.Deadline, Own: true, Acknowledged: h.Progress.Phase == PhaseUnverified,
		})
	}
	h.Progress = Progress{}
	return h
}

// Failed records a failed rotation and schedules a retry.
func (h Credential) Failed(why Failure, detail string, jitter float64, now time.Time) Credential {
	h.LastError, h.LastErrorDetail = why, detail
	h.Retry = h.Retry.Failed(now, jitter)
	if why == DirectorySilent || why == NotDone || why == NotApplied || why == DirectoryRefused || why == LoginHeldBack { // outages are retried indefinitely
		h.Retry.Failures, h.Retry.Stopped = min(h.Retry.Failures, MaxRotationRetries-1), false
	}
	return h
}

// Waits postpones a rotation in progress that could not be settled now.
func (h Credential) Waits(jitter float64, now time.Time) Credential {
	h.Progress.Wait = h.Progress.Wait.Failed(now, jitter)
	if slot := h.Policy.NextSlot(h.Integration.Name, now); !slot.IsZero() { // no later than the next scheduled check
		h.Progress.Wait.NotBefore = clock.Earlier(h.Progress.Wait.NotBefore, slot)
	}
	return h
}

// KeptLater postpones the next login with a kept password.
func (h Credential) KeptLater(jitter float64, now time.Time) Credential {
	h.KeptWait = h.KeptWait.Failed(now, jitter)
	if slot := h.Policy.NextSlot(h.Integration.Name, now); !slot.IsZero() {
		h.KeptWait.NotBefore = clock.Earlier(h.KeptWait.NotBefore, slot)
	}
	return h
}

// Stated stores a password that an operator named and a login verified. The previous password may still be needed.
func (h Credential) Stated(side Side, password secret.Value, own bool, set, verified, now time.Time) Credential {
	h = h.Cloned()
	if h.Rotating() == h.Side(side) {
		h = h.Settled()
	}
	passwords := h.Side(side)
	h.KeptWait = Retry{}
	if passwords.Stored.Equal(password) {
		*passwords = passwords.Verified(verified)
		passwords.LoginRevision = h.NextLoginRevision() // invalidates earlier results for this password
		return h
	}
	*passwords = passwords.replaced(password, verified, now, h.NextLoginRevision())
	passwords.Set, passwords.Own = set, own
	return h
}

// Watcher returns the ID of the directory whose observations apply to the account.
func (h Credential) Watcher() string {
	if h.Owner.Kind == OwnerDirectory {
		return h.Directory.WatchedBy
	}
	return h.Integration.DirectoryID
}

// OwnDirectoryLogin returns the pod's own directory with the login of the user being rotated.
func (h Credential) OwnDirectoryLogin() oracle.Directory {
	passwords := *h.Rotating()
	return oracle.Directory{
		Kind: oracle.FusionDirectory, Endpoint: h.Endpoint, Login: oracle.Login{Username: passwords.Username, Password: passwords.Stored},
	}
}
