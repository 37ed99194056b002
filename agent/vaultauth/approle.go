package vaultauth

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/hashicorp/vault/api"
	"github.com/hashicorp/vault/api/auth/approle"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// approleLogin logs in with a role ID and a secret ID. The secret ID's file may hold a single-use wrapping token, which Vault exchanges for
// the secret ID. In that case the secret ID is cached until the file holds a new wrapping token.
type approleLogin struct {
	mount string
	auth  config.Auth

	lastWrappingToken secret.Value
	unwrappedSecretID secret.Value // the secret ID from the last wrapping token
}

var _ api.AuthMethod = (*approleLogin)(nil)

// Login implements api.AuthMethod.
func (a *approleLogin) Login(ctx context.Context, client *api.Client) (*api.Secret, error) {
	role := a.auth.RoleID
	if a.auth.RoleIDFile != "" {
		read, err := readFile(a.auth.RoleIDFile)
		if err != nil {
			return nil, err
		}
		role = read.Reveal()
	}

	secretID, err := a.secretID(ctx, client)
	if err != nil {
		return nil, err
	}

	login, err := approle.NewAppRoleAuth(role, &approle.SecretID{FromString: secretID.Reveal()}, approle.WithMountPath(a.mount))
	if err != nil {
		return nil, fmt.Errorf("prepare the login: %w", err)
	}

	response, err := login.Login(ctx, client)
	return response, scrubbed(err, secretID)
}

// secretID reads the secret ID and unwraps it if necessary.
func (a *approleLogin) secretID(ctx context.Context, client *api.Client) (secret.Value, error) {
	content, err := readFile(a.auth.SecretIDFile)
	if err != nil || !a.auth.SecretIDWrapped {
		return content, err
	}

	// A wrapping token works only once, so its secret ID is kept for later logins.
	if content.Equal(a.lastWrappingToken) {
		return a.unwrappedSecretID, nil
	}

	// UnwrapWithContext stores the wrapping token in a client that has no token. Remove it again afterwards.
	defer client.ClearToken()

	response, err := client.Logical().UnwrapWithContext(ctx, content.Reveal())
	if err != nil {
		return secret.Value{}, a.unwrapFailure(scrubbed(err, content))
	}
	if response == nil {
		return secret.Value{}, a.unwrapFailure(nil)
	}

	text, _ := response.Data["secret_id"].(string)
	text = strings.TrimSpace(text)
	if text == "" {
		return secret.Value{}, a.unwrapFailure(nil)
	}

	a.lastWrappingToken = content
	a.unwrappedSecretID = secret.New(text)
	return a.unwrappedSecretID, nil
}

// unwrapFailure returns the error for a wrapping token that yielded no secret ID. Such a token works only once, so if it was already
// used, someone else may have stolen the secret ID.
func (a *approleLogin) unwrapFailure(err error) error {
	if unavailable := cmp.Or(AsOutage(err), failureFromStatus500(err)); unavailable != nil {
		return unavailable
	}
	text := "the wrapped secret ID in " + a.auth.SecretIDFile + " could not be unwrapped, because it has expired or was already unwrapped: put a new one there"
	if err != nil {
		text += "; if none of your applications unwrapped it, treat the secret ID as stolen"
	} else {
		text = "the wrapped value in " + a.auth.SecretIDFile + " is not an AppRole secret ID: wrap the response of auth/" + a.mount + "/role/<name>/secret-id"
	}
	return &Failure{Reason: Refused, Text: text, cause: err}
}
