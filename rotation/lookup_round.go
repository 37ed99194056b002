package rotation

import (
	"cmp"
	"context"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
)

const (
	// checkRequests is the number of requests that the check of one account sends to the domain.
	checkRequests = 4
	// maxLookups limits the concurrent lookups of a round.
	maxLookups = 8
	// maxThrottled is how often a round sends a lookup that the domain answers with 429.
	maxThrottled = 3
)

// round is one pass over the accounts of an identity domain.
type round struct {
	*domainWatch
	// started is set for the round after a start, when the stored data may come from a restored snapshot. That round skips an account that a
	// check has looked up since. Other rounds do not, because a lock just after that check would then wait for a whole further round.
	started time.Time

	mu         sync.Mutex
	logins     map[string]chan struct{} // by directory, for those that have used their one login; closed when it has ended
	unanswered []string                 // the integrations for which the domain did not answer
	results    map[string]pollResult    // by directory: an answer if it gave any, and otherwise its last failure
}

// A pollResult is the result of a round's lookup in a directory.
type pollResult struct {
	directory account.Directory
	look      oracle.LookUp
}

// round looks up the accounts of the named integrations, and returns the finished round.
func (w *domainWatch) round(ctx context.Context, names []string, started time.Time) *round {
	r := &round{domainWatch: w, started: started, logins: map[string]chan struct{}{}, results: map[string]pollResult{}}
	var group errgroup.Group
	group.SetLimit(maxLookups)
	for _, name := range names {
		own, _ := jobs.WithOwnIndex(ctx)
		group.Go(func() error {
			if !r.lookUpAccounts(own, name) {
				r.mu.Lock()
				defer r.mu.Unlock()
				r.unanswered = append(r.unanswered, name)
			}
			return nil
		})
	}
	_ = group.Wait() // always nil
	return r
}

// noteResult records the result of a lookup, unless no request was made.
func (r *round) noteResult(d account.Directory, look oracle.LookUp) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if look.Answer.Outcome != "" && !r.results[d.Name].look.Answered() {
		r.results[d.Name] = pollResult{d, look}
	}
}

// saveHealthAfter stores the health of each directory that answered no lookup of the previous round. So a directory is in trouble once
// it has failed two rounds in a row, and a short outage of the domain alerts nobody.
func (r *round) saveHealthAfter(ctx context.Context, previous *round) {
	for name, result := range r.results {
		if before, asked := previous.results[name]; asked && !before.look.Answered() && ctx.Err() == nil {
			r.engine.directories.saveHealth(ctx, result.directory, result.look)
		}
	}
}

// lookUpAccounts looks up an integration's accounts, and makes a check due if one has changed. It reports whether it is done.
func (r *round) lookUpAccounts(ctx context.Context, name string) (done bool) {
	done = true
	since := cmp.Or(r.started, time.Now())
	accounts := r.accountsOf(name, since)
	for _, before := range accounts {
		directory, _ := r.engine.cache.Directory(before.Integration.Directory)
		look := r.pacedLookUp(ctx, before.Integration)
		r.noteResult(directory.Entry.ToAccount(before.Integration.Directory), look)
		if !look.Answered() {
			done = false
			continue
		}
		for _, s := range r.accountsOf(name, since) { // a check or write may have ended during the lookup
			if s.Integration.Account() == before.Integration.Account() && r.isNewChange(s, look.Status) {
				r.pace.reserve(checkRequests * len(accounts))
				return r.makeCheckDue(ctx, s)
			}
		}
	}
	return done
}

// accountsOf returns those accounts of an integration that this round should look up, unless a check has done so since the given time.
func (r *round) accountsOf(name string, since time.Time) []account.Snapshot {
	settings := r.engine.cache.Settings()
	s, found := r.engine.cache.Snapshot(name)
	turnedOff := settings.DisableSweep || settings.LookupEvery() == 0 && r.started.IsZero() // the round after a start needs no period
	if !found || turnedOff {
		return nil
	}
	return s.AccountsToLookUp(since, time.Now())
}

// isNewChange reports whether status shows a change that has not made a check due yet. A check normally stores what the domain shows,
// which ends the change. One that leaves an account out, as a check of only the token does, must not be repeated in every round.
func (r *round) isNewChange(s account.Snapshot, status oracle.UserStatus) bool {
	change, changed := s.ChangeSinceCheck(status, !r.started.IsZero())
	if !changed {
		r.triggers.Delete(s.Integration.Account())
		return false
	}
	last, _ := r.triggers.Swap(s.Integration.Account(), change)
	return last != change
}

// makeCheckDue makes a check of the account's integration due, and reports whether that was stored. If not, the next round tries again.
func (r *round) makeCheckDue(ctx context.Context, s account.Snapshot) bool {
	err := r.engine.store.MakeCheckDue(ctx, s.Integration.Name)
	if err != nil {
		r.triggers.Delete(s.Integration.Account())
	}
	return err == nil
}

// pacedLookUp looks up one account at the domain's pace, and tries again after a 429.
func (r *round) pacedLookUp(ctx context.Context, i account.Integration) (look oracle.LookUp) {
	for range maxThrottled {
		if !r.pace.wait(ctx) {
			break
		}
		sent := time.Now()
		if look = r.lookUp(ctx, i); look.Answer.Outcome != oracle.Throttled {
			break
		}
		r.pace.slowDown(sent, look.Answer.RetryAfter)
	}
	return look
}

// lookUp looks up one account with its directory's token. The first lookup of the round that finds no token logs in, and the others wait
// for that. A held directory has no token and may not log in, so nothing is sent for it.
func (r *round) lookUp(ctx context.Context, i account.Integration) oracle.LookUp {
	directories := r.engine.directories
	if look, hasToken := directories.pollByToken(ctx, i); hasToken {
		return look
	}
	r.mu.Lock()
	ended, used := r.logins[i.Directory]
	if !used {
		ended = make(chan struct{})
		r.logins[i.Directory] = ended
	}
	r.mu.Unlock()
	if !used {
		defer close(ended)
		return directories.pollByLogin(ctx, i)
	}
	<-ended
	look, _ := directories.pollByToken(ctx, i)
	return look
}

// pollByToken looks up a user for a round. It reports false if the directory must log in first.
func (c *DirectoryClient) pollByToken(ctx context.Context, i account.Integration) (look oracle.LookUp, hasToken bool) {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	d, target, _, err := c.permitted(ctx, i)
	if err != nil {
		return oracle.LookUp{}, true
	}
	if look, hasToken = c.lookUps.LookUpByToken(ctx, singleRequest(target), i.Username); hasToken {
		c.notePoll(ctx, d, i, look)
	}
	return look, hasToken
}

// pollByLogin looks up a user for a round, with one login of the directory under the lockout guard. A login without an answer is not
// counted. Rounds are so frequent that a short outage would otherwise hold the directory, and thereby stop rotations.
func (c *DirectoryClient) pollByLogin(ctx context.Context, i account.Integration) (look oracle.LookUp) {
	ctx, cancel := c.detach(ctx)
	defer cancel()
	d, _, _, err := c.permitted(ctx, i)
	if err != nil {
		return look
	}
	_, err = c.verifier.Verify(ctx, d.Account(), account.ByEngine, func(ctx context.Context) (Attempt, error) {
		current, target, policy, err := c.permitted(ctx, i) // the secret may have changed while waiting for the lock
		d = current
		return directoryAttempt(d, target, policy, func(ctx context.Context) oracle.Findings {
			limited, cancel := context.WithTimeout(ctx, lookupTimeout)
			defer cancel()
			look = c.lookUps.LookUp(limited, singleRequest(target), i.Username)
			if look.Login == oracle.LoginUnanswered {
				look.Login = oracle.LoginUnproved
			}
			return oracle.Findings{Login: look.Login, Cause: look.Answer}
		}), err
	})
	if err == nil {
		c.notePoll(ctx, d, i, look)
	}
	return look
}

// singleRequest returns target without retries and without the read of the password policy, so that a round can pace its requests.
func singleRequest(target oracle.Directory) oracle.Directory {
	target.SkipPolicy, target.Endpoint.RetryAttempts = true, 0
	return target
}

// notePoll stores what a round's lookup shows about the directory: that its login was refused, or that it answers again. Other failures
// are left to saveHealthAfter. A missing right may be one that a lookup does not need.
func (c *DirectoryClient) notePoll(ctx context.Context, d account.Directory, i account.Integration, look oracle.LookUp) {
	c.store.NoteLookup(ctx, i, look.Status)
	known, _ := c.store.Cache().Directory(d.Name)
	state := known.Health.StateOf(d)
	recovered := look.Answered() && state != account.DirectoryOK && state != account.DirectoryForbidden
	if recovered || look.Login == oracle.LoginRefused {
		c.saveHealth(ctx, d, look)
	}
}
