package store

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// PasswordsEntry holds all passwords of a user that may be valid.
type PasswordsEntry struct {
	Username          string           `json:"username"`
	Password          secret.Stored    `json:"password"`
	LoggedIn          bool             `json:"logged_in,omitempty"`
	KnownUser         bool             `json:"known_user,omitempty"`
	Own               bool             `json:"own,omitempty"` // the password is the engine's own: it was generated, not supplied
	Previous          secret.Stored    `json:"previous,omitzero"`
	PreviousSet       time.Time        `json:"previous_set,omitzero"`
	Candidates        []candidateEntry `json:"candidates,omitempty"`
	LoginRevision     int64            `json:"basis"` // increases when a field that affects the login changes
	PasswordSetTime   time.Time        `json:"password_set_time"`
	PasswordSetSource string           `json:"password_set_source"`

	Age account.AuditAge `json:"age,omitzero"` // for the audit; see password_ages.go
}

type candidateEntry struct {
	Password     secret.Stored `json:"password"`
	Deadline     time.Time     `json:"deadline"`
	Own          bool          `json:"own,omitempty"`
	Acknowledged bool          `json:"acknowledged,omitempty"`
}

// redacted replaces a password in the cache, where only its presence matters.
const redacted = "*"

func (e PasswordsEntry) withoutSecrets() PasswordsEntry {
	if !e.Previous.IsZero() {
		e.Previous = secret.NewStored(redacted)
	}

	candidates := e.Candidates
	e.Candidates = make([]candidateEntry, len(candidates))
	for i, c := range candidates {
		e.Candidates[i] = candidateEntry{secret.NewStored(redacted), c.Deadline, c.Own, c.Acknowledged}
		if c.Password.Equal(e.Password) {
			// Clear this candidate like e.Password below, so that CandidateCount still sees the two as equal.
			e.Candidates[i].Password = secret.Stored{}
		}
	}

	e.Password = secret.Stored{}
	return e
}

// CandidateCount returns how many passwords from earlier change requests may still be valid, not counting the stored password.
func (e PasswordsEntry) CandidateCount() int {
	n := 0
	for _, c := range e.Candidates {
		if !c.Password.Equal(e.Password) {
			n++
		}
	}
	return n
}

// ToAccount converts the entry to an account.Passwords.
func (e PasswordsEntry) ToAccount() account.Passwords {
	passwords := account.Passwords{
		Username:      e.Username,
		LoginRevision: e.LoginRevision,
		Stored:        e.Password.Value,
		LoggedIn:      e.LoggedIn,
		KnownUser:     e.KnownUser,
		Generated:     e.Own,
		Previous:      e.Previous.Value,
		PreviousSet:   e.PreviousSet,
		Set:           e.PasswordSetTime,
		SetByUs:       e.PasswordSetSource == setByEngine,
	}

	for _, c := range e.Candidates {
		passwords.Candidates = append(passwords.Candidates, account.Candidate{
			Password:          c.Password.Value,
			Deadline:          c.Deadline,
			GeneratedUnserved: c.Own,
			Acknowledged:      c.Acknowledged,
		})
	}
	return passwords
}

// with returns a copy of the entry that has the given passwords. An unchanged password keeps its set time and LoggedIn flag.
func (e PasswordsEntry) with(passwords account.Passwords) PasswordsEntry {
	if !passwords.Stored.Equal(e.Password.Value) {
		e.PasswordSetTime = passwords.Set
		e.PasswordSetSource = SetAssumed
		e.LoggedIn = false
		e.Own = passwords.Generated
		if passwords.SetByUs {
			e.PasswordSetSource = setByEngine
		}
	}

	e.Username = passwords.Username
	e.LoginRevision = passwords.LoginRevision
	e.Password = secret.Stored{Value: passwords.Stored}
	e.LoggedIn = e.LoggedIn || passwords.LoggedIn
	e.KnownUser = e.KnownUser || passwords.KnownUser
	e.Previous = secret.Stored{Value: passwords.Previous}
	e.PreviousSet = passwords.PreviousSet
	e.Candidates = nil
	for _, c := range passwords.Candidates {
		e.Candidates = append(e.Candidates, candidateEntry{secret.Stored{Value: c.Password}, c.Deadline, c.GeneratedUnserved, c.Acknowledged})
	}

	return e
}

// verifiedAlready reports whether the password is already marked as verified, so that another successful login would change nothing.
func (e PasswordsEntry) verifiedAlready(now time.Time) bool {
	verified := e.ToAccount().AfterAcceptedLogin(now)
	return e.LoggedIn && e.KnownUser && len(verified.Candidates) == len(e.Candidates) &&
		!slices.ContainsFunc(e.Candidates, func(c candidateEntry) bool { return c.Acknowledged })
}

// loggedIn returns the entry after a successful login with the stored password.
func (e PasswordsEntry) loggedIn(now time.Time) PasswordsEntry {
	return e.with(e.ToAccount().AfterAcceptedLogin(now))
}

// rotationEntry is the stored rotation state of an integration or directory.
type rotationEntry struct {
	account.Rotations
	Progress *progressEntry `json:"turn,omitempty"` // nil if no rotation is running
}

type progressEntry struct {
	account.Progress
	Password secret.Stored `json:"password,omitzero"`
}

func (e rotationEntry) withoutSecrets() rotationEntry {
	if e.Progress != nil {
		e.Progress = &progressEntry{Progress: e.Progress.Progress}
	}
	return e
}

func (e rotationEntry) progress() account.Progress {
	if e.Progress == nil {
		return account.Progress{}
	}
	progress := e.Progress.Progress
	progress.Password = e.Progress.Password.Value
	return progress
}

func progressOf(progress account.Progress) *progressEntry {
	if progress.InPhase() == account.PhaseIdle {
		return nil
	}
	password := secret.Stored{Value: progress.Password}
	progress.Password = secret.Value{}
	return &progressEntry{progress, password}
}

// Moved returns the rotation state for use after the pod's URL or CA has changed. It clears the retry delays. It also increments
// Revision, so that a running rotation fails with ErrOvertaken.
func (e rotationEntry) Moved() rotationEntry {
	e.Revision++
	e.Retry = account.Retry{}
	e.CandidateWait = account.Retry{}
	if e.Progress != nil && !e.Progress.Propagating() { // that wait is no backoff
		e.Progress = new(*e.Progress)
		e.Progress.Wait = account.Retry{}
	}
	return e
}

// AfterNewLogin returns the rotation state for use after an operator has changed a password, or who receives it. It forgets the failures
// with the old login. Like Moved, it makes a running rotation fail.
func (e rotationEntry) AfterNewLogin() rotationEntry {
	e.Revision++
	e.Retry = account.Retry{}
	e.LastError = account.NoFailure
	e.LastErrorDetail = ""
	return e
}

// Abandoned returns the rotation state without its unfinished rotation.
func (e rotationEntry) Abandoned() rotationEntry {
	e.Revision++
	e.Progress = nil
	return e
}

// Phase returns the rotation's phase.
func (e rotationEntry) Phase() account.Phase { return e.progress().InPhase() }

// state returns the rotation status for the account with these passwords.
func (e rotationEntry) state(passwords PasswordsEntry) account.RotationStatus {
	t := e.progress()
	return account.RotationStatus{
		Phase:         t.InPhase(),
		Served:        t.Served,
		Deadline:      t.Deadline,
		Sends:         t.Sends,
		Begun:         t.Began,
		Refusals:      t.Refusals,
		RefusedAt:     t.RefusedAt,
		Retry:         e.Retry,
		CandidateWait: e.CandidateWait,
		Wait:          t.Wait,
		Last:          e.LastRotation,
		Error:         e.LastError,
		Detail:        e.LastErrorDetail,
		KnownUser:     passwords.KnownUser,
		LoggedIn:      passwords.LoggedIn,
		Own:           passwords.Own,
		Previous:      !passwords.Previous.IsZero(),
		Candidates:    passwords.CandidateCount(),
		FullUntil:     account.FullUntil(passwords.ToAccount().Candidates),
	}
}

func (e rotationEntry) with(cred account.Credential) rotationEntry {
	next := rotationEntry{cred.Rotations, progressOf(cred.Progress)}
	next.LastLoginRevision = max(e.LastLoginRevision, cred.LastLoginRevision)
	return next
}

func (e rotationEntry) credential(owner account.PasswordOwner, id string, current PasswordsEntry, standby *PasswordsEntry) account.Credential {
	cred := account.Credential{
		Owner:     owner,
		ID:        id,
		Current:   current.ToAccount(),
		Progress:  e.progress(),
		Rotations: e.Rotations,
	}
	if standby != nil {
		other := standby.ToAccount()
		cred.Standby = &other
	}

	return cred
}

// AccountWith returns the current account or the standby, if it has the user name and the password of wanted.
func (e IntegrationEntry) AccountWith(wanted PasswordsEntry) (PasswordsEntry, bool) {
	for _, held := range e.passwords() {
		if wanted.samePassword(held) {
			return *held, true
		}
	}
	return PasswordsEntry{}, false
}

// OtherAccount returns the account that forms a pair with the named user.
func (e IntegrationEntry) OtherAccount(username string) (PasswordsEntry, bool) {
	if e.Standby == nil {
		return PasswordsEntry{}, false
	}
	switch account.IDOf(username, "") {
	case e.anyPod():
		return *e.Standby, true
	case e.Standby.anyPod():
		return e.PasswordsEntry, true
	}
	return PasswordsEntry{}, false
}

// CarryPasswords returns next, the result of an operator's write, together with the old passwords that may still be needed.
// The caller sets renamed if the text of the user name or URL changed, and sameAccount if the Oracle account and the CA
// certificate are unchanged. Both are true if the write only spells the same account differently.
func CarryPasswords(old, next PasswordsEntry, renamed, sameAccount bool, now time.Time) PasswordsEntry {
	if renamed || !sameAccount { // no login has been sent in this form yet
		next.LoggedIn = false
		next.KnownUser = false
	}

	// The passwords of one account must never be tried on another.
	if !sameAccount {
		next.Previous = secret.Stored{}
		next.PreviousSet = time.Time{}
		next.Candidates = nil
		next.Own = false
		return next
	}
	if next.Password.Equal(old.Password) {
		return next
	}

	// The new password is the operator's, and has not logged in. If it was a candidate, it stops being one.
	next.LoggedIn = false
	next.Own = false
	next.Candidates = slices.DeleteFunc(slices.Clone(next.Candidates), func(c candidateEntry) bool {
		return c.Password.Equal(next.Password)
	})

	// The new password may be wrong, so keep the old one if Oracle may still have it.
	switch {
	case old.LoggedIn:
		next.Previous = old.Password
		next.PreviousSet = old.PasswordSetTime
	case old.Own: // the engine set this password in Oracle, and nobody else has a copy
		next.Candidates = append(next.Candidates, candidateEntry{
			Password:     old.Password,
			Deadline:     now,
			Own:          true,
			Acknowledged: true,
		})
	}
	return next
}

// The sources of password_set_time.
const (
	SetByOperator  = account.SetByOperator
	SetAssumed     = account.SetAssumed
	setByEngine    = account.SetByEngine
	SetByDirectory = account.SetByDirectory // never stored in PasswordSetSource
)
