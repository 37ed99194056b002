package vaultdev

import (
	"fmt"
	"net/http"
	"time"

	"github.com/hashicorp/vault/api"
)

// NewClient returns a client for this Vault with another token.
func (s *Server) NewClient(token string) (*api.Client, error) {
	return newClient(s.Address(), token, s.transport)
}

// newClient returns a client that ignores the environment. The API package reads VAULT_TOKEN, VAULT_NAMESPACE, VAULT_HEADERS and
// VAULT_WRAP_TTL by itself, so newClient overrides each of them.
func newClient(address, token string, transport *http.Transport) (*api.Client, error) {
	client, err := api.NewClient(&api.Config{
		Address: address,
		// Otherwise the client would repeat writes without the test's knowledge.
		MaxRetries: 0,
		Timeout:    2 * time.Minute,
		HttpClient: &http.Client{
			Transport: transport,
			// The API package follows Vault's redirects itself.
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
	})
	if err != nil {
		return nil, fmt.Errorf("build a vault client (is a VAULT_ variable in your environment malformed?): %w", err)
	}

	client.SetMaxRetries(0)
	client.SetHeaders(http.Header{api.RequestHeaderName: {"true"}})
	client.ClearNamespace()
	client.SetWrappingLookupFunc(func(string, string) string { return "" })
	client.SetToken(token)
	return client, nil
}
