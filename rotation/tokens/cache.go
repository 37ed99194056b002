package tokens

import (
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

const (
	// askPause is how long a new token or a failure answers all readers of a user, whatever lifetime they ask for.
	askPause = 15 * time.Second
	// earlyPart is the inverse of the share of its lifetime at which a token is replaced, so that readers miss short outages.
	earlyPart = 3
	// maxUserTokens bounds each map of the cache: more than a mount has integrations.
	maxUserTokens = 100_000
	// crossCheckPause is the least time between two cross-checks of a signer, in which a refusal is compared with other users.
	crossCheckPause = time.Minute
)

// userTokens holds the tokens of integration users and the state of their requests, in memory only. Its zero value is ready.
type userTokens struct {
	mu           sync.Mutex
	byUser       map[tokenOwner]*cachedToken
	pacers       map[string]*pacer     // by the domain's URL
	crossChecked map[string]*time.Time // by signer ID
	results      map[signerUser]*userResult
	stored       map[string]*int64 // by signer ID: the sequence number behind its stored health
	sequence     atomic.Int64      // numbers requests in the order in which they begin
}

// tokenOwner identifies a cached token. A token of another revision of the signer is not served.
type tokenOwner struct {
	signer   string // its ID
	revision int64
	user     string
}

func ownerOf(signer store.SignerEntry, entry store.IntegrationEntry) tokenOwner {
	return tokenOwner{signer.Signer.ID, signer.Signer.Revision, string(entry.Account())}
}

type signerUser struct{ signerID, username string }

// userResult is when the domain issued or refused the last token of a user. At most one of the times is set.
type userResult struct{ issued, refused time.Time }

type cachedToken struct {
	token  oracle.UserToken
	got    time.Time
	failed time.Time
	err    error        // of the request that ended at failed
	flight *tokenFlight // nil if none is in progress

	delayedUntil time.Time // when the pace lets flight go on
	delayErr     error     // for readers who cannot wait so long
}

// tokenFlight is a request in progress, which all readers of a user share.
type tokenFlight struct {
	done chan struct{}
	err  error // valid once done is closed
}

func (k cachedToken) lives() bool { return k.token.Left(time.Now()) > 0 }

// serves reports whether the token lives long enough, or lives at all while no better one can be had.
func (k cachedToken) serves(atLeast time.Duration) bool {
	left := k.token.Left(time.Now())
	enough := left >= atLeast && left > k.token.Expires.Sub(k.got)/earlyPart
	return left > 0 && (enough || time.Since(k.failed) < askPause || time.Since(k.got) < askPause)
}

// slotOf returns the value of a key, and adds a zero value if there is none. A full map starts empty again.
func slotOf[K comparable, V any](m *map[K]*V, key K) *V {
	value, found := (*m)[key]
	if !found {
		if *m == nil || len(*m) >= maxUserTokens {
			*m = map[K]*V{}
		}
		value = new(V)
		(*m)[key] = value
	}
	return value
}

func (t *userTokens) of(owner tokenOwner) *cachedToken {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slotOf(&t.byUser, owner)
}

// peek returns a copy of a cache entry.
func (t *userTokens) peek(kept *cachedToken) cachedToken {
	t.mu.Lock()
	defer t.mu.Unlock()
	return *kept
}

func (t *userTokens) set(kept *cachedToken, change func(*cachedToken)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	change(kept)
}

// join returns the request in progress, or a new one that the caller must carry out and end.
func (t *userTokens) join(kept *cachedToken) (flight *tokenFlight, isNew bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if kept.flight == nil {
		kept.flight, isNew = &tokenFlight{done: make(chan struct{})}, true
	}
	return kept.flight, isNew
}

// end releases the readers who wait for the request in progress.
func (t *userTokens) end(kept *cachedToken, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	kept.flight.err = err
	close(kept.flight.done)
	kept.flight = nil
}

// dropFailures forgets the cached failures of a signer's users.
func (t *userTokens) dropFailures(signerID string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for owner, kept := range t.byUser {
		if owner.signer == signerID {
			kept.failed, kept.err = time.Time{}, nil
		}
	}
}

// pacerOf returns the pacer that all signers of a domain share.
func (t *userTokens) pacerOf(domainURL string) *pacer {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slotOf(&t.pacers, strings.TrimSuffix(strings.ToLower(domainURL), ":443"))
}

// claimCrossCheck reports whether a cross-check of a signer is due, and if so notes that the caller makes it.
func (t *userTokens) claimCrossCheck(signerID string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	last := slotOf(&t.crossChecked, signerID)
	if time.Since(*last) < crossCheckPause {
		return false
	}
	*last = time.Now()
	return true
}

// claimLatest reports whether no later request has decided a signer's health, and if so notes that this one does.
func (t *userTokens) claimLatest(signerID string, sequence int64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	latest := slotOf(&t.stored, signerID)
	*latest = max(*latest, sequence)
	return *latest == sequence
}

// lastResult returns what this process has seen of a user, if anything.
func (t *userTokens) lastResult(user signerUser) (userResult, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if result, found := t.results[user]; found {
		return *result, true
	}
	return userResult{}, false
}

func (t *userTokens) setResult(user signerUser, result userResult) {
	t.mu.Lock()
	defer t.mu.Unlock()
	*slotOf(&t.results, user) = result
}
