package store

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// PasswordsEntry holds all passwords of a user that may be valid.
type PasswordsEntry struct {
	Username                 string           `json:"username"`
	Password                 secret.Stored    `json:"password"`
	StoredPasswordEverWorked bool             `json:"logged_in,omitempty"`
	AnyPasswordEverWorked    bool             `json:"known_user,omitempty"`
	PasswordGenerated        bool             `json:"own,omitempty"` // true if the engine generated the password, false if an operator supplied it
	PreviousPassword         secret.Stored    `json:"previous,omitzero"`
	PreviousSetAt            time.Time        `json:"previous_set,omitzero"`
	Candidates               []candidateEntry `json:"candidates,omitempty"`
	LoginRevision            int64            `json:"basis"` // increases when a field that affects the login changes
	PasswordSetTime          time.Time        `json:"password_set_time"`
	PasswordSetSource        string           `json:"password_set_source"`

	Age account.AuditAge `json:"age,omitzero"` // the password's age for the audit, which only assignPasswordAges changes
}

type candidateEntry struct {
	Password          secret.Stored `json:"password"`
	SendDeadline      time.Time     `json:"deadline"`
	GeneratedUnserved bool          `json:"own,omitempty"`
	ConfirmedByOracle bool          `json:"acknowledged,omitempty"`
}

// redacted replaces a password in the cache, where only its presence matters.
const redacted = "*"

func (e PasswordsEntry) withoutSecrets() PasswordsEntry {
	if !e.PreviousPassword.IsZero() {
		e.PreviousPassword = secret.NewStored(redacted)
	}

	candidates := e.Candidates
	e.Candidates = make([]candidateEntry, len(candidates))
	for i, c := range candidates {
		e.Candidates[i] = candidateEntry{secret.NewStored(redacted), c.SendDeadline, c.GeneratedUnserved, c.ConfirmedByOracle}
		if c.Password.Equal(e.Password) {
			// Clear this candidate like e.Password below, so that CandidateCount still sees the two as equal.
			e.Candidates[i].Password = secret.Stored{}
		}
	}

	e.Password = secret.Stored{}
	return e
}

// undated reports whether nothing tells how old the password is. One that follows a working password is newer than that one's last login.
func (e PasswordsEntry) undated() bool {
	// A password that returns after a mistyped one is its own predecessor, and has the same date.
	followsWorking := !e.PreviousPassword.IsZero() && e.PreviousSetAt.Before(e.PasswordSetTime)
	// A date stays known if its directory is removed, or if the integration is created again.
	witnessed := (e.Age.Source == SetByDirectory || e.Age.Source == setByEngine) && !e.PasswordSetTime.After(e.Age.SetTime())
	return e.PasswordSetSource == SetAssumed && !followsWorking && !witnessed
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
		Username:                 e.Username,
		LoginRevision:            e.LoginRevision,
		Stored:                   e.Password.Value,
		StoredPasswordEverWorked: e.StoredPasswordEverWorked,
		AnyPasswordEverWorked:    e.AnyPasswordEverWorked,
		Generated:                e.PasswordGenerated,
		Previous:                 e.PreviousPassword.Value,
		PreviousSetAt:            e.PreviousSetAt,
		SetAt:                    e.PasswordSetTime,
		SetByUs:                  e.PasswordSetSource == setByEngine,
	}

	for _, c := range e.Candidates {
		passwords.Candidates = append(passwords.Candidates, account.Candidate{
			Password:          c.Password.Value,
			SendDeadline:      c.SendDeadline,
			GeneratedUnserved: c.GeneratedUnserved,
			ConfirmedByOracle: c.ConfirmedByOracle,
		})
	}
	return passwords
}

// withAccountPasswords returns a copy of the entry that has the given passwords. An unchanged password keeps its set time and
// StoredPasswordEverWorked flag.
func (e PasswordsEntry) withAccountPasswords(passwords account.Passwords) PasswordsEntry {
	if !passwords.Stored.Equal(e.Password.Value) {
		e.PasswordSetTime = passwords.SetAt
		e.PasswordSetSource = SetAssumed
		e.StoredPasswordEverWorked = false
		e.PasswordGenerated = passwords.Generated
		if passwords.SetByUs {
			e.PasswordSetSource = setByEngine
		}
	}

	e.Username = passwords.Username
	e.LoginRevision = passwords.LoginRevision
	e.Password = secret.Stored{Value: passwords.Stored}
	e.StoredPasswordEverWorked = e.StoredPasswordEverWorked || passwords.StoredPasswordEverWorked
	e.AnyPasswordEverWorked = e.AnyPasswordEverWorked || passwords.AnyPasswordEverWorked
	e.PreviousPassword = secret.Stored{Value: passwords.Previous}
	e.PreviousSetAt = passwords.PreviousSetAt
	e.Candidates = nil
	for _, c := range passwords.Candidates {
		e.Candidates = append(e.Candidates, candidateEntry{secret.Stored{Value: c.Password}, c.SendDeadline, c.GeneratedUnserved, c.ConfirmedByOracle})
	}

	return e
}

// unchangedByAcceptedLogin reports whether the password is already marked as verified, and another successful login would not change the candidates
// either.
func (e PasswordsEntry) unchangedByAcceptedLogin(now time.Time) bool {
	verified := e.ToAccount().AfterAcceptedLogin(now)
	return e.StoredPasswordEverWorked && e.AnyPasswordEverWorked && len(verified.Candidates) == len(e.Candidates) &&
		!slices.ContainsFunc(e.Candidates, func(c candidateEntry) bool { return c.ConfirmedByOracle })
}

// afterAcceptedLogin returns the entry after a successful login with the stored password.
func (e PasswordsEntry) afterAcceptedLogin(now time.Time) PasswordsEntry {
	return e.withAccountPasswords(e.ToAccount().AfterAcceptedLogin(now))
}

// rotationEntry is the stored rotation state of an integration or directory.
type rotationEntry struct {
	account.RotationState
	Progress *storedRotationProgress `json:"turn,omitempty"` // nil if no rotation is running
}

type storedRotationProgress struct {
	account.RotationProgress
	Password secret.Stored `json:"password,omitzero"`
}

func (e rotationEntry) withoutSecrets() rotationEntry {
	if e.Progress != nil {
		e.Progress = &storedRotationProgress{RotationProgress: e.Progress.RotationProgress}
	}
	return e
}

func (e rotationEntry) progress() account.RotationProgress {
	if e.Progress == nil {
		return account.RotationProgress{}
	}
	progress := e.Progress.RotationProgress
	progress.Password = e.Progress.Password.Value
	return progress
}

func progressOf(progress account.RotationProgress) *storedRotationProgress {
	if progress.PhaseOrIdle() == account.PhaseIdle {
		return nil
	}
	password := secret.Stored{Value: progress.Password}
	progress.Password = secret.Value{}
	return &storedRotationProgress{progress, password}
}

// AfterPodMove returns the rotation state for use after the pod's URL or CA has changed. It clears the retry delays. It also increments
// Revision, so that a running rotation fails with ErrConcurrentChange.
func (e rotationEntry) AfterPodMove() rotationEntry {
	e.Revision++
	e.Retry = account.BackoffState{}
	e.CandidateWait = account.BackoffState{}
	if e.Progress != nil && !e.Progress.Propagating() { // while propagating, SettleBackoff is the wait for the pod, and not a retry delay
		e.Progress = new(*e.Progress)
		e.Progress.SettleBackoff = account.BackoffState{}
	}
	return e
}

// AfterLoginChange returns the rotation state for use after an operator has changed a password, user name, URL or CA certificate. It clears
// the last error and its retry delay. It also increments Revision, so that a running rotation fails with ErrConcurrentChange.
func (e rotationEntry) AfterLoginChange() rotationEntry {
	e.Revision++
	e.Retry = account.BackoffState{}
	e.LastError = account.NoFailure
	e.LastErrorDetail = ""
	return e
}

// AfterAbandonedRotation returns the rotation state without its unfinished rotation.
func (e rotationEntry) AfterAbandonedRotation() rotationEntry {
	e.Revision++
	e.Progress = nil
	return e
}

// Phase returns the rotation's phase.
func (e rotationEntry) Phase() account.RotationPhase { return e.progress().PhaseOrIdle() }

// state converts the stored rotation state to an account.RotationStatus for the account that has the given passwords.
func (e rotationEntry) state(passwords PasswordsEntry) account.RotationStatus {
	t := e.progress()
	return account.RotationStatus{
		Phase:                    t.PhaseOrIdle(),
		NewPasswordServed:        t.NewPasswordServed,
		SendDeadline:             t.SendDeadline,
		SetRequestCount:          t.SetRequestCount,
		BeganAt:                  t.Began,
		NewPasswordRefusals:      t.NewPasswordRefusals,
		NewPasswordRefusedAt:     t.NewPasswordRefusedAt,
		Retry:                    e.Retry,
		CandidateWait:            e.CandidateWait,
		SettleBackoff:            t.SettleBackoff,
		LastRotatedAt:            e.LastRotation,
		Error:                    e.LastError,
		Detail:                   e.LastErrorDetail,
		AnyPasswordEverWorked:    passwords.AnyPasswordEverWorked,
		StoredPasswordEverWorked: passwords.StoredPasswordEverWorked,
		PasswordGenerated:        passwords.PasswordGenerated,
		MethodVerified:           e.VerifiedPasswordSetterID != "",
		HasPreviousPassword:      !passwords.PreviousPassword.IsZero(),
		Candidates:               passwords.CandidateCount(),
		CandidatesFullUntil:      account.CandidatesFullUntil(passwords.ToAccount().Candidates),
	}
}

func (e rotationEntry) withStateFrom(cred account.Credential) rotationEntry {
	next := rotationEntry{cred.RotationState, progressOf(cred.Progress)}
	next.HighestLoginRevision = max(e.HighestLoginRevision, cred.HighestLoginRevision)
	return next
}

func (e rotationEntry) credential(owner account.PasswordOwner, id string, current PasswordsEntry, standby *PasswordsEntry) account.Credential {
	cred := account.Credential{
		Owner:         owner,
		OwnerID:       id,
		Current:       current.ToAccount(),
		Progress:      e.progress(),
		RotationState: e.RotationState,
	}
	if standby != nil {
		other := standby.ToAccount()
		cred.Standby = &other
	}

	return cred
}

// AccountWithSamePassword returns the current account or the standby, if it has the user name and the password of wanted.
func (e IntegrationEntry) AccountWithSamePassword(wanted PasswordsEntry) (PasswordsEntry, bool) {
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
	case e.userIDWithoutPod():
		return *e.Standby, true
	case e.Standby.userIDWithoutPod():
		return e.PasswordsEntry, true
	}
	return PasswordsEntry{}, false
}

// WithFallbackPasswords returns next, the result of an operator's write, and keeps the old password in it as the previous password or as a
// candidate if Oracle may still have it. The caller sets renamed if the text of the user name or URL changed, and sameAccount if the Oracle
// account and the CA certificate are unchanged. Both are true if the write only spells the same account differently.
func WithFallbackPasswords(old, next PasswordsEntry, renamed, sameAccount bool, now time.Time) PasswordsEntry {
	if renamed || !sameAccount { // no login has been tried with this user name, URL and CA certificate yet
		next.StoredPasswordEverWorked = false
		next.AnyPasswordEverWorked = false
	}

	// The passwords of one account must never be tried on another.
	if !sameAccount {
		next.PreviousPassword = secret.Stored{}
		next.PreviousSetAt = time.Time{}
		next.Candidates = nil
		next.PasswordGenerated = false
		return next
	}
	if next.Password.Equal(old.Password) {
		return next
	}

	// An operator supplied the new password, and no login has verified it. If it was among the candidates, remove it from them.
	next.StoredPasswordEverWorked = false
	next.PasswordGenerated = false
	next.Candidates = slices.DeleteFunc(slices.Clone(next.Candidates), func(c candidateEntry) bool {
		return c.Password.Equal(next.Password)
	})

	// The new password may be wrong, so keep the old one if Oracle may still have it.
	switch {
	case old.StoredPasswordEverWorked:
		next.PreviousPassword = old.Password
		next.PreviousSetAt = old.PasswordSetTime
	case old.PasswordGenerated: // the engine set the old password in Oracle, and nobody else has a copy of it
		next.Candidates = append(next.Candidates, candidateEntry{
			Password:          old.Password,
			SendDeadline:      now,
			GeneratedUnserved: true,
			ConfirmedByOracle: true,
		})
	}
	return next
}

// The sources of password_set_time.
const (
	SetByOperator  = account.DateFromOperator
	SetAssumed     = account.DateAssumed
	setByEngine    = account.DateFromEngine
	SetByDirectory = account.DateFromDirectory // used only for audit ages, and never stored in PasswordSetSource
)
