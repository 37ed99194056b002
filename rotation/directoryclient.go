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

// A directory logs in to Oracle with a secret of its own. A wrong secret can lock a fusion directory's user. An OAuth client
// cannot be locked, but its logins pass the lockout guard too. A request to a directory is therefore sent in one of two ways:
//
//   - With a cached token, which only an identity domain issues, it carries no secret and is sent at once.
//   - Otherwise it is a login. The Verifier locks the directory's account, and sends it only if the lockout guard allows.
//     The directory is loaded again under that lock, because its secret may have changed during the wait.
//
// A lookup's answer is also stored as the directory's health. This file looks up one user. setpassword.go sets passwords in the
// same two ways, and lookup_search.go sends the requests of the periodic rounds of lookups.

// DirectoryClient looks up users in directories. The lockout guard covers each directory's own logins.
type DirectoryClient struct {
	vault    Vault
	store    *store.Store
	jobs     *jobs.Group
	oracle   Oracle
	verifier *Verifier
}

var (
	// errAnotherDirectory means that the directory was deleted and created again during a check.
	errAnotherDirectory = errors.New("the directory was replaced by another one meanwhile")
	// errDirectoryRotating cancels a directory's login because an unfinished rotation may have replaced its password.
	errDirectoryRotating = errors.New("a rotation of the directory's own password is not finished: name the valid password with the directory's " +
		"reconcile path")
	// errDirectoryHeld means that the guard denied the directory's own login.
	errDirectoryHeld = errors.New("the lockout guard holds the directory's own login: read the directory for the next step")
)

// A loadedDirectory is a directory with all that its requests need.
type loadedDirectory struct {
	account.Directory
	target oracle.Directory // the address and the secret
	policy account.Policy   // limits the directory's own logins
}

// A timedLookup is the result of a lookup, with the time of its answer.
type timedLookup struct {
	oracle.LookupResult
	at time.Time
}

func (l timedLookup) timedStatus() TimedStatus {
	return TimedStatus{Status: l.Status, DirectoryAnsweredAt: l.at}
}

// LookupFuncFor returns a function that looks up the integration's user in its directory. It returns nil if the integration has no directory.
func (c *DirectoryClient) LookupFuncFor(i account.Integration) LookupFunc {
	return c.lookupFunc(i, oracle.ReadPolicy)
}

// lookupFunc is like LookupFuncFor, but lets the caller choose how the lookup gets the password policy.
func (c *DirectoryClient) lookupFunc(i account.Integration, policyLookup oracle.PolicyLookup) LookupFunc {
	if i.Directory == "" {
		return nil
	}

	return func(ctx context.Context) (TimedStatus, bool) {
		look, err := c.lookUp(ctx, i, policyLookup)
		if err != nil && !errors.Is(err, errDirectoryHeld) {
			c.vault.Logger().Error("directory lookup failed", "directory", i.Directory, "integration", i.Name, "error", err)
		}
		return look.timedStatus(), err == nil && look.Answered()
	}
}

// lookupAttempt returns an Attempt that looks up the integration's user, and has no password to send.
func (c *DirectoryClient) lookupAttempt(i account.Integration, policy account.Policy) Attempt {
	return Attempt{
		IntegrationID:     i.ID,
		CredentialVersion: i.CredentialVersion,
		Policy:            policy,
		DirectoryID:       i.DirectoryID,
		Lookup:            c.LookupFuncFor(i),
	}
}

// lookUp asks an integration's directory about its user, with a token if there is one, and otherwise with a login. A lookup with a
// login always reads the password policy.
func (c *DirectoryClient) lookUp(ctx context.Context, i account.Integration, policyLookup oracle.PolicyLookup) (timedLookup, error) {
	d, err := c.loadPermitted(ctx, i)
	if err != nil {
		return timedLookup{}, err
	}

	d.target.PolicyLookup = policyLookup
	look, hasToken := c.oracle.LookUpByCachedToken(ctx, d.target, i.Username)
	if !hasToken {
		return c.lookUpWithDetachedLogin(ctx, d, i)
	}

	at := clock.Now()
	c.saveHealth(ctx, d.Directory, look)
	c.store.AuditLookup(ctx, i, look.Status)
	return timedLookup{look, at}, nil
}

// lookUpWithDetachedLogin looks up an integration's user with a login of the directory. If ctx ends first, it returns an error,
// but a login that has begun runs to its end. A canceled one would count as unanswered, and could put the directory on hold.
func (c *DirectoryClient) lookUpWithDetachedLogin(ctx context.Context, d loadedDirectory, i account.Integration) (timedLookup, error) {
	type result struct {
		look timedLookup
		err  error
	}
	answered := make(chan result, 1)
	healthSaved := make(chan struct{})

	// reload runs once the account is locked. It also updates d, so that the health is stored for the secret that was sent.
	reload := func(loginCtx context.Context) (_ loadedDirectory, err error) {
		if err := ctx.Err(); err != nil { // the caller has given up, so begin no login
			return d, err
		}
		d, err = c.loadPermitted(loginCtx, i)
		return d, err
	}

	backgroundCtx, _ := jobs.WithStorageIndexCopy(ctx) // goroutines must not share Vault's storage index
	go func() {
		defer close(healthSaved)
		detached, cancel := c.jobs.LoginContext(backgroundCtx)
		defer cancel()

		look, decision, err := c.lookUpByLogin(detached, d.Account(), lockout.ByEngine, i.Username, reload)
		held := decision.Denial != lockout.Allowed && decision.Denial != lockout.DenyInFlight
		if err == nil && held {
			err = errDirectoryHeld
		}
		c.store.AuditLookup(detached, i, look.Status)

		// Hand over the answer first, so that the caller has it even if storage is slow.
		answered <- result{look, err}
		if err == nil && look.Answer.Outcome != "" { // the outcome is empty if the guard denied the login
			c.saveHealth(detached, d.Directory, look.LookupResult)
		}
	}()

	var r result
	select {
	case r = <-answered:
	case <-ctx.Done():
		return timedLookup{}, fmt.Errorf("wait for the directory: %w", context.Cause(ctx))
	}

	// While there is time, wait for the health too, so that the caller's next read of the directory shows it.
	select {
	case <-healthSaved:
	case <-ctx.Done():
	}
	return r.look, r.err
}

// lookUpByLogin looks up a user with one login of a directory, if the lockout guard allows it. It locks directoryAccount,
// and then calls load for the secret to send. The decision is the guard's.
func (c *DirectoryClient) lookUpByLogin(
	ctx context.Context, directoryAccount account.ID, by lockout.Initiator, username string,
	load func(context.Context) (loadedDirectory, error),
) (timedLookup, lockout.Decision, error) {
	var look timedLookup
	verification, err := c.verifier.Verify(ctx, directoryAccount, by, func(ctx context.Context) (Attempt, error) {
		d, err := load(ctx)
		if err != nil {
			return Attempt{}, err
		}

		attempt := d.attempt(func(ctx context.Context) oracle.SurveyResult {
			look.LookupResult = c.oracle.LookUp(ctx, d.target, username)
			look.at = clock.Now()
			return oracle.SurveyResult{Login: look.Login, Cause: look.Answer}
		})
		switch {
		case d.SecretBeingWritten:
			attempt.Kind = writtenLogin
		case by == lockout.ByOperator:
			attempt.Kind = confirmedLogin
		}
		return attempt, nil
	})

	// If the login was allowed but has no outcome, the ping before it failed. Report that as the answer.
	allowed := err == nil && verification.Decision.Denial == lockout.Allowed
	if allowed && look.Answer.Outcome == "" {
		look.Answer = verification.Findings.Cause
	}
	return look, verification.Decision, err
}

// attempt returns the Attempt for a login with the directory's own secret. The login function sends the request.
func (d loadedDirectory) attempt(login func(context.Context) oracle.SurveyResult) Attempt {
	subject := lockout.Subject{IntegrationID: d.ID, LoginRevision: d.LoginRevision}
	if d.SecretBeingWritten { // the secret being tested is not stored yet, so a refusal says nothing about the stored secret
		subject = lockout.Subject{}
	}

	return Attempt{
		Kind:        storedLogin,
		Subject:     subject,
		EntryID:     d.ID,
		Endpoint:    d.target.Endpoint,
		Policy:      d.policy,
		Fingerprint: d.Fingerprint,
		DirectoryID: d.OwnUserLookupDirectoryID,
		Login:       login,
	}
}

// LogInToCacheToken logs in to an identity domain under the lockout guard, so that a token for its OAuth client is cached. It triggers
// the login by looking up a user.
func (c *DirectoryClient) LogInToCacheToken(ctx context.Context, name string) oracle.Answer {
	return c.logInAndSaveHealth(ctx, name, lockout.ByEngine)
}

// logInAndSaveHealth looks up a directory's probe user if the guard allows the initiator a login, and stores the result as the directory's health.
func (c *DirectoryClient) logInAndSaveHealth(ctx context.Context, name string, by lockout.Initiator) oracle.Answer {
	notSent := func(detail string) oracle.Answer {
		return oracle.Answer{Outcome: oracle.UnexpectedContent, Delivery: oracle.NotSent, Detail: detail}
	}

	d, err := c.load(ctx, name)
	if err != nil {
		return notSent(usererror.Cause(err))
	}

	reload := func(ctx context.Context) (_ loadedDirectory, err error) {
		d, err = c.load(ctx, name)
		if err == nil && d.HasUnsettledRotation {
			err = errDirectoryRotating
		}
		return d, err
	}
	look, decision, err := c.lookUpByLogin(ctx, d.Account(), by, d.ProbeUser, reload)
	switch {
	case err != nil:
		return notSent(usererror.Cause(err))
	case decision.Denial != lockout.Allowed:
		return notSent(errDirectoryHeld.Error())
	}

	c.saveHealth(ctx, d.Directory, look.LookupResult)
	return look.Answer
}

// Verify tests a directory's secret for an operator, by looking up a user. It discards the cached token to force a login.
func (c *DirectoryClient) Verify(
	ctx context.Context, d account.Directory, target oracle.Directory, policy account.Policy, username string,
) (oracle.LookupResult, lockout.Decision, error) {
	c.oracle.ForgetToken(target)

	// Use the given secret instead of loading the directory under the account's lock, because a write may not have stored it yet.
	given := func(ctx context.Context) (loadedDirectory, error) {
		return loadedDirectory{d, target, policy}, ctx.Err()
	}
	look, decision, err := c.lookUpByLogin(ctx, d.Account(), lockout.ByOperator, username, given)
	return look.LookupResult, decision, err
}

// checkClientSecret checks the client secret of an identity domain's directory, and stores the result as its health.
func (c *DirectoryClient) checkClientSecret(ctx context.Context, name string) error {
	ctx, cancel := c.jobs.LoginContext(ctx)
	defer cancel()

	d, err := c.load(ctx, name)
	if err != nil {
		return err
	}

	// Clear the client's failed logins, so that the lockout guard allows this one.
	err = c.verifier.lockAndUpdateLedger(ctx, d.Account(), func(l lockout.Ledger) lockout.Ledger {
		l.Charges = nil
		return l
	})
	if err != nil {
		return err
	}

	c.oracle.ForgetToken(d.target)
	c.LogInToCacheToken(ctx, name)
	return nil
}

// load reads a directory from storage.
func (c *DirectoryClient) load(ctx context.Context, name string) (loadedDirectory, error) {
	directory, target, policy, err := c.store.LoadDirectory(ctx, name)
	return loadedDirectory{directory, target, policy}, err
}

// loadPermitted reads an integration's directory, and returns an error if that may not manage the integration's user. Every
// request checks this, because the directory's settings may have changed since the integration was written.
func (c *DirectoryClient) loadPermitted(ctx context.Context, i account.Integration) (loadedDirectory, error) {
	d, err := c.load(ctx, i.Directory)
	if err != nil {
		return d, fmt.Errorf("load directory %q: %w", i.Directory, err)
	}
	return d, d.permits(i)
}

// permits returns an error if the directory may not currently manage the integration's user.
func (d loadedDirectory) permits(i account.Integration) error {
	switch {
	case d.ID != i.DirectoryID:
		return errAnotherDirectory
	case d.HasUnsettledRotation:
		return errDirectoryRotating
	}
	return d.CheckIntegrationAllowed(i.Name, i.Username, i.ServerURL)
}

// isUserNotPermittedError reports whether err means that the directory is not permitted to manage the user. A retry would not help.
func isUserNotPermittedError(err error) bool {
	return errors.Is(err, account.ErrOwnUser) ||
		errors.Is(err, account.ErrUserNotAllowed) ||
		errors.Is(err, account.ErrHostNotServed) ||
		errors.Is(err, account.ErrUserUnaskable) ||
		errors.Is(err, account.ErrIntegrationNotAllowed) ||
		errors.Is(err, account.ErrNotOwnPod)
}

// saveHealth stores a directory's health. It only logs a storage error, because the caller can still use the lookup's result.
func (c *DirectoryClient) saveHealth(ctx context.Context, d account.Directory, look oracle.LookupResult) {
	c.saveBackdatedHealth(ctx, d, look, clock.Now())
}

// saveBackdatedHealth stores look as a directory's health, and records that lookups have had this result since the given time. It only logs a
// storage error.
func (c *DirectoryClient) saveBackdatedHealth(ctx context.Context, d account.Directory, look oracle.LookupResult, since time.Time) {
	saveCtx, cancel := jobs.SaveContext(ctx) // ctx may have expired during the lookup
	defer cancel()

	if err := c.store.SaveBackdatedHealth(saveCtx, d, look, since, clock.Now()); err != nil {
		c.vault.Logger().Error("failed to store directory health", "directory", d.Name, "error", err)
	}
}
