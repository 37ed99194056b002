package tokens

import (
	"context"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// A tokenSource describes where an integration's tokens come from, which is its signer or its own client secret.
type tokenSource struct {
	cacheKey  tokenCacheKey
	domainURL string

	signerLacksClientOrScope bool // the signer lacks its client ID or scope
	signerUntrusted          bool // the signer has no key that the domain is known to trust, so no token is requested
}

// permittedTokenSource returns the source of an integration's tokens. It returns an error if the integration has neither a client secret
// nor a signer that may serve it.
func (m *Manager) permittedTokenSource(ctx context.Context, name string, entry store.IntegrationEntry) (tokenSource, error) {
	if err := m.cache.Load(ctx); err != nil {
		return tokenSource{}, err
	}

	signer, found := m.cache.Signer(entry.Signer)
	if entry.Client != nil {
		return tokenSource{cacheKey: cacheKeyOf(signer, entry), domainURL: entry.Client.DomainURL}, nil
	}
	if !found {
		return tokenSource{}, usererror.New(usererror.NoSigner,
			"integration %q has no access by tokens: add a signer with `vault patch MOUNT/integrations/%[1]s signer=SIGNER`", name)
	}
	if err := store.CheckSignerServes(signer.Signer, name, entry, entry.Username); err != nil {
		return tokenSource{}, usererror.New(usererror.NotPermitted, "signer %q: %v", entry.Signer, err)
	}

	// A key becomes current by passing a test. If the test only lacked a user to request a token for, the untested key may be used.
	_, trusted := signer.Key(account.KeyCurrent)
	return tokenSource{
		cacheKey:                 cacheKeyOf(signer, entry),
		domainURL:                signer.Signer.URL,
		signerLacksClientOrScope: !signer.Signer.Configured(),
		signerUntrusted:          !trusted && !signer.Signer.Health.KeyTrialLacksUser,
	}, nil
}

// cachedFor returns the cache's entry for an integration's token.
func (m *Manager) cachedFor(entry store.IntegrationEntry) *cachedToken {
	signer, _ := m.cache.Signer(entry.Signer)
	return m.tokens.entryFor(cacheKeyOf(signer, entry))
}
