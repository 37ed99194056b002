package rotation

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// The protocol by which no password is ever lost, in short:
//
//  1. A rotation begins only with a password that has logged in, and no charge on its account.
//  2. The new password is stored (prepared) before it is sent, and that it may have been sent (sent, with a
//     deadline) before the request leaves. After the deadline nothing leaves.
//  3. One write makes it the stored one: after a login, or after Oracle's word where a login verified an earlier
//     rotation.
//  4. A refusal by rules, or of whoever asked, left everything as it was. Any lost answer is not known, and is
//     settled after the deadline: by asking again, by the directory's date, then by one login with each.
//  5. What was sent without an answer is kept for a day, whatever logs in meanwhile.
//  6. Once the new password has logged in, the one before is known as replaced: no write brings it back unless its
//     writer has seen what he replaces.
//  7. An environment may take a new password some seconds after Oracle said that it is set. Where somebody would be left
//     with a dead one meanwhile (the first rotation, a directory's own user), the engine's verification waits for them, and a
//     person's that was refused is made once more after them, within the budget.

// Credentials keeps owners of passwords.
type Credentials interface {
	LoadCredential(ctx context.Context, owner account.Owner) (account.Credential, error)
	// SaveCredential stores what became of passwords and phase, in one write, and then what moved says of it. It is
	// ErrOvertaken, and nothing is stored, when somebody else changed them since seen.
	SaveCredential(ctx context.Context, seen, next account.Credential, moved Step) (account.Credential, error)
}

// ErrOvertaken ends a rotation whose passwords somebody else changed meanwhile: another process, or a person.
var ErrOvertaken = errors.New("somebody else changed the passwords or the rotation at the same time: read the status, then try again")

// ErrRunning is said to a second call while one is running.
var ErrRunning = errors.New("a rotation of this name is already running")

// Step is what a stored step of a rotation tells. Its zero value is a step on the way, of which nothing is told.
type Step struct {
	Kind         account.EventKind // empty: a step on the way
	Actor        string
	At           time.Time
	Side         account.Side          // whose login Verification is, in what is stored
	Verification *account.Verification // nil: no login
	Failed       bool                  // a rotation came to nothing
	Done         bool                  // a password was promoted
}

// Surroundings is what a rotation needs besides passwords and logins.
type Surroundings interface {
	// Draw makes a password by the owner's policy.
	Draw(ctx context.Context, h account.Credential, username string) (secret.Value, error)
	// Fingerprint stands for a password in the login ledger.
	Fingerprint(ctx context.Context, user account.ID, password secret.Value) (account.Fingerprint, error)
	// Jitter is a factor for the delay before a retry, from 0.75 to 1.25.
	Jitter() float64
}

// Rotator changes passwords in Oracle, and settles what became of that.
type Rotator struct {
	credentials Credentials
	verifier    *Verifier
	surveyor    Surveyor
	directories *DirectoryClient
	setter      Setter
	around      Surroundings

	mu      sync.Mutex
	running map[account.Owner]bool
}

// NewRotator gives a rotator over a store of owners, and the ways to ask Oracle and the directories.
func NewRotator(credentials Credentials, verifier *Verifier, surveyor Surveyor, directories *DirectoryClient, setter Setter, around Surroundings) *Rotator {
	return &Rotator{
		credentials: credentials, verifier: verifier, surveyor: surveyor, directories: directories, setter: setter, around: around, running: map[account.Owner]bool{},
	}
}

// Outcome is what a call of the rotator came to; the owner's status says the rest.
type Outcome struct {
	Error  account.Failure // why it did not begin, or came to nothing
	Denial account.Denial  // why the guard let no login leave
	Until  time.Time       // when to ask again, where that is known
	Detail string
	Fault  error // behind Error, where Oracle was not asked
}

// Running says whether a rotation of this owner is under way in this process.
func (r *Rotator) Running(owner account.Owner) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.running[owner]
}

// with does work on a owner while nobody else rotates it, or logs in as the account of that side.
func (r *Rotator) with(ctx context.Context, owner account.Owner, side account.Side, work func(h account.Credential) (Outcome, error)) (Outcome, error) {
	r.mu.Lock()
	if r.running[owner] {
		r.mu.Unlock()
		return Outcome{}, ErrRunning
	}
	r.running[owner] = true
	r.mu.Unlock()
	defer func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.running, owner)
	}()
	h, err := r.credentials.LoadCredential(ctx, owner)
	if err != nil {
		return Outcome{}, fmt.Errorf("load the passwords of %s %q: %w", owner.Kind, owner.Name, err)
	}
	user := h.Account(*h.Side(side))
	unlock, err := r.verifier.locks.Lock(ctx, user)
	if errors.Is(err, context.DeadlineExceeded) {
		return Outcome{Error: account.LoginHeldBack, Denial: account.DenyInFlight, Until: time.Now()}, nil
	}
	if err != nil {
		return Outcome{}, err
	}
	defer unlock()
	h, err = r.credentials.LoadCredential(ctx, owner) // its turn may have come late
	if err != nil {
		return Outcome{}, fmt.Errorf("load the passwords of %s %q: %w", owner.Kind, owner.Name, err)
	}
	if h.Account(*h.Side(side)) != user {
		return Outcome{}, ErrOtherAccount
	}
	if now := clock.Now(); h.Ahead(now) {
		if h, err = r.save(ctx, h, h.Rebased(now), Step{}); err != nil {
			return Outcome{}, err
		}
	}
	return work(h)
}

// save stores a step and gives the owner as it now is. It outlives the request's context: what Oracle did has to
// be remembered.
func (r *Rotator) save(ctx context.Context, seen, next account.Credential, moved Step) (account.Credential, error) {
	late, cancel := context.WithTimeout(context.WithoutCancel(ctx), settleTime)
	defer cancel()
	if moved.At.IsZero() {
		moved.At = clock.Now()
	}
	stored, err := r.credentials.SaveCredential(late, seen, next, moved)
	if err != nil {
		return stored, fmt.Errorf("store a step of the rotation of %s %q: %w", seen.Owner.Kind, seen.Owner.Name, err)
	}
	return stored, nil
}

// verifyTime bounds one login of a rotation, as that of a check.
const verifyTime = 36 * time.Second

// verification is one login of a rotation to make.
type verification struct {
	passwords account.Passwords
	password  secret.Value
	by        account.Initiator
	subject   account.Subject // zero: a refusal says nothing of the stored password
	set       bool            // the password was just set, or may have been
	stored    time.Time       // when it was stored that it is sent; zero: not by this call
	fresh     bool            // a person has just sent it: nothing is spent on one that Oracle refused lately
	released  bool            // a person says that the account was released, and the stored password is right
	twice     bool            // refused, it is tried again after some seconds
}

// verify spends one login under the guard. The caller holds the account's lock.
func (r *Rotator) verify(ctx context.Context, h account.Credential, p verification) (account.Verification, error) {
	limited, cancel := context.WithTimeout(ctx, verifyTime)
	defer cancel()
	user := h.Account(p.passwords)
	mark, err := r.around.Fingerprint(limited, user, p.password)
	if err != nil {
		return account.Verification{}, err
	}
	a := Attempt{
		Subject: p.subject, IntegrationID: h.ID, CredentialVersion: h.Integration.CredentialVersion, Endpoint: h.Endpoint,
		Fingerprint: mark, Policy: h.Policy, PasswordSet: p.set, Stored: p.stored, NotIfRejected: p.fresh, Rotation: !p.fresh, Released: p.released,
		Still: func(ctx context.Context) error { return r.still(ctx, h) },
		Login: func(ctx context.Context) oracle.Findings {
			return r.login(ctx, h, oracle.Login{Username: p.passwords.Username, Password: p.password})
		},
	}
	a.Directory = h.Watcher()
	if h.Owner.Kind == account.OwnerIntegration {
		of := h.Integration
		of.Username = p.passwords.Username
		a.Look = r.directories.Looker(of)
	}
	return r.verifier.attempt(limited, user, p.by, a)
}

// still says whether a rotation is where this process left it: a process may sleep, and others go on.
func (r *Rotator) still(ctx context.Context, h account.Credential) error {
	now, err := r.credentials.LoadCredential(ctx, h.Owner)
	if err != nil {
		return fmt.Errorf("load the passwords of %s %q: %w", h.Owner.Kind, h.Owner.Name, err)
	}
	if now.ID != h.ID || now.Revision != h.Revision {
		return ErrOvertaken
	}
	return nil
}

// login verifies a password as its owner is used: an integration asks its modules, a directory looks a user up.
func (r *Rotator) login(ctx context.Context, h account.Credential, login oracle.Login) oracle.Findings {
	if h.Owner.Kind == account.OwnerIntegration {
		return r.surveyor.Survey(ctx, h.Endpoint, login, h.Integration.Plans())
	}
	target := h.DirectoryLogin
	target.Login = login
	look := r.directories.lookUps.LookUp(ctx, target, h.Directory.ProbeUser)
	return oracle.Findings{Login: look.Login, Cause: look.Answer}
}
