package backend

import (
	"context"
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// scopeSpacesHelp ends the description of each field that takes a scope.
const scopeSpacesHelp = "The engine removes white space from the value, but keeps one space before a further scope such as offline_access or " +
	patch.ExpiryScope + "SECONDS."

// signerSchema returns the schema of a signer read. A write accepts the same fields.
func signerSchema() map[string]*framework.FieldSchema {
	return map[string]*framework.FieldSchema{
		"url": textField("URL of the identity domain. If you change the URL, the engine replaces the keys, and you must import a new " +
			"certificate. Required."),
		"client_id": textField("ID of the confidential application that requests the tokens from the identity domain. You can add the ID later, " +
			"because the application needs the signer's certificate first."),
		"scope":    textField("Scope that Oracle's console shows under Oracle Applications Cloud (Fusion). " + scopeSpacesHelp),
		"audience": textField("Audience of the assertions (default " + patch.DefaultAudience + ")."),
		"allowed_usernames": {
			Type: framework.TypeCommaStringSlice,
			Description: "The only users for whom the signer may request tokens. * matches any characters, and letter case is ignored. A pattern " +
				"that is only * is refused. Required, with at most 100 entries.",
		},
		"allowed_server_hosts": {
			Type: framework.TypeCommaStringSlice,
			Description: "Hosts of the pods whose users are in this domain. Letter case is ignored. Once one pod has accepted a token, you must " +
				"list the host of every other pod exactly, including the port unless it is 443. Required.",
		},
		"allowed_integrations": allowedIntegrationsField(),
		"token_ttl":            durationField("Lifetime of a token, 2m to 1h (default 15m)."),
		"certificate_ttl":      durationField("Lifetime of a certificate (default 365d)."),
		"durations":            durationsSummaryField(),
		"renew_before":         durationField("How long before a certificate expires the engine creates the next key (default 30d)."),
		"directory": textField("Name of a directory of the type identity_domain. The directory must belong to the same domain, and its client " +
			"must be allowed to manage certificates. The engine then imports the next certificate and removes the old certificate by itself."),
		"ca_cert": textField("PEM certificates to trust for the domain in addition to the system's. At most 64 KiB."),
		"timeout": durationField("Time limit for one request, 1s to 1m (default 30s)."),
		"disabled": {
			Type:        framework.TypeBool,
			Description: "Return 403 from token/ for all integrations of this signer (default false). Checks and key renewal continue.",
		},
		"state":             textField("Read only: state of the signer: unproven, ok, refused or unreachable."),
		"severity":          textField(readOnlySeverityHelp),
		"reason":            textField("Read only: cause of the severity, such as token_issued, signer_refused or certificate_expiring."),
		"state_since":       {Type: framework.TypeTime, Description: "Read only: start of the current state."},
		"message":           textField("Read only. " + messageHelp),
		"action":            textField("Read only. " + actionHelp),
		"warnings":          {Type: framework.TypeStringSlice, Description: "Read only. " + warningsHelp},
		"last_success_time": {Type: framework.TypeTime, Description: "Read only: time of the last token, accurate to an hour."},
		"certificates": {
			Type:        framework.TypeSlice,
			Description: "Read only: alias, sha256, not_after and phase (next, current or retired) of each key.",
		},
	}
}

func pathSigners(b *backend) *framework.Path {
	fields := signerSchema()
	fields["name"] = nameField("signer")
	fields["replace_user"] = replaceUserField("Confirm a change of url while integrations use the signer. The change destroys the signer's key")
	fields["force"] = boolField("Confirm that the signer will no longer serve an integration that uses it (default false).")
	write := func(verb, summary string) *framework.PathOperation {
		return newOperation(b.signerWrite, primaryNode, verb, "signer", summary, responses("The signer.", signerSchema()))
	}

	// OpenAPI shows create and update as one POST with a single summary, so the summary must describe both.
	const summary = "Create a signer with its first key, or change one. Omitted fields keep their values."
	return &framework.Path{
		Pattern:        nounSigners + "/" + namePattern + "$",
		Fields:         fields,
		ExistenceCheck: existenceCheck(b, b.cache.Signer),
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.CreateOperation: write("create", summary),
			logical.UpdateOperation: write("update", summary),
			logical.PatchOperation:  write("patch", "Change a signer. null restores a field's default."),
			logical.ReadOperation: newOperation(b.signerRead, activeNode, "read", "signer",
				"Read a signer, its state and the next step, without its key.", responses("The signer.", signerSchema())),
			logical.DeleteOperation: newOperation(b.signerDelete, primaryNode, "delete", "signer",
				"Delete a signer that no integration uses, and destroy its keys. If the signer has a directory, the engine removes the signer's "+
					"certificates from the identity domain. A warning names the certificates that you have to remove yourself.",
				emptyOrWarningResponses()),
		},
		HelpSynopsis: "A key with which the engine gets access tokens for integration users, without a password.",
		HelpDescription: `
A signer gets tokens through OAuth 2.0's JWT bearer grant. The engine creates the signer's key,
which nobody can read. Once a year, a person or a directory's client must import its certificate
into Oracle. Allow only administrators to write signers, because a signer can get tokens for
every Fusion user that allowed_usernames matches. Give each pod its own signer, under a
different name. If a write contains a list, that list replaces the stored list.

    vault write oracle-financials/signers/fin url=https://idcs-0123.identity.oraclecloud.com \
        allowed_usernames='INT_*' allowed_server_hosts=abcd.fa.us2.oraclecloud.com
    vault read oracle-financials/signers/fin/certificate
    vault patch oracle-financials/signers/fin client_id=0a1b2c scope='urn:opc:resource:…'
    vault write -f oracle-financials/signers/fin/check
    vault patch oracle-financials/integrations/gl-prod signer=fin
`,
	}
}

func pathSignersList(b *backend) *framework.Path {
	return listPath(nounSigners, "List the signers.", b.signerList)
}

func (b *backend) signerList(_ context.Context, _ request) (*logical.Response, error) {
	return logical.ListResponse(b.cache.WithUnreadableNames(store.KindSigner, b.cache.SignerNames())), nil
}

func (b *backend) signerWrite(ctx context.Context, req request) (*logical.Response, error) {
	warnings, err := b.tokens.WriteSigner(ctx, signerPatch(req))
	if err != nil {
		return nil, err
	}

	answer, err := b.signerRead(ctx, req)
	if err != nil {
		return nil, err
	}
	return withWarnings(answer, append(warnings, signerUnservedWarnings(b.cache, req.name)...)), nil
}

func (b *backend) signerByName(name string) (store.SignerEntry, error) {
	signer, found := b.cache.Signer(name)
	if !found {
		return store.SignerEntry{}, usererror.UnknownSigner(name)
	}
	return signer, nil
}

func (b *backend) signerRead(_ context.Context, req request) (*logical.Response, error) {
	signer, err := b.signerByName(req.name)
	if err != nil {
		return nil, err
	}
	return &logical.Response{Data: withDurationsSummary(signerSchema(), b.signerResponseData(req.MountPoint, req.name, signer, clock.Now()))}, nil
}

// signerResponseData returns the response data for a signer, without its private keys.
func (b *backend) signerResponseData(mount, name string, entry store.SignerEntry, now time.Time) map[string]any {
	signer := entry.ToAccount()
	certificates := []any{}
	for _, key := range signer.Keys {
		certificates = append(certificates, map[string]any{
			"alias":     key.Alias,
			"sha256":    key.SHA256,
			"not_after": clock.Stamp(key.NotAfter),
			"phase":     string(key.Phase),
		})
	}

	data := map[string]any{
		"url":                  signer.URL,
		"audience":             signer.Audience,
		"allowed_usernames":    signer.AllowedUsernames,
		"allowed_server_hosts": signer.AllowedServerHosts,
		"token_ttl":            seconds(signer.TokenTTL),
		"certificate_ttl":      seconds(signer.CertificateTTL),
		"renew_before":         seconds(signer.RenewBefore),
		"timeout":              seconds(entry.Timeout),
		"state":                string(signer.State()),
		"severity":             string(b.cache.SignerSeverity(name, signer, now)),
		"reason":               string(signer.Reason(now)),
		"certificates":         certificates,
		"disabled":             signer.Disabled,
	}

	addAdvice(data, wording.SignerAdvice(shell.Mount(mount), name, signer, now))
	addTexts(data, map[string]string{
		"client_id": signer.ClientID,
		"scope":     signer.Scope,
		"directory": signer.Directory,
		"ca_cert":   entry.CACert,
	})
	addLists(data, map[string][]string{"allowed_integrations": signer.AllowedIntegrations})
	addTimes(data, map[string]time.Time{"state_since": entry.StateSince(), "last_success_time": signer.Health.LastSuccess})
	return data
}

func (b *backend) signerDelete(ctx context.Context, req request) (*logical.Response, error) {
	distrust, err := b.tokens.DeleteSigner(ctx, req.name)
	if err != nil || len(distrust.Aliases) == 0 {
		return nil, err
	}
	warning := "the identity domain may still trust certificates of this signer: remove " + strings.Join(distrust.Aliases, ", ") +
		" in Oracle's console, from the trusted partner certificates and from the application"
	if distrust.Why != "" {
		warning += " (its directory could not: " + distrust.Why + ")"
	}
	return &logical.Response{Warnings: []string{warning}}, nil
}

// signerUnservedWarnings returns warnings about integrations that use the named signer although its allowed_* fields exclude them.
func signerUnservedWarnings(cache *store.Cache, name string) []string {
	var excluded, excludedWithPassword, standbyExcluded []string
	for _, integration := range cache.IntegrationsUsingSigner(name) {
		switch s, _ := cache.Snapshot(integration); {
		case s.Token == nil: // a concurrent write removed the signer
		case s.Token.SignerAllowlistErr != nil:
			excluded = append(excluded, integration)
			if !s.Integration.NoPassword {
				excludedWithPassword = append(excludedWithPassword, integration)
			}
		case s.Token.StandbySignerAllowlistErr != nil:
			standbyExcluded = append(standbyExcluded, integration)
		}
	}

	var warnings []string
	if len(standbyExcluded) > 0 {
		warnings = append(warnings,
			"this signer does not allow the standby accounts of "+usererror.SomeOf(standbyExcluded)+", which need tokens after the next "+
				"rotation. Add these users to allowed_usernames, and write the whole list")
	}
	if len(excluded) > 0 {
		warnings = append(warnings,
			"this signer does not allow the integrations "+usererror.SomeOf(excluded)+", so they get no tokens and their proxies stop")
	}
	if len(excludedWithPassword) > 0 {
		warnings = append(warnings,
			"creds/ still serves the passwords of "+usererror.SomeOf(excludedWithPassword)+". To stop those passwords too, deactivate the "+
				"users in Oracle")
	}
	return warnings
}
