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

// Owner names who holds passwords.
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

// Rotations is what is stored of the rotations of one owner, beside the passwords and the one under way.
type Rotations struct {
	// Revision counts the changes of passwords and phase, so that nobody's is overwritten unseen.
	Revision int64 `json:"step,omitempty"`
	// VerifiedBy is who set a password that a login then verified, as SetBy names it; empty: nobody yet.
	VerifiedBy string `json:"proven_by,omitempty"`
	Retry      Retry  `json:"retry,omitzero"`
	KeptWait   Retry  `json:"kept_wait,omitzero"` // of tries of kept passwords that were not answered
	// LastRotation is when the last one was promoted. LastError says why the last attempt came to nothing; empty
	// once one was promoted.
	LastRotation    time.Time `json:"last,omitzero"`
	LastError       Failure   `json:"error,omitempty"`
	LastErrorDetail string    `json:"error_detail,omitempty"`
	// LastLoginRevision is the highest revision given so far.
	LastLoginRevision int64 `json:"basis_made,omitempty"`
}

// Credential is an owner with all its passwords, as it is stored, and what surrounds it.
type Credential struct {
	Owner    Owner
	ID       string
	Current  Passwords  // what applications read
	Standby  *Passwords // of a pair: the account that the next rotation changes
	Progress Progress
	Rotations

	// What surrounds it is read anew with each load, and never stored.
	Method          Method
	SetBy           string // who sets the password: another directory, or another address, is another one
	Shared          bool   // somebody else in this mount logs in as the user whose password is set
	Policy          Policy
	Ledger          Ledger      // of the account that rotates, from before this work on it: what is shown was judged by it
	Integration     Integration // of the account that rotates; zero for a directory
	Directory       Directory   // of a directory
	DirectoryLogin  oracle.Directory
	Endpoint        oracle.Endpoint
	ServerURL       string
	ReplacesExpired bool // see Snapshot.ReplacesExpired
	Announce        bool // a proxy may be using the password, so a change waits for RotationNotice
	// PasswordRules is what the directory said of new passwords when this rotation asked it; nil: it did not yet, or says
	// nothing of them.
	PasswordRules *oracle.PasswordRules
}

// Rotating is the account that a rotation changes: the standby of a pair.
func (h *Credential) Rotating() *Passwords {
	if h.Standby != nil {
		return h.Standby
	}
	return &h.Current
}

// Side gives an account of a pair; the current one when there is no other.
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

// Account is that of some passwords.
func (h Credential) Account(k Passwords) ID { return IDOf(k.Username, h.ServerURL) }

// Subject names what a login with the stored password of some passwords verifies.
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

// Cloned keeps a transition from writing into the credential that it began with.
func (h Credential) Cloned() Credential {
	if h.Standby != nil {
		other := *h.Standby
		h.Standby = &other
	}
	return h
}

// Prepared begins a rotation to a password, of which nothing was sent.
func (h Credential) Prepared(password secret.Value, drawn int, by Initiator, actor string, now time.Time) Credential {
	h.Progress = Progress{Phase: PhasePrepared, Password: password, Drawn: drawn, Began: now, By: by, Actor: actor}
	return h
}

// Sent is the credential as it has to be stored before a request that sets the password may leave.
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

// verifiedOnce says whether a login has verified a password that Oracle said it set this way.
func (h Credential) verifiedOnce() bool { return h.VerifiedBy != "" && h.VerifiedBy == h.SetBy }

// Awaited says whether somebody is left without a working password until a new one is verified: applications that read the
// one before, because no rotation was ever verified; or whoever asks a directory, which is closed meanwhile.
func (h Credential) Awaited() bool {
	return h.Owner.Kind == OwnerDirectory || h.Standby == nil && !h.verifiedOnce()
}

// Ahead says whether a clock that was ahead wrote anything of this.
func (h Credential) Ahead(now time.Time) bool {
	return h.Progress.ahead(now) || h.Current.ahead(now) || h.Standby != nil && h.Standby.ahead(now)
}

// Rebased corrects it.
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

// Unverified is the credential when Oracle said that it set the password and no login has verified it. Once one rotation
// was verified by login, Oracle's word is enough to serve it; before, the directory may not be where the pod
// checks passwords; and a pair never needs to.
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

// Failed is a rotation that came to nothing, to be tried again later.
func (h Credential) Failed(why Failure, detail string, jitter float64, now time.Time) Credential {
	h.LastError, h.LastErrorDetail = why, detail
	h.Retry = h.Retry.Failed(now, jitter)
	if why == DirectorySilent || why == NotDone || why == NotApplied || why == DirectoryRefused || why == LoginHeldBack { // an outage says nothing about this rotation: it is tried again however long that lasts
		h.Retry.Failures, h.Retry.Stopped = min(h.Retry.Failures, MaxRotationRetries-1), false
	}
	return h
}

// Waits is a rotation under way that could not be settled now.
func (h Credential) Waits(jitter float64, now time.Time) Credential {
	h.Progress.Wait = h.Progress.Wait.Failed(now, jitter)
	if slot := h.Policy.NextSlot(h.Integration.Name, now); !slot.IsZero() { // at the latest with what would be a check
		h.Progress.Wait.NotBefore = clock.Earlier(h.Progress.Wait.NotBefore, slot)
	}
	return h
}

// KeptLater is the credential when a kept password could not be tried now.
func (h Credential) KeptLater(jitter float64, now time.Time) Credential {
	h.KeptWait = h.KeptWait.Failed(now, jitter)
	if slot := h.Policy.NextSlot(h.Integration.Name, now); !slot.IsZero() {
		h.KeptWait.NotBefore = clock.Earlier(h.KeptWait.NotBefore, slot)
	}
	return h
}

// Stated makes a password the stored one because a person said so and a login verified it. The one before may be
// needed yet.
func (h Credential) Stated(side Side, password secret.Value, own bool, set, verified, now time.Time) Credential {
	h = h.Cloned()
	if h.Rotating() == h.Side(side) {
		h = h.Settled()
	}
	passwords := h.Side(side)
	h.KeptWait = Retry{}
	if passwords.Stored.Equal(password) {
		*passwords = passwords.Verified(verified)
		passwords.LoginRevision = h.NextLoginRevision() // what was said of it before is over
		return h
	}
	*passwords = passwords.replaced(password, verified, now, h.NextLoginRevision())
	passwords.Set, passwords.Own = set, own
	return h
}

// Watcher is the ID of the directory whose word about the account counts.
func (h Credential) Watcher() string {
	if h.Owner.Kind == OwnerDirectory {
		return h.Directory.WatchedBy
	}
	return h.Integration.DirectoryID
}

// OwnDirectoryLogin is the pod's own directory, as the user whose password is set logs in to it.
func (h Credential) OwnDirectoryLogin() oracle.Directory {
	passwords := *h.Rotating()
	return oracle.Directory{
		Kind: oracle.FusionDirectory, Endpoint: h.Endpoint, Login: oracle.Login{Username: passwords.Username, Password: passwords.Stored},
	}
}
