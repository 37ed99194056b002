package rotation

import (
	"context"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// The engine looks up its accounts in their identity domain in rounds, without a login to the pod, and checks those that have changed.
// A round in each lookup_period finds a lock within minutes. A round after the start finds passwords that were replaced since a restored
// snapshot was taken. This file decides when rounds run, and lookup_round.go runs one.

const (
	// firstLookupRetry is the delay before the lookups after a start are repeated if they got no answer. It doubles until maxLookupRetry.
	firstLookupRetry = 15 * time.Second
	maxLookupRetry   = time.Hour
)

// domainWatch runs the rounds of one identity domain, so that a failing domain delays no other.
type domainWatch struct {
	engine      *Engine
	url         string
	pace        *pace
	rescheduled chan struct{} // signals that lookup_period may have changed
	stop        context.CancelFunc

	triggers sync.Map // by account.ID, the last account.LookupChange that made a check due
}

// watchDomains runs a domainWatch for each identity domain that a directory names, until ctx ends.
func (e *Engine) watchDomains(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	watches := map[string]*domainWatch{}
	for atStart := true; ; atStart = false {
		domains := e.domains()
		for url, w := range watches {
			if domains[url] {
				signal(w.rescheduled)
			} else {
				w.stop()
				delete(watches, url)
			}
		}
		for url := range domains {
			if watches[url] == nil {
				own, stop := context.WithCancel(ctx)
				w := &domainWatch{engine: e, url: url, pace: newPace(), rescheduled: make(chan struct{}, 1), stop: stop}
				watches[url] = w
				var first []string
				if atStart {
					first = w.integrations()
				}
				running.Go(func() { w.run(own, first) })
			}
		}
		select {
		case <-e.directoriesChanged:
		case <-ctx.Done():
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
func (w *domainWatch) integrations() []string {
	cache, served := w.engine.cache, map[string]bool{}
	for _, name := range cache.DirectoryNames() {
		directory, _ := cache.Directory(name)
		served[name] = directory.Entry.Kind == oracle.IdentityDomain && directory.Entry.URL == w.url
	}
	return cache.NamesWith(func(entry store.IntegrationEntry) bool { return served[entry.Directory] })
}

// run looks up the integrations in first, and then all of the domain's integrations in each period. It returns when ctx ends.
func (w *domainWatch) run(ctx context.Context, first []string) {
	var retries sync.WaitGroup
	defer retries.Wait()
	started := time.Now()
	last := w.round(ctx, first, started)
	unanswered := last.unanswered
	retries.Go(func() {
		for delay := firstLookupRetry; len(unanswered) > 0 && jobs.Sleep(ctx, delay); delay = min(2*delay, maxLookupRetry) {
			unanswered = w.round(ctx, unanswered, started).unanswered
		}
	})
	for w.awaitRound(ctx, time.Now()) {
		next := w.round(ctx, w.integrations(), time.Time{})
		next.saveHealthAfter(ctx, last)
		last = next
	}
}

// awaitRound waits until lookup_period has passed since the last round ended. It returns false if ctx ends first.
func (w *domainWatch) awaitRound(ctx context.Context, ended time.Time) bool {
	for {
		var due <-chan time.Time
		if period := w.engine.cache.Settings().LookupEvery(); period > 0 {
			due = time.After(time.Until(ended.Add(period)))
		}
		select {
		case <-due:
			return true
		case <-w.rescheduled:
		case <-ctx.Done():
			return false
		}
	}
}

func signal(wake chan<- struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}
