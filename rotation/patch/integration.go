package patch

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// Integration is a write to an integration. Its fields have the meaning of the API's fields of the same names.
type Integration struct {
	Options
	CAS Field[int] // check-and-set: the credential_version that the operator expects

	Endpoint        Endpoint
	Username        Field[string]
	Password        Field[secret.Value] // null removes the password
	PasswordSetTime StatedDate
	StandbyUsername Field[string]
	StandbyPassword Field[secret.Value]
	Client          ClientSecretFields
	WatchOnly       Field[bool]

	RetryAttempts Field[int]
	Modules       Field[[]string]
	Probes        Probes
	Policy        Field[string]
	Directory     Field[string]
	Signer        Field[string]
	SelfManaged   Field[bool]
	AutoRotate    Field[bool]
	Disabled      Field[bool]
	PausedUntil   Field[time.Time]
	PauseReason   Field[string]
	ProxyURL      Field[string]
	Owner         Field[string]
	Description   Field[string]

	AcceptBroadPrivilege bool
	RotateProxyPassword  bool
	ForgetFormerUsers    []string

	// The engine sets these fields. A client may write back the values that it has read.
	ExpectedHasPassword       Field[bool]
	ExpectedPasswordSetSource Field[string]
	ExpectedCredentialVersion Field[int]
}

// An IntegrationChange is the result of applying a write to an integration: the entry to store, warnings, and what the write changes.
type IntegrationChange struct {
	Entry    store.IntegrationEntry
	Warnings []string
	// MissingConfirmationErr is non-nil if the write needs replace_user, and lacks it. The caller returns it only if the write is
	// otherwise valid.
	MissingConfirmationErr error

	HasNewPassword         bool         // the password differs from the stored one
	HasNewStandbyLogin     bool         // the standby's user or password differs from the stored one
	RemovesPassword        bool         // the integration keeps only token access
	SideToRetry            account.Side // the account whose stored password is to be tried again after a refusal, or empty
	ModulesAssumed         bool         // the write stores the integration's first login without modules, so it gets the default module
	FromImportCommand      bool         // the write imports an existing user; a password that Oracle has refused then needs RetryRefused
	MayTryReplacedPassword bool         // the write may try a password that a rotation has replaced; the operator confirms this with cas
	IsPodMove              bool         // the write is part of a move, which changes the URL or CA without asking for the passwords again

	PasswordDateRemark account.DateRemark // what to tell the operator about the password's date
	StandbyDateRemark  account.DateRemark

	HasNewClientSecret      bool // the client ID or its secret differs from the stored one
	RepeatsSecret           bool // the write sends the stored client secret, and changes nothing
	RestoresOldClientSecret bool // Vault has held the new client secret before; set by rotation.Writer
	SecretDateRemark        account.DateRemark
}

// An integrationDraft is an IntegrationChange while the steps of Apply build it.
type integrationDraft struct {
	IntegrationChange
	patch              Integration
	old                store.IntegrationEntry
	oldSnapshot        account.Snapshot // the state of old
	now                time.Time
	freshProxyPassword secret.Stored
}

// Apply returns the integration that results from the write. The arguments old and stored are the stored integration and its snapshot; both
// are zero for a new one. The secret random must be new for each call, because it may become the proxy's password.
func (p Integration) Apply(old store.IntegrationEntry, stored account.Snapshot, now time.Time, random secret.Stored) (IntegrationChange, error) {
	if err := p.checkConditions(old, stored); err != nil {
		return IntegrationChange{}, err
	}

	d := p.draft(old, now, random)
	d.oldSnapshot = stored
	for _, step := range []func() error{
		d.checkWatchOnly,
		d.applyEndpoint,
		d.applyClient,
		d.applyUsernameAndPassword,
		d.applySettings,
		d.applyDescriptiveFields,
		d.applyModules,
		d.applyProbes,
		d.applyPause,
		d.applyPasswordDate,
		d.applyStandby,
		d.applySelfManaged,
		d.applyPasswordOrTokens,
		d.applyWatchOnly,
		d.checkClientSecretConflicts,
		d.applyProxy,
		d.checkSecretsResent,
		d.checkRotationConflict,
	} {
		if err := step(); err != nil {
			return IntegrationChange{}, err
		}
	}

	d.keepDirectoryDates()
	d.updateCredentialVersion()
	d.keepEarlierPasswords()
	if err := d.updateFormerUserList(); err != nil {
		return IntegrationChange{}, err
	}
	if err := d.applyRetryRefused(); err != nil {
		return IntegrationChange{}, err
	}

	d.MissingConfirmationErr = d.checkConfirmed()
	d.RepeatsSecret = p.Client.Secret.HasValue() && store.Unchanged(d.old, d.Entry)
	d.warnOfRemovedSecret()
	if old.Signer != "" && !d.Entry.HasTokens() && stored.TokensInUse(now) {
		d.warn("applications have read tokens in the last 35 days, and get none without a signer. To give them tokens again, run `vault patch " +
			"MOUNT/integrations/" + p.Name + " signer=" + old.Signer + "`")
	}
	return d.IntegrationChange, nil
}

// draft returns the draft that the steps of Apply start from: a copy of old, or the defaults for a new integration.
func (p Integration) draft(old store.IntegrationEntry, now time.Time, random secret.Stored) *integrationDraft {
	if p.DryRun && !p.ReplaceOnlyIfRefused {
		old = p.maskPasswordsForDryRun(old, random)
	}
	old = p.abandonRotationIfRetiring(old)

	d := &integrationDraft{patch: p, old: old, now: now, freshProxyPassword: random}
	d.FromImportCommand = p.isFromImportCommand(old)
	// The cas of an import is no confirmation, because an import may be repeated for months from the same outdated file.
	d.MayTryReplacedPassword = p.CAS.HasValue() && !d.FromImportCommand
	d.Entry = old.Clone()
	if d.creates() {
		d.ModulesAssumed = !p.Modules.HasValue()
		d.Entry = store.IntegrationEntry{
			NoPassword:        true,
			Timeout:           defaultTimeout,
			MaxRequestRetries: defaultRetries,
			Modules:           []oracle.Module{defaultModule},
			Policy:            store.DefaultPolicyName,
		}
	}
	return d
}

// creates reports whether the integration is new.
func (d *integrationDraft) creates() bool { return d.old.ID == "" }

func (d *integrationDraft) warn(warnings ...string) { d.Warnings = append(d.Warnings, warnings...) }
