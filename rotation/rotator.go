package rotation

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// ErrRunning is returned if the same integration or directory is already being rotated.
var ErrRunning = usererror.New(usererror.RotationOpen, "a rotation of this name is already running: try again when it has ended")

// PasswordSource supplies a rotation with passwords and jitter.
type PasswordSource interface {
	// Draw generates a password according to cred.Policy.
	Draw(ctx context.Context, cred account.Credential, username string, wide bool) (secret.Value, error)
	// Jitter returns a factor from 0.75 to 1.25 for the delay before a retry.
	Jitter() float64
}

// Rotator changes passwords in Oracle, and resolves interrupted changes.
type Rotator struct {
	store       *store.Store
	verifier    *Verifier
	surveyor    Surveyor
	directories *DirectoryClient
	setter      Setter
	source      PasswordSource

	mu      sync.Mutex
	running map[account.Owner]bool
}

// NewRotator returns a Rotator.
func NewRotator(s *store.Store, verifier *Verifier, surveyor Surveyor, directories *DirectoryClient, setter Setter, source PasswordSource) *Rotator {
	return &Rotator{
		store:       s,
		verifier:    verifier,
		surveyor:    surveyor,
		directories: directories,
		setter:      setter,
		source:      source,
		running:     map[account.Owner]bool{},
	}
}

// Outcome is the result of a call to the Rotator.
type Outcome struct {
	Error  account.Failure // why the rotation failed or did not start
	Denial lockout.Denial  // why the guard denied the login
	Until  time.Time       // when to retry, if known
	Detail string
	// Rotated is set if a login has verified the new password, and it is stored as the current one.
	Rotated bool
	// Throttled is set if Oracle answered 429.
	Throttled bool
	Err       error // the Go error behind the failure; set only if the password change was not sent
}

// Running reports whether this process is rotating the given integration or directory.
func (r *Rotator) Running(owner account.Owner) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.running[owner]
}

// with loads the credential of an integration or directory and passes it to work. While work runs, other rotations of that entry
// fail with ErrRunning, and other logins to the account selected by side have to wait.
func (r *Rotator) with(ctx context.Context, owner account.Owner, side account.Side, work func(cred account.Credential) (Outcome, error)) (Outcome, error) {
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

	cred, err := r.store.LoadCredential(ctx, owner)
	if err != nil {
		return Outcome{}, fmt.Errorf("load the passwords of %s %q: %w", owner.Kind, owner.Name, err)
	}

	user := cred.Account(*cred.Side(side))
	unlock, err := r.verifier.LockAccount(ctx, user)
	if errors.Is(err, context.DeadlineExceeded) {
		return Outcome{Error: account.LoginHeldBack, Denial: lockout.DenyInFlight, Until: time.Now()}, nil
	}
	if err != nil {
		return Outcome{}, err
	}
	defer unlock()

	cred, err = r.store.LoadCredential(ctx, owner) // reload: the credential may have changed while waiting for the lock
	if err != nil {
		return Outcome{}, fmt.Errorf("load the passwords of %s %q: %w", owner.Kind, owner.Name, err)
	}
	if cred.Account(*cred.Side(side)) != user {
		return Outcome{}, ErrOtherAccount
	}

	if now := clock.Now(); cred.HasFutureTimestamps(now) {
		if cred, err = r.save(ctx, cred, cred.Rebased(now), store.Step{}); err != nil {
			return Outcome{}, err
		}
	}

	if cred.Progress.Propagating() { // a rotation was interrupted while applications read its password, so make that the stored one
		next := cred.Unverified(false, clock.Now())
		next.Progress.Wait = account.Retry{} // no login has failed, so the next one needs no backoff
		if cred, err = r.save(ctx, cred, next, r.step(cred, nil, false)); err != nil {
			return Outcome{}, err
		}
	}
	return work(cred)
}

// save stores next in place of seen, the credential as last loaded, and returns the stored credential. It works even if ctx has ended.
func (r *Rotator) save(ctx context.Context, seen, next account.Credential, step store.Step) (account.Credential, error) {
	saveCtx, cancel := jobs.SaveContext(ctx)
	defer cancel()
	if step.At.IsZero() {
		step.At = clock.Now()
	}
	stored, err := r.store.SaveCredential(saveCtx, seen, next, step)
	if err != nil {
		return stored, fmt.Errorf("store a step of the rotation of %s %q: %w", seen.Owner.Kind, seen.Owner.Name, err)
	}
	return stored, nil
}

// A verification holds the parameters of one login during a rotation.
type verification struct {
	kind      AttemptKind
	passwords account.Passwords
	password  secret.Value
	by        lockout.Initiator
	subject   lockout.Subject // the stored credential against which a refusal is recorded, or zero for none
	stored    time.Time       // when PhaseSent was written to storage, or zero; see Attempt.Stored
	twice     bool            // if Oracle refuses the login, retry once after account.PropagationDelay
}

// verify sends one login if the lockout guard allows it. The caller must hold the account's lock.
func (r *Rotator) verify(ctx context.Context, cred account.Credential, p verification) (account.Verification, error) {
	limited, cancel := context.WithTimeout(ctx, jobs.LoginTimeout)
	defer cancel()

	user := cred.Account(p.passwords)
	fingerprint, err := r.store.Fingerprint(limited, user, p.password)
	if err != nil {
		return account.Verification{}, err
	}

	a := Attempt{
		Subject:           p.subject,
		IntegrationID:     cred.ID,
		CredentialVersion: cred.Integration.CredentialVersion,
		Endpoint:          cred.Endpoint,
		Kind:              p.kind,
		Fingerprint:       fingerprint,
		Policy:            cred.Policy,
		Stored:            p.stored,
		BeforeSend:        func(ctx context.Context) error { return r.checkNotOvertaken(ctx, cred) },
		Login: func(ctx context.Context) oracle.Findings {
			return r.login(ctx, cred, oracle.Login{Username: p.passwords.Username, Password: p.password})
		},
	}

	a.Directory = cred.Watcher()
	if cred.Owner.Kind == account.OwnerIntegration {
		of := cred.Integration
		of.Username = p.passwords.Username
		a.Look = r.directories.Looker(of)
	}
	return r.verifier.attempt(limited, user, p.by, a)
}

// checkNotOvertaken returns ErrOvertaken if another process has continued the rotation.
func (r *Rotator) checkNotOvertaken(ctx context.Context, cred account.Credential) error {
	now, err := r.store.LoadCredential(ctx, cred.Owner)
	if err != nil {
		return fmt.Errorf("load the passwords of %s %q: %w", cred.Owner.Kind, cred.Owner.Name, err)
	}
	if now.ID != cred.ID || now.Revision != cred.Revision {
		return store.ErrOvertaken
	}
	return nil
}

// login tests a password by probing an integration's modules or, for a directory, by looking up a user.
func (r *Rotator) login(ctx context.Context, cred account.Credential, login oracle.Login) oracle.Findings {
	if cred.Owner.Kind == account.OwnerIntegration {
		return r.surveyor.Survey(ctx, cred.Endpoint, login, cred.Integration.Plans())
	}
	target := cred.DirectoryLogin
	target.Login = login
	look := r.directories.lookUps.LookUp(ctx, target, cred.Directory.ProbeUser)
	return oracle.Findings{Login: look.Login, Cause: look.Answer}
}
