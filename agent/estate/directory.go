package estate

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// Directory is the status of a directory.
type Directory struct {
	Mount string `json:"-"`
	Name  string `json:"name"`

	Type          string                 `json:"type"`
	URL           string                 `json:"url"`
	State         account.DirectoryState `json:"state"`
	Message       string                 `json:"message"`
	RepairCommand string                 `json:"action"` // the repair as a shell command, or ""
	Warnings      []string               `json:"warnings,omitempty"`
	RotationPhase account.RotationPhase  `json:"rotation_phase"`
	RotationError string                 `json:"last_rotation_error"`
	LastSuccess   *time.Time             `json:"last_success_time"`
	Failures      *account.FailureSeries `json:"failures,omitempty"` // set while it is unreachable
	HeldSince     *time.Time             `json:"held_since"`
	Expiry        *time.Time             `json:"password_expiry_time"` // when a fusion directory's own password expires
	PasswordSet   *time.Time             `json:"password_set_time"`
	NextRotation  *time.Time             `json:"next_rotation_time"`
	Frozen        bool                   `json:"disable_automated_rotation"` // a freeze holds that rotation back
	Policy        string                 `json:"policy"`                     // empty for the default policy

	// The next fields are set only for an identity domain.
	ClientID           string                   `json:"client_id"`
	Reason             account.Reason           `json:"reason"`      // client_secret_old, or empty
	Users              []account.UserAuditFacts `json:"audit_users"` // the facts about the client secret
	OwnPods            []string                 `json:"own_pods"`
	AllowedServerHosts []string                 `json:"allowed_server_hosts"`

	Raw json.RawMessage `json:"-"`
}

// States that the agent derives from the age and the rotation of a directory's own secret.
const (
	// DirectoryUnresolved means that it is unknown after a rotation whether the old or new secret is valid. It overrides other states.
	DirectoryUnresolved = account.DirectoryState(account.StateUnresolved)
	// DirectoryRotationFailed means that a rotation failed. The old secret works until it expires.
	DirectoryRotationFailed account.DirectoryState = "rotation_failed"
	// DirectoryExpiring means that the directory works, but its own password expires soon or is past its expiry date, and no rotation is
	// scheduled before that date.
	DirectoryExpiring = account.DirectoryState(account.StateExpiring)
	// DirectorySecretOld means that the directory has no problem but that its client secret is near or past client_secret_max_age.
	DirectorySecretOld = account.DirectoryState(account.ReasonClientSecretOld)
)

// PolicyName returns the name of the policy whose limits apply to the directory's own secret.
func (d Directory) PolicyName() string { return cmp.Or(d.Policy, "default") }

// DirectoryStates returns the possible results of Directory.DisplayState.
func DirectoryStates() []account.DirectoryState {
	return []account.DirectoryState{
		account.DirectoryOK, account.DirectoryHeld, account.DirectoryRejected, account.DirectoryForbidden, account.DirectoryUnreachable,
		account.DirectoryUnchecked, DirectoryUnresolved, DirectoryRotationFailed, DirectoryExpiring, DirectorySecretOld,
	}
}

// DisplayState returns the state to display: d.State, unless the directory's secret expires or is old, or its rotation failed or is unresolved.
func (d Directory) DisplayState() account.DirectoryState {
	healthy := d.State == account.DirectoryOK || d.State == account.DirectoryUnchecked
	failure, _ := ParseRotationError(d.RotationError)
	rotationFailed := failure != account.NoFailure && failure != account.StoppedByPerson // an operator's stop needs no alert
	rotatesFirst := CompareTimes(d.NextRotation, d.Expiry) < 0

	switch {
	case d.RotationPhase == account.PhaseUnresolved:
		return DirectoryUnresolved
	case healthy && rotationFailed:
		return DirectoryRotationFailed
	case d.State == account.DirectoryOK && d.mayWarnOfExpiry() && !rotatesFirst:
		return DirectoryExpiring
	case healthy && d.Reason == account.ReasonClientSecretOld:
		return DirectorySecretOld
	}
	return d.State
}

// mayWarnOfExpiry reports whether the engine may be warning that the directory's own password expires, as it does within the policy's
// expiry_warning. A working directory has a RepairCommand only during that period. In any other state, the status does not show whether the
// period has begun, so mayWarnOfExpiry assumes that it has.
func (d Directory) mayWarnOfExpiry() bool {
	return d.Expiry != nil && (d.RepairCommand != "" || d.State != account.DirectoryOK)
}

// ExpiringDirectoryCausing returns the name of the integration's directory if the expiry of that directory's own password explains the
// integration's problem. Otherwise it returns "".
func (m Mount) ExpiringDirectoryCausing(s Status) string {
	explains := func(d Directory) bool { return d.Name == s.Directory && d.mayWarnOfExpiry() }
	if s.Reason != account.ReasonConfigurationTrouble || !slices.ContainsFunc(m.Directories, explains) {
		return ""
	}
	return s.Directory
}

// Severity returns the severity of DisplayState. Applications keep working without the directory, so its trouble is a warning. Only an
// unresolved rotation of its own password is critical.
func (d Directory) Severity() account.Severity {
	switch d.DisplayState() { //nolint:exhaustive // every other state is trouble, also one that a newer engine adds
	case account.DirectoryOK:
		return account.SeverityOK
	case account.DirectoryUnchecked:
		return account.SeverityUnknown
	case DirectoryUnresolved:
		return account.SeverityCritical
	}
	return account.SeverityWarning
}

// Advice returns the message and the action for DisplayState. They are d.Message and d.RepairCommand, except after a failed rotation. The
// engine's message does not mention that failure, so Advice composes its own.
func (d Directory) Advice() (message, action string) {
	if d.DisplayState() != DirectoryRotationFailed {
		return d.Message, d.RepairCommand
	}

	_, explanation := ParseRotationError(d.RotationError)
	message = "Applications are not affected yet. The directory's own password was not rotated: " + explanation +
		". Solve that, then let a Vault administrator rotate it again."
	return message, shell.Mount(d.Mount).Write("directories/" + d.Name + "/rotate")
}
