package backend

import (
	"context"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

func pathConnector(b *backend) *framework.Path {
	content := map[string]*framework.FieldSchema{
		"oracle-financials-server-url": requiredTextField("URL of the pod."),
		"oracle-financials-username":   requiredTextField("User name."),
		"oracle-financials-password": {
			Type:         framework.TypeString,
			Required:     true,
			Description:  "The password.",
			DisplayAttrs: &framework.DisplayAttributes{Sensitive: true},
		},
		"oracle-financials-timeout": {Type: framework.TypeInt, Required: true, Description: "Time limit for one request, in seconds."},
		"oracle-financials-retry-attempts": {Type: framework.TypeInt, Required: true, Description: "How many times to retry a request after a " +
			"temporary failure."},
	}

	return readPath(nounConnector, "connector-credentials", "Read the credential under the connector's own field names.", content, b.connectorRead, `
This path returns the same values as creds/, for tools that copy the fields of a secret
unchanged. If the integration has a proxy_url, the response contains the proxy's URL, and a
password that works only for the proxy.

    vault read oracle-financials/connector/gl-prod
`)
}

func (b *backend) connectorRead(ctx context.Context, req request) (*logical.Response, error) {
	entry, err := b.enabledEntry(ctx, req.name)
	if err != nil {
		return nil, err
	}

	server := entry.ProxyURL
	login := entry.AgentProxyLogin()
	if server == "" {
		const orProxy = ", or set proxy_url for a connector that can send only a user name and password"
		served, err := b.readCredentialAndRecordUse(ctx, req)
		entry = served.entry
		switch {
		case usererror.CodeOf(err) == usererror.NoPassword:
			return nil, usererror.New(usererror.NoPassword, "%v"+orProxy, err)
		case err != nil:
			return nil, err
		case entry.Client != nil:
			return nil, usererror.New(usererror.NoPassword,
				"this integration has no password, but a client secret: run `vault read MOUNT/creds/%s`"+orProxy, req.name)
		}
		server = entry.ServerURL
		login = entry.Login()
	}

	return &logical.Response{Data: map[string]any{
		"oracle-financials-server-url":     server,
		"oracle-financials-username":       login.Username,
		"oracle-financials-password":       login.Password.Reveal(),
		"oracle-financials-timeout":        seconds(entry.Timeout),
		"oracle-financials-retry-attempts": entry.MaxRequestRetries,
	}}, nil
}
