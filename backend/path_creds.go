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

//nolint:gosec // this is a help text
const credsHelp = `
The credential has no lease. The other fields tell the application how to call the REST API. For
a client secret, the response has client_id, client_secret, token_url and scope in place of
username and password. If the integration is disabled, the read returns 403.

If the engine knows that the password does not work, the read returns 400 with the code
password_withheld, because each login with that password would bring the account closer to a
lock. If Oracle rejects the password and the cause is unknown, the engine still returns the
password. While it is unknown whether Oracle has set the new password of a single account, the
read waits for up to ten seconds, and then returns 503.

A proxy or client library can send watch=true to get the password in all of these cases. The
response then has password_state, and the reader may send the password to Oracle only if that
state is usable or verified. If Oracle rejects the password, the reader reports this by sending
refused_version and refused_logins with its next read. A reader that has just started must count
the failed logins in reported_logins as its own. A reader that sends reader_id must have no more
logins in flight during the next second than login_limit allows.

    vault read oracle-financials/creds/gl-prod
    vault read -field=password oracle-financials/creds/gl-prod
`

func pathCreds(b *backend) *framework.Path {
	path := readPath(nounCreds, "credentials", "Read the user name and password, or the client secret, for an application.",
		credsSchema(), b.credsRead, credsHelp)

	path.Fields["watch"] = &framework.FieldSchema{
		Type:  framework.TypeBool,
		Query: true,
		Description: "Also return password_state, and return the password even if it is known not to work. " +
			"A rotation does not change a usable password within the next two seconds.",
	}

	path.Fields["refused_version"] = &framework.FieldSchema{
		Type:  framework.TypeInt,
		Query: true,
		Description: "With watch: the credential_version that Oracle has just rejected. The engine checks that password if its limit on failed " +
			"logins allows a login. If the login works, password_state is verified.",
	}

	path.Fields["refused_logins"] = &framework.FieldSchema{
		Type:  framework.TypeInt,
		Query: true,
		Description: "With refused_version or doubted_version: how many of the reader's logins have failed or may have failed. The lockout guard " +
			"adds them to its count of failed logins.",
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
		Description: "Works like refused_version, but for logins that got no clear response. The engine neither counts these logins nor checks " +
			"the password, unless test_result is refused or inconclusive.",
	}

	path.Fields["test_result"] = &framework.FieldSchema{
		Type:          framework.TypeString,
		Query:         true,
		AllowedValues: []any{"refused", "accepted", "inconclusive"},
		Description: "With refused_version or doubted_version: the result of the reader's own test of the password. If Oracle rejected the test, " +
			"send refused once. The engine then records the failure and stops its own logins. If Oracle's responses may hide a rejection, send " +
			"inconclusive, and the engine checks the password. If you send accepted, the engine forgets the reported logins, and also earlier " +
			"logins that got no response or used another password.",
	}

	path.Fields["reader_id"] = &framework.FieldSchema{
		Type:        framework.TypeString,
		Query:       true,
		Description: "With watch: a random text of up to 64 characters that distinguishes this reader from its replicas. The response then has login_limit.",
	}

	path.Fields["own_failed_logins"] = &framework.FieldSchema{
		Type:  framework.TypeInt,
		Query: true,
		Description: "With reader_id: how many of this reader's own logins have failed, not counting a rejected test. The engine adds up the " +
			"numbers of all readers.",
	}

	return path
}

// maxReaderIDLength limits reader_id, which the engine keeps in memory.
const maxReaderIDLength = 64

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
			Description: "How many times to retry a request after a temporary failure. Never retry after a 401.",
		},
		"modules":            {Type: framework.TypeStringSlice, Required: true, Description: "The selected finance modules, or none."},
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
			Description: "Only with watch: the number of logins by the engine and by operators that Oracle may have counted as failed. This " +
				"includes a rejected test that a reader has reported.",
		},
		"reported_logins": {
			Type: framework.TypeInt,
			Description: "Only with watch: the failed logins of all readers since the last accepted login, up to 3. " +
				"A reader that starts must count them as its own.",
		},
		"login_limit": {
			Type: framework.TypeInt,
			Description: "Only with reader_id: how many logins the reader may have in flight during the next second. The limit is 2 if this " +
				"reader has been the only busy one, 0 while other readers need the account's remaining attempts, and otherwise 1.",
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

// enabledEntry returns the named integration, including its passwords. It returns an error if the integration is disabled, or is a watched
// user.
func (b *backend) enabledEntry(ctx context.Context, name string) (store.IntegrationEntry, error) {
	entry, err := b.store.IntegrationToServe(ctx, name)
	if err == nil && entry.Watched() {
		return entry, errWatched(name)
	}
	return entry, cmp.Or(err, checkEnabled(store.IntegrationRef(name), entry.Disabled))
}

// A servedCredential is the result of a read of creds/ or connector/.
type servedCredential struct {
	entry store.IntegrationEntry
	watch rotation.PasswordUsability // zero unless the request has watch=true
	ttl   time.Duration
	// policy is the integration's, or the default one if storage cannot read it.
	policy account.Policy
}

// readCredentialAndRecordUse returns an integration with its password, and records who read it. If the request has watch=true, it also
// returns the password's state, such as rotating or refused. Otherwise it returns an error for a password that is known not to work.
func (b *backend) readCredentialAndRecordUse(ctx context.Context, req request) (served servedCredential, err error) {
	watches := get(req.fields, "watch", false)
	entry, err := b.enabledEntry(ctx, req.name)
	if err == nil && entry.PasswordUnknown() && !watches {
		entry, err = b.awaitRotationOutcome(ctx, req.name, entry)
	}
	if err == nil && !entry.NoPassword {
		if err = b.recordReader(req, entry); err == nil && watches {
			entry, served.watch, err = b.watchPassword(ctx, req)
		}
	}
	if err != nil {
		return served, err
	}

	// A read with watch=true is only for passwords, so it gets no client secret. Keep the words "has no password" in the error: package
	// client and the proxy match them to fall back to token/.
	if entry.NoPassword && (entry.Client == nil || watches) {
		return served, usererror.New(usererror.NoPassword, "this integration has no password: run `vault read MOUNT/token/%s` instead", req.name)
	}
	if !watches {
		entry = entry.WithConfirmedNewPassword()
	}

	// After a storage error, the read still succeeds, with a short ttl. Nothing is then known against the password.
	snapshot, err := b.cache.SnapshotWithoutFullLoad(ctx, req.name, entry)
	now := clock.Now()
	served.entry = entry
	served.policy = snapshot.Policy
	served.ttl = snapshot.CredentialTTL(now)
	switch {
	case err != nil:
		served.ttl = min(served.ttl, account.MinCredentialTTL)
	case !watches:
		return served, withheldError(req.name, snapshot.PasswordWithheld(now))
	}
	return served, nil
}

// watchPassword passes the reader's report to the engine, and returns the integration with the state of its password.
func (b *backend) watchPassword(ctx context.Context, req request) (store.IntegrationEntry, rotation.PasswordUsability, error) {
	report := parseReaderReport(req)
	if len(report.ReaderID) > maxReaderIDLength {
		return store.IntegrationEntry{}, rotation.PasswordUsability{}, usererror.BadRequest("reader_id must have at most %d characters", maxReaderIDLength)
	}

	// The history names the reader as the actor of its report about failed logins, and of a check that the report starts.
	if report.CredentialVersion > 0 {
		report.Actor = req.actor
		_, entity := identifyCaller(b.System(), req.Request)
		report.Entity = lockout.ReporterEntity(entity)
		ctx = store.WithActor(ctx, report.Actor, entity)
	}

	entry, watch, err := b.engine.PollPasswordStatus(ctx, req.name, report)
	return entry, watch, cmp.Or(err, checkEnabled(store.IntegrationRef(req.name), entry.Disabled))
}

// withheldError returns the error for a read of a password that is known not to work, or nil. Its status must not be 5xx: Vault Proxy would
// retry the read and hide the cause, and a load balancer may take the Vault node out of service.
func withheldError(name string, reason account.WithholdReason) error {
	var cause string
	switch reason {
	case account.NotWithheld:
		return nil
	case account.WithheldForLock:
		cause = "the user is locked or inactive"
	case account.WithheldAfterUnlock:
		cause = "the user was just unlocked, and Oracle may still reject logins"
	case account.WithheldForRotation:
		cause = "a rotation has replaced it, and no login has verified the new password yet"
	case account.WithheldAsEnded:
		cause = "Oracle rejects it, and it has expired, must be changed or was replaced"
	case account.WithheldForAge:
		cause = "Oracle rejects it, and by its date it has expired"
	}

	return usererror.New(usererror.PasswordWithheld, "the password is not served, because %s. Do not send an earlier copy, which can lock the "+
		"account. For the fix, run `vault read MOUNT/status/%s`. If you have to sign in with the password yourself, read creds/ with watch=true",
		cause, name)
}

// parseReaderReport returns what a read of creds/ reports about the reader's logins. It ignores an unknown test_result.
func parseReaderReport(req request) rotation.FailedLoginReport {
	refused := get(req.fields, "refused_version", 0)
	doubted := get(req.fields, "doubted_version", 0)
	report := rotation.FailedLoginReport{CredentialVersion: cmp.Or(refused, doubted)}
	report.FailedLogins = get(req.fields, "refused_logins", 0)
	report.ReaderID = get(req.fields, "reader_id", "")
	report.OwnFailedLogins = min(max(get(req.fields, "own_failed_logins", 0), 0), lockout.MaxInARow)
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
	served, err := b.readCredentialAndRecordUse(ctx, req)
	if err != nil {
		return nil, err
	}

	entry := served.entry
	data := map[string]any{
		"server_url":          entry.ServerURL,
		"rest_api_url":        oracle.RESTAPIURL(entry.ServerURL),
		"username":            entry.Username,
		"password":            entry.Password.Reveal(),
		"timeout":             seconds(entry.Timeout),
		"retry_attempts":      entry.MaxRequestRetries,
		"modules":             selectedModuleCodes(entry.Modules),
		"credential_version":  entry.CredentialVersion,
		"last_vault_rotation": clock.Stamp(entry.CredentialStoredAt),
		"ttl":                 seconds(served.ttl),
		"rotation_period":     rotationPeriod(served.policy, entry.CredentialStoredAt),
	}

	if entry.Client != nil {
		delete(data, "username")
		delete(data, "password")
		addOAuthClientFields(data, entry)
		data["client_secret"] = entry.Client.Secret.Reveal()
		data["rotation_period"] = seconds(cmp.Or(served.policy.ClientSecretMaxAge, account.MaxPeriod)) // no rotation schedule applies
		b.store.RecordClientSecretRead(req.name, entry.ClientSecretRevision(), req.EntityID)
	}

	if watch := served.watch; watch.State != "" { // the request has watch=true
		data["password_state"] = string(watch.State)
		data["failed_logins"] = watch.FailedLogins
		data["reported_logins"] = watch.ApplicationFailedLogins
		if get(req.fields, "reader_id", "") != "" {
			data["login_limit"] = watch.LoginLimit
		}
		if entry.Standby != nil {
			data["standby_username"] = entry.Standby.Username
		}
	} else {
		// A requested rotation asks before it ends a cached password. A reader with watch=true learns of a rotation in time.
		b.store.RecordTTL(req.name, entry.CredentialVersion, clock.Now().Add(served.ttl))
	}
	return &logical.Response{Data: data}, nil
}
