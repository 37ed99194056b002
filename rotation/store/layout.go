package store

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// The formats in which entries are written. Entries of earlier formats open too, and those of later ones are refused.
const (
	storageVersion = 4
	// watchedStorageVersion is only for watched users, because an earlier engine would take them for integrations with tokens.
	watchedStorageVersion = 5
)

// storageVersionOf returns the format in which an entry is written.
func storageVersionOf(entry storedStruct) int {
	if e, ok := entry.(*IntegrationEntry); ok && e.Watched() {
		return watchedStorageVersion
	}
	return storageVersion
}

// The keys and key prefixes of the mount's storage. The list is complete.
const (
	configKey             = "config"
	policyPrefix          = "policy/"
	integrationPrefix     = "integration/" // seal-wrapped, because it holds passwords
	recordPrefix          = "record/"
	ledgerPrefix          = "ledger/"
	historyPrefix         = "history/"
	directoryPrefix       = "directory/" // seal-wrapped, because it holds secrets
	directoryHealthPrefix = "health/"
	signerPrefix          = "signer/" // seal-wrapped, because it holds private keys
	movePrefix            = "move/"
	formerTargetPrefix    = "move_target/" // what each move permitted before it was rewritten or deleted
	auditPrefix           = "audit/"
	auditSinceKey         = "audit_since"
	formerPasswordPrefix  = "former_password/" // the ages of passwords that are no longer stored, by fingerprint
	fingerprintSaltPath   = "fingerprint_key"
	probeKey              = "probe" // written and deleted to test whether storage accepts writes again
)

// storageHeader is embedded in every stored struct. The doc comment of each such struct has a JSON sample, which leaves out some fields and
// shortens IDs and hashes. Durations in the samples are in nanoseconds.
type storageHeader struct {
	StorageVersion int `json:"storage_version"`
	// Audit holds the audit events of the entry's last change, so that a single write stores both the change and its events.
	Audit []account.AuditEvent `json:"audit,omitempty"`
}

func (h *storageHeader) storedHeader() *storageHeader { return h }

// storedStruct is implemented by every stored struct, through its embedded header.
type storedStruct interface{ storedHeader() *storageHeader }

// Config holds the settings of the mount. It is stored under config:
//
//	{"storage_version": 4, "allowed_hosts": ["*.oraclecloud.com"], "password_end_date": "2027-03-31",
//	 "max_concurrent_checks": 16, "max_concurrent_checks_per_host": 4, "disable_automated_sweep": false}
type Config struct {
	storageHeader
	AllowedHosts               []string       `json:"allowed_hosts"`
	PasswordEndDate            string         `json:"password_end_date,omitempty"` // a date, "never", or empty for the default
	MaxConcurrentChecks        int            `json:"max_concurrent_checks"`
	MaxConcurrentChecksPerHost int            `json:"max_concurrent_checks_per_host"`
	AuditRetention             time.Duration  `json:"audit_retention,omitempty"` // zero means DefaultAuditRetention
	LookupPeriod               *time.Duration `json:"lookup_period,omitempty"`   // nil means DefaultLookupPeriod
	DisableSweep               bool           `json:"disable_automated_sweep"`
	Modified                   time.Time      `json:"modified,omitzero"`
}

// A policyEntry is stored under policy/NAME:
//
//	{"storage_version": 4, "policy": {"check_period": 3600000000000, "login_failure_budget": 2, "password_length": 24}}
type policyEntry struct {
	storageHeader
	Policy account.Policy `json:"policy"`
}

// IntegrationEntry is the stored form of an integration, under integration/NAME. All its passwords change in one write. In this
// sample, a rotation is running. "basis" is the login revision, "step" the revision of the rotation state, and "turn" its progress:
//
//	{"storage_version": 4, "id": "MW4O", "server_url": "https://pod.example", "username": "API_GL",
//	 "password": "Current-1", "logged_in": true, "known_user": true, "previous": "Older-1", "basis": 3,
//	 "candidates": [{"password": "Unanswered-1", "deadline": "2027-01-04T08:00:00Z", "own": true}],
//	 "rotation": {"step": 4, "basis_made": 3, "turn": {"phase": "sent", "password": "Next-1", "sends": 1, "by": "engine"}},
//	 "credential_version": 2, "modules": ["GL"], "policy": "default", "directory": "idm", "writes": 6}
type IntegrationEntry struct {
	storageHeader
	ID                 string            `json:"id"`
	ServerURL          string            `json:"server_url"`
	PasswordsEntry                       // the account that applications read
	Standby            *PasswordsEntry   `json:"standby,omitempty"` // the other account of a pair
	Rotation           rotationEntry     `json:"rotation,omitzero"`
	CredentialVersion  int               `json:"credential_version"`
	CredentialStoredAt time.Time         `json:"became_current"` // shown in the API as last_vault_rotation
	Timeout            time.Duration     `json:"timeout"`
	MaxRequestRetries  int               `json:"retry_attempts"`
	Modules            []oracle.Module   `json:"modules"`
	Probes             map[string]string `json:"probes,omitempty"`
	Policy             string            `json:"policy"`
	Directory          string            `json:"directory,omitempty"`
	Signer             string            `json:"signer,omitempty"` // empty unless a signer gets the tokens
	Client             *ClientEntry      `json:"client,omitempty"` // nil without a client secret
	NoPassword         bool              `json:"no_password,omitempty"`
	ProxyURL           string            `json:"proxy_url,omitempty"`         // where the integration's proxy listens
	ProxyPassword      secret.Stored     `json:"connector_password,omitzero"` // accepted only by the proxy, not by Oracle
	// ProxyUsername is the proxy's login name, which rotations do not change. If it is empty, Username is used.
	ProxyUsername string    `json:"connector_username,omitempty"`
	SelfManaged   bool      `json:"self_managed,omitempty"`
	CACert        string    `json:"ca_cert,omitempty"`
	PausedUntil   time.Time `json:"paused_until,omitzero"`
	PauseReason   string    `json:"pause_reason,omitempty"`
	Owner         string    `json:"owner,omitempty"`
	Description   string    `json:"description,omitempty"`
	Disabled      bool      `json:"disabled,omitempty"`
	NoAutoRotate  bool      `json:"no_auto_rotate,omitempty"`
	Modified      time.Time `json:"modified"`
	// Former lists the users that were removed from the integration. LegacyFormerStandbyUser is only for migrate, which moves it there.
	Former                  []account.FormerUser `json:"former_users,omitempty"`
	LegacyFormerStandbyUser string               `json:"retired_standby,omitempty"`
	// The next four fields apply to an integration without a password. LastInvalidation is the last reset of its user's password.
	// OldPasswordsInvalidated is set if no user, current or former, was then left to reset; earlier releases set it without a login to
	// prove the reset, and stored no LastInvalidation. PasswordResetWaived is set if an operator has named the integration's own user in
	// forget_former_users. RetiredAfterLoginsEndedAt is when the password was removed, if Oracle had ended password logins by then.
	LastInvalidation          account.InvalidationAttempt `json:"invalidation,omitzero"`
	OldPasswordsInvalidated   bool                        `json:"password_invalidated,omitempty"`
	PasswordResetWaived       bool                        `json:"password_forgotten,omitempty"`
	RetiredAfterLoginsEndedAt time.Time                   `json:"logins_ended,omitzero"`
	// MustMatchSignerPod makes the engine refuse tokens unless ServerURL is the signer's pod or a host that the signer lists exactly. It is set
	// when a write adds a signer or changes the user or URL. It is false in entries from earlier releases, so they keep working.
	MustMatchSignerPod bool `json:"strict_address,omitempty"`
	// Revision counts the writes of this entry, to detect concurrent ones.
	Revision int64 `json:"writes"`
}

// A recordEntry holds the results of an integration's checks, under record/NAME. In this sample, "of" is the credential that the results
// apply to, "slot" the time of the next scheduled check, and "shown" the reported state:
//
//	{"storage_version": 4,
//	 "record": {"of": {"integration_id": "MW4O", "basis": 3}, "login": "accepted", "last_check": "2027-01-04T09:00:00Z",
//	  "modules": [{"module": "GL", "result": "accessible", "http_status": 200}],
//	  "slot": "2027-01-04T10:00:00Z", "slot_key": "period 1h0m0s", "shown": {"state": "ok", "reason": "logged_in", "seq": 1}},
//	 "events": [{"seq": 1, "time": "2027-01-04T09:00:00Z", "kind": "write", "reason": "logged_in"}]}
type recordEntry struct {
	storageHeader
	Record             account.Record   `json:"record"`
	Standby            *account.Record  `json:"standby,omitzero"`
	Token              *account.Record  `json:"token,omitzero"` // the results of token checks
	PasswordReaders    []PasswordReader `json:"password_readers,omitempty"`
	TokenReadAt        time.Time        `json:"token_read,omitzero"`
	TokensReadSince    time.Time        `json:"tokens_since,omitzero"` // the first read of the series that ends at TokenReadAt
	ReadsRecordedSince time.Time        `json:"reads_since,omitzero"`  // when the engine began to record who reads the password
	Roles              account.Roles    `json:"roles,omitzero"`
	// RecentEvents holds the latest history events. They are kept here so that one write stores both the events and their sequence counter,
	// Record.ReportedState.Seq. Earlier releases stored all events in historyEntry.
	RecentEvents []account.Event `json:"events,omitempty"`
}

func (e recordEntry) results() cachedRecordEntry {
	recent := account.History{IntegrationID: e.Record.Subject.IntegrationID, Events: e.RecentEvents}
	return cachedRecordEntry{
		Record:             e.Record,
		standbyRecord:      e.Standby,
		TokenRecord:        e.Token,
		passwordReaders:    e.PasswordReaders,
		tokenReads:         account.ReadSeries{First: e.TokensReadSince, Last: e.TokenReadAt},
		RecentEvents:       recent,
		ReadsRecordedSince: e.ReadsRecordedSince,
		Roles:              e.Roles,
	}
}

// A historyEntry holds the events that precede those of the recordEntry, under history/NAME:
//
//	{"storage_version": 4, "history": {"integration_id": "MW4O", "events": [{"seq": 1, "kind": "write", "reason": "logged_in"}]}}
type historyEntry struct {
	storageHeader
	History account.History `json:"history"`
}

// A directoryHealthEntry holds the result of a directory's last use, under health/NAME:
//
//	{"storage_version": 4, "directory_id": "YAEJ", "health": {"basis": 2, "state": "ok", "since": "2027-01-04T09:00:00Z"}}
type directoryHealthEntry struct {
	storageHeader
	DirectoryID string                  `json:"directory_id"`
	Health      account.DirectoryHealth `json:"health"`
}

// A ledgerEntry holds an account's login ledger. Its key is ledger/ followed by the SHA-256 of the account ID. In this sample, "knock"
// means that a ping must precede the next login, "logged_in" is the fingerprint of the last accepted password, "generation" the ledger's
// revision, and "sighting" the result of the last directory lookup:
//
//	{"storage_version": 4, "account": "api_gl@pod.example", "ledger": {
//	 "charges": [{"id": "K7QD", "for": {"integration_id": "MW4O", "basis": 3}, "by": "engine", "state": "unanswered"}],
//	 "knock": true, "logged_in": "8e34", "generation": 3, "counts": true,
//	 "sighting": {"directory": "YAEJ", "generation": 3, "view": {"found": "yes", "locked": "no", "login_attempts": 0}}}}
type ledgerEntry struct {
	storageHeader
	Account account.ID     `json:"account"`
	Ledger  lockout.Ledger `json:"ledger"`
}

// withoutSecretsOrAudit returns the entry without secrets and audit events, for the cache.
func (e IntegrationEntry) withoutSecretsOrAudit() IntegrationEntry {
	e.PasswordsEntry = e.withoutSecrets()
	if e.Standby != nil {
		standby := e.Standby.withoutSecrets()
		e.Standby = &standby
	}
	if e.Client != nil {
		e.Client = new(*e.Client)
		e.Client.Secret = secret.Stored{}
	}
	e.Rotation = e.Rotation.withoutSecrets()
	e.ProxyPassword = secret.Stored{}
	e.Audit = nil
	return e
}

// Watched reports whether the integration is a watched user, which has neither a password nor tokens.
func (e IntegrationEntry) Watched() bool { return e.NoPassword && !e.HasTokens() }

// Login returns the stored user name and password.
func (e IntegrationEntry) Login() oracle.Login {
	return oracle.Login{Username: e.Username, Password: e.Password.Value}
}

// AgentProxyLogin returns the login that the integration's proxy accepts. Rotations do not change it.
func (e IntegrationEntry) AgentProxyLogin() oracle.Login {
	return oracle.Login{Username: cmp.Or(e.ProxyUsername, e.Username), Password: e.ProxyPassword.Value}
}

// Account returns the ID of the account that applications use.
func (e IntegrationEntry) Account() account.ID {
	return account.IDOf(e.Username, e.ServerURL)
}

// Accounts returns the ID of the current account, followed by that of a pair's standby.
func (e IntegrationEntry) Accounts() []account.ID {
	accounts := []account.ID{e.Account()}
	if e.Standby != nil {
		accounts = append(accounts, account.IDOf(e.Standby.Username, e.ServerURL))
	}
	return accounts
}

// ToAccount converts the entry to its type in package account.
func (e IntegrationEntry) ToAccount(name string) account.Integration {
	probes := map[oracle.Module]string{}
	for module, probe := range e.Probes {
		probes[oracle.Module(module)] = probe
	}

	return account.Integration{
		Name:               name,
		ID:                 e.ID,
		CredentialVersion:  e.CredentialVersion,
		LoginRevision:      e.LoginRevision,
		ServerURL:          e.ServerURL,
		Username:           e.Username,
		NoPassword:         e.NoPassword,
		Watched:            e.Watched(),
		Client:             e.Client.toAccount(),
		CredentialStoredAt: e.CredentialStoredAt,
		Modules:            e.Modules,
		Probes:             probes,
		PasswordSetAt:      e.PasswordSetTime,
		AgeAssumed:         e.PasswordSetSource == SetAssumed,
		Undated:            e.undated(),
		Policy:             e.Policy,
		Directory:          e.Directory,
		PausedUntil:        e.PausedUntil,
		PauseReason:        e.PauseReason,
		Modified:           e.Modified,
		Rotation:           e.rotationState(),
		Disabled:           e.Disabled,
		NoAutoRotate:       e.NoAutoRotate,
	}
}

// standbyToAccount converts the entry to an account.Integration that describes the standby account of a pair.
func (e IntegrationEntry) standbyToAccount(name string) account.Integration {
	integration := e.ToAccount(name)
	integration.LoginRevision = e.Standby.LoginRevision
	integration.Username = e.Standby.Username
	integration.PasswordSetAt = e.Standby.PasswordSetTime
	integration.AgeAssumed = e.Standby.PasswordSetSource == SetAssumed
	integration.Undated = e.Standby.undated()
	integration.CredentialStoredAt = e.Standby.PasswordSetTime
	integration.Disabled = false
	integration.Rotation.IsStandbyAccount = true
	integration.Rotation.Candidates = e.Standby.CandidateCount()
	integration.Rotation.StoredPasswordEverWorked = e.Standby.StoredPasswordEverWorked
	integration.Rotation.PasswordGenerated = e.Standby.PasswordGenerated
	integration.Rotation.HasPreviousPassword = !e.Standby.PreviousPassword.IsZero()
	return integration
}

// RotationMethod returns how the engine can set the password.
func (e IntegrationEntry) RotationMethod() account.RotationMethod {
	switch {
	case e.Directory != "":
		return account.MethodDirectory
	case e.SelfManaged:
		return account.MethodSelf
	}
	return account.MethodNone
}

func (e IntegrationEntry) rotationState() account.RotationStatus {
	passwords := e.PasswordsEntry
	if e.Standby != nil {
		passwords = *e.Standby
	}

	state := e.Rotation.state(passwords)
	state.Method = e.RotationMethod()
	state.Pair = e.Standby != nil
	state.Candidates = e.CandidateCount()
	state.StoredPasswordEverWorked = e.StoredPasswordEverWorked
	state.PasswordGenerated = e.PasswordGenerated
	state.HasPreviousPassword = !e.PreviousPassword.IsZero()
	return state
}

// Clone returns a copy that can be modified without affecting the cache.
func (e IntegrationEntry) Clone() IntegrationEntry {
	e.Modules = slices.Clone(e.Modules)
	e.Probes = maps.Clone(e.Probes)
	e.Candidates = slices.Clone(e.Candidates)
	e.Former = slices.Clone(e.Former)
	if e.Client != nil {
		e.Client = new(*e.Client)
	}
	if e.Standby != nil {
		standby := *e.Standby
		standby.Candidates = slices.Clone(standby.Candidates)
		e.Standby = &standby
	}
	return e
}

// ledgerKey returns the storage key of a user's ledger. It hashes the account ID, because user names may hold any character.
func ledgerKey(user account.ID) string {
	sum := sha256.Sum256([]byte(user))
	return ledgerPrefix + hex.EncodeToString(sum[:])
}

// SealWrapped returns the storage keys and prefixes that hold secrets.
func SealWrapped() []string {
	return []string{integrationPrefix, directoryPrefix, signerPrefix, fingerprintSaltPath}
}
