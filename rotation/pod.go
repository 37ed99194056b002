package rotation

import (
	"context"
	"errors"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// podLogins indexes the records by pod. A login by password refutes the end of password logins for all users of its pod.
type podLogins struct {
	last  map[string]time.Time // by server URL
	ended map[string]string    // the server URL of each integration that reports the end
}

func (p *podLogins) add(name string, k CachedIntegration) {
	if p.last == nil {
		p.last, p.ended = map[string]time.Time{}, map[string]string{}
	}
	pod := k.Entry.ServerURL
	if !k.Entry.NoPassword {
		p.last[pod] = clock.Later(p.last[pod], clock.Later(k.record.LastSuccess, k.standby().LastSuccess))
	}
	if delete(p.ended, name); k.record.Reported.Reason == account.ReasonPasswordsEnded {
		p.ended[name] = pod
	}
}

// endedAt returns the integrations of a pod that report the end of password logins.
func (c *Cache) endedAt(serverURL string) (names []string) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	for name, pod := range c.pods.ended {
		if pod == serverURL {
			names = append(names, name)
		}
	}
	return names
}

// ReleaseOptions configure ReleasePod.
type ReleaseOptions struct {
	Actor      string
	CountReset bool // the person states that Oracle counts from 0 again
}

// ReleasePod tests each held account of a pod with one login of a person. It returns the integrations that were released, and
// those that are still held when the request has to end.
func (e *Engine) ReleasePod(ctx context.Context, serverURL string, o ReleaseOptions) (released, held []string, err error) {
	if err := e.Load(ctx); err != nil {
		return nil, nil, err
	}
	names := e.namesWith(func(entry IntegrationEntry) bool { return entry.ServerURL == serverURL })
	if len(names) == 0 {
		return nil, nil, usererror.BadRequest("no integration has this server_url: list status/ to see the pods")
	}
	names = slices.DeleteFunc(names, func(name string) bool { return len(e.heldAccounts(name)) == 0 })
	_, err = e.Detached(ctx, func(ctx context.Context) (Outcome, error) {
		if err := e.releaseDirectories(ctx, serverURL, o); err != nil {
			return Outcome{}, err
		}
		var group errgroup.Group
		group.SetLimit(e.Limits().PerHost)
		for _, name := range names {
			own, _ := withOwnIndex(ctx)
			group.Go(func() error { return e.releaseIntegration(own, name, o) })
		}
		return Outcome{}, group.Wait()
	})
	released, held = []string{}, []string{}
	for _, name := range names {
		if len(e.heldAccounts(name)) == 0 {
			released = append(released, name)
		} else {
			held = append(held, name)
		}
	}
	return released, held, err
}

// heldAccounts returns the accounts of an integration that wait for a release. A paused integration has none.
func (e *Engine) heldAccounts(name string) (held []account.Snapshot) {
	s, _ := e.Snapshot(name)
	for _, one := range []*account.Snapshot{&s, s.Standby} {
		if now := time.Now(); one != nil && !now.Before(s.Integration.PausedUntil) && one.NeedsRelease(now) {
			held = append(held, *one)
		}
	}
	return held
}

func (e *Engine) releaseIntegration(ctx context.Context, name string, o ReleaseOptions) error {
	for _, s := range e.heldAccounts(name) {
		err := ctx.Err()
		if err == nil && o.CountReset {
			err = e.Verifier.CountReset(ctx, s.Integration.Account(), s.Policy)
		}
		options := CheckOptions{By: account.ByPerson, Kind: account.EventRelease, Actor: o.Actor, Side: account.SideCurrent}
		if s.Integration.Rotation.Standby {
			options.Side = account.SideStandby
		}
		if err == nil && s.Barred() {
			_, err = e.Rotator.Resume(ctx, account.Owner{Kind: account.OwnerIntegration, Name: name}, RotateOptions{By: account.ByPerson, Actor: o.Actor})
		} else if err == nil {
			_, err = e.CheckBoth(ctx, name, options)
		}
		if err != nil && !errors.Is(err, ErrRunning) {
			return err
		}
	}
	return nil
}

// releaseDirectories tests the held fusion directories of a pod.
func (e *Engine) releaseDirectories(ctx context.Context, serverURL string, o ReleaseOptions) error {
	for _, name := range e.DirectoryNames() {
		known, _ := e.Directory(name)
		s := e.DirectorySnapshot(name, known)
		if known.Entry.URL != serverURL || known.Entry.Kind != oracle.FusionDirectory || !s.NeedsRelease(time.Now()) {
			continue
		}
		var err error
		if o.CountReset {
			err = e.Verifier.CountReset(ctx, s.Integration.Account(), s.Policy)
		}
		if owner := (account.Owner{Kind: account.OwnerDirectory, Name: name}); err == nil && s.Barred() {
			_, err = e.Rotator.Resume(ctx, owner, RotateOptions{By: account.ByPerson, Actor: o.Actor})
		} else if err == nil {
			_, err = e.Rotator.Reconcile(ctx, owner, account.ReconcileOptions{Statement: account.UseCurrent, Side: account.SideCurrent, Actor: o.Actor})
		}
		if err != nil && !errors.Is(err, ErrRunning) {
			return err
		}
	}
	return nil
}
