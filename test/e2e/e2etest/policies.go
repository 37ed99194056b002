package e2etest

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/hashicorp/vault/api"
)

// The Vault policies in deploy/policies.
const (
	ApplicationPolicy = "application"
	TokenPolicy       = "application-token"
	AgentPolicy       = "agent"
	OperatorPolicy    = "operator"
	CopiesPolicy      = "copies"
	AdminPolicy       = "administrator"
)

// ShippedPolicy returns a policy from deploy/policies, with the names of this mount and the integration "gl".
func (m Mount) ShippedPolicy(policy string) string {
	m.T.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", "..", "deploy", "policies", policy+".hcl"))
	if err != nil {
		m.T.Fatal(err)
	}
	return strings.NewReplacer("oracle-financials/", m.Path+"/", "/gl-prod", "/gl").Replace(string(text))
}

// WithPolicy returns the same mount with a token that has only this shipped policy.
func (m Mount) WithPolicy(policy string) Mount {
	m.T.Helper()
	return m.WithToken(m.Token(policy, true))
}

// Token creates a token with a shipped policy. Unless only is true, the token also has Vault's default policy.
func (m Mount) Token(policy string, only bool) string {
	m.T.Helper()
	ctx, sys := m.T.Context(), m.Client.Sys()
	name := m.Path + "-" + policy
	if err := sys.PutPolicyWithContext(ctx, name, m.ShippedPolicy(policy)); err != nil {
		m.T.Fatal(err)
	}
	token, err := m.Client.Auth().Token().CreateWithContext(ctx, &api.TokenCreateRequest{Policies: []string{name}, NoDefaultPolicy: only})
	if err != nil {
		m.T.Fatal(err)
	}
	return token.Auth.ClientToken
}

// WithToken returns the same mount with another token.
func (m Mount) WithToken(token string) Mount {
	m.T.Helper()
	client, err := m.Client.CloneWithHeaders()
	if err != nil {
		m.T.Fatal(err)
	}
	client.SetToken(token)
	m.Client = client
	return m
}
