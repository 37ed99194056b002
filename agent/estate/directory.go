package estate

import (
	"cmp"
	"encoding/json"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// Directory is the status of a directory.
type Directory struct {
	Mount string `json:"-"`
	Name  string `json:"name"`

	Type          string                  `json:"type"`
	URL           string                  `json:"url"`
	State         account.DirectoryState  `json:"state"`
	Severity      account.Severity        `json:"severity"`
	Reason        account.DirectoryReason `json:"reason"`
	Message       string                  `json:"message"`
	RepairCommand string                  `json:"action"` // the repair as a shell command, or ""
	Warnings      []string                `json:"warnings,omitempty"`
	RotationPhase account.RotationPhase   `json:"rotation_phase"`
	RotationError string                  `json:"last_rotation_error"`
	LastSuccess   *time.Time              `json:"last_success_time"`
	Failures      *account.FailureSeries  `json:"failures,omitempty"` // set while it is unreachable
	HeldSince     *time.Time              `json:"held_since"`
	Expiry        *time.Time              `json:"password_expiry_time"` // when a fusion directory's own password expires
	PasswordSet   *time.Time              `json:"password_set_time"`
	NextRotation  *time.Time              `json:"next_rotation_time"`
	Frozen        bool                    `json:"disable_automated_rotation"` // a freeze holds that rotation back
	Policy        string                  `json:"policy"`                     // empty for the default policy

	Username            string   `json:"username"` // a fusion directory's own user
	AllowedUsernames    []string `json:"allowed_usernames"`
	AllowedIntegrations []string `json:"allowed_integrations"`

	// The next fields are set only for an identity domain.
	ClientID           string                   `json:"client_id"`
	Users              []account.UserAuditFacts `json:"audit_users"` // the facts about the client secret
	OwnPods            []string                 `json:"own_pods"`
	AllowedServerHosts []string                 `json:"allowed_server_hosts"`

	Raw json.RawMessage `json:"-"`
}

// The names that alerts, metrics and the page use for trouble with a directory's own secret.
const (
	DirectoryUnresolved     account.DirectoryState = "unresolved"
	DirectoryRotationFailed account.DirectoryState = "rotation_failed"
	DirectoryExpiring       account.DirectoryState = "expiring"
	DirectorySecretOld      account.DirectoryState = "client_secret_old"
	DirectoryExpiryUnknown  account.DirectoryState = "expiry_unknown"
)

// PolicyName returns the name of the policy whose limits apply to the directory's own secret.
func (d Directory) PolicyName() string { return cmp.Or(d.Policy, "default") }

// DirectoryStates returns the possible results of Directory.DisplayState.
func DirectoryStates() []account.DirectoryState {
	return []account.DirectoryState{
		account.DirectoryOK, account.DirectoryHeld, account.DirectoryRejected, account.DirectoryForbidden, account.DirectoryUnreachable,
		account.DirectoryUnchecked, DirectoryUnresolved, DirectoryRotationFailed, DirectoryExpiring, DirectorySecretOld, DirectoryExpiryUnknown,
	}
}

// DisplayState returns the name under which the outputs show the engine's reason. That is d.State, unless the reason concerns the
// directory's own secret.
func (d Directory) DisplayState() account.DirectoryState {
	switch d.Reason { //nolint:exhaustive // the state names the others
	case account.DirectoryReasonUnresolved:
		return DirectoryUnresolved
	case account.DirectoryReasonRotationFailed:
		return DirectoryRotationFailed
	case account.DirectoryReasonExpiring:
		return DirectoryExpiring
	case account.DirectoryReasonSecretOld:
		return DirectorySecretOld
	case account.DirectoryReasonExpiryUnknown:
		return DirectoryExpiryUnknown
	}
	return d.State
}
