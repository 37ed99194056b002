package rotation

import (
	"context"
	"errors"
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// TokenGiver asks identity domains for tokens of their users, and pods with them.
type TokenGiver interface {
	UserToken(ctx context.Context, request oracle.TokenRequest) (oracle.UserToken, oracle.Refusal, oracle.Answer)
}

// patience is how long a reader waits for a new token while the cached one is still valid.
const patience = 3 * time.Second

// noTokenError is why there is no token to serve.
type noTokenError struct {
	refusal oracle.Refusal
	answer  oracle.Answer
}

// DomainGaveNone says whether an error is that of an identity domain that gave no token.
func DomainGaveNone(err error) bool {
	var none noTokenError
	return errors.As(err, &none)
}

func (e noTokenError) Error() string {
	words := account.AnswerWords(e.answer)
	if e.refusal == oracle.NotRefused {
		return "the identity domain could not be queried for a token (" + words + "): try again in " + max(askPause, e.answer.RetryAfter).Round(time.Second).String()
	}
	return fmt.Sprintf("the identity domain issued no token (%s)", words)
}

// UserToken returns a token of an integration's user that is valid for atLeast, from the cache or the domain. All readers of a user
// share one request, which outlives them. If it fails, the cached token is served until it expires.
func (e *Engine) UserToken(ctx context.Context, name string, entry IntegrationEntry, atLeast time.Duration) (oracle.UserToken, error) {
	for {
		signer, err := e.permittedSigner(ctx, name, entry)
		if err != nil {
			return oracle.UserToken{}, err
		}
		owner := ownerOf(signer, entry)
		kept := e.tokens.of(owner)
		if known := e.tokens.peek(kept); known.serves(atLeast) {
			return known.token, nil
		}
		if _, trusted := signer.key(account.KeyCurrent); !trusted && !signer.Signer.Health.NeedsUser {
			return oracle.UserToken{}, usererror.New(usererror.SignerUntrusted, "the identity domain does not trust signer %q yet: read signers/%s for the next step", entry.Signer, entry.Signer)
		}
		token, err := e.tokens.await(ctx, kept, e.ask(ctx, name, entry, kept, atLeast))
		if err != nil {
			return oracle.UserToken{}, err
		}
		// The signer may have been written during the wait.
		if signer, err = e.permittedSigner(ctx, name, entry); err == nil && ownerOf(signer, entry) == owner {
			return token, nil
		}
	}
}

// permittedSigner returns an integration's signer, or an error if it may not serve the integration.
func (c *Cache) permittedSigner(ctx context.Context, name string, entry IntegrationEntry) (SignerEntry, error) {
	if err := c.Load(ctx); err != nil {
		return SignerEntry{}, err
	}
	signer, found := c.Signer(entry.Signer)
	if !found {
		return signer, usererror.New(usererror.NoSigner, "integration %q has no access by tokens: add a signer first", name)
	}
	if err := c.signerPermits(signer, name, entry); err != nil {
		return signer, usererror.New(usererror.NotPermitted, "signer %q: %v", entry.Signer, err)
	}
	return signer, nil
}

// await waits for a request and returns the token that is valid then. It gives up shortly before the deadline, so that the error
// still reaches the reader.
func (t *userTokens) await(ctx context.Context, kept *keptToken, flight *tokenFlight) (oracle.UserToken, error) {
	const replyTime = 100 * time.Millisecond
	limit := checkLimit + settleTime
	if known := t.peek(kept); known.token.Left(time.Now()) > patience {
		if time.Until(known.delayedUntil) > patience {
			return known.token, nil
		}
		limit = patience
	}
	if deadline, bounded := ctx.Deadline(); bounded {
		limit = min(limit, time.Until(deadline)-replyTime)
	}
	var err error
	select {
	case <-flight.done:
		err = flight.err
	case <-time.After(limit):
	case <-ctx.Done():
	}
	switch known := t.peek(kept); {
	case known.lives():
		return known.token, nil
	case err != nil:
	case time.Since(known.delayedUntil) < answerTime:
		err = known.delayErr
	default:
		err = noTokenError{answer: oracle.Answer{Outcome: oracle.Timeout, Delivery: oracle.Unanswered, Detail: "the identity domain did not answer in time"}}
	}
	return oracle.UserToken{}, err
}

// ask returns the user's request in progress, and starts one if there is none.
func (e *Engine) ask(ctx context.Context, name string, entry IntegrationEntry, kept *keptToken, atLeast time.Duration) *tokenFlight {
	flight, isNew := e.tokens.join(kept)
	if !isNew {
		return flight
	}
	if !e.life.begin() {
		e.tokens.end(kept, errEnding)
		return flight
	}
	own, _ := withOwnIndex(ctx)
	go func() {
		defer e.life.jobs.Done()
		limited, cancel := e.LoginContext(own)
		defer cancel()
		if e.tokens.peek(kept).serves(atLeast) { // cached since the reader looked
			e.tokens.end(kept, nil)
			return
		}
		e.tokens.end(kept, e.askToken(limited, name, entry, kept))
	}()
	return flight
}

// askToken requests a token and caches the result, unless a recent failure is cached.
func (e *Engine) askToken(ctx context.Context, name string, entry IntegrationEntry, kept *keptToken) error {
	if known := e.tokens.peek(kept); time.Since(known.failed) < askPause {
		return known.err
	}
	signer, err := e.loadSigner(ctx, entry.Signer)
	if err != nil {
		return err
	}
	if err := e.signerPermits(signer, name, entry); err != nil { // written since the reader looked
		return usererror.New(usererror.NotPermitted, "signer %q: %v", entry.Signer, err)
	}
	trial := newKeyTrial(e, signer, account.KeyCurrent, account.KeyNext)
	trial.client.onDelay = func(until time.Time, err error) {
		e.tokens.set(kept, func(k *keptToken) { k.delayedUntil, k.delayErr = until, err })
	}
	token, err := trial.tokenFor(ctx, entry.Username, func() []string { return trial.candidates(e.Cache, entry.Signer) })
	e.tokens.set(kept, func(k *keptToken) {
		if err == nil {
			k.token, k.got, k.failed, k.err = token, time.Now(), time.Time{}, nil
		} else if DomainGaveNone(err) {
			k.failed, k.err = time.Now(), err
		}
	})
	decide := func(s account.Signer) (account.Signer, bool) { return s.AfterRequests(trial.results, clock.Now()) }
	if _, changed := decide(signer.Decided()); changed {
		// The token is valid whether or not this can be stored.
		if err := e.noteSigner(ctx, entry.Signer, trial, decide); err != nil && !errors.Is(err, errSignerChanged) {
			e.complain("the health of a signer could not be stored", "signer", entry.Signer, "error", err)
		}
	}
	return err
}

// forgetToken makes the next reader get a new token: the pod refused this one.
func (e *Engine) forgetToken(entry IntegrationEntry, refused oracle.UserToken) {
	signer, found := e.Signer(entry.Signer)
	if !found {
		return
	}
	kept := e.tokens.of(ownerOf(signer, entry))
	e.tokens.set(kept, func(k *keptToken) {
		if k.token.Token.Equal(refused.Token) {
			k.token = oracle.UserToken{}
		}
	})
}

// noteSigner stores what decide concludes from a trial, on the node that may write. If the trial got a token, the cached failures of
// the signer's users are dropped.
func (e *Engine) noteSigner(ctx context.Context, name string, trial *keyTrial, decide func(account.Signer) (account.Signer, bool)) error {
	asked := trial.signer.Signer
	if trial.issued {
		e.tokens.dropFailures(asked.ID)
	}
	if !e.vault.WriteSafeReplicationState() {
		return nil
	}
	late, cancel := context.WithTimeout(context.WithoutCancel(ctx), settleTime)
	defer cancel()
	_, err := e.changeSigner(late, name, func(s SignerEntry) (SignerEntry, error) {
		next, changed := decide(s.Decided())
		if s.Signer.ID != asked.ID || s.Signer.Revision != asked.Revision || !changed {
			return s, errSignerChanged
		}
		latest := e.tokens.claimLatest(asked.ID, trial.sequence)
		before, _ := s.key(account.KeyCurrent)
		if current, _ := next.Key(account.KeyCurrent); current.Alias != before.Alias {
			e.vault.Logger().Info("the identity domain trusts the next key of a signer", "signer", name, "alias", current.Alias)
		} else if !latest { // a slow answer must not overwrite a newer one
			next.Health = s.Signer.Health
		}
		if next.Health.State != s.Signer.Health.State {
			e.vault.Logger().Info("signer changed state", "signer", name, "from", string(s.Signer.Health.State), "to", string(next.Health.State))
		}
		return s.with(next), nil
	})
	return err
}

// TokenLife is how long a token of an integration's signer lives.
func (e *Engine) TokenLife(entry IntegrationEntry) time.Duration {
	signer, _ := e.Signer(entry.Signer)
	return signer.Signer.TokenTTL
}

// NamesWithToken lists the integrations that have access by tokens.
func (c *Cache) NamesWithToken() []string {
	return c.namesWith(func(e IntegrationEntry) bool { return e.Signer != "" })
}
