package tokens

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// maxTrialUsers limits the number of users for whom a multiKeyTokenTrial requests tokens. The next trial starts with the untried users.
const maxTrialUsers = 10

// A multiKeyTokenTrial tries a signer's keys until the identity domain issues a token. After a refusal it can try other users, to learn whether the
// user or the key is at fault.
type multiKeyTokenTrial struct {
	signer  store.SignerEntry
	cache   *userTokens
	client  pacedClient
	request func(context.Context, store.SignerEntry, store.SigningKey, string) tokenRequest

	keysToTry           []store.SigningKey                       // the keys that are still worth trying, in order
	results             map[string]account.KeyTokenRequestResult // the last answer for each key, by alias
	triedUsers          []string                                 // the users tried so far
	ledgersByUsername   map[string]lockout.Ledger                // by user name; only for the users to try that have an integration
	issued              bool
	lastRequestSequence int64 // the requestSequence of this trial's last request
}

// tryUser requests a user's token with each key in turn until one works. If the domain refuses all keys, it returns the first
// refusal.
func (t *multiKeyTokenTrial) tryUser(ctx context.Context, username string) (oracle.UserToken, error) {
	t.triedUsers = append(t.triedUsers, username)
	user := signerUser{t.signer.Signer.ID, username}

	var firstRefusal error
	keys := slices.Clone(t.keysToTry) // the loop removes keys from t.keysToTry
	for i, key := range keys {
		t.lastRequestSequence = t.cache.requestSequence.Add(1)
		token, err := t.client.token(ctx, t.request(ctx, t.signer, key, username))
		if err == nil {
			t.issued = true
			t.results[key.Alias] = account.KeyTokenRequestResult{Username: username, Answer: oracle.Answer{Outcome: oracle.OK}}
			t.cache.setResult(user, lastRequestResult{issuedAt: clock.Now()})
			return token, nil
		}

		var failure NoTokenError
		if !errors.As(err, &failure) { // the error says nothing about the key or the domain
			return token, err
		}
		t.results[key.Alias] = account.KeyTokenRequestResult{Username: username, Refusal: failure.Refusal, Answer: failure.Answer}

		switch {
		case failure.Refusal == oracle.NotRefused: // no refusal but an outage, which would affect the remaining keys too
			for _, untried := range keys[i+1:] {
				t.results[untried.Alias] = t.results[key.Alias]
			}
			return token, err
		case failure.Refusal.MayConcernUser(): // the key may still work for another user
			t.cache.setResult(user, lastRequestResult{refusedAt: clock.Now()})
		default: // the key would be refused for every user
			t.keysToTry = slices.DeleteFunc(t.keysToTry, func(k store.SigningKey) bool { return k.Alias == key.Alias })
		}
		firstRefusal = cmp.Or(firstRefusal, err)
	}

	return oracle.UserToken{}, cmp.Or(firstRefusal, ErrSignerChanged) // firstRefusal is nil only if there was no key to try
}

// tryUsers tries each user in turn until the domain issues a token or no key is left to try. It stops at any error other than a refusal,
// such as an outage. It then drops the refusals that a user may have caused, so that they do not count against a key.
func (t *multiKeyTokenTrial) tryUsers(ctx context.Context, usernames []string) error {
	for _, username := range usernames {
		if t.issued || len(t.keysToTry) == 0 || len(t.triedUsers) == maxTrialUsers {
			break
		}
		if slices.Contains(t.triedUsers, username) {
			continue
		}
		if _, err := t.tryUser(ctx, username); err != nil && !isTokenRefusal(err) {
			t.dropUserRefusals()
			return err
		}
	}

	return nil
}

// dropUserRefusals removes from t.results the refusals that may have been caused by the user instead of the key.
func (t *multiKeyTokenTrial) dropUserRefusals() {
	maps.DeleteFunc(t.results, func(_ string, result account.KeyTokenRequestResult) bool { return result.Refusal.MayConcernUser() })
}

// tokenFor requests a token for a user. After a refusal it may try other users, to learn whether the user or the key is at fault.
// Refusals that may be specific to the user are removed from t.results, so that they do not count against a key.
func (t *multiKeyTokenTrial) tokenFor(ctx context.Context, mount *store.Cache, entry store.IntegrationEntry) (oracle.UserToken, error) {
	token, err := t.tryUser(ctx, entry.Username)
	if !isTokenRefusal(err) || len(t.keysToTry) == 0 || !t.cache.claimRetryAsOtherUsers(t.signer.Signer.ID) {
		t.dropUserRefusals()
		return token, err
	}

	users := t.usersToTry(mount, entry.Signer)
	_ = t.tryUsers(ctx, users) // only fills t.results; the caller gets the original refusal either way
	if len(t.triedUsers) == 1 && (len(users) == 0 || t.signer.Signer.Health.WorkedRecently(clock.Now())) {
		t.dropUserRefusals()
	}
	t.attributeRefusalsToLockout(true)
	return token, err
}

// attributeRefusalsToLockout marks the refusals that a locked user explains, so that they do not count against a key that has worked
// before. It marks them if a directory shows every tried user as locked or inactive. If guess is set and only one user was tried, it also
// marks an invalid_grant, unless a directory shows that the user is not locked.
func (t *multiKeyTokenTrial) attributeRefusalsToLockout(guess bool) {
	if t.signer.Signer.Health.LastSuccess.IsZero() {
		return
	}

	allLocked := !slices.ContainsFunc(t.triedUsers, func(user string) bool { return !t.ledgersByUsername[user].ShowsLockedOrInactive() })
	for alias, result := range t.results {
		shown, _ := t.ledgersByUsername[result.Username].FreshStatus()
		mayBeLocked := len(t.triedUsers) == 1 && result.Refusal == oracle.AssertionRefused && shown.Locked != oracle.No
		result.RefusalCausedByUser = result.Refusal.MayConcernUser() && (allLocked || (guess && mayBeLocked))
		t.results[alias] = result
	}
}

func isTokenRefusal(err error) bool {
	var none NoTokenError
	return errors.As(err, &none) && none.Refusal != oracle.NotRefused
}

// usersToTry returns the users with which the signer's keys can be tested. Users who recently got a token come first, and users
// who were recently refused come last. Wildcard patterns in AllowedUsernames are skipped, and so are watched users.
func (t *multiKeyTokenTrial) usersToTry(mount *store.Cache, signerName string) []string {
	var users []string
	last := map[string]lastRequestResult{}
	add := func(username string, stored *account.Record) {
		if _, listed := last[username]; listed {
			return
		}
		users = append(users, username)
		last[username] = t.lastResult(username, stored)
	}

	// List the users of the signer's own integrations first, and then the users of other integrations that the signer may serve.
	others := mount.NamesWith(func(e store.IntegrationEntry) bool { return e.Signer != signerName && !e.Watched() })
	for _, name := range append(mount.IntegrationsUsingSigner(signerName), others...) {
		cached, found := mount.Integration(name)
		if !found || store.CheckSignerServes(t.signer.Signer, name, cached.Entry, cached.Entry.Username) != nil {
			continue
		}
		if cached.Entry.Signer != signerName {
			cached.TokenRecord = nil // the record is not about tokens from this signer
		}
		add(cached.Entry.Username, cached.TokenRecord)
		t.ledgersByUsername[cached.Entry.Username] = mount.LedgerOf(cached.Entry.Account())
	}

	isWatched := func(username string) bool {
		return len(mount.NamesWith(func(e store.IntegrationEntry) bool { return e.Watched() && store.HasUser(e, username) })) > 0
	}
	for _, pattern := range t.signer.Signer.AllowedUsernames {
		if !strings.Contains(pattern, "*") && !isWatched(pattern) {
			add(pattern, nil)
		}
	}

	slices.SortStableFunc(users, func(a, b string) int {
		earlierRefusal := last[a].refusedAt.Compare(last[b].refusedAt)
		laterToken := last[b].issuedAt.Compare(last[a].issuedAt)
		return cmp.Or(earlierRefusal, laterToken)
	})
	return users
}

// lastResult returns how the last token request for a user ended. If this process has made none, the result comes from the
// stored record of the user's token checks, which may be nil.
func (t *multiKeyTokenTrial) lastResult(username string, stored *account.Record) lastRequestResult {
	result, found := t.cache.lastResult(signerUser{t.signer.Signer.ID, username})
	switch {
	case found || stored == nil:
	case stored.FailureReason == account.ReasonTokenDenied:
		result.refusedAt = stored.LastCheck
	default:
		result.issuedAt = stored.LastSuccess
	}
	return result
}

func (m *Manager) signerEndpoint(s store.SignerEntry) oracle.Endpoint {
	return oracle.Endpoint{
		ServerURL:    s.Signer.URL,
		CACert:       s.CACert,
		AllowedHosts: m.cache.Config().AllowedHosts,
		Timeout:      s.Timeout,
	}
}

func (m *Manager) tokenRequest(ctx context.Context, s store.SignerEntry, key store.SigningKey, username string) tokenRequest {
	request := oracle.TokenRequest{
		Endpoint: m.signerEndpoint(s),
		ClientID: s.Signer.ClientID,
		Scope:    s.Signer.Scope,
		Audience: s.Signer.Audience,
		Key:      oracle.SigningKey{Alias: key.Alias, Private: key.Private.Value},
		Username: username,
		Life:     s.Signer.TokenTTL,
	}
	return func() (oracle.UserToken, oracle.TokenRefusal, oracle.Answer) { return m.oracle.UserToken(ctx, request) }
}

// VerifyAndPromoteFirstKey requests a token for the integration's user, to confirm that the identity domain trusts a new signer's key. A
// signer that allows only wildcard user names needs this, because it knows no real user until an integration supplies a name.
func (m *Manager) VerifyAndPromoteFirstKey(ctx context.Context, entry store.IntegrationEntry) error {
	signer, _ := m.cache.Signer(entry.Signer)
	// A user that the signer may not serve is no error here, because TokenForCheck reports that later.
	permitted := signer.Signer.CheckUserAllowed(entry.Username, entry.ServerURL) == nil
	if _, trusted := signer.Key(account.KeyCurrent); trusted || !permitted {
		return nil
	}
	_, err := m.testAndPromoteKeyAs(ctx, entry.Signer, entry.Username, false)
	return err
}

// newKeyTrial returns a trial of the keys in the given phases.
func (m *Manager) newKeyTrial(signer store.SignerEntry, phases ...account.KeyPhase) *multiKeyTokenTrial {
	t := &multiKeyTokenTrial{
		signer:              signer,
		cache:               &m.tokens,
		request:             m.tokenRequest,
		results:             map[string]account.KeyTokenRequestResult{},
		ledgersByUsername:   map[string]lockout.Ledger{},
		lastRequestSequence: m.tokens.requestSequence.Add(1),
		client:              pacedClient{pacer: m.tokens.pacerOf(signer.Signer.URL), maxAttemptsPerToken: tokenAttempts},
	}
	if signer.Signer.Health.State == account.SignerUnreachable { // the domain is known to be down, so quick retries would not help
		t.client.maxAttemptsPerToken = 1
	}

	for _, phase := range phases {
		if key, found := signer.Key(phase); found {
			t.keysToTry = append(t.keysToTry, key)
		}
	}
	return t
}
