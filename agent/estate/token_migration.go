package estate

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// TokenAccessStatus is the status of an integration's token access.
type TokenAccessStatus struct {
	Signer        string           `json:"signer"` // empty for a client secret
	State         account.State    `json:"state"`
	Severity      account.Severity `json:"severity"`
	Reason        account.Reason   `json:"reason"`
	Message       string           `json:"message"`
	RepairCommand string           `json:"action"` // the repair as a shell command, or ""
	Warnings      []string         `json:"warnings,omitempty"`

	LastSuccess       *time.Time `json:"last_success_time"`
	CertificateExpiry *time.Time `json:"certificate_expiry_time"`
}

// PasswordUsage describes the reads of an integration's password, and of the tokens or the client secret that replace it.
type PasswordUsage struct {
	ProcessTrackedSince *time.Time       `json:"since"` // when the plugin process started counting reads
	LastRead            *time.Time       `json:"password_last_read_time"`
	Readers             []PasswordReader `json:"password_readers"` // the latest first, at most 20

	TokensReadSince *time.Time `json:"token_reads_since"`
	LastTokenRead   *time.Time `json:"token_last_read_time"`

	// LastSecretRead is the last read since ProcessTrackedSince of the client secret or, if the integration has none, of the password.
	LastSecretRead *time.Time `json:"last_read_time"`
}

// PasswordReader is a Vault client that has read a password.
type PasswordReader struct {
	Name       string    `json:"display_name"`
	EntityID   string    `json:"entity_id"`
	LastReadAt time.Time `json:"time"`
}

// RecentReaders returns the clients that read the password within account.UsageWindow, the latest first.
func (u PasswordUsage) RecentReaders(now time.Time) []PasswordReader {
	var recent []PasswordReader
	for _, reader := range u.Readers {
		if now.Sub(reader.LastReadAt) < account.UsageWindow {
			recent = append(recent, reader)
		}
	}
	return recent
}

// ToAccount returns the times of the reads for the decisions of package account.
func (u PasswordUsage) ToAccount() account.Usage {
	return account.Usage{
		PasswordReadAt: orZero(u.LastRead),
		TokenReads:     account.ReadSeries{First: orZero(u.TokensReadSince), Last: orZero(u.LastTokenRead)},
	}
}

// AppsMayNeedPassword reports whether applications may depend on the integration's password. One that is not read from Vault may have copies,
// so it counts as needed until the move to tokens is proved.
func (s Status) AppsMayNeedPassword() bool {
	return s.Access != account.AccessToken && !s.TokenMoveProved
}

// MigrationStep is the next action in an integration's migration from a password to tokens.
type MigrationStep string

// The steps, in their order.
const (
	StepEnable  MigrationStep = "enable"        // the integration is disabled in Vault
	StepHolder  MigrationStep = "holder"        // the user is only watched, so whoever holds its password must move to tokens
	StepSigner  MigrationStep = "signer"        // the integration needs a signer or a client secret
	StepToken   MigrationStep = "token"         // the integration's token does not work
	StepVerify  MigrationStep = "verify"        // no check has tested the token yet, or the pod is unreachable
	StepReaders MigrationStep = "readers"       // the token works, but clients still read the password
	StepMove    MigrationStep = "tokens_unread" // the token works, but nobody reads it, so the application may have a copy of the password
	StepWait    MigrationStep = "wait"          // the password is unused, but the move to tokens is not proved yet
	StepRemove  MigrationStep = "remove"        // the password is no longer read and can be removed

	// The client secret works, but no read is known. Nothing is left to do, because a connector that cannot read Vault never causes one.
	StepSecretWorks MigrationStep = "secret_works"
	// The token works, no password is stored, and a token or the client secret has been read.
	StepDone MigrationStep = "done"
)

// Finished reports whether the step leaves nothing to do in Vault.
func (s MigrationStep) Finished() bool { return s == StepSecretWorks || s == StepDone }

// MigrationSteps lists every step.
func MigrationSteps() []MigrationStep {
	return []MigrationStep{
		StepEnable, StepHolder, StepSigner, StepToken, StepVerify, StepReaders, StepMove, StepWait, StepRemove, StepSecretWorks, StepDone,
	}
}

// NextMigrationStep returns the next step in the integration's migration to tokens.
func (s Status) NextMigrationStep() MigrationStep {
	switch {
	case s.Watched():
		return StepHolder
	case s.Disabled:
		return StepEnable
	case s.Token == nil:
		return StepSigner
	case s.Token.needsRepair():
		return StepToken
	case s.Token.LastSuccess == nil, s.Token.State == account.StateUnreachable:
		return StepVerify
	case s.Access == account.AccessToken && s.Usage.LastTokenRead != nil, s.clientSecretWasRead():
		return StepDone
	case s.HasClientSecret():
		return StepSecretWorks
	case s.Access == account.AccessToken:
		return StepMove
	}

	switch s.Retirement {
	case account.RetirementRead:
		return StepReaders
	case account.RetirementTokensUnread:
		return StepMove
	case account.RetirementTooEarly:
		return StepWait
	case account.RetirementPossible, account.RetirementAdvised:
		return StepRemove
	case account.RetirementNeedsTokens:
	}
	return StepVerify
}

// clientSecretWasRead reports whether a read has returned the integration's present client secret, and not only one that it has replaced.
func (s Status) clientSecretWasRead() bool {
	read := s.Usage.LastSecretRead
	if !s.HasClientSecret() || read == nil {
		return false
	}
	return len(s.Users) == 0 || !read.Before(s.Users[0].FirstStoredAt)
}

// needsRepair reports whether the token is known not to work. An unreachable pod does not show that.
func (t TokenAccessStatus) needsRepair() bool {
	fails := t.Severity == account.SeverityCritical && t.State != account.StateUnreachable
	return t.Reason == account.ReasonSignerTrouble || fails
}
