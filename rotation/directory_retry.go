package rotation

import (
	"context"
	"errors"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// An unreachable directory is tried once more after account.LastingFaultThreshold, which shows whether its fault lasts. Checks and rounds find
// the end of a fault that does.

// nextRetry returns when the directory's retry is due, or zero if there is none, and reports whether that must not log in.
func (c *DirectoryClient) nextRetry(name string, now time.Time) (at time.Time, onlyPing bool) {
	cache := c.store.Cache()
	known, _ := cache.Directory(name)
	if known.Health.State != account.DirectoryUnreachable {
		return time.Time{}, false
	}

	own := cache.DirectorySnapshot(name, known)
	return account.DirectoryRetry(known.Entry.ToAccount(name), known.Health, own.Ledger, own.Policy, now)
}

// retry looks up a user under the lockout guard or sends a ping, and stores the result as the directory's health.
func (c *DirectoryClient) retry(ctx context.Context, name string) error {
	ctx, cancel := c.detach(ctx)
	defer cancel()

	if _, onlyPing := c.nextRetry(name, clock.Now()); !onlyPing {
		c.logInBy(ctx, name, lockout.ByRetry)
		return nil
	}

	d, err := c.load(ctx, name)
	if err != nil {
		return err
	}

	// An answer ends the fault, but leaves it to the next check to show that the directory works.
	look := oracle.LookupResult{Login: oracle.LoginUnproved}
	if answer := c.verifier.pinger.Ping(ctx, d.target.Endpoint); answer.Delivery != oracle.Answered || answer.Outcome == oracle.Unavailable {
		look.Answer = answer
	}

	// A check may have got a result meanwhile, and a canceled ping says nothing.
	if at, _ := c.nextRetry(name, clock.Now()); !at.IsZero() && !errors.Is(ctx.Err(), context.Canceled) {
		c.saveHealth(ctx, d.Directory, look)
	}
	return nil
}

// scheduledLookupFunc is like LookupFuncFor for a scheduled check. Between an unanswered login and the retry, it leaves the directory alone,
// because a second unanswered login in one short fault would hold it until somebody releases it.
func (c *DirectoryClient) scheduledLookupFunc(i account.Integration) LookupFunc {
	at, onlyPing := c.nextRetry(i.Directory, clock.Now())
	if wait := time.Until(at); onlyPing && wait > 0 && wait <= account.LastingFaultThreshold {
		return func(context.Context) (TimedStatus, bool) { return TimedStatus{}, false }
	}
	return c.LookupFuncFor(i)
}
