package tokens

import (
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

const (
	// requestInterval is how long the result of a token request is reused, even if it failed or a caller wants a longer-lived token.
	requestInterval = 15 * time.Second
	// A token is replaced when 1/refreshDivisor of its lifetime is left, so that readers do not notice short outages.
	refreshDivisor = 3
	// maxUserTokens limits the size of each map in the cache. It is higher than the number of integrations expected in any mount.
	maxUserTokens = 100_000
	// otherUsersRetryInterval limits how often a refused token request of a signer is repeated for other users, to learn whether the user
	// or the key is at fault.
	otherUsersRetryInterval = time.Minute
)

// userTokens holds the tokens of integration users and the state of their requests, in memory only. Its zero value is ready.
type userTokens struct {
	mu                        sync.Mutex
	byUser                    map[tokenCacheKey]*cachedToken
	pacersByDomain            map[string]*pacer     // by the domain's URL
	otherUsersTriedAtBySigner map[string]*time.Time // by signer ID: when a refused request was last repeated for other users
	results                   map[signerUser]*lastRequestResult
	storedSequenceBySigner    map[string]*int64  // by signer ID: the highest requestSequence among the requests whose results were stored
	requestSequence           atomic.Int64       // numbers requests in the order in which they begin
	requests                  singleflight.Group // running token requests, keyed by *cachedToken pointer
}

// tokenCacheKey is the cache key of a token. It includes the signer's revision, so that editing a signer invalidates its tokens.
type tokenCacheKey struct {
	signerOrSecretID string // the signer's ID, or the revision of a client secret
	signerRevision   int64
	accountID        string
}

func cacheKeyOf(signer store.SignerEntry, entry store.IntegrationEntry) tokenCacheKey {
	if entry.Client != nil {
		return tokenCacheKey{signerOrSecretID: entry.Client.Revision, accountID: string(entry.Account())}
	}
	return tokenCacheKey{signer.Signer.ID, signer.Signer.Revision, string(entry.Account())}
}

type signerUser struct{ signerID, username string }

// lastRequestResult holds the time of a user's last token request, in the field that matches the outcome. At most one field is set.
type lastRequestResult struct{ issuedAt, refusedAt time.Time }

type cachedToken struct {
	token                 oracle.UserToken
	receivedAt            time.Time
	failedAt              time.Time
	err                   error // the error of the last failed request
	domainRefusedNewToken bool  // the domain has refused a token request since it issued the cached token

	limiterWaitEndsAt time.Time // when the rate limit lets the running request proceed
	rateLimitErr      error     // returned to callers that cannot wait until limiterWaitEndsAt
	// domainAnswerDeadline is when readers stop waiting for the domain to answer the running request, whose attempts together get answerWait. It
	// is zero unless an attempt is waiting for its answer.
	domainAnswerDeadline time.Time
}

func (k cachedToken) isDomainAnswerOverdue() bool {
	return !k.domainAnswerDeadline.IsZero() && !clock.Monotonic().Before(k.domainAnswerDeadline)
}

func (k cachedToken) valid() bool { return k.token.Left(clock.Monotonic()) > 0 }

// isReusable reports whether the cached token can be returned without requesting a new one. Normally the token must have enough
// lifetime left. Within requestInterval of the last request, any unexpired token will do.
func (k cachedToken) isReusable(atLeast time.Duration) bool {
	left := k.token.Left(clock.Monotonic())
	enough := left >= atLeast && left > k.token.Expires.Sub(k.receivedAt)/refreshDivisor
	justRequested := time.Since(k.failedAt) < requestInterval || time.Since(k.receivedAt) < requestInterval
	return left > 0 && (enough || justRequested)
}

// getOrCreateBounded returns the value for key, adding a zero value if there is none. If the map is full, getOrCreateBounded empties it
// before adding.
func getOrCreateBounded[K comparable, V any](m *map[K]*V, key K) *V {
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

func (t *userTokens) entryFor(key tokenCacheKey) *cachedToken {
	t.mu.Lock()
	defer t.mu.Unlock()
	return getOrCreateBounded(&t.byUser, key)
}

func (t *userTokens) peek(cached *cachedToken) cachedToken {
	t.mu.Lock()
	defer t.mu.Unlock()
	return *cached
}

// peekWithoutStaleToken returns a copy of the cache entry. If need.requiresFreshToken is set, the copy omits a token older than requestInterval.
func (t *userTokens) peekWithoutStaleToken(cached *cachedToken, need tokenNeed) cachedToken {
	known := t.peek(cached)
	if need.requiresFreshToken && time.Since(known.receivedAt) >= requestInterval {
		known.token = oracle.UserToken{}
	}
	return known
}

func (t *userTokens) updateCachedToken(cached *cachedToken, change func(*cachedToken)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	change(cached)
}

// noteResult caches the result of a token request.
func (t *userTokens) noteResult(cached *cachedToken, token oracle.UserToken, err error) {
	t.updateCachedToken(cached, func(k *cachedToken) {
		if err == nil {
			k.token = token
			k.receivedAt = clock.Monotonic()
			k.failedAt = time.Time{}
			k.err = nil
			k.domainRefusedNewToken = false
		} else if IsNoToken(err) {
			k.failedAt = clock.Monotonic()
			k.err = err
			k.domainRefusedNewToken = k.domainRefusedNewToken || isTokenRefusal(err)
		}
	})
}

// dropFailures forgets the cached failures of a signer's users.
func (t *userTokens) dropFailures(signerID string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for key, cached := range t.byUser {
		if key.signerOrSecretID == signerID {
			cached.failedAt = time.Time{}
			cached.err = nil
		}
	}
}

// pacerOf returns the pacer that all signers and client secrets of a domain share.
func (t *userTokens) pacerOf(domainURL string) *pacer {
	t.mu.Lock()
	defer t.mu.Unlock()
	return getOrCreateBounded(&t.pacersByDomain, strings.TrimSuffix(strings.ToLower(domainURL), ":443"))
}

// claimRetryAsOtherUsers reports whether the caller should repeat a refused token request for other users, to learn whether the key is at fault.
// It returns true at most once per otherUsersRetryInterval for each signer.
func (t *userTokens) claimRetryAsOtherUsers(signerID string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	last := getOrCreateBounded(&t.otherUsersTriedAtBySigner, signerID)
	if time.Since(*last) < otherUsersRetryInterval {
		return false
	}
	*last = clock.Monotonic()
	return true
}

// claimHighestSequence records a request's sequence number and reports whether it is the highest so far for the signer.
func (t *userTokens) claimHighestSequence(signerID string, sequence int64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	latest := getOrCreateBounded(&t.storedSequenceBySigner, signerID)
	*latest = max(*latest, sequence)
	return *latest == sequence
}

// lastResult returns the result of this process's last token request for a user.
func (t *userTokens) lastResult(user signerUser) (lastRequestResult, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if result, found := t.results[user]; found {
		return *result, true
	}
	return lastRequestResult{}, false
}

func (t *userTokens) setResult(user signerUser, result lastRequestResult) {
	t.mu.Lock()
	defer t.mu.Unlock()
	*getOrCreateBounded(&t.results, user) = result
}
