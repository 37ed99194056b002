package rotation

import (
	"context"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file sends the requests of a round of lookups, and stores what their answers show about the directory's health.

// maxThrottled is how often a round sends a search that the domain answers with 429.
const maxThrottled = 3

// A directoryLookupResult is the result of a round's request to a directory.
type directoryLookupResult struct {
	directory account.Directory
	lookup    oracle.LookupResult
}

// A timedSearchResult is the result of a search, with the time at which it was sent.
type timedSearchResult struct {
	oracle.UserSearchResult
	sent time.Time
}

// search asks the domain for the users of a batch. If the directory has no token, search first logs in to get one. If that yields no token,
// as for a directory on hold, which may not log in, no search is sent and the result's Answer.Outcome is empty.
func (r *lookupRound) search(ctx context.Context, b batch) timedSearchResult {
	search, hasToken := r.pacedSearch(ctx, b)
	if !hasToken {
		r.logInToDirectoryOnce(ctx, b[0])
		search, _ = r.pacedSearch(ctx, b)
	}
	return search
}

// pacedSearch sends a search at the domain's pace, and tries again after a 429. It reports false if the directory must log in first.
func (r *lookupRound) pacedSearch(ctx context.Context, b batch) (search timedSearchResult, hasToken bool) {
	for range maxThrottled {
		if !r.pace.wait(ctx) {
			return search, true
		}

		search.sent = clock.Monotonic()
		search.UserSearchResult, hasToken = r.engine.directories.pollWithDirectoryToken(ctx, b)
		r.noteResult(b[0], search.sent, oracle.LookupResult{Login: oracle.LoginUnproved, Answer: search.Answer})
		if !search.Answer.Throttled() {
			break
		}
	}
	return search, hasToken
}

// logInToDirectoryOnce logs in to the account's directory. If the round has already begun to do so, it waits until that login has ended.
func (r *lookupRound) logInToDirectoryOnce(ctx context.Context, i account.Integration) {
	r.mu.Lock()
	ended, used := r.directoryLoginDone[i.Directory]
	if !used {
		ended = make(chan struct{})
		r.directoryLoginDone[i.Directory] = ended
	}
	r.mu.Unlock()
	if used {
		<-ended
		return
	}

	defer close(ended)
	sent := clock.Monotonic()
	r.noteResult(i, sent, r.engine.directories.pollWithDirectoryLogin(ctx, i))
}

// noteResult records the result of a request to the account's directory, unless none was made. A 429 slows the domain's pace.
func (r *lookupRound) noteResult(i account.Integration, sent time.Time, look oracle.LookupResult) {
	if look.Answer.Throttled() {
		r.pace.slowDown(sent, look.Answer.RetryAfter)
	}

	directory, _ := r.engine.cache.Directory(i.Directory)
	r.mu.Lock()
	defer r.mu.Unlock()
	if look.Answer.Outcome != "" && !r.resultsByDirectory[i.Directory].lookup.Answered() {
		r.resultsByDirectory[i.Directory] = directoryLookupResult{directory.Entry.ToAccount(i.Directory), look}
	}
}

// saveHealth stores the health of each directory that has not answered for longer than a short fault lasts, or that answers again. A
// directory counts as silent from the end of the first round in which it gave no answer. The map silentSince has those times as of the
// previous round, and saveHealth returns them as of this round.
func (r *lookupRound) saveHealth(ctx context.Context, silentSince map[string]time.Time) map[string]time.Time {
	stillSilent := map[string]time.Time{}
	for name, result := range r.resultsByDirectory {
		since, wasSilent := silentSince[name]
		if !wasSilent {
			since = r.endedAt
		}
		if !result.lookup.Answered() {
			stillSilent[name] = since
		}

		switch silence := (account.FailureSeries{First: since, Last: r.endedAt}); {
		case ctx.Err() != nil:
		case wasSilent && result.lookup.Answered():
			r.engine.directories.saveHealth(ctx, result.directory, result.lookup)
		case silence.IsLasting():
			r.engine.directories.saveBackdatedHealth(ctx, result.directory, result.lookup, clock.Wall(since))
		}
	}
	return stillSilent
}

// pollWithDirectoryToken searches for the users of a batch, unless the directory may no longer look up one of them. It reports false if the
// directory must log in first.
func (c *DirectoryClient) pollWithDirectoryToken(ctx context.Context, b batch) (search oracle.UserSearchResult, hasToken bool) {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()

	d, err := c.loadPermitted(ctx, b[0])
	if err != nil || slices.ContainsFunc(b, func(i account.Integration) bool { return d.permits(i) != nil }) {
		return search, true // report true, so that the caller sends no login, which would not help
	}

	search, hasToken = c.oracle.SearchByCachedToken(ctx, withoutExtraRequests(d.target), b.usernames())
	if hasToken {
		c.saveHealthAfterPoll(ctx, d.Directory, oracle.LookupResult{Login: oracle.LoginUnproved, Answer: search.Answer})
	}
	return search, hasToken
}

// pollWithDirectoryLogin gets a token for a round by looking up one user, with one login of the directory under the lockout guard.
func (c *DirectoryClient) pollWithDirectoryLogin(ctx context.Context, i account.Integration) (look oracle.LookupResult) {
	ctx, cancel := c.jobs.LoginContext(ctx)
	defer cancel()

	d, err := c.loadPermitted(ctx, i)
	if err != nil {
		return look
	}

	login := func(ctx context.Context) oracle.SurveyResult {
		limited, cancel := context.WithTimeout(ctx, lookupTimeout)
		defer cancel()
		look = c.oracle.LookUp(limited, withoutExtraRequests(d.target), i.Username)

		// Do not charge a login that got no answer. Rounds are so frequent that a short outage would otherwise put the directory on hold,
		// and thereby stop rotations.
		if look.Login == oracle.LoginUnanswered {
			look.Login = oracle.LoginUnproved
		}
		return oracle.SurveyResult{Login: look.Login, Cause: look.Answer}
	}

	_, err = c.verifier.Verify(ctx, d.Account(), lockout.ByEngine, func(ctx context.Context) (_ Attempt, err error) {
		d, err = c.loadPermitted(ctx, i) // the secret may have changed while waiting for the lock
		return d.attempt(login), err
	})
	if err == nil {
		c.saveHealthAfterPoll(ctx, d.Directory, look)
	}
	return look
}

// withoutExtraRequests returns target without retries and without the read of the password policy, so that a round can pace its requests.
func withoutExtraRequests(target oracle.Directory) oracle.Directory {
	target.PolicyLookup = oracle.SkipPolicy
	target.Endpoint.MaxRequestRetries = 0
	return target
}

// saveHealthAfterPoll stores the directory's health if a round's request shows that its login was refused, or that it answers again. Other failures
// are left to lookupRound.saveHealth.
func (c *DirectoryClient) saveHealthAfterPoll(ctx context.Context, d account.Directory, look oracle.LookupResult) {
	known, _ := c.store.Cache().Directory(d.Name)
	recovered := look.Answered() && known.Health.StateOf(d) != account.DirectoryOK
	if recovered || look.Login == oracle.LoginRefused {
		c.saveHealth(ctx, d, look)
	}
}
