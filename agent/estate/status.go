package estate

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// Status is the status of an integration, as returned by the status and report paths.
type Status struct {
	Mount string `json:"-"` // no trailing slash
	Name  string `json:"name"`

	State             account.State           `json:"state"`
	Severity          account.Severity        `json:"severity"`
	Reason            account.Reason          `json:"reason"`
	Message           string                  `json:"message"`
	RepairCommand     string                  `json:"action"` // the repair as a shell command, or ""
	Confidence        account.StateConfidence `json:"confidence"`
	StateSince        *time.Time              `json:"state_since"`
	LastEventSeq      int64                   `json:"event_seq"`
	CredentialVersion int64                   `json:"credential_version"`

	Username        string   `json:"username"`
	ServerURL       string   `json:"server_url"`
	Policy          string   `json:"policy"`
	SelectedModules []string `json:"modules_selected"`

	Owner               string       `json:"owner"`
	Description         string       `json:"description"`
	Directory           string       `json:"directory"`
	Disabled            bool         `json:"disabled"`                   // disabled in Vault, as opposed to in Oracle
	PausedUntil         *time.Time   `json:"paused_until"`               // the end of a pause of the checks, or nil
	AutoRotate          *bool        `json:"auto_rotate"`                // false if scheduled rotation is turned off; nil means true
	AutoRotateAvailable bool         `json:"auto_rotate_available"`      // turning it on would schedule a rotation
	Frozen              bool         `json:"disable_automated_rotation"` // a freeze holds the scheduled rotation back
	RolesChange         *RolesChange `json:"roles_change"`               // the last change in the past 35 days, or nil

	Rules             PasswordRules `json:"rules"`
	Expiry            *time.Time    `json:"password_expiry_time"`
	PasswordSet       *time.Time    `json:"password_set_time"`
	PasswordSetSource string        `json:"password_set_source"`
	ExpiryDays        *int          `json:"days_until_expiry"`
	ExpiryUnknown     bool          `json:"password_expiry_unknown"` // the password can expire on any day until Expiry
	LastCheck         *time.Time    `json:"last_check_time"`
	LastSuccess       *time.Time    `json:"last_success_time"`
	NextCheck         *time.Time    `json:"next_check_time"`
	LastRotation      *time.Time    `json:"last_rotation_time"`
	NextRotation      *time.Time    `json:"next_rotation_time"`

	// Held means that the lockout guard held the logins when the engine sent the status. The hold may have expired since, which HeldAt
	// takes into account.
	Held                   bool                     `json:"held"`
	HeldUntil              *time.Time               `json:"held_until"`
	RefusedLogins          int                      `json:"refused_logins"`
	AttemptsBeforeLockout  *int                     `json:"attempts_left"`
	ForeignFailedLogins    *int                     `json:"foreign_failed_logins"`
	InconclusiveCheckCount int                      `json:"consecutive_failures"`
	RotationPhase          account.RotationPhase    `json:"rotation_phase"`
	RotationError          string                   `json:"last_rotation_error"`
	Modules                map[string]ModuleFinding `json:"modules"`
	Warnings               []string                 `json:"warnings"`

	// PasswordRefused means that Oracle refused the last login with the stored password, whatever the state.
	PasswordRefused bool `json:"password_refused"`
	// RefusedAfterRelease means that Oracle refuses the password or the token, and also did so after a release or an unlock.
	RefusedAfterRelease bool `json:"release_refused"`
	// OracleMessage is the text with which Oracle explained its refusal of the password, or "".
	OracleMessage string `json:"oracle_message"`
	// DirectoryHasNewerPassword means that the directory shows a newer password than the stored one.
	DirectoryHasNewerPassword bool `json:"password_replaced"`
	// PasswordEnded is set if the account is held, and no release can help, because its password has expired or was replaced.
	PasswordEnded bool `json:"password_ended"`

	DirectoryView DirectoryUserStatus      `json:"directory_view"`
	Users         []account.UserAuditFacts `json:"audit_users"` // the current user, then the standby; nil if the status is unreadable

	Access account.AccessKind `json:"access"` // empty if storage cannot read the integration's own entry
	Token  *TokenAccessStatus `json:"token"`  // nil if the integration has neither a signer nor a client secret
	Usage  PasswordUsage      `json:"usage"`

	ClientID          string     `json:"client_id"` // empty unless the integration has a client secret
	ClientSecretSetAt *time.Time `json:"client_secret_set_time"`
	SecretExpiry      *time.Time `json:"client_secret_expiry_time"` // when the secret reaches the policy's client_secret_max_age
	FailingDomainURL  string     `json:"failing_url"`               // the URL of the client's identity domain, if the last check failed there

	PasswordUnused           bool `json:"password_unused"`                // applications have read only tokens in the last 35 days
	TokenMoveProved          bool `json:"token_move_proved"`              // they have done so throughout those days, also if the password was removed
	PasswordLoginsMaybeEnded bool `json:"password_logins_may_have_ended"` // Oracle may reject the user because it has ended password logins

	// Retirement says whether the password can be retired. It is empty unless the integration has both a password and a signer.
	Retirement account.RetirementReadiness `json:"password_retirement"`

	Standby *Status `json:"standby"` // the other account of a pair, or nil; only the fields about one account are set

	PasswordInvalidated bool `json:"password_invalidated"` // the password was removed from Vault and also made unusable in Oracle
	InvalidationFailed  bool `json:"invalidation_failed"`  // the last attempt to do so has set no password

	// DirectoryExpiring means that the only cause of configuration_trouble is the expiry of the directory's own password.
	DirectoryExpiring bool `json:"directory_password_expiring"`

	FormerUsernames []string `json:"former_usernames"` // users that have left the integration

	// CheckInconclusive is set only in the response to a check. It means that the check left the password or the token unverified, so the
	// other fields show earlier results.
	CheckInconclusive bool `json:"no_result"`
	// Denial is set only in the response to a check, a release or a rotation. It says why the lockout guard has denied the login.
	Denial lockout.Denial `json:"denial"`

	APILevel int `json:"api_level"` // 0 in the rows of a report, which has it once

	// Raw is the status as the engine sent it. The agent's JSON output is built from Raw, to keep fields that a newer engine adds.
	Raw json.RawMessage `json:"-"`
}

// OK reports whether the severity is ok.
func (s Status) OK() bool { return s.Severity == account.SeverityOK }

// NeedsNoRepair reports whether the severity is ok, or the only warning asks for the password's date.
func (s Status) NeedsNoRepair() bool { return s.OK() || s.Reason == account.ReasonExpiryUnknown }

// Watched reports whether the integration is a watched user, which the engine knows only through its identity domain.
func (s Status) Watched() bool { return s.Access == account.AccessNone }

// Unreadable reports whether storage cannot read the integration or an entry that it needs. Such a status lacks most fields.
func (s Status) Unreadable() bool { return s.Reason == account.ReasonStorageUnreadable }

// Critical reports whether the severity is critical.
func (s Status) Critical() bool { return s.Severity == account.SeverityCritical }

// CannotLogIn reports whether the status shows that the account cannot log in to Oracle. Disabling an integration in Vault does not make its
// account unusable.
func (s Status) CannotLogIn() bool {
	states := []account.State{account.StateUnresolved, account.StateLocked, account.StateMustChange, account.StateExpired, account.StateRejected}
	return s.PasswordRefused || slices.Contains(states, s.State) || s.Reason == account.ReasonInactive
}

// Unreachable reports whether the state is unreachable.
func (s Status) Unreachable() bool { return s.State == account.StateUnreachable }

// TokenKind returns how the integration gets tokens, or LoginByPassword if it gets none.
func (s Status) TokenKind() account.LoginKind {
	switch {
	case s.ClientID != "":
		return account.LoginByClientSecret
	case s.Token != nil:
		return account.LoginBySigner
	}
	return account.LoginByPassword
}

// HasClientSecret reports whether the integration requests its own tokens, and so has neither a password nor a signer.
func (s Status) HasClientSecret() bool { return s.TokenKind() == account.LoginByClientSecret }

// RotationInProgress reports whether a rotation has started, and the engine can still finish it.
func (s Status) RotationInProgress() bool {
	return s.RotationPhase == account.PhasePrepared || s.RotationPhase == account.PhaseSent || s.RotationPhase == account.PhaseUnverified
}

// ApplicationsFollowRotations reports whether applications are known to pick up a rotated password. They are if rotation is not turned off,
// and the integration is a pair, has a scheduled rotation or was rotated before.
func (s Status) ApplicationsFollowRotations() bool {
	return !s.RotationOff() && (s.Standby != nil || s.NextRotation != nil || s.Frozen || s.LastRotation != nil)
}

// IsPausedAt reports whether the integration's checks are paused at the given time, whatever its state.
func (s Status) IsPausedAt(at time.Time) bool {
	return s.PausedUntil != nil && at.Before(*s.PausedUntil)
}

// PlannedChangeTimeout is how long a planned change may take before people are alerted. The Prometheus rules use the same value.
const PlannedChangeTimeout = 15 * time.Minute

// InPlannedChange reports whether the integration is both disabled and paused, as it is during change-password.
func (s Status) InPlannedChange(now time.Time) bool { return s.Disabled && s.IsPausedAt(now) }

// DisabledOnPurpose reports whether the integration's problem is that somebody has disabled it or its signer in Vault.
func (s Status) DisabledOnPurpose() bool {
	return s.Reason == account.ReasonDisabledInVault || s.Reason == account.ReasonSignerDisabled
}

// RotationOff reports whether the integration has a password whose scheduled rotation is turned off, as after an import.
func (s Status) RotationOff() bool {
	return s.AutoRotate != nil && !*s.AutoRotate && s.Access != account.AccessToken && !s.Watched()
}

// HeldAt reports whether the lockout guard holds the engine's logins at the given time. Held alone can be stale, because the engine sends
// no new status when a hold expires. A hold without an end lasts until it is released.
func (s Status) HeldAt(at time.Time) bool {
	return s.Held && (s.HeldUntil == nil || at.Before(*s.HeldUntil))
}

// Accounts returns the status of the current account, and then that of a pair's standby.
func (s Status) Accounts() []Status {
	if s.Standby == nil {
		return []Status{s}
	}
	return []Status{s, *s.Standby}
}

// PasswordRules are the password rules in use.
type PasswordRules struct {
	MaxAgeSeconds        int64  `json:"password_max_age"` // in seconds, or 0 if passwords never expire
	ExpiryWarningSeconds *int64 `json:"expiry_warning"`
	Source               string `json:"source"`           // policy or directory
	MaxAgeEnforced       *bool  `json:"max_age_enforced"` // false if Oracle does not expire the password; nil means true
}

// DirectoryUserStatus is a part of the directory's last report about a user.
type DirectoryUserStatus struct {
	Expired    bool              `json:"expired"`
	MustChange bool              `json:"must_change"`
	Locked     bool              `json:"locked"`
	LockReason oracle.LockReason `json:"lock_reason"`
	Roles      []string          `json:"roles"`
}

// RolesChange is a change of a user's roles in Oracle.
type RolesChange struct {
	Time     time.Time `json:"time"`
	Username string    `json:"account"` // the Oracle user name
	Added    []string  `json:"added"`
	Removed  []string  `json:"removed"`
}

// String returns the change in the form "added A, B; removed C", or "" if no role changed.
func (c RolesChange) String() string {
	var parts []string
	if len(c.Added) > 0 {
		parts = append(parts, "added "+strings.Join(c.Added, ", "))
	}
	if len(c.Removed) > 0 {
		parts = append(parts, "removed "+strings.Join(c.Removed, ", "))
	}
	return strings.Join(parts, "; ")
}

// ModuleFinding is the result of probing one finance module.
type ModuleFinding struct {
	Result         string `json:"result"` // accessible, empty, forbidden, not_found or error
	HTTPStatus     int    `json:"http_status"`
	ProbedResource string `json:"probe"`
}

// Accessible reports whether the user has access to the module, even if it returned no rows.
func (m ModuleFinding) Accessible() bool { return m.Result == "accessible" || m.Result == "empty" }

// ParseStatus parses a status from the status, check, rotate or report path. It uses name if the JSON contains none.
func ParseStatus(mount, name string, raw []byte) (Status, error) {
	status := Status{Mount: mount, Name: name}
	if err := json.Unmarshal(raw, &status); err != nil {
		return Status{}, fmt.Errorf("read the status of %s/%s: %w", mount, name, err)
	}
	status.Raw = json.RawMessage(raw)
	return status, nil
}

// RotationFailure returns the code with which last_rotation_error begins, or NoFailure.
func (s Status) RotationFailure() account.RotationFailure {
	code, _ := ParseRotationError(s.RotationError)
	return code
}

// ParseRotationError splits a last_rotation_error, which has the form "code: explanation". The code of an empty text is NoFailure.
func ParseRotationError(text string) (account.RotationFailure, string) {
	code, explanation, _ := strings.Cut(text, ": ")
	return account.RotationFailure(code), explanation
}
