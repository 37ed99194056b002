package rotation

import (
	"context"
	"errors"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// ReleaseOptions configure ReleasePod.
type ReleaseOptions struct {
	Actor      string
	CountReset bool // the operator states that Oracle has reset its failure counts
}

// ReleasePod tries to lift the holds on a pod's accounts, with one login each from the operator's login budget. It waits up to
// rotateWait, and returns the integrations that are no longer on hold and those that still are.
func (e *Engine) ReleasePod(ctx context.Context, serverURL string, o ReleaseOptions) (released, held []string, err error) {
	if err := e.cache.Load(ctx); err != nil {
		return nil, nil, err
	}

	names := e.cache.NamesWith(func(entry store.IntegrationEntry) bool { return entry.ServerURL == serverURL })
	if len(names) == 0 {
		return nil, nil, usererror.New(usererror.MissingReference,
			"no integration has this server_url: to see the pods, run `vault list -detailed MOUNT/status`")
	}

	names = slices.DeleteFunc(names, func(name string) bool { return len(e.heldAccounts(name)) == 0 })
	_, err = e.runDetached(ctx, func(ctx context.Context) (Outcome, error) {
		// The directories go first, because the checks of the integrations ask them.
		if err := e.releaseDirectories(ctx, serverURL, o); err != nil {
			return Outcome{}, err
		}

		var group errgroup.Group
		group.SetLimit(e.Limits().PerHost)
		for _, name := range names {
			releaseCtx, _ := jobs.WithOwnIndex(ctx) // goroutines must not share Vault's storage index
			group.Go(func() error { return e.releaseIntegration(releaseCtx, name, o) })
		}
		return Outcome{}, group.Wait()
	})

	// The work may have failed or may still be running, so report what the cache shows at this moment.
	released = []string{}
	held = []string{}
	for _, name := range names {
		if len(e.heldAccounts(name)) == 0 {
			released = append(released, name)
		} else {
			held = append(held, name)
		}
	}

	return released, held, err
}

// heldAccounts returns the integration's accounts whose logins are on hold. It returns nil for a paused integration.
func (e *Engine) heldAccounts(name string) (held []account.Snapshot) {
	s, _ := e.cache.Snapshot(name)
	for _, one := range []*account.Snapshot{&s, s.Standby} {
		if now := time.Now(); one != nil && !now.Before(s.Integration.PausedUntil) && one.NeedsRelease(now) {
			held = append(held, *one)
		}
	}
	return held
}

// releaseIntegration tries to release the hold on each of an integration's accounts.
func (e *Engine) releaseIntegration(ctx context.Context, name string, o ReleaseOptions) error {
	for _, s := range e.heldAccounts(name) {
		if err := e.releaseAccount(ctx, name, s, o); err != nil && !errors.Is(err, ErrRunning) {
			return err
		}
	}
	return nil
}

// releaseAccount tries to release the hold on the account s of the named integration, by a check or by resuming its rotation.
func (e *Engine) releaseAccount(ctx context.Context, name string, s account.Snapshot, o ReleaseOptions) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if o.CountReset {
		if err := e.verifier.CountReset(ctx, s.Integration.Account(), s.Policy); err != nil {
			return err
		}
	}

	// While a rotation of the account is unfinished, only that rotation may log in.
	if s.Barred() {
		owner := account.Owner{Kind: account.OwnerIntegration, Name: name}
		_, err := e.rotator.Resume(ctx, owner, RotateOptions{By: lockout.ByPerson, Actor: o.Actor})
		return err
	}

	side := account.SideCurrent
	if s.Integration.Rotation.Standby {
		side = account.SideStandby
	}
	_, err := e.CheckBoth(ctx, name, CheckOptions{By: lockout.ByPerson, Kind: account.EventRelease, Actor: o.Actor, Side: side})
	return err
}

// releaseDirectories tries to release the holds on a pod's fusion directories, by logging in with each held directory.
func (e *Engine) releaseDirectories(ctx context.Context, serverURL string, o ReleaseOptions) error {
	for _, name := range e.cache.DirectoryNames() {
		cached, _ := e.cache.Directory(name)
		s := e.cache.DirectorySnapshot(name, cached)
		onThisPod := cached.Entry.Kind == oracle.FusionDirectory && cached.Entry.URL == serverURL
		if !onThisPod || !s.NeedsRelease(time.Now()) {
			continue
		}

		if err := e.releaseDirectory(ctx, name, s, o); err != nil && !errors.Is(err, ErrRunning) {
			return err
		}
	}
	return nil
}

// releaseDirectory is like releaseAccount for the named fusion directory, whose own account is s.
func (e *Engine) releaseDirectory(ctx context.Context, name string, s account.Snapshot, o ReleaseOptions) error {
	if o.CountReset {
		if err := e.verifier.CountReset(ctx, s.Integration.Account(), s.Policy); err != nil {
			return err
		}
	}

	// While a rotation of the account is unfinished, only that rotation may log in.
	owner := account.Owner{Kind: account.OwnerDirectory, Name: name}
	if s.Barred() {
		_, err := e.rotator.Resume(ctx, owner, RotateOptions{By: lockout.ByPerson, Actor: o.Actor})
		return err
	}

	// Choosing the stored password logs in with it, and counts as a release.
	useStored := account.ReconcileOptions{Statement: account.UseCurrent, Side: account.SideCurrent, Actor: o.Actor}
	_, err := e.rotator.Reconcile(ctx, owner, useStored)
	return err
}

// ReleaseClient tries to release the hold on an identity domain's directory. It logs in once with the stored client secret, which counts
// against the operator's login budget.
func (e *Engine) ReleaseClient(ctx context.Context, name string) error {
	directory, target, policy, err := e.store.LoadDirectory(ctx, name)
	if err != nil {
		return err
	}

	directory.Fingerprint = "" // clear the fingerprint, so that Verify tries the secret even if Oracle recently refused it
	limited, cancel := e.jobs.LoginContext(ctx)
	defer cancel()

	look, decision, err := e.directories.Verify(limited, directory, target, policy, directory.ProbeUser)
	if err != nil {
		return err
	}
	if decision.Denial != lockout.Allowed {
		owner := account.Owner{Kind: account.OwnerDirectory, Name: name}
		return usererror.New(usererror.LoginHeld, "nothing changed and no login was sent: %s", owner.Denied(decision, account.SideCurrent))
	}

	if err := e.store.SaveHealth(ctx, directory, look, time.Now()); err != nil {
		return err
	}
	if look.Login != oracle.LoginRefused {
		return nil
	}
	return usererror.New(usererror.LoginRefused, "nothing changed, because Oracle rejected client_id and client_secret (%s): "+
		"create a new client secret in the identity domain, and run `vault patch MOUNT/directories/%s client_secret=@FILE`",
		account.AnswerText(look.Answer), name)
}
