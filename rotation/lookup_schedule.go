package rotation

import (
	"context"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/time/rate"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
)

// A start may follow the restore of a snapshot, whose passwords may have been replaced since. The engine therefore looks up each
// account in its identity domain, without a login, and checks those that have changed.

const (
	// lookupsPerSecond leaves most of a domain's limit, 50 requests a second and 1,500 a minute, to checks and other clients.
	lookupsPerSecond = 10
	// checkRequests is the number of requests that the check of one account sends to the domain.
	checkRequests = 4
	// maxLookups limits the concurrent lookups at one domain.
	maxLookups = 8
	// firstLookupRetry is the delay before lookups without an answer are repeated. It doubles until maxLookupRetry.
	firstLookupRetry = 15 * time.Second
	maxLookupRetry   = time.Hour
)

// lookUpAll looks up the accounts of all integrations that have an identity domain. It returns when each account was looked up or
// checked, or when ctx ends.
func (e *Engine) lookUpAll(ctx context.Context) {
	started := time.Now()
	byDomain := map[string][]string{}
	for _, name := range e.cache.Names() {
		entry, _ := e.cache.EntryOf(name)
		if directory, _ := e.cache.Directory(entry.Directory); directory.Entry.Kind == oracle.IdentityDomain {
			byDomain[directory.Entry.URL] = append(byDomain[directory.Entry.URL], name)
		}
	}
	var domains sync.WaitGroup
	for _, names := range byDomain {
		domains.Go(func() {
			limiter := rate.NewLimiter(lookupsPerSecond, 1)
			for delay := firstLookupRetry; ; delay = min(2*delay, maxLookupRetry) {
				names = e.lookUpEach(ctx, limiter, names, started)
				if len(names) == 0 || !jobs.Sleep(ctx, delay) {
					return
				}
			}
		})
	}
	domains.Wait()
}

// lookUpEach looks up the accounts of the named integrations, and returns the names for which the domain did not answer.
func (e *Engine) lookUpEach(ctx context.Context, limiter *rate.Limiter, names []string, started time.Time) (unanswered []string) {
	var mu sync.Mutex
	var group errgroup.Group
	group.SetLimit(maxLookups)
	for _, name := range names {
		own, _ := jobs.WithOwnIndex(ctx)
		group.Go(func() error {
			if !e.lookUpAccounts(own, limiter, name, started) {
				mu.Lock()
				defer mu.Unlock()
				unanswered = append(unanswered, name)
			}
			return nil
		})
	}
	_ = group.Wait() // always nil
	return unanswered
}

// lookUpAccounts looks up an integration's accounts, and makes a check due if one has changed. It reports whether it is done.
func (e *Engine) lookUpAccounts(ctx context.Context, limiter *rate.Limiter, name string, started time.Time) bool {
	s, found := e.cache.Snapshot(name)
	if !found || !e.Limits().Automated || !s.NeedsLookup(started, time.Now()) {
		return true
	}
	accounts := []account.Snapshot{s}
	if s.Standby != nil {
		accounts = append(accounts, *s.Standby)
	}
	for _, one := range accounts {
		if limiter.Wait(ctx) != nil {
			return false
		}
		limited, cancel := context.WithTimeout(ctx, lookupTimeout)
		look, err := e.directories.lookUpWithoutPolicy(limited, one.Integration)
		cancel()
		if err != nil || !look.Answered() {
			return false
		}
		if one.ChangedSinceCheck(look.Status) {
			for range checkRequests * len(accounts) {
				limiter.Reserve() // the check's requests count towards the same limit
			}
			return e.store.MakeCheckDue(ctx, name) == nil
		}
	}
	return true
}
