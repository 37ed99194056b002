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

// Rotator changes passwords in Oracle, and resolves interrupted changes.
type Rotator struct {
	dependencies
	jitter  func() float64 // returns a factor from 0.75 to 1.25 for the delay before a retry
	running sync.Map       // the PasswordOwners whose rotation is running
}

// Outcome is the result of a call to the Rotator.
type Outcome struct {
	Failure account.RotationFailure // why the rotation failed or did not start
	Denial  lockout.Denial          // why the guard denied the login
	RetryAt time.Time               // when to retry, if known
	Detail  string
	// Rotated is set if a login has verified the new password, and it is stored as the current one.
	Rotated bool
	// Throttled is set if Oracle answered 429.
	Throttled bool
	Err       error // the Go error behind the failure; set only if the password change was not sent
}

// Running reports whether this process is rotating the given integration or directory.
func (r *Rotator) Running(owner account.PasswordOwner) bool {
	_, running := r.running.Load(owner)
	return running
}

// runRotation is runWithLockedCredential for the account that a rotation changes. It returns ErrRunning if the next login of that account
// belongs to an operator who has just reset its count.
func (r *Rotator) runRotation(
	ctx context.Context, owner account.PasswordOwner, by lockout.Initiator, work func(cred account.Credential) (Outcome, error),
) (Outcome, error) {
	s, _ := r.cache.Snapshot(owner.Name)
	user := s.AccountToRotate().Integration.Account()
	if owner.Kind == account.OwnerDirectory {
		directory, _ := r.cache.Directory(owner.Name)
		user = directory.Entry.Account()
	}

	// Ask before the rotation counts as running, which would make the operator's request fail.
	if r.verifier.yieldsToCountReset(user, by) {
		return Outcome{}, ErrRunning
	}
	return r.runWithLockedCredential(ctx, owner, account.SideStandby, work)
}

// runWithLockedCredential loads the credential of an integration or directory and passes it to work. While work runs, other rotations
// of that entry fail with ErrRunning, and other logins to the account selected by side have to wait.
func (r *Rotator) runWithLockedCredential(
	ctx context.Context, owner account.PasswordOwner, side account.Side, work func(cred account.Credential) (Outcome, error),
) (Outcome, error) {
	if _, running := r.running.LoadOrStore(owner, true); running {
		return Outcome{}, ErrRunning
	}
	defer r.running.Delete(owner)

	// The first load only shows which account to lock.
	cred, err := r.load(ctx, owner)
	if err != nil {
		return Outcome{}, err
	}
	user := cred.Account(*cred.Side(side))
	unlock, err := r.verifier.LockAccountMutex(ctx, user)
	if errors.Is(err, context.DeadlineExceeded) {
		return Outcome{Failure: account.LoginHeldBack, Denial: lockout.DenyInFlight, RetryAt: clock.Now()}, nil
	}
	if err != nil {
		return Outcome{}, err
	}
	defer unlock()

	// The credential may have changed during the wait for the lock.
	cred, err = r.load(ctx, owner)
	if err != nil {
		return Outcome{}, err
	}
	if cred.Account(*cred.Side(side)) != user {
		return Outcome{}, ErrOtherAccount
	}

	cred, err = r.repairAndSaveCredential(ctx, cred)
	if err != nil {
		return Outcome{}, err
	}
	return work(cred)
}

// load reads the credential of an integration or directory from storage.
func (r *Rotator) load(ctx context.Context, owner account.PasswordOwner) (account.Credential, error) {
	cred, err := r.store.LoadCredential(ctx, owner)
	if err != nil {
		return account.Credential{}, fmt.Errorf("load the passwords of %s %q: %w", owner.Kind, owner.Name, err)
	}
	return cred, nil
}

// repairAndSaveCredential corrects what a wrong clock or an interrupted process has left in a credential, and stores each correction.
func (r *Rotator) repairAndSaveCredential(ctx context.Context, cred account.Credential) (_ account.Credential, err error) {
	if now := clock.Now(); cred.HasFutureTimestamps(now) {
		if cred, err = r.save(ctx, cred, cred.WithFutureTimesClamped(now), store.RotationStep{}); err != nil {
			return cred, err
		}
	}
	if !cred.Progress.Propagating() {
		return cred, nil
	}

	// A rotation was interrupted during PropagationDelay, in which applications already read its new password. Make that password the
	// stored one.
	next := cred.AfterUnverifiedChange(false, clock.Now())
	next.Progress.SettleBackoff = account.BackoffState{} // no login has failed, so the next one needs no backoff
	return r.save(ctx, cred, next, r.rotationStep(cred, nil, false))
}

// rotatingUser returns the integration with the name of the user that a rotation changes, which in a pair is the standby.
func rotatingUser(cred account.Credential) account.Integration {
	integration := cred.Integration
	integration.Username = cred.AccountToRotate().Username
	return integration
}

// save stores next in place of loaded, and returns the stored credential. It works even if ctx has ended.
func (r *Rotator) save(ctx context.Context, loaded, next account.Credential, step store.RotationStep) (account.Credential, error) {
	saveCtx, cancel := jobs.SaveContext(ctx)
	defer cancel()
	if step.At.IsZero() {
		step.At = clock.Now()
	}
	stored, err := r.store.SaveCredential(saveCtx, loaded, next, step)
	if err != nil {
		return stored, fmt.Errorf("store a step of the rotation of %s %q: %w", loaded.Owner.Kind, loaded.Owner.Name, err)
	}
	return stored, nil
}

// rotationLoginParams holds the parameters of one login during a rotation.
type rotationLoginParams struct {
	kind               AttemptKind
	passwords          account.Passwords
	password           secret.Value
	by                 lockout.Initiator
	subject            lockout.Subject // the stored credential against which a refusal is recorded, or zero for none
	retryOnceIfRefused bool            // if Oracle refuses the login, retry once after account.PropagationDelay
}

// verify sends one login if the lockout guard allows it. The caller must hold the account's lock.
func (r *Rotator) verify(ctx context.Context, cred account.Credential, test rotationLoginParams) (account.Verification, error) {
	limited, cancel := context.WithTimeout(ctx, jobs.LoginTimeout)
	defer cancel()

	user := cred.Account(test.passwords)
	fingerprint, err := r.store.Fingerprint(limited, user, test.password)
	if err != nil {
		return account.Verification{}, err
	}

	a := Attempt{
		Subject:           test.subject,
		IntegrationID:     cred.OwnerID,
		CredentialVersion: cred.Integration.CredentialVersion,
		Endpoint:          cred.Endpoint,
		Kind:              test.kind,
		Fingerprint:       fingerprint,
		Policy:            cred.Policy,
		DirectoryID:       cred.LookupDirectoryID(),
		BeforeSend:        func(ctx context.Context) error { return r.checkCredentialUnchanged(ctx, cred) },
		Login: func(ctx context.Context) oracle.SurveyResult {
			return r.login(ctx, cred, oracle.Login{Username: test.passwords.Username, Password: test.password})
		},
	}

	if cred.IsNewPassword(test.password) {
		a.Rotation = cred.Progress
	}

	// Only an integration's user is looked up around the login.
	if cred.Owner.Kind == account.OwnerIntegration {
		integration := cred.Integration
		integration.Username = test.passwords.Username
		a.Lookup = r.directories.LookupFuncFor(integration)
	}
	return r.verifier.verifyWithLockHeld(limited, user, test.by, a)
}

// checkCredentialUnchanged returns ErrConcurrentChange if another process has continued the rotation.
func (r *Rotator) checkCredentialUnchanged(ctx context.Context, cred account.Credential) error {
	stored, err := r.load(ctx, cred.Owner)
	if err != nil {
		return err
	}
	if stored.OwnerID != cred.OwnerID || stored.Revision != cred.Revision {
		return store.ErrConcurrentChange
	}
	return nil
}

// login tests a password by probing an integration's modules or, for a directory, by looking up a user.
func (r *Rotator) login(ctx context.Context, cred account.Credential, login oracle.Login) oracle.SurveyResult {
	if cred.Owner.Kind == account.OwnerIntegration {
		return r.oracle.Survey(ctx, cred.Endpoint, login, cred.Integration.SelectedModuleProbes())
	}
	target := cred.DirectoryLogin
	target.Login = login
	look := r.oracle.LookUp(ctx, target, cred.OwningDirectory.ProbeUser)
	return oracle.SurveyResult{Login: look.Login, Cause: look.Answer}
}
