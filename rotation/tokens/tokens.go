package tokens

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/singleflight"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

const (
	// refreshWait is how long a reader waits for a new token while the cached one is still valid.
	refreshWait = 3 * time.Second
	// answerWait is how long a reader waits for the domain to answer a request, including its retries. It is short, because a running read
	// delays Vault's handover to another node. Time spent waiting for the rate limit does not count. Otherwise most readers would fail
	// after a restart, when all of them need a new token at once.
	answerWait = 10 * time.Second
)

// NoTokenError reports that the identity domain issued no token.
type NoTokenError struct {
	Refusal oracle.TokenRefusal
	Answer  oracle.Answer
}

// IsNoToken reports whether err is a NoTokenError.
func IsNoToken(err error) bool { return errors.As(err, new(NoTokenError)) }

func (e NoTokenError) Error() string {
	detail := account.AnswerText(e.Answer)
	if e.Refusal == oracle.NotRefused {
		return "the identity domain could not be queried for a token (" + detail +
			"): try again in " + max(requestInterval, e.Answer.RetryAfter).Round(time.Second).String()
	}
	return fmt.Sprintf("the identity domain issued no token (%s)", detail)
}

// A tokenNeed says which cached token a caller accepts, and how long it waits for a new one.
type tokenNeed struct {
	desiredLifeLeft     time.Duration
	requiresFreshToken  bool // the caller accepts no token older than requestInterval, even if no new one is issued
	limitsWaitForDomain bool // the caller gives up after waiting answerWait for the domain's answer
}

// ReadToken returns a token for an application, from the cache or the domain; atLeast is the desired remaining lifetime. If the request
// fails, ReadToken returns the cached token until that expires. It waits at most answerWait for the domain's answer, because applications
// repeat a failed read.
func (m *Manager) ReadToken(ctx context.Context, name string, entry store.IntegrationEntry, atLeast time.Duration) (oracle.UserToken, error) {
	return m.userToken(ctx, name, entry, tokenNeed{desiredLifeLeft: atLeast, limitsWaitForDomain: true})
}

// userToken returns the user's cached token, or else requests one and waits for it. Concurrent callers for the same user share one
// request, which continues even if they give up.
func (m *Manager) userToken(ctx context.Context, name string, entry store.IntegrationEntry, need tokenNeed) (oracle.UserToken, error) {
	for {
		from, err := m.permittedTokenSource(ctx, name, entry)
		if err != nil {
			return oracle.UserToken{}, err
		}

		cached := m.tokens.entryFor(from.cacheKey)
		if known := m.tokens.peekWithoutStaleToken(cached, need); known.isReusable(need.desiredLifeLeft) {
			return known.token, nil
		}
		if from.signerUntrusted {
			return oracle.UserToken{}, errUntrusted(entry.Signer)
		}

		request := m.joinRequest(ctx, name, entry, cached, need)
		token, err := m.tokens.await(ctx, cached, request, need)
		if err != nil {
			return oracle.UserToken{}, err
		}

		// Start over if the signer was changed while waiting for the token.
		if latest, err := m.permittedTokenSource(ctx, name, entry); err == nil && latest.cacheKey == from.cacheKey {
			return token, nil
		}
	}
}

func errUntrusted(signer string) error {
	return usererror.New(usererror.SignerUntrusted,
		"the identity domain does not trust signer %q yet: for the next step, run `vault read MOUNT/signers/%[1]s`", signer)
}

// CheckConfigured returns an error if an integration cannot request tokens, because its signer is missing, may not serve it, or lacks a
// client ID or scope. It sends no request.
func (m *Manager) CheckConfigured(ctx context.Context, name string, entry store.IntegrationEntry) error {
	from, err := m.permittedTokenSource(ctx, name, entry)
	if err == nil && from.signerLacksClientOrScope {
		return errUntrusted(entry.Signer)
	}
	return err
}

// await waits for a token request to finish, and returns the cached token if it is valid. It gives up shortly before the deadline
// of ctx, so that there is still time to send the error to the client.
func (t *userTokens) await(ctx context.Context, cached *cachedToken, request <-chan singleflight.Result, need tokenNeed) (oracle.UserToken, error) {
	const replyTime = 100 * time.Millisecond

	// If the cached token is still valid, wait at most refreshWait for a new one. Do not wait at all if the rate limit delays the request
	// for longer than that.
	limit := jobs.LoginTimeout + jobs.SaveTimeout
	if old := t.peekWithoutStaleToken(cached, need); old.token.Left(clock.Monotonic()) > refreshWait {
		if time.Until(old.limiterWaitEndsAt) > refreshWait {
			return old.token, nil
		}
		limit = refreshWait
	}
	if deadline, bounded := ctx.Deadline(); bounded {
		limit = min(limit, max(time.Until(deadline)-replyTime, time.Millisecond))
	}

	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	err := waitForRequest(ctx, request, func() bool { return need.limitsWaitForDomain && t.peek(cached).isDomainAnswerOverdue() })

	switch latest := t.peekWithoutStaleToken(cached, need); {
	case latest.valid(): // the new token, or the old one if the request failed or is still running
		return latest.token, nil
	case err != nil:
		return oracle.UserToken{}, err
	case time.Since(latest.limiterWaitEndsAt) < minResponseTime: // the time ran out because of the rate limit, not a slow domain
		return oracle.UserToken{}, latest.rateLimitErr
	}
	return oracle.UserToken{}, errDomainTimeout()
}

// errDomainTimeout returns the error for a caller that has stopped waiting for a token request that is still running.
func errDomainTimeout() error {
	return NoTokenError{Answer: oracle.Answer{
		Outcome:  oracle.Timeout,
		Delivery: oracle.Unanswered,
		Detail:   oracle.TimeoutDetail,
	}}
}

// waitForRequest returns the error of a request, or nil if ctx ends first or givesUp returns true. It calls givesUp twice a second.
func waitForRequest(ctx context.Context, flight <-chan singleflight.Result, givesUp func() bool) error {
	for {
		select {
		case result := <-flight:
			return result.Err
		case <-ctx.Done():
			return nil
		case <-time.After(time.Second / 2):
			if givesUp() {
				return nil
			}
		}
	}
}

// joinRequest starts a token request for the user, unless a request is already running. The returned channel receives only the request's
// error. The token is stored in cached.
func (m *Manager) joinRequest(
	ctx context.Context, name string, entry store.IntegrationEntry, cached *cachedToken, need tokenNeed,
) <-chan singleflight.Result {
	own, _ := jobs.WithStorageIndexCopy(ctx)
	return m.tokens.requests.DoChan(fmt.Sprintf("%p", cached), func() (any, error) {
		if m.tokens.peekWithoutStaleToken(cached, need).isReusable(need.desiredLifeLeft) { // a request that has just finished has cached a suitable token
			return nil, nil
		}
		limited, cancel := m.jobs.LoginContext(own)
		defer cancel()
		done := make(chan error, 1)
		// Run as a job, so that a shutdown waits for the request.
		if err := m.jobs.Go(func() { done <- m.requestToken(limited, name, entry, cached) }); err != nil {
			return nil, err
		}
		return nil, <-done
	})
}

// requestToken requests a token and caches the result. If a request failed within requestInterval, it returns that error instead.
func (m *Manager) requestToken(ctx context.Context, name string, entry store.IntegrationEntry, cached *cachedToken) error {
	if known := m.tokens.peek(cached); time.Since(known.failedAt) < requestInterval {
		return known.err
	}

	if entry.Client != nil {
		return m.requestClientToken(ctx, name, entry, cached)
	}

	signer, err := m.store.Signer(ctx, entry.Signer)
	if err != nil {
		return err
	}
	if err := store.CheckSignerServes(signer.Signer, name, entry, entry.Username); err != nil { // the signer may have changed since the caller's check
		return usererror.New(usererror.NotPermitted, "signer %q: %v", entry.Signer, err)
	}

	trial := m.newKeyTrial(signer, account.KeyCurrent, account.KeyNext)
	m.tokens.installWaitHooks(&trial.client, cached)
	token, err := trial.tokenFor(ctx, m.cache, entry)
	// If the signer was failing and now works, the cached failures of its users are outdated. If it was healthy, each of those failures is
	// specific to its user and stays cached.
	if trial.issued && signer.ToAccount().State() != account.SignerOK {
		m.tokens.dropFailures(signer.Signer.ID)
	}
	m.tokens.noteResult(cached, token, err)

	// The domain's answers also show the signer's health.
	m.store.DetectAuditGapFromSigner(ctx, entry.Signer, signer.ToAccount(), trial.results)
	decide := func(s account.Signer) (account.Signer, bool) { return s.AfterRequests(trial.results, clock.Now()) }
	if _, changed := decide(signer.ToAccount()); changed {
		// Only log a storage error, because it does not affect the token.
		if err := m.saveTrial(ctx, entry.Signer, trial, decide); err != nil && !errors.Is(err, ErrSignerChanged) {
			m.vault.Logger().Error("failed to store signer health", "signer", entry.Signer, "error", err)
		}
	}
	return err
}

// ForgetToken removes a token from the cache after the pod has refused it.
func (m *Manager) ForgetToken(entry store.IntegrationEntry, refused oracle.UserToken) {
	m.tokens.updateCachedToken(m.cachedFor(entry), func(k *cachedToken) {
		if k.token.Token.Equal(refused.Token) {
			k.token = oracle.UserToken{}
		}
	})
}

// installWaitHooks makes client note in cached what its request is waiting for, so that readers can decide whether to wait too.
func (t *userTokens) installWaitHooks(client *pacedClient, cached *cachedToken) {
	client.onDelay = func(until time.Time, err error) {
		t.updateCachedToken(cached, func(k *cachedToken) {
			k.limiterWaitEndsAt = until
			k.rateLimitErr = err
		})
	}

	// All attempts of the client together get answerWait. Only the time between sending a request and getting its answer counts.
	left := answerWait
	client.onSend = func() (onAnswer func()) {
		deadline := clock.Monotonic().Add(left)
		t.updateCachedToken(cached, func(k *cachedToken) { k.domainAnswerDeadline = deadline })
		return func() {
			left = time.Until(deadline)
			t.updateCachedToken(cached, func(k *cachedToken) { k.domainAnswerDeadline = time.Time{} })
		}
	}
}

// saveTrial stores the outcome of trying a signer's keys, if this node may write to storage. The decide callback returns the updated
// signer.
func (m *Manager) saveTrial(ctx context.Context, name string, trial *multiKeyTokenTrial, decide func(account.Signer) (account.Signer, bool)) error {
	tried := trial.signer.Signer
	if !m.vault.WriteSafeReplicationState() {
		return nil
	}

	saveCtx, cancel := jobs.SaveContext(ctx)
	defer cancel()
	_, err := m.changeSigner(saveCtx, name, func(s store.SignerEntry) (store.SignerEntry, error) {
		next, changed := decide(s.ToAccount())
		sameSigner := s.Signer.ID == tried.ID && s.Signer.Revision == tried.Revision
		if !sameSigner || !changed {
			return s, ErrSignerChanged
		}

		// Trials run concurrently, and may end in any order. If a trial with a later request has already been stored, this trial may
		// still promote a key. If it promotes none, it must not overwrite the health that the later trial has stored.
		isLatest := m.tokens.claimHighestSequence(tried.ID, trial.lastRequestSequence)
		keyAtStart, _ := trial.signer.Key(account.KeyCurrent)
		storedKey, _ := s.Key(account.KeyCurrent)
		nextKey, _ := next.Key(account.KeyCurrent)
		promotes := nextKey.Alias != storedKey.Alias
		promotedMeanwhile := storedKey.Alias != keyAtStart.Alias
		switch {
		case promotes:
			m.vault.Logger().Info("identity domain trusts the next signing key", "signer", name, "alias", nextKey.Alias)
		case !isLatest || promotedMeanwhile:
			next.Health = s.Signer.Health
		}

		if next.Health.State != s.Signer.Health.State {
			m.vault.Logger().Info("signer changed state", "signer", name, "from", string(s.Signer.Health.State), "to", string(next.Health.State))
		}
		return s.WithState(next), nil
	})
	return err
}

// SignerTokenTTL returns the token_ttl of an integration's signer.
func (m *Manager) SignerTokenTTL(entry store.IntegrationEntry) time.Duration {
	signer, _ := m.cache.Signer(entry.Signer)
	return signer.Signer.TokenTTL
}

// CachedToken returns the cached token of an integration's user, or a zero token.
func (m *Manager) CachedToken(entry store.IntegrationEntry) oracle.UserToken {
	return m.tokens.peek(m.cachedFor(entry)).token
}

// LastRequest returns the refusal and its time if the identity domain refused the user's last token request. Otherwise it returns a zero
// refusal and the time at which the cached token was received, which is zero if there was none.
func (m *Manager) LastRequest(entry store.IntegrationEntry) (refusal NoTokenError, at time.Time) {
	known := m.tokens.peek(m.cachedFor(entry))
	if errors.As(known.err, &refusal) && refusal.Refusal != oracle.NotRefused {
		return refusal, known.failedAt
	}
	return NoTokenError{}, known.receivedAt
}
