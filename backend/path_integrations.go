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
		"client_id": textField("ID of an OAuth client whose secret is used instead of a password or a signer. Fusion must have a user whose name " +
			"is this ID."),
		"token_url": textField("With client_id: the identity domain's address, or the URL of its token endpoint."),
		"scope":     textField("With client_id: Fusion's scope, as the application in the identity domain shows it. " + scopeSpacesHelp),
		"client_secret_set_time": {
			Type:        framework.TypeTime,
			Description: "When the client secret was generated (RFC 3339 or a date, default: the time of the write).",
		},
		"timeout": {Type: framework.TypeDurationSecond, Description: "Time limit for one request, 1s to 1m (default 30s)."},
		"retry_attempts": intField("How many times a request is retried after a temporary failure such as 503, from 0 to 10 (default 3). A " +
			"request is never retried after a 401, or after a 502 or 504 that may hide a 401."),
		"modules": {
			Type: framework.TypeCommaStringSlice,
			Description: "Finance modules to verify: " + strings.Join(oracle.ModuleCodes(), ", ") + ", or their full names (default GL). If you " +
				"send none as the value, the engine checks only the login.",
		},
		"probes": {
			Type: framework.TypeKVPairs,
			Description: "The REST resources that the engine reads to verify modules. Write each as MODULE=PATH, such as " +
				"GL=11.13.18.05/ledgersLOV?limit=1. The path may have a query, and may begin with /fscmRestApi/resources/. A patch changes only " +
				"the modules that it names, and null removes the probe of a module.",
		},
		"policy": textField(`Name of the policy (default "default").`),
		"signer": textField("Name of the signer that gets access tokens for this user, in addition to the password or instead of the password. " +
			"Send an empty value for no signer."),
		"proxy_url": textField("URL of this integration's proxy, such as http://127.0.0.1:9721. " +
			"connector/ then returns this URL, and a password that works only for the proxy."),
		"directory": textField("Name of a directory that contains this user and is allowed to look the user up. Send an empty value for no directory."),
		"password_set_time": {
			Type: framework.TypeTime,
			Description: "When the password was set in Oracle (RFC 3339 or a date, default: the time of the write). The engine calculates the " +
				"expiry from this date. If the date belongs to an earlier password, the engine ignores it and warns you. An empty value keeps " +
				"the date of an unchanged password, and null resets the date.",
		},
		"ca_cert": textField("PEM certificates to trust for this pod, and for token_url, in addition to the system's. At most 64 KiB."),
		"paused_until": {
			Type: framework.TypeTime,
			Description: "Pause scheduled checks and rotations until this time (RFC 3339). You must also send pause_reason. To end the pause, " +
				"send null, an empty value or a past time.",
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
			Description: "Rotate the password on the policy's schedule (default true). Set this field to false while applications use their own " +
				"copy of the password.",
		},
		"watch_only": boolField("Create a watched user, whose locks and expiry the engine reports without holding a credential (default false). " +
			"The field directory must name an identity domain. If you store a password later, the user becomes an ordinary integration. To give " +
			"a watched user tokens without a password, send false."),
		"password_set": {Type: framework.TypeBool, Description: "Read only: true if a password is stored."},
		"self_managed": {
			Type: framework.TypeBool,
			Description: "Let the user set its own password over Fusion SCIM, without a directory (default false). " +
				"Needs accept_broad_privilege.",
		},
		"standby_username": textField("User name of a second account, which makes the integration a pair. A rotation changes this account's " +
			"password and then swaps the two accounts, so that applications act as the other user. A pair needs a directory."),
		"password_set_source": textField("Read only: source of password_set_time: operator, engine or assumed."),
		"former_usernames":    formerUsernamesField(),
		"credential_version":  intField("Read only: starts at 1 and grows by 1 with every new password or client secret."),
	}
}

// addIntegrationSecretFields adds the secrets of an integration, which no read returns, to a schema.
func addIntegrationSecretFields(all map[string]*framework.FieldSchema) {
	all["password"] = &framework.FieldSchema{
		Type: framework.TypeString,
		Description: "The user's password. If you omit the field, the stored password stays. With a signer, the password is optional, and a " +
			"patch to null deletes it permanently. Before deleting it, the engine verifies that a token of the user can read a module. The " +
			"deletion needs replace_user=true, unless applications have read only tokens in the last 35 days. Write-only.",
		DisplayAttrs: &framework.DisplayAttributes{Name: "Password", Sensitive: true},
	}

	all["standby_password"] = &framework.FieldSchema{
		Type:         framework.TypeString,
		Description:  "Password of the standby account. If you omit the field, the stored password stays. Write-only.",
		DisplayAttrs: &framework.DisplayAttributes{Name: "Standby password", Sensitive: true},
	}

	all["client_secret"] = &framework.FieldSchema{
		Type: framework.TypeString,
		Description: "Secret of client_id. If you omit the field, the stored secret stays. You must send the secret again when you change " +
			"server_url, client_id, token_url, scope or ca_cert. A patch to null removes the secret, token_url and scope. Write-only.",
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
		Description: "Confirm that you accept the risk of self_managed: the user needs a privilege with which everybody who reads creds/ can " +
			"reset the password of any Fusion user (default false). Not stored.",
	}

	all["verify_connection"] = &framework.FieldSchema{
		Type:    framework.TypeBool,
		Default: true,
		Description: "Log in to verify the password before anything is stored (default true). If you send a password that the account had " +
			"earlier, the engine logs in regardless of this field, unless the integration is disabled. Not stored.",
	}

	all["cas"] = &framework.FieldSchema{
		Type: framework.TypeInt,
		Description: "Write only if this number equals the current credential_version. With 0, the write can only create an integration. If you " +
			"send cas, the engine also tries a password that a rotation has replaced. The exception is cas=0 together with auto_rotate=false, " +
			"which an import sends. The engine then never tries a replaced or rejected password, and it stores modules=none if you named no " +
			"module and Fusion forbids GL. Not stored.",
	}

	all["rotate_proxy_password"] = &framework.FieldSchema{
		Type: framework.TypeBool,
		Description: "Replace the password that connector/ shows for the proxy (default false). Proxies refuse the old password within 30 " +
			"seconds. Not stored.",
	}

	all["forget_former_users"] = &framework.FieldSchema{
		Type: framework.TypeCommaStringSlice,
		Description: "Users that the commands replace, recover and retire should skip. You can name former users, or the current user of an " +
			"integration without a password. Send this field after you have made their old passwords invalid in another way. If a name contains " +
			"a comma or begins with @, send the names as a JSON list. Not stored.",
	}

	all["dry_run"] = &framework.FieldSchema{
		Type: framework.TypeBool,
		Description: "Check everything that needs no request to Oracle, including the lockout guard, and store nothing (default false). A dry " +
			"run treats every password as new, even the stored password. Not stored.",
	}

	all["if_refused"] = &framework.FieldSchema{
		Type: framework.TypeBool,
		Description: "Accept password or standby_password only if Oracle rejects the stored password (default false). The engine then never " +
			"tries a password that the account had earlier or that Oracle rejected. Not stored.",
	}

	all["retry_refused"] = retryRefusedField()
	all["replace_user"] = replaceUserField("Confirm a change that cannot be undone. This is a change of server_url, username, standby_username " +
		"or client_id, or the removal of a password that applications may need or that the engine generated")
	all["force"] = &framework.FieldSchema{
		Type:        framework.TypeBool,
		Description: "On a delete, confirm the deletion of a password that the engine generated or is rotating (default false).",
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
		"credential_version": {Type: framework.TypeInt, Description: "Version of the stored password."},
		"state":              {Type: framework.TypeString, Description: "The state after the write."},
		"severity":           {Type: framework.TypeString, Description: "Severity of the state after the write."},
		"password_expiry_time": {Type: framework.TypeTime, Description: "When the password expires, calculated from its age. The password can " +
			"expire earlier if its age is only assumed."},
		"next_rotation_time": {Type: framework.TypeTime, Description: "Time of the next automatic rotation. Absent if there is none."},
		"no_result": boolField("True if the write contained the password or client secret that was already stored, and no login has " +
			"tested it. A warning says why."),
		"dry_run": {Type: framework.TypeBool, Description: "True for a dry run, whose response has no version, state or severity."},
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
the old login. If you write the password that is already stored, the engine runs a check, and
the write succeeds even if the check fails.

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
