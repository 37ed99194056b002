package vaultauth

import (
	"context"
	"fmt"

	"github.com/hashicorp/vault/api"
	"github.com/hashicorp/vault/api/auth/kubernetes"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

// kubernetesLogin logs in with a Kubernetes service account token. It reads the file each time, because the token changes hourly.
type kubernetesLogin struct {
	mount string
	auth  config.Auth
}

var _ api.AuthMethod = (*kubernetesLogin)(nil)

// Login implements api.AuthMethod.
func (k *kubernetesLogin) Login(ctx context.Context, client *api.Client) (*api.Secret, error) {
	token, err := readFile(k.auth.JWTFile)
	if err != nil {
		return nil, err
	}

	login, err := kubernetes.NewKubernetesAuth(k.auth.Role,
		kubernetes.WithMountPath(k.mount), kubernetes.WithServiceAccountToken(token.Reveal()))
	if err != nil {
		return nil, fmt.Errorf("prepare the login: %w", err)
	}

	response, err := login.Login(ctx, client)
	return response, scrubbed(err, token)
}

// jwtLogin logs in with a JWT from a file. It reads the file each time, because the platform that issues the JWT replaces it regularly.
type jwtLogin struct {
	mount string
	auth  config.Auth
}

var _ api.AuthMethod = (*jwtLogin)(nil)

// Login implements api.AuthMethod.
func (j *jwtLogin) Login(ctx context.Context, client *api.Client) (*api.Secret, error) {
	token, err := readFile(j.auth.JWTFile)
	if err != nil {
		return nil, err
	}
	data := map[string]any{"jwt": token.Reveal()}
	if j.auth.Role != "" {
		data["role"] = j.auth.Role // without a role, Vault uses the mount's default role
	}
	response, err := client.Logical().WriteWithContext(ctx, "auth/"+j.mount+"/login", data)
	return response, scrubbed(err, token)
}

// certLogin logs in with the TLS client certificate.
type certLogin struct {
	mount string
	auth  config.Auth
}

var _ api.AuthMethod = (*certLogin)(nil)

// Login implements api.AuthMethod.
func (c *certLogin) Login(ctx context.Context, client *api.Client) (*api.Secret, error) {
	// Check the files first. An error during the handshake would look like an unreachable Vault.
	if _, err := config.ReadKeyPair(c.auth.ClientCert, c.auth.ClientKey); err != nil {
		return nil, &Failure{
			Reason: Unready,
			cause:  err,
			Text: "cannot log in: " + oneLine(err.Error()) + ": put a certificate into " +
				c.auth.ClientCert + ", and its key into " + c.auth.ClientKey,
		}
	}

	data := map[string]any{}
	if c.auth.CertName != "" {
		data["name"] = c.auth.CertName // without a name, Vault tries all trusted certificates
	}
	return client.Logical().WriteWithContext(ctx, "auth/"+c.mount+"/login", data)
}
