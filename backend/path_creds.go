package backend

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

func pathCreds(b *backend) *framework.Path {
	path := readPath(nounCreds, "credentials", "Read the user name and password, or the client secret, for an application.", credsSchema(), b.credsRead, `
The engine returns the password even if Oracle rejects it, but 403 if the integration is
disabled. While it is unknown whether Oracle has set a single account's new password, a read
without watch waits up to ten seconds, and then gets 503. There is no lease. The other fields
tell the application how to call the REST API. For a client secret, the response has client_id,
client_secret, token_url and scope in place of username and password.

    vault read oracle-financials/creds/gl-prod
    vault read -field=password oracle-financials/creds/gl-prod
`)

	path.Fields["watch"] = &framework.FieldSchema{
		Type:        framework.TypeBool,
		Query:       true,
		Description: "Also return password_state. A rotation does not change a usable password within the next two seconds.",
	}

	path.Fields["refused_version"] = &framework.FieldSchema{
		Type:  framework.TypeInt,
		Query: true,
		Description: "With watch: the credential_version that Oracle has just rejected. " +
			"The engine checks it within its login budget, and returns verified if the login works.",
	}

	path.Fields["refused_logins"] = &framework.FieldSchema{
		Type:  framework.TypeInt,
		Query: true,
		Description: "With refused_version or doubted_version: how many of the reader's logins have failed or may have. " +
			"They are part of the lockout guard's count.",
	}

	path.Fields["refused_age"] = &framework.FieldSchema{
		Type:  framework.TypeInt,
		Query: true,
		Description: "With refused_version or doubted_version: the seconds since the reader's latest login failed. " +
			"Any successful check since then verifies the password. With test_result=accepted: the seconds since that login began.",
	}

	path.Fields["doubted_version"] = &framework.FieldSchema{
		Type:  framework.TypeInt,
		Query: true,
		Description: "Like refused_version, for logins without a clear response. " +
			"The engine neither counts them nor checks the password, unless test_result is refused or inconclusive.",
	}

	path.Fields["test_result"] = &framework.FieldSchema{
		Type:          framework.TypeString,
		Query:         true,
		AllowedValues: []any{"refused", "accepted", "inconclusive"},
		Description: "With refused_version or doubted_version: what the reader has found out itself. " +
			"Send refused once, if Oracle has rejected a test of the password; the engine records that report and holds its own logins. " +
			"Send inconclusive to get a check if Oracle's responses may hide a rejection. " +
			"After accepted the engine forgets the reported logins, and earlier ones that got no response or used another password.",
	}

	return path
}

// credsSchema returns the fields of a response from creds.
func credsSchema() map[string]*framework.FieldSchema {
	content := map[string]*framework.FieldSchema{
		"server_url":   {Type: framework.TypeString, Required: true, Description: "URL of the pod."},
		"rest_api_url": {Type: framework.TypeString, Required: true, Description: "Base URL of the REST API."},
		"username":     {Type: framework.TypeString, Description: "User name. Absent only for a client secret."},
		"password": {
			Type:         framework.TypeString,
			Description:  "The password. Absent only for a client secret.",
			DisplayAttrs: &framework.DisplayAttributes{Sensitive: true},
		},
		"client_id": textField("Only for a client secret: the ID of the OAuth client."),
		"client_secret": {
			Type:         framework.TypeString,
			Description:  "Only for a client secret: the secret.",
			DisplayAttrs: &framework.DisplayAttributes{Sensitive: true},
		},
		"token_url": textField("Only for a client secret: the URL of the token endpoint."),
		"scope":     textField("Only for a client secret: the scope to request."),
		"timeout":   {Type: framework.TypeInt, Required: true, Description: "Time limit for one request, in seconds."},
		"retry_attempts": {
			Type:        framework.TypeInt,
			Required:    true,
			Description: "How often to repeat a request after a temporary failure. Never repeat it after a 401.",
		},
		"modules":            {Type: framework.TypeStringSlice, Required: true, Description: "The selected finance modules."},
		"credential_version": {Type: framework.TypeInt, Required: true, Description: "Starts at 1 and grows by 1 with every new password or client secret."},
		"last_vault_rotation": {
			Type:        framework.TypeString,
			Required:    true,
			Description: "When this user name and password became current (RFC 3339).",
		},
		"standby_username": {Type: framework.TypeString, Description: "Only with watch, for a pair: the user name of the other account."},
		"password_state": {
			Type: framework.TypeString,
			Description: "Only with watch: usable, verified, rotating, replaced or refused. " +
				"Send the password only in the first two states.",
		},
		"failed_logins": {
			Type: framework.TypeInt,
			Description: "Only with watch: how many logins of the engine and of operators Oracle may count towards a lock. " +
				"This includes a rejected test that a reader has reported.",
		},
		"reported_logins": {
			Type: framework.TypeInt,
			Description: "Only with watch: the highest refused_logins since the last accepted login, up to 3. " +
				"A reader that starts must count them as its own.",
		},
	}

	maps.Copy(content, ttlAndPeriodSchema())
	return content
}

func pathCredsList(b *backend) *framework.Path {
	return listPath(nounCreds, "List the integrations that have a password or a client secret.", b.credsList)
}

func (b *backend) credsList(_ context.Context, _ request) (*logical.Response, error) {
	return logical.ListResponse(slices.DeleteFunc(b.cache.IntegrationNames(), func(name string) bool {
		entry, _ := b.cache.EntryOf(name)
		return entry.NoPassword && entry.Client == nil
	})), nil
}

// enabledEntry returns the named integration, including its passwords. It returns an error if the integration is disabled.
func (b *backend) enabledEntry(ctx context.Context, name string) (store.IntegrationEntry, error) {
	entry, err := b.store.IntegrationToServe(ctx, name)
	return entry, cmp.Or(err, checkEnabled(store.IntegrationRef(name), entry.Disabled))
}

// readCredentialAndRecordUse returns an integration with its password, and records who read it. If the request has watch=true, it also
// returns the password's state, such as rotating or refused.
func (b *backend) readCredentialAndRecordUse(ctx context.Context, req request) (entry store.IntegrationEntry, watch rotation.PasswordUsability, err error) {
	entry, err = b.enabledEntry(ctx, req.name)
	if err == nil && entry.PasswordUnknown() && !get(req.fields, "watch", false) {
		entry, err = b.awaitRotationOutcome(ctx, req.name, entry)
	}
	if err == nil && !entry.NoPassword {
		if err = b.recordReader(req, entry); err == nil && get(req.fields, "watch", false) {
			report := parseReaderReport(req)
			// The reader reports failed logins. The history names the reader as the actor of that report, and of a check that it starts.
			if report.CredentialVersion > 0 {
				report.Actor = req.actor
				_, entity := identifyCaller(b.System(), req.Request)
				report.Entity = lockout.ReporterEntity(entity)
				ctx = store.WithActor(ctx, report.Actor, entity)
			}
			entry, watch, err = b.engine.PollPasswordStatus(ctx, req.name, report)
			err = cmp.Or(err, checkEnabled(store.IntegrationRef(req.name), entry.Disabled))
		}
	}

	// A read with watch=true is only for passwords, so it gets no client secret. Keep the words "has no password" in the error: package
	// client and the proxy match them to fall back to token/.
	servesSecret := entry.Client != nil && !get(req.fields, "watch", false)
	if err == nil && entry.NoPassword && !servesSecret {
		err = usererror.New(usererror.NoPassword, "this integration has no password: run `vault read MOUNT/token/%s` instead", req.name)
	}
	if watch.State == "" {
		entry = entry.WithConfirmedNewPassword()
	}
	return entry, watch, err
}

// parseReaderReport returns what a read of creds/ reports about the reader's logins. It ignores an unknown test_result.
func parseReaderReport(req request) rotation.FailedLoginReport {
	refused := get(req.fields, "refused_version", 0)
	doubted := get(req.fields, "doubted_version", 0)
	report := rotation.FailedLoginReport{CredentialVersion: cmp.Or(refused, doubted)}
	report.FailedLogins = get(req.fields, "refused_logins", 0)
	report.LastFailureAge = time.Duration(min(max(get(req.fields, "refused_age", 0), 0), math.MaxInt32)) * time.Second
	switch get(req.fields, "test_result", "") {
	case "refused":
		report.ReaderTestLoginRefused = true
	case "accepted":
		report.LoginAccepted = true
	case "inconclusive": // Oracle's responses may hide a refusal, so leave NoLoginAnswered false to get the password checked
	default:
		report.NoLoginAnswered = refused == 0
	}

	return report
}

func (b *backend) credsRead(ctx context.Context, req request) (*logical.Response, error) {
	entry, watch, err := b.readCredentialAndRecordUse(ctx, req)
	if err != nil {
		return nil, err
	}

	data := map[string]any{
		"server_url":          entry.ServerURL,
		"rest_api_url":        oracle.RESTAPIURL(entry.ServerURL),
		"username":            entry.Username,
		"password":            entry.Password.Reveal(),
		"timeout":             seconds(entry.Timeout),
		"retry_attempts":      entry.MaxRequestRetries,
		"modules":             moduleCodes(entry.Modules),
		"credential_version":  entry.CredentialVersion,
		"last_vault_rotation": clock.Stamp(entry.CredentialStoredAt),
	}

	if entry.Client != nil {
		delete(data, "username")
		delete(data, "password")
		addOAuthClientFields(data, entry)
		data["client_secret"] = entry.Client.Secret.Reveal()
		b.store.RecordClientSecretRead(req.name, req.EntityID)
	}

	if watch.State != "" { // the request has watch=true
		data["password_state"] = string(watch.State)
		data["failed_logins"] = watch.FailedLogins
		data["reported_logins"] = watch.ApplicationFailedLogins
		if entry.Standby != nil {
			data["standby_username"] = entry.Standby.Username
		}
	}

	b.addAndRecordTTL(ctx, req.name, entry, data)
	return &logical.Response{Data: data}, nil
}

// addAndRecordTTL adds ttl and rotation_period to data, which tell the application when to read again, and records how long the reader may
// cache the password. It does not wait for the mount's cache to load. After a storage error it sets a short ttl, so that the read still
// succeeds.
func (b *backend) addAndRecordTTL(ctx context.Context, name string, entry store.IntegrationEntry, data map[string]any) {
	snapshot, err := b.cache.SnapshotWithoutFullLoad(ctx, name, entry)
	if cached, found := b.cache.Integration(name); found {
		snapshot.Record = cached.Record
	}

	now := clock.Now()
	ttl := snapshot.CredentialTTL(now)
	if err != nil {
		ttl = min(ttl, account.MinCredentialTTL)
	}

	data["ttl"] = seconds(ttl)
	data["rotation_period"] = rotationPeriod(snapshot.Policy, entry.CredentialStoredAt)
	if entry.Client != nil { // the rotation schedule does not apply to a client secret
		data["rotation_period"] = seconds(cmp.Or(snapshot.Policy.ClientSecretMaxAge, account.MaxPeriod))
	}
	// Record the ttl, so that a requested rotation can warn about cached passwords. A reader with watch=true learns of a rotation in time.
	if _, watches := data["password_state"]; !watches {
		b.store.RecordTTL(name, entry.CredentialVersion, now.Add(ttl))
	}
}
