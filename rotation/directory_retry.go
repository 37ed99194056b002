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

// An unreachable directory is tried once more after account.LastingFaultThreshold, to tell a short fault from a lasting one. A lasting
// fault gets no further retries: checks and rounds of lookups notice when it ends.

// nextRetry returns when an unreachable directory is due to be tried again, or zero if it is not. If onlyPing is true, the retry must send
// a ping instead of a login.
func (c *DirectoryClient) nextRetry(name string, now time.Time) (at time.Time, onlyPing bool) {
	cache := c.store.Cache()
	known, _ := cache.Directory(name)
	if known.Health.State != account.DirectoryUnreachable {
		return time.Time{}, false
	}

	own := cache.DirectorySnapshot(name, known)
	return account.DirectoryRetry(known.Entry.ToAccount(name), known.Health, own.Ledger, own.Policy, now)
}

// retryAndStoreHealth looks up a user under the lockout guard or sends a ping, and stores the result as the directory's health.
func (c *DirectoryClient) retryAndStoreHealth(ctx context.Context, name string) error {
	ctx, cancel := c.jobs.LoginContext(ctx)
	defer cancel()

	if _, onlyPing := c.nextRetry(name, clock.Now()); !onlyPing {
		c.logInAndSaveHealth(ctx, name, lockout.ByRetry)
		return nil
	}

	d, err := c.load(ctx, name)
	if err != nil {
		return err
	}

	// An answer to the ping shows that the directory is reachable, but not that its login works. The next check tests the login.
	look := oracle.LookupResult{Login: oracle.LoginUnproved}
	if answer := c.oracle.Ping(ctx, d.target.Endpoint); answer.Delivery != oracle.Answered || answer.Outcome == oracle.Unavailable {
		look.Answer = answer
	}

	// Do not store the result if a check has made the retry unnecessary meanwhile, or if the ping was canceled.
	if at, _ := c.nextRetry(name, clock.Now()); !at.IsZero() && !errors.Is(ctx.Err(), context.Canceled) {
		c.saveHealth(ctx, d.Directory, look)
	}
	return nil
}

// scheduledLookupFunc returns the function that looks up the integration's user in a scheduled check. Between an unanswered login of the
// directory and its retry, the function sends nothing: a second unanswered login in the same short fault would put the directory on hold
// until somebody releases it.
func (c *DirectoryClient) scheduledLookupFunc(i account.Integration) LookupFunc {
	at, onlyPing := c.nextRetry(i.Directory, clock.Now())
	if wait := time.Until(at); onlyPing && wait > 0 && wait <= account.LastingFaultThreshold {
		return func(context.Context) (TimedStatus, bool) { return TimedStatus{}, false }
	}
	return c.lookupFunc(i, TriggerSchedule.policyLookup())
}
