package rotation

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
)

const (
	// checkRequests is the number of requests that the check of one account sends to the identity domain. A round counts them towards its
	// rate limit when it makes a check due.
	checkRequests = 4
	// maxSearches limits the concurrent searches of a round.
	maxSearches = 8
	// failuresCheckGap is the least time between two checks that only failed logins make due. A check's login resets Oracle's count
	// of them, which weakens Oracle's protection from guessing.
	failuresCheckGap = 5 * time.Minute
)

// lookupRound is one pass over the accounts of an identity domain.
type lookupRound struct {
	*domainLookupLoop
	// engineStartIfFirstRound is set only for the round after the engine's start, when the stored data may come from a restored snapshot. That
	// round skips an account that a check has looked up since the start. Other rounds skip no account for that reason, because a lock just
	// after the check would then go unnoticed for a further period.
	engineStartIfFirstRound time.Time
	beganAt, endedAt        time.Time
	oneByOne                atomic.Bool // the domain answers for one name, but a search for several does not work

	directoryLoginDone     map[string]chan struct{}         // by directory, for those that have used their one login; closed when it has ended
	unansweredIntegrations map[string]bool                  // the integrations for which the domain did not answer
	resultsByDirectory     map[string]directoryLookupResult // by directory: its first answer in this round, or else its last failure
}

// A batch holds the accounts of one search. They have the same directory.
type batch []account.Integration

func (b batch) usernames() []string {
	names := make([]string, len(b))
	for n, i := range b {
		names[n] = i.Username
	}
	return names
}

// runRound looks up the accounts of the named integrations, and returns the finished round.
func (l *domainLookupLoop) runRound(ctx context.Context, names []string, started time.Time) *lookupRound {
	r := &lookupRound{
		domainLookupLoop:        l,
		engineStartIfFirstRound: started,
		beganAt:                 clock.Monotonic(),
		directoryLoginDone:      map[string]chan struct{}{},
		unansweredIntegrations:  map[string]bool{},
		resultsByDirectory:      map[string]directoryLookupResult{},
	}

	var group errgroup.Group
	group.SetLimit(maxSearches)
	for b := range r.batches(names) {
		own, _ := jobs.WithStorageIndexCopy(ctx)
		group.Go(func() error {
			r.lookUpBatch(own, b)
			return nil
		})
	}
	_ = group.Wait() // always nil

	r.endedAt = clock.Monotonic()
	return r
}

// batches groups the accounts of the named integrations into batches. It reads each account only when the round reaches it: an account is
// left out while its check is due, because the check looks it up, and the check may have ended by the time the round gets there.
func (r *lookupRound) batches(names []string) iter.Seq[batch] {
	return func(yield func(batch) bool) {
		// Fill one batch for each directory, and yield it when the next name does not fit.
		unsent := map[string]batch{}
		for _, name := range names {
			// The round after the engine's start skips an account that a check has looked up since the start. Other rounds pass the current
			// time, and so skip no account for that reason.
			skipIfLookedUpSince := cmp.Or(r.engineStartIfFirstRound, clock.Now())
			for _, snapshot := range r.accountsToLookUp(name, skipIfLookedUpSince) {
				user := snapshot.Integration
				b := unsent[user.Directory]
				if len(b) > 0 && !oracle.FitsSearch(append(b.usernames(), user.Username)) {
					if !yield(b) {
						return
					}
					b = nil
				}
				unsent[user.Directory] = append(b, user)
			}
		}

		// Yield the batches that are not full.
		for _, directory := range slices.Sorted(maps.Keys(unsent)) {
			if !yield(unsent[directory]) {
				return
			}
		}
	}
}

// accountsToLookUp returns those accounts of an integration that this round should look up, unless a check has done so since the given time.
func (r *lookupRound) accountsToLookUp(name string, since time.Time) []account.Snapshot {
	settings := r.engine.cache.Config()
	s, found := r.engine.cache.Snapshot(name)
	// A lookup_period of 0 turns off the periodic rounds, but not the round after the engine's start.
	turnedOff := settings.DisableSweep || (settings.EffectiveLookupPeriod() == 0 && r.engineStartIfFirstRound.IsZero())
	if !found || turnedOff {
		return nil
	}
	return s.AccountsToLookUp(since, clock.Now())
}

// lookUpBatch looks up a batch with one search if that works, and otherwise with one request for each account.
func (r *lookupRound) lookUpBatch(ctx context.Context, b batch) {
	if len(b) == 1 || r.oneByOne.Load() {
		r.lookUpEach(ctx, b)
		return
	}

	// If a search fails, look up a single user, to tell an outage from a domain that cannot search for several users. That user is chosen
	// at random, so that one user whose lookup always fails cannot block the others. If the domain answers, repeat the search, because an
	// outage may have ended between the two requests.
	search := r.searchAndScheduleChecks(ctx, b)
	if searchFailed(search) && r.searchAndScheduleChecks(ctx, batch{b[rand.N(len(b))]}).Answered() { //nolint:gosec // G404: no secret
		search = r.searchAndScheduleChecks(ctx, b)
		if searchFailed(search) {
			r.oneByOne.Store(true)
			r.lookUpEach(ctx, b)
			return
		}
	}
	if !search.Answered() {
		r.noteUnanswered(b...)
		return
	}

	// A search never proves a deletion, because the domain may have left a user out. One that leaves most users out does not work.
	var missing batch
	for n, i := range b {
		if search.Users[n].Found != oracle.Yes {
			missing = append(missing, i)
		}
	}
	if existingButLeftOut := r.lookUpEach(ctx, missing); existingButLeftOut > len(b)/2 {
		r.oneByOne.Store(true)
	}
}

// searchFailed reports whether a search was tried and got no usable answer. A 429 asks for fewer requests, and says nothing about the search.
func searchFailed(search oracle.UserSearchResult) bool {
	return search.Answer.Outcome != "" && !search.Answered() && !search.Answer.Throttled()
}

// lookUpEach looks up each account alone, and returns how many of them the domain has.
func (r *lookupRound) lookUpEach(ctx context.Context, b batch) (found int) {
	for _, i := range b {
		search := r.searchAndScheduleChecks(ctx, batch{i})
		if !search.Answered() {
			r.noteUnanswered(i)
		}
		if search.Answer.Outcome == oracle.OK {
			found++
		}
	}
	return found
}

// searchAndScheduleChecks sends one search, and makes a check due for each account that it shows to have changed.
func (r *lookupRound) searchAndScheduleChecks(ctx context.Context, b batch) oracle.UserSearchResult {
	search := r.search(ctx, b)
	if !search.Answered() {
		return search.UserSearchResult
	}

	since := cmp.Or(r.engineStartIfFirstRound, search.sent)
	for n, i := range b {
		status := search.Users[n]
		if status.Found == oracle.NotKnown {
			continue
		}
		r.engine.store.AuditLookup(ctx, i, status)

		// Read the account again, because a check or write may have ended during the search. If a check becomes due, charge the rate
		// limiter for its requests to the domain, which cover both accounts of a pair.
		accounts := r.accountsToLookUp(i.Name, since)
		for _, s := range accounts {
			if s.Integration.Account() != i.Account() {
				continue
			}
			r.confirmLastingBlock(ctx, s, status, clock.Wall(search.sent))
			if r.scheduleCheckIfChanged(ctx, s, status) {
				r.pace.reserveAndWait(ctx, checkRequests*len(accounts))
			}
		}
	}
	return search.UserSearchResult
}

// confirmLastingBlock stores when the domain was asked for status, if that shows the same lock or deactivation as a report that is getting
// old.
func (r *lookupRound) confirmLastingBlock(ctx context.Context, s account.Snapshot, status oracle.UserStatus, askedAt time.Time) {
	if !s.BlockNeedsConfirmation(askedAt) {
		return
	}
	if _, changed := s.ChangeSinceCheck(status, false); changed {
		return
	}

	err := r.engine.verifier.lockAndUpdateLedger(ctx, s.Integration.Account(), func(l lockout.Ledger) lockout.Ledger {
		if l.Observation == nil || !l.Observation.ObservedAt.Equal(s.Ledger.Observation.ObservedAt) { // a check ran during the wait for the lock
			return l
		}
		return l.WithReportConfirmed(askedAt)
	})
	if err != nil {
		r.noteUnanswered(s.Integration) // the next round tries again
	}
}

// scheduleCheckIfChanged makes a check due if status shows a new change, and reports whether it did.
func (r *lookupRound) scheduleCheckIfChanged(ctx context.Context, s account.Snapshot, status oracle.UserStatus) bool {
	i := s.Integration
	change, isNew := r.noteChangeSinceCheck(s, status)
	if !isNew {
		return false
	}
	if err := cmp.Or(r.recordSeenBlock(ctx, s, status), r.engine.store.MakeCheckDue(ctx, i.Name, change)); err != nil {
		r.noteUnanswered(i) // the next round tries again
		return false
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	r.lastTriggeringChanges[i.Account()] = change
	if change.OnlyMoreFailedLogins() {
		r.failedLoginCheckAt[i.Name] = clock.Monotonic()
	}
	return true
}

// recordSeenBlock stores that status shows a locked or inactive user, because that may have ended by the time of the check.
func (r *lookupRound) recordSeenBlock(ctx context.Context, s account.Snapshot, status oracle.UserStatus) error {
	if !blocksLogins(status) {
		return nil
	}
	return r.engine.verifier.lockAndUpdateLedger(ctx, s.Integration.Account(), func(l lockout.Ledger) lockout.Ledger {
		if l.Revision != s.Ledger.Revision { // a login was accepted during the wait for the lock
			return l
		}
		return l.WithSeenBlock(status)
	})
}

// noteChangeSinceCheck returns how status differs from what the account's last check found, and reports whether that should make a check
// due. A check normally stores the new status, which removes the difference. A check that skips the account, as one of only the token does,
// leaves the difference, so the same change makes a check due only once.
func (r *lookupRound) noteChangeSinceCheck(s account.Snapshot, status oracle.UserStatus) (change account.LookupChange, isNew bool) {
	i := s.Integration
	change, changed := s.ChangeSinceCheck(status, !r.engineStartIfFirstRound.IsZero())

	r.mu.Lock()
	defer r.mu.Unlock()
	if !changed {
		delete(r.lastTriggeringChanges, i.Account())
		return change, false
	}
	last, triggered := r.lastTriggeringChanges[i.Account()]
	repeated := triggered && last == change
	tooSoon := change.OnlyMoreFailedLogins() && time.Since(r.failedLoginCheckAt[i.Name]) < failuresCheckGap
	return change, !repeated && !tooSoon
}

func (r *lookupRound) noteUnanswered(accounts ...account.Integration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, i := range accounts {
		r.unansweredIntegrations[i.Name] = true
	}
}
