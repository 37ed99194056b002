package rotation

import (
	"context"
	"errors"
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// LookUps looks up users in directories.
type LookUps interface {
	LookUp(ctx context.Context, directory oracle.Directory, username string) oracle.LookUp
	LookUpByToken(ctx context.Context, directory oracle.Directory, username string) (oracle.LookUp, bool)
	SearchByToken(ctx context.Context, directory oracle.Directory, usernames []string) (oracle.Search, bool)
	// ForgetToken discards the directory's cached token, so that the next LookUp has to log in.
	ForgetToken(directory oracle.Directory)
}

// DirectoryClient looks up users in directories. The lockout guard covers each directory's own logins.
type DirectoryClient struct {
	store    *store.Store
	lookUps  LookUps
	verifier *Verifier
	detach   func(context.Context) (context.Context, context.CancelFunc)
	logError func(text string, args ...any)
}

// NewDirectoryClient returns a DirectoryClient. The detach function must return a context that outlives its parent, so that logins
// can finish. A canceled login counts as unanswered, and two unanswered logins put the directory on hold.
func NewDirectoryClient(s *store.Store, lookUps LookUps, verifier *Verifier,
	detach func(context.Context) (context.Context, context.CancelFunc), logError func(text string, args ...any),
) *DirectoryClient {
	return &DirectoryClient{s, lookUps, verifier, detach, logError}
}

// Looker returns a function that looks up the integration's user, or nil if the integration has no directory.
func (c *DirectoryClient) Looker(i account.Integration) Look {
	if i.Directory == "" {
		return nil
	}
	return func(ctx context.Context) (Seen, bool) {
		look, err := c.lookUp(ctx, i)
		if err != nil && !errors.Is(err, errDirectoryHeld) {
			c.logError("a directory could not be asked", "directory", i.Directory, "integration", i.Name, "error", err)
		}
		return look.seen(), err == nil && look.Answered()
	}
}

// timedLookUp is the result of a look-up, with the time of its answer.
type timedLookUp struct {
	oracle.LookUp
	at time.Time
}

func (l timedLookUp) seen() Seen { return Seen{l.Status, l.at} }

// errAnotherDirectory means that the directory was deleted and created again during a check.
var errAnotherDirectory = errors.New("the directory was replaced by another one meanwhile")

// errDirectoryRotating cancels a directory's login because an unfinished rotation may have replaced the directory's password.
var errDirectoryRotating = errors.New("a rotation of the directory's own password is not finished: name the valid password with its reconcile path")

// errDirectoryHeld means that the guard denied the directory's own login.
var errDirectoryHeld = errors.New("the lockout guard holds the directory's own login: read the directory for the next step")

// isPermission reports whether err means that the directory is not permitted to manage the user. A retry would not help.
func isPermission(err error) bool {
	for _, forbids := range []error{
		account.ErrOwnUser, account.ErrUserNotAllowed, account.ErrHostNotServed, account.ErrUserUnaskable, account.ErrIntegrationNotAllowed,
		account.ErrNotOwnPod,
	} {
		if errors.Is(err, forbids) {
			return true
		}
	}
	return false
}

// lookUp queries the directory about an integration's user. Each call checks that the directory is still permitted to manage the
// user, because the directory's settings may have changed since the integration was written.
func (c *DirectoryClient) lookUp(ctx context.Context, i account.Integration) (timedLookUp, error) {
	d, target, policy, err := c.permitted(ctx, i)
	if err != nil {
		return timedLookUp{}, err
	}
	if look, answered := c.lookUps.LookUpByToken(ctx, target, i.Username); answered {
		at := clock.Now()
		c.saveHealth(ctx, d, look)
		c.store.NoteLookup(ctx, i, look.Status)
		return timedLookUp{look, at}, nil
	}

	answered := make(chan answer, 1)
	noted := make(chan struct{})
	own, _ := jobs.WithOwnIndex(ctx)

	go func() {
		defer close(noted)

		detached, cancel := c.detach(own)
		defer cancel()

		look, decision, err := c.verify(detached, d.Account(), lockout.ByEngine, i.Username,
			func(loginCtx context.Context) (account.Directory, oracle.Directory, account.Policy, error) {
				if err := ctx.Err(); err != nil { // the caller has given up
					return d, target, policy, err
				}
				var err error
				d, target, policy, err = c.permitted(loginCtx, i) // reload: the password may have changed while waiting for the lock
				return d, target, policy, err
			})
		if err == nil && decision.Denial != lockout.Allowed && decision.Denial != lockout.DenyInFlight {
			err = errDirectoryHeld
		}

		c.store.NoteLookup(detached, i, look.Status)
		answered <- answer{look, err}
		if err == nil && look.Answer.Outcome != "" { // the outcome is empty if the guard denied the login
			c.saveHealth(detached, d, look.LookUp)
		}
	}()

	select {
	case a := <-answered: // wait until the goroutine has saved the directory's health or ctx ends, then return the answer
		select {
		case <-noted:
		case <-ctx.Done():
		}
		return a.look, a.err
	case <-ctx.Done():
		return timedLookUp{}, fmt.Errorf("wait for the directory: %w", context.Cause(ctx))
	}
}

// permitted loads an integration's directory. It returns an error if the directory may not currently manage the integration's user.
func (c *DirectoryClient) permitted(ctx context.Context, i account.Integration) (account.Directory, oracle.Directory, account.Policy, error) {
	d, target, policy, err := c.store.LoadDirectory(ctx, i.Directory)
	if err != nil {
		return d, target, policy, fmt.Errorf("load directory %q: %w", i.Directory, err)
	}
	return d, target, policy, permits(d, i)
}

// permits returns an error if d may not currently manage the integration's user.
func permits(d account.Directory, i account.Integration) error {
	switch {
	case d.ID != i.DirectoryID:
		return errAnotherDirectory
	case d.Rotating:
		return errDirectoryRotating
	}
	return d.Serves(i.Name, i.Username, i.ServerURL)
}

type answer struct {
	look timedLookUp
	err  error
}

// saveHealth stores a directory's health. It only logs a storage error, because the caller can still use the lookup's result.
func (c *DirectoryClient) saveHealth(ctx context.Context, d account.Directory, look oracle.LookUp) {
	saveCtx, cancel := jobs.SaveContext(ctx) // ctx may have expired during the lookup
	defer cancel()
	if err := c.store.SaveHealth(saveCtx, d, look, clock.Now()); err != nil {
		c.logError("the health of a directory could not be stored", "directory", d.Name, "error", err)
	}
}

// LogIn logs in to an identity domain under the lockout guard, so that a token for its OAuth client is cached. It triggers the login
// by looking up a user.
func (c *DirectoryClient) LogIn(ctx context.Context, name string) oracle.Answer {
	load := func(ctx context.Context) (account.Directory, oracle.Directory, account.Policy, error) {
		return c.store.LoadDirectory(ctx, name)
	}
	d, _, _, err := load(ctx)
	if err != nil {
		return oracle.Answer{Outcome: oracle.UnexpectedContent, Delivery: oracle.NotSent, Detail: usererror.Cause(err)}
	}

	look, decision, err := c.verify(ctx, d.Account(), lockout.ByEngine, d.ProbeUser, load)
	switch {
	case err != nil:
		return oracle.Answer{Outcome: oracle.UnexpectedContent, Delivery: oracle.NotSent, Detail: usererror.Cause(err)}
	case decision.Denial != lockout.Allowed:
		return oracle.Answer{
			Outcome:  oracle.UnexpectedContent,
			Delivery: oracle.NotSent,
			Detail:   errDirectoryHeld.Error(),
		}
	}

	c.saveHealth(ctx, d, look.LookUp)
	return look.Answer
}

// Verify tests a directory's secret by looking up a user. It discards the cached token to force a login.
func (c *DirectoryClient) Verify(
	ctx context.Context, d account.Directory, target oracle.Directory, policy account.Policy, username string,
) (oracle.LookUp, lockout.Decision, error) {
	c.lookUps.ForgetToken(target)
	look, decision, err := c.verify(ctx, d.Account(), lockout.ByPerson, username,
		func(ctx context.Context) (account.Directory, oracle.Directory, account.Policy, error) {
			return d, target, policy, ctx.Err()
		})
	return look.LookUp, decision, err
}

// verify looks up a user with one login. It calls load after locking the directory's account.
func (c *DirectoryClient) verify(ctx context.Context, user account.ID, by lockout.Initiator, username string,
	load func(context.Context) (account.Directory, oracle.Directory, account.Policy, error),
) (timedLookUp, lockout.Decision, error) {
	var look timedLookUp
	verification, err := c.verifier.Verify(ctx, user, by, func(ctx context.Context) (Attempt, error) {
		d, target, policy, err := load(ctx)
		attempt := directoryAttempt(d, target, policy, func(ctx context.Context) oracle.Findings {
			look.LookUp = c.lookUps.LookUp(ctx, target, username)
			look.at = clock.Now()
			return oracle.Findings{Login: look.Login, Cause: look.Answer}
		})
		switch {
		case d.Written:
			attempt.Kind = writtenLogin
		case by == lockout.ByPerson:
			attempt.Kind = confirmedLogin
		}

		return attempt, err
	})
	if err == nil && verification.Decision.Denial == lockout.Allowed && look.Answer.Outcome == "" {
		look.Answer = verification.Findings.Cause // the ping failed, so no login was sent
	}

	return look, verification.Decision, err
}

// directoryAttempt returns the attempt for a directory's own login.
func directoryAttempt(d account.Directory, target oracle.Directory, policy account.Policy, login func(context.Context) oracle.Findings) Attempt {
	subject := lockout.Subject{IntegrationID: d.ID, LoginRevision: d.LoginRevision}
	if d.Written { // the secret being tested is not stored yet, so a refusal says nothing about the stored secret
		subject = lockout.Subject{}
	}

	return Attempt{
		Kind:        storedLogin,
		Subject:     subject,
		Owner:       d.ID,
		Endpoint:    target.Endpoint,
		Policy:      policy,
		Fingerprint: d.Fingerprint,
		Directory:   d.WatchedBy,
		Login:       login,
	}
}

// checkClient checks the client secret of an identity domain's directory. It first clears the client's failed logins, so that the lockout
// guard allows the login.
func (c *DirectoryClient) checkClient(ctx context.Context, name string) error {
	ctx, cancel := c.detach(ctx)
	defer cancel()

	d, target, _, err := c.store.LoadDirectory(ctx, name)
	if err != nil {
		return err
	}

	unlock, err := c.verifier.LockAccount(ctx, d.Account())
	if err != nil {
		return err
	}

	err = c.verifier.amend(ctx, d.Account(), func(l lockout.Ledger) lockout.Ledger {
		l.Charges = nil
		return l
	})
	unlock()

	if err == nil {
		c.lookUps.ForgetToken(target)
		c.LogIn(ctx, name)
	}
	return err
}
