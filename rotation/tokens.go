package rotation

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// TokenGiver asks identity domains for tokens of their users, and pods with them.
type TokenGiver interface {
	UserToken(ctx context.Context, request oracle.TokenRequest) (oracle.UserToken, oracle.Refusal, oracle.Answer)
}

const (
	// askPause is how long nobody asks a domain again, however many read: one that gave no token, or one whose tokens live
	// shorter than a reader wants.
	askPause = 15 * time.Second
	// patience is how long a reader waits for another token while one is there that lives.
	patience = 3 * time.Second
	// earlyPart of its life is left of a token when another one is got, so that no reader notices a short outage.
	earlyPart = 3
	// maxUserTokens bounds the tokens kept: more than a mount has integrations.
	maxUserTokens = 100_000
)

// userTokens keeps the tokens of integration users, in memory only. Its zero value is ready.
type userTokens struct {
	mu     sync.Mutex
	byUser map[tokenOwner]*keptToken
}

// tokenOwner is whose a token is, and what it was got by: what depends on another revision of the signer is another token.
type tokenOwner struct {
	signer   string // its ID
	revision int64
	user     string
}

type keptToken struct {
	token  oracle.UserToken
	got    time.Time // when the domain gave it
	failed time.Time // when the domain last gave none
	why    error
	asking *asking // nil: nobody asks the domain
}

// asking is one request for a token, which all who want it wait for.
type asking struct {
	done chan struct{}
	err  error // once done
}

func (t *userTokens) of(owner tokenOwner) *keptToken {
	t.mu.Lock()
	defer t.mu.Unlock()
	kept, found := t.byUser[owner]
	if !found {
		if t.byUser == nil || len(t.byUser) >= maxUserTokens {
			t.byUser = map[tokenOwner]*keptToken{}
		}
		kept = &keptToken{}
		t.byUser[owner] = kept
	}
	return kept
}

// peek gives what is known now.
func (t *userTokens) peek(kept *keptToken) keptToken {
	t.mu.Lock()
	defer t.mu.Unlock()
	return *kept
}

// join gives the request that is under way, or a new one, which the caller has to make.
func (t *userTokens) join(kept *keptToken) (a *asking, makes bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if kept.asking == nil {
		kept.asking, makes = &asking{done: make(chan struct{})}, true
	}
	return kept.asking, makes
}

// end lets those go on who waited.
func (t *userTokens) end(kept *keptToken, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	kept.asking.err = err
	close(kept.asking.done)
	kept.asking = nil
}

func (t *userTokens) set(kept *keptToken, change func(*keptToken)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	change(kept)
}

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
		return "the identity domain could not be queried for a token: " + words
	}
	return fmt.Sprintf("the identity domain issued no token (%s)", words)
}

// UserToken gives an access token of an integration's user that lives for at least so long: the one that is kept, or a new one.
// One request asks the domain for all who read, and goes on when they hang up. While it gives none, the kept one is served for as
// long as it lives: better than none.
func (e *Engine) UserToken(ctx context.Context, name string, entry IntegrationEntry, atLeast time.Duration) (oracle.UserToken, error) {
	if err := e.Load(ctx); err != nil {
		return oracle.UserToken{}, err
	}
	signer, found := e.Signer(entry.Signer)
	if !found {
		return oracle.UserToken{}, usererror.BadRequest("integration %q has no access by tokens: add a signer first", name)
	}
	kept := e.tokens.of(tokenOwner{signer.Signer.ID, signer.Signer.Revision, string(entry.Account())})
	known := e.tokens.peek(kept)
	if err := e.signerPermits(signer, name, entry); err != nil {
		return oracle.UserToken{}, usererror.BadRequest("signer %q: %v", entry.Signer, err)
	}
	if known.serves(atLeast) {
		return known.token, nil
	}
	if _, trusted := signer.key(account.KeyCurrent); !trusted {
		return oracle.UserToken{}, usererror.BadRequest("the identity domain does not trust signer %q yet: read signers/%s for the next step", entry.Signer, entry.Signer)
	}
	waits := ctx
	if known.lives() {
		patient, cancel := context.WithTimeout(ctx, patience)
		defer cancel()
		waits = patient
	}
	return e.awaitToken(waits, kept, e.ask(ctx, entry, kept, atLeast))
}

// awaitToken waits for a request, and takes the token that lives by then.
func (e *Engine) awaitToken(ctx context.Context, kept *keptToken, asked *asking) (oracle.UserToken, error) {
	err := error(noTokenError{answer: oracle.Answer{Outcome: oracle.Timeout, Delivery: oracle.Unanswered, Detail: "the identity domain did not answer in time"}})
	select {
	case <-asked.done:
		err = asked.err
	case <-ctx.Done():
	}
	if known := e.tokens.peek(kept); known.lives() {
		return known.token, nil
	}
	return oracle.UserToken{}, err
}

func (k keptToken) lives() bool { return time.Until(k.token.Expires) > 0 }

// serves says whether a token lives long enough, or lives at all and another one cannot be had now.
func (k keptToken) serves(atLeast time.Duration) bool {
	left := time.Until(k.token.Expires)
	enough := left >= atLeast && left > k.token.Expires.Sub(k.got)/earlyPart
	return left > 0 && (enough || time.Since(k.failed) < askPause || time.Since(k.got) < askPause)
}

// ask asks the domain for a token, unless somebody does already.
func (e *Engine) ask(ctx context.Context, entry IntegrationEntry, kept *keptToken, atLeast time.Duration) *asking {
	asked, makes := e.tokens.join(kept)
	if !makes {
		return asked
	}
	if !e.life.begin() {
		e.tokens.end(kept, errEnding)
		return asked
	}
	own, _ := withOwnIndex(ctx)
	go func() {
		defer e.life.jobs.Done()
		limited, cancel := e.LoginContext(own)
		defer cancel()
		if e.tokens.peek(kept).serves(atLeast) { // got since the reader looked
			e.tokens.end(kept, nil)
			return
		}
		e.tokens.end(kept, e.askToken(limited, entry, kept))
	}()
	return asked
}

// askToken asks the domain, unless it gave none just now.
func (e *Engine) askToken(ctx context.Context, entry IntegrationEntry, kept *keptToken) error {
	if known := e.tokens.peek(kept); known.why != nil && time.Since(known.failed) < askPause {
		return known.why
	}
	signer, err := e.loadSigner(ctx, entry.Signer)
	if err != nil {
		return err
	}
	key, trusted := signer.key(account.KeyCurrent)
	if !trusted {
		return errSignerChanged
	}
	if err := signer.Signer.Permits(entry.Username, entry.ServerURL); err != nil { // written since the reader looked
		return usererror.BadRequest("signer %q: %v", entry.Signer, err)
	}
	token, refusal, answer := e.oracle.UserToken(ctx, e.tokenRequest(signer, key, entry.Username))
	if answer.Outcome == oracle.Rows {
		e.tokens.set(kept, func(k *keptToken) { k.token, k.got, k.failed, k.why = token, time.Now(), time.Time{}, nil })
	} else {
		err = noTokenError{refusal, answer}
		e.tokens.set(kept, func(k *keptToken) { k.failed, k.why = time.Now(), err })
	}
	e.noteSigner(ctx, entry.Signer, signer, refusal, answer)
	return err
}

// forgetToken makes the next reader get a new token: the pod refused this one.
func (e *Engine) forgetToken(entry IntegrationEntry, refused oracle.UserToken) {
	signer, found := e.Signer(entry.Signer)
	if !found {
		return
	}
	kept := e.tokens.of(tokenOwner{signer.Signer.ID, signer.Signer.Revision, string(entry.Account())})
	e.tokens.set(kept, func(k *keptToken) {
		if k.token.Token.Equal(refused.Token) {
			k.token = oracle.UserToken{}
		}
	})
}

// noteSigner remembers how the domain answered, on the node that may write. The token itself is good whether or not that can be
// stored.
func (e *Engine) noteSigner(ctx context.Context, name string, asked SignerEntry, refusal oracle.Refusal, answer oracle.Answer) {
	now := time.Now().UTC()
	if _, worth := asked.Signer.Health.After(refusal, answer, now); !worth || !e.vault.WriteSafeReplicationState() {
		return
	}
	late, cancel := context.WithTimeout(context.WithoutCancel(ctx), settleTime)
	defer cancel()
	_, err := e.changeSigner(late, name, func(s SignerEntry) (SignerEntry, error) {
		next, worth := s.Signer.Health.After(refusal, answer, now)
		if s.Signer.ID != asked.Signer.ID || s.Signer.Revision != asked.Signer.Revision || !worth {
			return s, errSignerChanged
		}
		if next.State != s.Signer.Health.State {
			e.vault.Logger().Info("signer changed state", "signer", name, "from", string(s.Signer.Health.State), "to", string(next.State))
		}
		s.Signer.Health = next
		return s, nil
	})
	if err != nil && !errors.Is(err, errSignerChanged) {
		e.complain("the health of a signer could not be stored", "signer", name, "error", err)
	}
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
