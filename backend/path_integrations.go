package backend

import (
	"context"
	"fmt"
	"strings"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// integrationSchema returns the schema of an integration read. A write accepts the same fields.
func integrationSchema() map[string]*framework.FieldSchema {
	return map[string]*framework.FieldSchema{
		"server_url": textField("URL of the pod: https, host and optional port, such as https://abcd.fa.us2.oraclecloud.com. " +
			"The engine adds a missing https://, and removes the path from the URL of a REST resource or a Fusion page. Required."),
		"username": textField("Name of the Oracle integration user, spelled as in Fusion. " +
			"A user can have only one integration per pod. Required, unless client_id is sent."),
		"client_id": textField("ID of the OAuth client whose secret takes the place of a password or a signer. Fusion needs a user of this name."),
		"token_url": textField("With client_id: the identity domain's address, or the URL of its token endpoint."),
		"scope":     textField("With client_id: Fusion's scope, as the application in the identity domain shows it. " + scopeSpacesHelp),
		"client_secret_set_time": {
			Type:        framework.TypeTime,
			Description: "When the client secret was generated (RFC 3339 or a date, default: the time of the write).",
		},
		"timeout": {Type: framework.TypeDurationSecond, Description: "Time limit for one request, 1s to 1m (default 30s)."},
		"retry_attempts": intField("How often a request is repeated after a temporary failure, such as 503, 0 to 10 (default 3). " +
			"It is never repeated after a 401, or after a 502 or 504 that may hide one."),
		"modules": {
			Type: framework.TypeCommaStringSlice,
			Description: "Finance modules to verify: " + strings.Join(oracle.ModuleCodes(), ", ") + ", or their full names (default GL). " +
				"With none, the engine checks only the login.",
		},
		"probes": {
			Type: framework.TypeKVPairs,
			Description: "REST resources with which to verify modules, each as module=path and query below /fscmRestApi/resources/, " +
				"such as GL=11.13.18.05/ledgersLOV?limit=1, or with the full path. " +
				"A patch changes only the modules that it names, and null removes one.",
		},
		"policy": textField(`Name of the policy (default "default").`),
		"signer": textField("Name of the signer that gets access tokens for this user, in addition to the password or instead of it. Empty for none."),
		"proxy_url": textField("URL of this integration's proxy, such as http://127.0.0.1:9721. " +
			"connector/ then returns this URL, and a password that works only for the proxy."),
		"directory": textField("Name of a directory that has this user and may read it. Empty for none."),
		"password_set_time": {
			Type: framework.TypeTime,
			Description: "When the password was set in Oracle (RFC 3339 or a date, default: the time of the write). " +
				"The engine calculates the expiry from it. It ignores, with a warning, a date that belongs to an earlier password. " +
				"An empty value keeps the date of an unchanged password, and null resets it.",
		},
		"ca_cert": textField("PEM certificates to trust for this pod, and for token_url, in addition to the system's. At most 64 KiB."),
		"paused_until": {
			Type: framework.TypeTime,
			Description: "Pause scheduled checks and rotations until this time (RFC 3339). " +
				"Needs pause_reason. null, an empty value or a past time ends the pause.",
		},
		"pause_reason": textField("Reason for the pause."),
		"owner":        textField("Person or team responsible for the integration, up to 200 characters."),
		"description":  textField("Purpose of the integration, up to 1,000 characters."),
		"disabled": {
			Type: framework.TypeBool,
			Description: "Return 403 from creds/, connector/ and token/, which also stops proxies (default false). " +
				"Checks and rotations continue.",
		},
		"auto_rotate": {
			Type: framework.TypeBool,
			Description: "Rotate by the policy's schedule (default true). " +
				"Set it to false while applications use their own copy of the password.",
		},
		"watch_only": boolField("Create a watched user, which has no login in Vault (default false). Needs an identity domain as directory. " +
			"A later password ends the watching. To give the user only tokens, send false."),
		"password_set": {Type: framework.TypeBool, Description: "Read only: true if a password is stored."},
		"self_managed": {
			Type: framework.TypeBool,
			Description: "Let the user set its own password over Fusion SCIM, without a directory (default false). " +
				"Needs accept_broad_privilege.",
		},
		"standby_username": textField("User name of a second account. " +
			"A rotation changes this account's password, then swaps the two accounts, so applications act as the other user. Needs directory."),
		"password_set_source": textField("Read only: source of password_set_time: operator, engine or assumed."),
		"former_usernames":    formerUsernamesField(),
		"credential_version":  intField("Read only: starts at 1 and grows by 1 with every new password or client secret."),
	}
}

// addIntegrationSecretFields adds the secrets of an integration, which no read returns, to a schema.
func addIntegrationSecretFields(all map[string]*framework.FieldSchema) {
	all["password"] = &framework.FieldSchema{
		Type: framework.TypeString,
		Description: "The password. Keeps its value if omitted. With a signer it is optional: " +
			"a patch to null then deletes it for good, after a token of the user has opened a module. " +
			"That needs replace_user, unless applications have read only tokens in the last 35 days. Write-only.",
		DisplayAttrs: &framework.DisplayAttributes{Name: "Password", Sensitive: true},
	}

	all["standby_password"] = &framework.FieldSchema{
		Type:         framework.TypeString,
		Description:  "Password of the standby account. Keeps its value if omitted. Write-only.",
		DisplayAttrs: &framework.DisplayAttributes{Name: "Standby password", Sensitive: true},
	}

	all["client_secret"] = &framework.FieldSchema{
		Type: framework.TypeString,
		Description: "Secret of client_id. Keeps its value if omitted, but a change of server_url, client_id, token_url, scope or ca_cert " +
			"needs it again. A patch to null removes it, with token_url and scope. Write-only.",
		DisplayAttrs: &framework.DisplayAttributes{Name: "Client secret", Sensitive: true},
	}
}

// integrationFields returns the schema of an integration write.
func integrationFields() map[string]*framework.FieldSchema {
	all := integrationSchema()
	all["name"] = nameField("integration")
	addIntegrationSecretFields(all)

	all["accept_broad_privilege"] = &framework.FieldSchema{
		Type: framework.TypeBool,
		Description: "Confirm that the privilege for self_managed " +
			"lets everybody who reads creds reset any Fusion user (default false). Not stored.",
	}

	all["verify_connection"] = &framework.FieldSchema{
		Type:    framework.TypeBool,
		Default: true,
		Description: "Log in to verify the password before anything is stored (default true). " +
			"Only a disabled integration stores an earlier password without a login. Not stored.",
	}

	all["cas"] = &framework.FieldSchema{
		Type: framework.TypeInt,
		Description: "Write only if this equals the current credential_version. " +
			"0 only creates. With cas, the engine also tries a password that a rotation has replaced. " +
			"With 0 and auto_rotate=false, as in an import, it never tries a replaced or rejected one, " +
			"and stores modules=none if no module is named and Fusion forbids GL. Not stored.",
	}

	all["rotate_proxy_password"] = &framework.FieldSchema{
		Type: framework.TypeBool,
		Description: "Replace the password that connector/ shows for the proxy (default false). " +
			"Proxies refuse the old one within 30 seconds. Not stored.",
	}

	all["forget_former_users"] = &framework.FieldSchema{
		Type: framework.TypeCommaStringSlice,
		Description: "Former users, or the user of an integration without a password, that replace, recover and retire should skip. " +
			"Send it once their old passwords have ended in another way. Send a name with a comma or a leading @ in a JSON list. Not stored.",
	}

	all["dry_run"] = &framework.FieldSchema{
		Type: framework.TypeBool,
		Description: "Check everything that needs no request to Oracle, including the lockout guard, " +
			"and store nothing (default false). A password counts as new, even if it is the stored one. Not stored.",
	}

	all["if_refused"] = &framework.FieldSchema{
		Type: framework.TypeBool,
		Description: "Take password or standby_password only if Oracle rejects the stored one, " +
			"and never try one that the account had earlier or that Oracle rejected (default false). Not stored.",
	}

	all["retry_refused"] = retryRefusedField()
	all["replace_user"] = replaceUserField("Confirm what cannot be undone: another server_url, username, standby_username or client_id, " +
		"or the removal of a password that applications may need or that the engine generated")
	all["force"] = &framework.FieldSchema{
		Type:        framework.TypeBool,
		Description: "For a delete: confirm it if the engine generated a password of the integration, or is rotating one (default false).",
	}
	for alias, name := range aliases {
		all[alias] = &framework.FieldSchema{
			Type:         all[name].Type,
			Description:  fmt.Sprintf("The same as %s, under the connector's name.", name),
			DisplayAttrs: all[name].DisplayAttrs,
		}
	}

	return all
}

func pathIntegrations(b *backend) *framework.Path {
	written := map[string]*framework.FieldSchema{
		"credential_version":   {Type: framework.TypeInt, Description: "Version of the stored password."},
		"state":                {Type: framework.TypeString, Description: "The state after the write."},
		"severity":             {Type: framework.TypeString, Description: "Severity of that state."},
		"password_expiry_time": {Type: framework.TypeTime, Description: "When the password expires by its age; earlier if that age is assumed."},
		"next_rotation_time":   {Type: framework.TypeTime, Description: "Time of the next automatic rotation. Absent if there is none."},
		"no_result":            boolField("True if the write repeated the stored password or client secret, and no login has tested it. A warning says why."),
		"dry_run":              {Type: framework.TypeBool, Description: "True for a dry run, whose response has no version, state or severity."},
	}

	write := func(verb, summary string) *framework.PathOperation {
		return newOperation(b.integrationWrite, primaryNode, verb, "integration",
			summary, responses("The integration after the write.", written))
	}

	// OpenAPI shows create and update as one POST with a single summary, so the summary must describe both.
	const summary = "Create or change an integration. The engine verifies a new user or password by a login first. Omitted fields keep their values."
	return &framework.Path{
		Pattern:        nounIntegrations + "/" + namePattern + "$",
		Fields:         integrationFields(),
		ExistenceCheck: existenceCheck(b, b.cache.EntryOf),
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.CreateOperation: write("create", summary),
			logical.UpdateOperation: write("update", summary),
			logical.PatchOperation:  write("patch", "Change an integration. null restores a field's default."),
			logical.ReadOperation: newOperation(b.integrationRead, anyNode, "read", "integration",
				"Read an integration, without its password.", responses("The integration.", integrationSchema())),
			logical.DeleteOperation: newOperation(b.integrationDelete, primaryNode, "delete", "integration",
				"Delete an integration.", noContentResponses()),
		},
		HelpSynopsis: "One Oracle integration user on one Fusion pod.",
		HelpDescription: `
An integration resembles a static role in Vault's LDAP or database engine. A write verifies the
user first: the engine logs in and reads one row from each selected module. If Oracle rejects
the login, nothing is stored. To keep the password off the command line, pass it as @FILE. To
switch to another pod, user or client, add replace_user=true, because the engine then deletes
the old login. A write that repeats the stored password runs a check, and succeeds whatever
that finds.

    vault write oracle-financials/integrations/gl-prod \
        server_url=https://abcd.fa.us2.oraclecloud.com username=API_USER \
        password=@password.txt modules=GL,AP
    vault patch oracle-financials/integrations/gl-prod password=@new-password.txt
    vault read oracle-financials/integrations/gl-prod

An OAuth client's secret can take the place of the password:

    vault write oracle-financials/integrations/ap-prod \
        server_url=https://abcd.fa.us2.oraclecloud.com modules=AP client_id=ID \
        client_secret=@secret.txt token_url=https://idcs-0123.identity.oraclecloud.com scope=SCOPE

If only somebody else has the password, the engine can watch the user through its identity
domain. It then reports locks and the expiry, and sends no login:

    vault write oracle-financials/integrations/bank-feed watch_only=true \
        server_url=https://abcd.fa.us2.oraclecloud.com username=INT_BANK directory=idcs

The connector's own field names, such as oracle-financials-username, work too.
`,
	}
}

func pathIntegrationsList(b *backend) *framework.Path {
	return listPath(nounIntegrations, "List the integrations.", b.integrationList)
}

func (b *backend) integrationList(_ context.Context, _ request) (*logical.Response, error) {
	return logical.ListResponse(b.cache.IntegrationNames()), nil
}

func (b *backend) integrationRead(_ context.Context, req request) (*logical.Response, error) {
	entry, found := b.cache.EntryOf(req.name)
	if !found {
		return nil, usererror.UnknownIntegration(req.name)
	}
	return &logical.Response{Data: integrationResponseData(entry)}, nil
}

// integrationResponseData returns the response data for an integration, without its passwords.
func integrationResponseData(e store.IntegrationEntry) map[string]any {
	data := map[string]any{
		"server_url":          e.ServerURL,
		"username":            e.Username,
		"timeout":             seconds(e.Timeout),
		"retry_attempts":      e.MaxRequestRetries,
		"modules":             selectedModuleCodes(e.Modules),
		"policy":              e.Policy,
		"password_set_time":   clock.Stamp(e.PasswordSetTime),
		"password_set_source": e.PasswordSetSource,
		"password_set":        !e.NoPassword,
		"credential_version":  e.CredentialVersion,
		"disabled":            e.Disabled,
		"auto_rotate":         !e.NoAutoRotate,
	}
	if len(e.Probes) > 0 {
		data["probes"] = e.Probes
	}

	addTexts(data, map[string]string{"ca_cert": e.CACert, "signer": e.Signer, "proxy_url": e.ProxyURL})
	addDescriptiveFields(data, e)
	if e.Client != nil {
		addOAuthClientFields(data, e)
		data["client_secret_set_time"] = clock.Stamp(e.Client.SetTime)
	}
	if e.Watched() {
		data["watch_only"] = true
	}
	if e.SelfManaged {
		data["self_managed"] = true
	}
	if e.Standby != nil {
		data["standby_username"] = e.Standby.Username
	}
	if !e.PausedUntil.IsZero() {
		data["paused_until"] = clock.Stamp(e.PausedUntil)
		data["pause_reason"] = e.PauseReason
	}

	return data
}

func (b *backend) integrationDelete(ctx context.Context, req request) (*logical.Response, error) {
	return nil, b.writer.DeleteIntegration(ctx, req.name, get(req.fields, "force", false))
}
