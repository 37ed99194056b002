package tokens

import (
	"context"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

var errSecretChanged = usererror.New(usererror.Conflict, "somebody changed the client secret at the same time: try again")

// requestClientToken requests a token with an integration's client secret, and caches the result. If entry is from the cache, which holds
// no secrets, the secret is read from storage.
func (m *Manager) requestClientToken(ctx context.Context, name string, entry store.IntegrationEntry, cached *cachedToken) error {
	if entry.Client.Secret.IsZero() {
		stored, err := m.store.Integration(ctx, name)
		if err != nil {
			return err
		}
		if stored.ClientSecretRevision() != entry.Client.Revision {
			return errSecretChanged
		}
		entry = stored
	}

	domain := m.cache.PodEndpoint(entry) // the integration's ca_cert and timeout also apply to its identity domain
	domain.ServerURL = entry.Client.DomainURL
	login := oracle.Login{Username: entry.Username, Password: entry.Client.Secret.Value}

	client := pacedClient{pacer: m.tokens.pacerOf(domain.ServerURL), maxAttemptsPerToken: tokenAttempts}
	m.tokens.installWaitHooks(&client, cached)
	token, err := client.token(ctx, func() (oracle.UserToken, oracle.TokenRefusal, oracle.Answer) {
		return m.oracle.ClientToken(ctx, domain, login, entry.Client.Scope)
	})
	m.tokens.noteResult(cached, token, err)
	return err
}
