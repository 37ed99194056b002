package backend

import (
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/store"

	"github.com/hashicorp/vault/sdk/logical"
)

// cutOffAnswer returns a response that warns about the integrations, directories and signers whose hosts are not in allowed_hosts. It
// returns nil if all hosts are allowed.
func cutOffAnswer(cache *store.Cache) *logical.Response {
	names := cache.CutOff()
	var cut []string
	for _, kind := range []string{nounIntegrations, nounDirectories, nounSigners} {
		if len(names[kind]) > 0 {
			cut = append(cut, kind+" "+usererror.SomeOf(names[kind]))
		}
	}

	if len(cut) == 0 {
		return nil
	}
	return withWarnings(nil, []string{"allowed_hosts no longer allows the hosts of " + strings.Join(cut, " and ") +
		", so the engine neither checks nor rotates them, and requests no tokens there: a write replaces the whole list, so send every host that you use"})
}

// signerWarnings returns warnings about integrations that use the named signer although its allowed_* fields exclude them.
func signerWarnings(cache *store.Cache, name string) []string {
	var warnings, cut, withPassword, pairs []string
	for _, integration := range cache.UsersOfSigner(name) {
		switch s, _ := cache.Snapshot(integration); {
		case s.Token == nil: // a concurrent write removed the signer
		case s.Token.NotServed != nil:
			cut = append(cut, integration)
			if !s.Integration.NoPassword {
				withPassword = append(withPassword, integration)
			}
		case s.Token.StandbyNotServed != nil:
			pairs = append(pairs, integration)
		}
	}

	if len(pairs) > 0 {
		warnings = append(warnings,
			"this signer does not allow the standby accounts of "+usererror.SomeOf(pairs)+", which need tokens after the next rotation: "+
				"add them to allowed_usernames")
	}

	if len(cut) > 0 {
		warnings = append(warnings, "this signer does not allow the integrations "+usererror.SomeOf(cut)+", so they get no tokens and their proxies stop")
	}
	if len(withPassword) > 0 {
		warnings = append(warnings,
			"creds/ still serves the passwords of "+usererror.SomeOf(withPassword)+": to stop those too, deactivate the users in Oracle")
	}
	return warnings
}
