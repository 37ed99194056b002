package rotation

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/retry"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// The engine looks up its accounts in their identity domain in rounds, without a login to the pod, and checks those that have changed.
// A round in each lookup_period finds locks. A round after the start finds passwords that were replaced since a restored snapshot was
// taken. This file decides when rounds run, lookup_round.go runs one, and lookup_search.go sends its requests.

const (
	// firstLookupRetry is the delay before the lookups after a start are repeated if they got no answer. It doubles until maxLookupRetry.
	firstLookupRetry = 15 * time.Second
	maxLookupRetry   = time.Hour
	// oneByOnePause is the least time until the next round, after a round that had to look up each account with a request of its own.
	oneByOnePause = 5 * time.Minute
)

// domainLookupLoop runs the rounds of one identity domain, so that a failing domain delays no other.
type domainLookupLoop struct {
	engine      *Engine
	url         string
	pace        *lookupPacer
	rescheduled chan struct{} // signals that lookup_period may have changed
	stop        context.CancelFunc

	mu                    sync.Mutex                          // guards the fields below, and the maps of the running lookupRound
	lastTriggeringChanges map[account.ID]account.LookupChange // the last change that made a check due
	failedLoginCheckAt    map[string]time.Time                // by integration, when failed logins alone last made a check due
}

func (e *Engine) newDomainLookupLoop(url string, stop context.CancelFunc) *domainLookupLoop {
	return &domainLookupLoop{
		engine:                e,
		url:                   url,
		pace:                  newLookupPacer(),
		rescheduled:           make(chan struct{}, 1),
		stop:                  stop,
		lastTriggeringChanges: map[account.ID]account.LookupChange{},
		failedLoginCheckAt:    map[string]time.Time{},
	}
}

// watchDomains runs a domainLookupLoop for each identity domain that has a directory, until ctx ends.
func (e *Engine) watchDomains(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()

	watches := map[string]*domainLookupLoop{}
	for atStart := true; ; atStart = false {
		domains := e.domains()

		// Stop the watches of domains that are gone. The others read lookup_period again.
		for url, w := range watches {
			if domains[url] {
				jobs.Signal(w.rescheduled)
			} else {
				w.stop()
				delete(watches, url)
			}
		}

		// Start a watch for each new domain.
		for url := range domains {
			if watches[url] != nil {
				continue
			}

			watchCtx, stop := context.WithCancel(ctx)
			w := e.newDomainLookupLoop(url, stop)
			watches[url] = w

			var lookUpAtOnce []string
			// The first round looks for passwords that were replaced since a restored snapshot was taken. A domain that is added after the
			// engine's start cannot come from a snapshot, and so needs no such round.
			if atStart {
				lookUpAtOnce = w.integrations()
			}
			running.Go(func() { w.run(watchCtx, lookUpAtOnce) })
		}

		if !jobs.AwaitSignal(ctx, e.directoriesChanged) {
			return
		}
	}
}

// domains returns the set of the addresses of all identity domains.
func (e *Engine) domains() map[string]bool {
	urls := map[string]bool{}
	for _, name := range e.cache.DirectoryNames() {
		if directory, _ := e.cache.Directory(name); directory.Entry.Kind == oracle.IdentityDomain {
			urls[directory.Entry.URL] = true
		}
	}
	return urls
}

// integrations returns the names of the domain's integrations. They are sorted, so each has the same place in every round.
func (l *domainLookupLoop) integrations() []string {
	cache := l.engine.cache
	served := map[string]bool{}
	for _, name := range cache.DirectoryNames() {
		directory, _ := cache.Directory(name)
		served[name] = directory.Entry.Kind == oracle.IdentityDomain && directory.Entry.URL == l.url
	}
	return cache.NamesWith(func(entry store.IntegrationEntry) bool { return served[entry.Directory] })
}

// run looks up the integrations in first, and then all of the domain's integrations in each period. It runs one round at a time, and
// returns when ctx ends.
func (l *domainLookupLoop) run(ctx context.Context, first []string) {
	started := clock.Now()
	last := l.runRound(ctx, first, started)
	silentSince := last.saveHealth(ctx, nil)

	// The first round is repeated for the integrations that got no answer, with a growing delay, even if lookup_period is 0.
	unanswered := last.unansweredIntegrations
	rounds := 1
	repeat := time.After(firstLookupRetry)
	for ctx.Err() == nil {
		select {
		case <-l.nextRoundTimer(last):
			last = l.runRound(ctx, l.integrations(), time.Time{})
			silentSince = last.saveHealth(ctx, silentSince)
		case <-repeat:
			if len(unanswered) > 0 {
				unanswered = l.runRound(ctx, slices.Sorted(maps.Keys(unanswered)), started).unansweredIntegrations
				rounds++
				repeat = time.After(retry.Backoff(firstLookupRetry, maxLookupRetry, rounds))
			}
		case <-l.rescheduled:
		case <-ctx.Done():
		}
	}
}

// nextRoundTimer returns a channel that receives when the round after last is due, or nil if lookup_period is 0.
func (l *domainLookupLoop) nextRoundTimer(last *lookupRound) <-chan time.Time {
	period := l.engine.cache.Config().EffectiveLookupPeriod()
	if period == 0 {
		return nil
	}

	due := last.beganAt.Add(period)
	if last.oneByOne.Load() {
		due = clock.Later(due, last.endedAt.Add(oneByOnePause))
	}
	return time.After(time.Until(due))
}
