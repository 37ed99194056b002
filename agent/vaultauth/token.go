package vaultauth

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// tokenLogin uses an existing token. Its Login method only asks Vault whether the token is valid.
type tokenLogin struct {
	file      string // read again at every login
	cliSource *cliToken
}

var _ api.AuthMethod = (*tokenLogin)(nil)

// Login implements api.AuthMethod.
func (t *tokenLogin) Login(ctx context.Context, client *api.Client) (*api.Secret, error) {
	token, err := t.read(ctx)
	if err != nil {
		return nil, err
	}

	found, err := lookUpToken(ctx, client, token)
	var response *api.ResponseError
	switch {
	case err == nil:
	case token.IsZero() && AsOutage(err) == nil && failureFromStatus500(err) == nil && errors.As(err, &response):
		return nil, t.cliSource.noTokenFailure(err)
	case token.IsZero() || !mayLackPermission(err): // fail, unless the token merely lacks the permission to look itself up
		return nil, err
	}

	return &api.Secret{Auth: &api.SecretAuth{
		ClientToken:   token.Reveal(),
		Renewable:     found.Renewable,
		LeaseDuration: found.TTL,
	}}, nil
}

func (t *tokenLogin) read(ctx context.Context) (secret.Value, error) {
	if t.cliSource != nil {
		return t.cliSource.read(ctx)
	}
	return readFile(t.file)
}

// tokenInfo is the response of lookup-self.
type tokenInfo struct {
	TTL       int // seconds left, or 0 if the token never expires
	Renewable bool
}

// lookUpToken calls lookup-self with token, and clears the client's token afterwards.
func lookUpToken(ctx context.Context, client *api.Client, token secret.Value) (tokenInfo, error) {
	client.SetToken(token.Reveal())
	defer client.ClearToken()

	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	response, err := client.Auth().Token().LookupSelfWithContext(ctx)
	if err != nil {
		return tokenInfo{}, scrubbed(err, token)
	}
	if response == nil {
		return tokenInfo{}, errors.New("vault's token lookup returned no data")
	}

	ttl, ttlErr := response.TokenTTL()
	renewable, renewableErr := response.TokenIsRenewable()
	if ttlErr != nil || renewableErr != nil { // not quoted, because they repeat the response
		return tokenInfo{}, errors.New("vault's token lookup returned invalid data")
	}
	return tokenInfo{TTL: int(ttl.Seconds()), Renewable: renewable}, nil
}

// tokenGone reports whether err says that the token has expired or was revoked. Vault 1.11 and later say so in the text of a 403.
func tokenGone(err error) bool {
	message, denied := messageOfStatus(err, http.StatusForbidden)
	return denied && (strings.Contains(message, "invalid token") || strings.Contains(message, "bad token"))
}

// mayLackPermission reports whether err is a 403 other than "invalid token" or "bad token". The token may then merely lack a permission.
func mayLackPermission(err error) bool {
	_, denied := messageOfStatus(err, http.StatusForbidden)
	return denied && !tokenGone(err)
}
