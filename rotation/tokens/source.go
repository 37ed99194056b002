package tokens

import (
	"context"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// A source describes where an integration's tokens come from, which is its signer or its own client secret.
type source struct {
	owner     tokenOwner
	domainURL string

	unconfigured bool // the signer lacks its client ID or scope
	untrusted    bool // a request with the signer's keys is pointless
}

// permittedSource returns the source of an integration's tokens, or an error if it has none that it may use.
func (m *Manager) permittedSource(ctx context.Context, name string, entry store.IntegrationEntry) (source, error) {
	if err := m.cache.Load(ctx); err != nil {
		return source{}, err
	}

	signer, found := m.cache.Signer(entry.Signer)
	if entry.Client != nil {
		return source{owner: ownerOf(signer, entry), domainURL: entry.Client.URL}, nil
	}
	if !found {
		return source{}, usererror.New(usererror.NoSigner,
			"integration %q has no access by tokens: add a signer with `vault patch MOUNT/integrations/%[1]s signer=SIGNER`", name)
	}
	if err := store.SignerServes(signer.Signer, name, entry, entry.Username); err != nil {
		return source{}, usererror.New(usererror.NotPermitted, "signer %q: %v", entry.Signer, err)
	}

	// A key may be untested only because there was no user to test it with.
	_, trusted := signer.Key(account.KeyCurrent)
	return source{
		owner:        ownerOf(signer, entry),
		domainURL:    signer.Signer.URL,
		unconfigured: !signer.Signer.Configured(),
		untrusted:    !trusted && !signer.Signer.Health.NeedsUser,
	}, nil
}

// cachedFor returns the cache's entry for an integration's token.
func (m *Manager) cachedFor(entry store.IntegrationEntry) *cachedToken {
	signer, _ := m.cache.Signer(entry.Signer)
	return m.tokens.entryFor(ownerOf(signer, entry))
}
