package backend

import (
	"context"
	"time"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

const readOnlySeverityHelp = "Read only: ok, warning, critical or unknown."

// directorySchema returns the schema of a directory read. A write accepts the same fields.
func directorySchema() map[string]*framework.FieldSchema {
	return map[string]*framework.FieldSchema{
		"type":      textField("fusion (Fusion SCIM on the pod) or identity_domain (OCI IAM). Required. Cannot be changed."),
		"url":       textField("URL of the pod (fusion) or of the identity domain (identity_domain). Required."),
		"username":  textField("For the type fusion: a user who has the privilege Use REST Service - Identity Integration."),
		"client_id": textField("For the type identity_domain: the ID of an OAuth client that may read users."),
		"allowed_usernames": {
			Type: framework.TypeCommaStringSlice,
			Description: "The only users that the engine may read and change through this directory. * matches any characters, and letter case " +
				"is ignored. The directory's own user never matches. Required, with at most 100 entries.",
		},
		"allowed_server_hosts": {
			Type: framework.TypeCommaStringSlice,
			Description: "For the type identity_domain: the hosts of the pods whose users are in this domain. Required for this type, with at " +
				"most 100 entries. Letter case is ignored. The engine sets passwords only for the pods in own_pods, and for hosts that you list " +
				"exactly, including the port unless it is 443. A fusion directory serves only its own host.",
		},
		"own_pods": {
			Type: framework.TypeCommaStringSlice,
			Description: "Read only: for the type identity_domain, the pods that are known to belong to this domain. These are the first pod " +
				"that accepted a login, the pods that were in use when you upgraded the engine, and the new URLs to which such pods were moved. " +
				"If you change the host or port in url, the list is emptied.",
		},
		"allowed_integrations": allowedIntegrationsField(),
		"policy": textField("Name of the policy for the directory's own password or client secret. If you name no policy, the maximum ages of " +
			"the default policy apply, but its rotation schedule does not."),
		"password_set_time": {
			Type: framework.TypeTime,
			Description: "For the type fusion: when the directory's password was set in Oracle (default: when the password was written to " +
				"Vault). The field works like password_set_time of an integration.",
		},
		"client_secret_set_time": {
			Type: framework.TypeTime,
			Description: "For the type identity_domain: when the client secret was generated (default: when Vault first stored it). If you send " +
				"a date that is too early, you have one hour to correct it.",
		},
		"client_secret_expiry_time": {Type: framework.TypeTime, Description: "Read only: when the directory's client secret reaches client_secret_max_age."},
		"audit_users": {Type: framework.TypeSlice, Description: "Read only: the facts about the directory's client secret that an " +
			"audit export needs."},

		"disable_automated_rotation": boolField("Read only: true while disable_automated_rotation in the policy stops the scheduled rotation of " +
			"the directory's password."),

		"password_expiry_time": {Type: framework.TypeTime, Description: "Read only: when the directory's password expires, calculated from its age."},
		"next_rotation_time":   {Type: framework.TypeTime, Description: "Read only: time of the next scheduled rotation of the directory's password."},
		"ca_cert":              textField("PEM certificates to trust for this directory in addition to the system's. At most 64 KiB."),
		"timeout":              {Type: framework.TypeDurationSecond, Description: "Time limit for one request, 1s to 1m (default 30s)."},
		"secret_set":           {Type: framework.TypeBool, Description: "Read only: true if a password or client secret is stored."},
		"state":                textField("Read only: state of the directory: ok, held, rejected, forbidden, unreachable or unchecked."),
		"severity":             textField(readOnlySeverityHelp),
		"reason":               textField("Read only: cause of the severity, such as logged_in, rotation_failed or password_expiring."),
		"message":              textField("Read only. " + messageHelp),
		"action":               textField("Read only. " + actionHelp),
		"warnings":             {Type: framework.TypeStringSlice, Description: "Read only. " + warningsHelp},
		"last_success_time":    {Type: framework.TypeTime, Description: "Read only: time of the last response, accurate to five minutes."},
		"held_since":           {Type: framework.TypeTime, Description: "Read only: since when the lockout guard has stopped the directory's logins."},
		"rotation_phase":       textField("Read only: phase of the rotation of the directory's password: idle, prepared, sent, unverified or unresolved."),
		"last_rotation_time":   {Type: framework.TypeTime, Description: "Read only: time of the last rotation of the directory's password."},
		"last_rotation_error":  textField("Read only: why the last rotation of the directory's password failed. Absent if the rotation succeeded."),
		"rotated":              boolField("Read only: true in the response to a rotate or reconcile that has finished a rotation, and otherwise absent."),
	}
}

// directoryReadOnlyFields lists the fields that the engine sets. Writes ignore them instead of failing, because a client may send back the
// result of an earlier read, whose values may be outdated.
var directoryReadOnlyFields = []string{
	"secret_set", "state", "severity", "message", "action", "warnings", "last_success_time", "held_since", "rotation_phase",
	"last_rotation_time", "last_rotation_error", "rotated", "password_expiry_time", "next_rotation_time", "own_pods",
	"client_secret_expiry_time", "audit_users", "reason", "disable_automated_rotation",
}

// directoryFields returns the schema of a directory write.
func directoryFields() map[string]*framework.FieldSchema {
	all := directorySchema()
	all["name"] = nameField("directory")
	for field, description := range map[string]string{ //nolint:gosec // these are help texts
		"password":      "For the type fusion: the password of username. Write-only.",
		"client_secret": "For the type identity_domain: the secret of client_id. Write-only.",
	} {
		all[field] = &framework.FieldSchema{
			Type:         framework.TypeString,
			Description:  description,
			DisplayAttrs: &framework.DisplayAttributes{Sensitive: true},
		}
	}

	all["replace_user"] = replaceUserField("Confirm a change of url or username, which deletes the stored password or client secret")
	all["retry_refused"] = retryRefusedField()
	all["force"] = &framework.FieldSchema{
		Type: framework.TypeBool,
		Description: "On a write, confirm that the directory will no longer serve an integration that uses it. On a delete, confirm the deletion " +
			"of a password that the engine generated or is rotating (default false).",
	}

	all["verify_connection"] = &framework.FieldSchema{
		Type:        framework.TypeBool,
		Default:     true,
		Description: "Verify the login with a lookup before anything is stored (default true). Not stored.",
	}
	return all
}

func pathDirectories(b *backend) *framework.Path {
	write := func(verb, summary string) *framework.PathOperation {
		return newOperation(b.directoryWrite, primaryNode, verb, "directory",
			summary, responses("The directory after the write.", map[string]*framework.FieldSchema{
				"state": {Type: framework.TypeString, Description: "State of the directory after the write."},
			}))
	}

	// OpenAPI shows create and update as one POST with a single summary, so the summary must describe both.
	const summary = "Create or change a directory. The engine verifies a new login first. Omitted fields keep their values."
	return &framework.Path{
		Pattern:        nounDirectories + "/" + namePattern + "$",
		Fields:         directoryFields(),
		ExistenceCheck: existenceCheck(b, b.cache.Directory),
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.CreateOperation: write("create", summary),
			logical.UpdateOperation: write("update", summary),
			logical.PatchOperation:  write("patch", "Change a directory. null restores a field's default."),
			logical.ReadOperation: newOperation(b.directoryRead, activeNode, "read", "directory",
				"Read a directory and its state, without its secret.", responses("The directory.", directorySchema())),
			logical.DeleteOperation: newOperation(b.directoryDelete, primaryNode, "delete", "directory",
				"Delete a directory that no integration uses.", noContentResponses()),
		},
		HelpSynopsis: "An administrative login to Oracle, with which the engine finds out why a user cannot log in, and sets passwords.",
		HelpDescription: `
Oracle is assumed to return the same response for a wrong password and for a locked, expired
or disabled user. Through a directory, the engine can look up the real reason. An identity
domain shows nearly everything, and Fusion SCIM shows whether the user is active. To use a
directory, name it in the field directory of the integration.

Give each pod its own directory, under a different name. If a write contains a list, that list
replaces the stored list. The engine can reset the password of every user that allowed_usernames
matches. List only integration users there, and allow only administrators to write directories.

    vault write oracle-financials/directories/prod type=fusion \
        url=https://abcd.fa.us2.oraclecloud.com username=VAULT_ADMIN \
        password=@password.txt allowed_usernames='INT_*'
    vault write oracle-financials/directories/idcs type=identity_domain \
        url=https://idcs-0123.identity.oraclecloud.com client_id=0a1b2c \
        client_secret=@secret.txt allowed_usernames='INT_*' \
        allowed_server_hosts=abcd.fa.us2.oraclecloud.com
    vault patch oracle-financials/integrations/gl-prod directory=prod
`,
	}
}

func pathDirectoriesList(b *backend) *framework.Path {
	return listPath(nounDirectories, "List the directories.", b.directoryList)
}

func (b *backend) directoryList(_ context.Context, _ request) (*logical.Response, error) {
	return logical.ListResponse(b.cache.WithUnreadableNames(store.KindDirectory, b.cache.DirectoryNames())), nil
}

func (b *backend) directoryRead(_ context.Context, req request) (*logical.Response, error) {
	known, found := b.cache.Directory(req.name)
	if !found {
		return nil, usererror.UnknownDirectory(req.name)
	}
	return &logical.Response{Data: b.directoryResponseData(req.MountPoint, req.name, known, clock.Now())}, nil
}

// directoryResponseData returns the response data for a directory, without its secret.
func (b *backend) directoryResponseData(mount, name string, cached store.CachedDirectory, now time.Time) map[string]any {
	entry := cached.Entry
	status := b.cache.DirectoryStatus(mount, name, cached, now)
	userField, _ := store.DirectoryLoginFieldNames(entry.Kind) // username or client_id

	data := map[string]any{
		"type":              string(entry.Kind),
		"url":               entry.URL,
		userField:           entry.UserOrClientID,
		"allowed_usernames": entry.AllowedUsernames,
		"timeout":           seconds(entry.Timeout),
		"secret_set":        true,
		"state":             string(status.State),
		"severity":          string(status.Reason.Severity()),
		"reason":            string(status.Reason),
		"rotation_phase":    string(entry.Rotation.Phase()),
	}

	addAdvice(data, status.Advice)
	if status.Frozen {
		data["disable_automated_rotation"] = true
	}
	if entry.Kind == oracle.IdentityDomain {
		data["allowed_server_hosts"] = entry.AllowedServerHosts
		data["own_pods"] = b.cache.DirectoryPodAddresses(name)
		data["audit_users"] = userFactsAnswer(b.cache.DirectoryAuditFacts(name).Users)

		set := entry.SecretAge.SetTime()
		addTimes(data, map[string]time.Time{
			"client_secret_set_time":    set,
			"client_secret_expiry_time": b.cache.DirectoryPolicy(entry).ClientSecretExpiry(set).Expiry,
		})
	}
	if len(entry.AllowedIntegrations) > 0 {
		data["allowed_integrations"] = entry.AllowedIntegrations
	}
	if entry.Policy != "" {
		data["policy"] = entry.Policy
	}
	if entry.CACert != "" {
		data["ca_cert"] = entry.CACert
	}

	if failure := entry.Rotation.LastError; failure != account.NoFailure {
		data["last_rotation_error"] = string(failure) + ": " + wording.DirectoryRotationErrorText(entry.ToAccount(name))
	}

	ownUser := b.cache.DirectorySnapshot(name, cached)
	addTimes(data, map[string]time.Time{
		"last_rotation_time":   entry.Rotation.LastRotation,
		"last_success_time":    status.LastSuccess,
		"held_since":           status.HeldSince,
		"password_set_time":    entry.PasswordSetTime,
		"password_expiry_time": ownUser.Expiry(),
		"next_rotation_time":   ownUser.NextRotation(now),
	})

	return data
}

func (b *backend) directoryDelete(ctx context.Context, req request) (*logical.Response, error) {
	return nil, b.writer.DeleteDirectory(ctx, req.name, get(req.fields, "force", false))
}
