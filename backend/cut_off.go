package backend

import (
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/usererror"

	"github.com/hashicorp/vault/sdk/logical"
)

// cutOffAnswer is the answer to a write of allowed_hosts: nothing, or whom it cuts off.
func (b *backend) cutOffAnswer() *logical.Response {
	integrations, directories := b.engine.CutOff()
	var cut []string
	if len(integrations) > 0 {
		cut = append(cut, "integrations "+usererror.SomeOf(integrations))
	}
	if len(directories) > 0 {
		cut = append(cut, "directories "+usererror.SomeOf(directories))
	}
	if len(cut) == 0 {
		return nil
	}
	return withWarnings(nil, []string{"allowed_hosts no longer allows the hosts of " + strings.Join(cut, " and ") +
		", so the engine neither checks nor rotates them: a write replaces the whole list, so send every host that you use"})
}

// signerWarnings returns warnings about a signer's allowlists: patterns that match nearly everything, and integrations that
// they exclude.
func (b *backend) signerWarnings(name string) []string {
	var warnings, cut, withPassword []string
	signer, _ := b.engine.Signer(name)
	if slices.ContainsFunc(signer.Signer.AllowedUsernames, matchesMostUsers) {
		warnings = append(warnings, "a pattern in allowed_usernames also matches people, so an operator could get their tokens: list the integration users, or a prefix that only they have")
	}
	if slices.Contains(signer.Signer.AllowedServerHosts, "*") {
		warnings = append(warnings, "allowed_server_hosts matches every host: list the hosts of your pods")
	}
	for _, integration := range b.engine.NamesWithToken() {
		if s, _ := b.engine.Snapshot(integration); s.Token != nil && s.Token.Name == name && s.Token.NotServed != nil {
			cut = append(cut, integration)
			if !s.Integration.NoPassword {
				withPassword = append(withPassword, integration)
			}
		}
	}
	if len(cut) > 0 {
		warnings = append(warnings, "this signer does not allow the integrations "+usererror.SomeOf(cut)+", so they get no tokens and their proxies stop")
	}
	if len(withPassword) > 0 {
		warnings = append(warnings, "creds/ still serves the passwords of "+usererror.SomeOf(withPassword)+": to stop those too, deactivate the users in Oracle")
	}
	return warnings
}

// matchesMostUsers reports whether a pattern has a wildcard and at most one letter or digit before its mail domain.
func matchesMostUsers(pattern string) bool {
	local, _, _ := strings.Cut(pattern, "@")
	return strings.Contains(local, "*") && len(strings.Trim(local, "*._-")) < 2
}
