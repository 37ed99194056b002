package backend

import (
	"slices"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
)

// integrationPatch converts a request to integrations/.
func integrationPatch(req request) patch.Integration {
	f := req.fields
	return patch.Integration{
		Options: writeOptions(req),
		CAS:     field[int](f, "cas"),

		Endpoint:        endpointPatch(f, "server_url"),
		Username:        field[string](f, "username"),
		Password:        secretPatchField(f, "password"),
		PasswordSetTime: statedDate(f, "password_set_time"),
		StandbyUsername: field[string](f, "standby_username"),
		StandbyPassword: secretPatchField(f, "standby_password"),
		Client: patch.ClientSecretFields{
			ID:            field[string](f, "client_id"),
			Secret:        secretPatchField(f, "client_secret"),
			TokenURL:      field[string](f, "token_url"),
			Scope:         field[string](f, "scope"),
			SecretSetTime: statedDate(f, "client_secret_set_time"),
		},
		WatchOnly: field[bool](f, "watch_only"),

		RetryAttempts: field[int](f, "retry_attempts"),
		Modules:       field[[]string](f, "modules"),
		Probes:        probesPatch(req),
		Policy:        field[string](f, "policy"),
		Directory:     field[string](f, "directory"),
		Signer:        field[string](f, "signer"),
		SelfManaged:   field[bool](f, "self_managed"),
		AutoRotate:    field[bool](f, "auto_rotate"),
		Disabled:      field[bool](f, "disabled"),
		PausedUntil:   field[time.Time](f, "paused_until"),
		PauseReason:   field[string](f, "pause_reason"),
		ProxyURL:      field[string](f, "proxy_url"),
		Owner:         field[string](f, "owner"),
		Description:   field[string](f, "description"),

		AcceptBroadPrivilege: get(f, "accept_broad_privilege", false),
		RotateProxyPassword:  get(f, "rotate_proxy_password", false),
		ForgetFormerUsers:    get(f, "forget_former_users", []string{}),

		// These fields are read-only. A client may write back their values, but not change them.
		ExpectedHasPassword:       field[bool](f, "password_set"),
		ExpectedPasswordSetSource: field[string](f, "password_set_source"),
		ExpectedCredentialVersion: field[int](f, "credential_version"),
	}
}

// directoryPatch converts a request to directories/.
func directoryPatch(req request) patch.Directory {
	f := req.fields
	return patch.Directory{
		Options:         writeOptions(req),
		Type:            field[string](f, "type"),
		Endpoint:        endpointPatch(f, "url"),
		User:            patch.DirectoryLoginFields{UsernameOrClientID: field[string](f, "username"), Secret: secretPatchField(f, "password")},
		Client:          patch.DirectoryLoginFields{UsernameOrClientID: field[string](f, "client_id"), Secret: secretPatchField(f, "client_secret")},
		PasswordSetTime: statedDate(f, "password_set_time", directoryReadOnlyFields...),
		SecretSetTime:   statedDate(f, "client_secret_set_time", directoryReadOnlyFields...),
		Allowlist:       allowlistPatch(f),
		Policy:          field[string](f, "policy"),
	}
}

// signerPatch converts a request to signers/.
func signerPatch(req request) patch.Signer {
	f := req.fields
	return patch.Signer{
		Options:        writeOptions(req),
		Endpoint:       endpointPatch(f, "url"),
		ClientID:       field[string](f, "client_id"),
		Scope:          field[string](f, "scope"),
		Audience:       field[string](f, "audience"),
		Directory:      field[string](f, "directory"),
		Allowlist:      allowlistPatch(f),
		TokenTTL:       field[time.Duration](f, "token_ttl"),
		CertificateTTL: field[time.Duration](f, "certificate_ttl"),
		RenewBefore:    field[time.Duration](f, "renew_before"),
		Disabled:       field[bool](f, "disabled"),
	}
}

func writeOptions(req request) patch.Options {
	return patch.Options{
		Name:                 req.name,
		Actor:                req.actor,
		MustExist:            req.Operation == logical.PatchOperation,
		Verify:               get(req.fields, "verify_connection", true),
		DryRun:               get(req.fields, "dry_run", false),
		ReplaceOnlyIfRefused: get(req.fields, "if_refused", false),
		RetryRefused:         get(req.fields, "retry_refused", false),
		ReplaceUser:          get(req.fields, "replace_user", false),
		Force:                get(req.fields, "force", false),
	}
}

func endpointPatch(f fields, urlField string) patch.Endpoint {
	return patch.Endpoint{
		URL:     field[string](f, urlField),
		CACert:  field[string](f, "ca_cert"),
		Timeout: field[time.Duration](f, "timeout"),
	}
}

func allowlistPatch(f fields) patch.Allowlist {
	return patch.Allowlist{
		Usernames:    field[[]string](f, "allowed_usernames"),
		ServerHosts:  field[[]string](f, "allowed_server_hosts"),
		Integrations: field[[]string](f, "allowed_integrations"),
	}
}

// probesPatch converts the field probes. A patch changes only the modules that it names. Any other write, and null, replaces all probes.
func probesPatch(req request) patch.Probes {
	probes := field[mapPatch](req.fields, "probes")
	return patch.Probes{
		Replace:  probes.Null || (probes.Sent && req.Operation != logical.PatchOperation),
		ByModule: probes.Value,
	}
}

// statedDate converts dateField, such as password_set_time, and records whether it is the only field of the write. The fields cas and
// dry_run, and those listed in ignored, do not count as further fields.
func statedDate(f fields, dateField string, ignored ...string) patch.StatedDate {
	date := patch.StatedDate{Field: field[time.Time](f, dateField), IsOnlyFieldSent: true}
	ignored = append([]string{dateField, "cas", "dry_run"}, ignored...)
	for name := range f {
		if !slices.Contains(ignored, name) {
			date.IsOnlyFieldSent = false
		}
	}
	return date
}

// secretPatchField returns the named password or client secret as a patch.Field, with its text wrapped in a secret.Value.
func secretPatchField(f fields, name string) patch.Field[secret.Value] {
	text := field[string](f, name)
	return patch.Field[secret.Value]{Value: secret.New(text.Value), Sent: text.Sent, Null: text.Null}
}
