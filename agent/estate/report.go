package estate

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// Report is one page of a response from a mount's report path. It holds either the full state or only changes.
type Report struct {
	Generated   time.Time
	Revision    string // identifies this state; pass the first page's Revision as "since" to get later changes
	Full        bool   // the report is the full state, not a list of changes; can be true even if only changes were requested
	Counts      map[account.State]int
	Statuses    []Status // ordered by name
	More        bool     // the page is full, so another page may follow
	Directories []Directory
	Signers     []Signer
	Access      map[account.Access]int // integrations per kind of access; nil if the engine does not support tokens
	PasswordEnd *time.Time             // the deadline for password logins, or nil if none is set
	Deleted     []string
	Sweep       Sweep
	Version     string // the engine's version
	Namespace   string // the Vault namespace in which the report was read, or ""
}

// Sweep is the state of the engine's scheduler.
type Sweep struct {
	Started  *time.Time `json:"last_started_time,omitempty"`
	Finished *time.Time `json:"last_finished_time,omitempty"`
	Lag      int        `json:"lag_seconds"` // how long the oldest overdue task has waited, in seconds
	Due      int        `json:"due"`
}

// Directory is the status of a directory.
type Directory struct {
	Mount string `json:"-"`
	Name  string `json:"name"`

	Type          string                 `json:"type"`
	URL           string                 `json:"url"`
	State         account.DirectoryState `json:"state"`
	Message       string                 `json:"message"`
	Action        string                 `json:"action"` // the repair as a shell command, or ""
	Warnings      []string               `json:"warnings,omitempty"`
	Phase         account.Phase          `json:"rotation_phase"`
	RotationError string                 `json:"last_rotation_error"`
	LastSuccess   *time.Time             `json:"last_success_time"`
	HeldSince     *time.Time             `json:"held_since"`
	Expiry        *time.Time             `json:"password_expiry_time"` // of a fusion directory's own password
	PasswordSet   *time.Time             `json:"password_set_time"`
	NextRotation  *time.Time             `json:"next_rotation_time"`

	Raw json.RawMessage `json:"-"`
}

// States that the agent derives from the age and the rotation of a directory's own secret.
const (
	// DirectoryUnresolved means that it is unknown after a rotation whether the old or new secret is valid. It overrides other states.
	DirectoryUnresolved = account.DirectoryState(account.StateUnresolved)
	// DirectoryRotationFailed means that a rotation failed. The old secret works until it expires.
	DirectoryRotationFailed account.DirectoryState = "rotation_failed"
	// DirectoryExpiring means that the directory works, but its own password expires soon or is past its date, and no rotation precedes that.
	DirectoryExpiring = account.DirectoryState(account.StateExpiring)
)

// DirectoryStates returns the possible results of Directory.Standing.
func DirectoryStates() []account.DirectoryState {
	return []account.DirectoryState{
		account.DirectoryOK, account.DirectoryHeld, account.DirectoryRejected, account.DirectoryForbidden, account.DirectoryUnreachable,
		account.DirectoryUnchecked, DirectoryUnresolved, DirectoryRotationFailed, DirectoryExpiring,
	}
}

// Standing returns the state to display: d.State, unless the directory's secret expires, or its rotation failed or is unresolved.
func (d Directory) Standing() account.DirectoryState {
	healthy := d.State == account.DirectoryOK || d.State == account.DirectoryUnchecked
	failure, _ := ParseRotationError(d.RotationError)
	switch {
	case d.Phase == account.PhaseUnresolved:
		return DirectoryUnresolved
	case healthy && failure != account.NoFailure && failure != account.StoppedByPerson: // a rotation that an operator stopped needs no alert
		return DirectoryRotationFailed
	case d.State == account.DirectoryOK && d.warnsOfExpiry() && CompareTimes(d.NextRotation, d.Expiry) >= 0:
		return DirectoryExpiring
	}

	return d.State
}

// warnsOfExpiry reports whether the engine may warn of the expiry of the directory's own password, as it does within the policy's
// expiry_warning. Only then does a directory that works have an action. Other trouble hides whether that time has begun.
func (d Directory) warnsOfExpiry() bool {
	return d.Expiry != nil && (d.Action != "" || d.State != account.DirectoryOK)
}

// ExpiringDirectory returns the name of the integration's directory if the expiry of that directory's own password explains the
// integration's problem. Otherwise it returns "".
func (m Mount) ExpiringDirectory(s Status) string {
	explains := func(d Directory) bool { return d.Name == s.Directory && d.warnsOfExpiry() }
	if s.Reason != account.ReasonConfiguration || !slices.ContainsFunc(m.Directories, explains) {
		return ""
	}
	return s.Directory
}

// Severity returns the severity of Standing. Applications keep working without the directory, so its trouble is a warning. Only an
// unresolved rotation of its own password is critical.
func (d Directory) Severity() account.Severity {
	switch d.Standing() { //nolint:exhaustive // every other state is trouble, also one that a newer engine adds
	case account.DirectoryOK:
		return account.SeverityOK
	case account.DirectoryUnchecked:
		return account.SeverityUnknown
	case DirectoryUnresolved:
		return account.SeverityCritical
	}
	return account.SeverityWarning
}

// Advice returns the message and the action for Standing. They are the engine's, except after a failed rotation, which d.Message omits.
func (d Directory) Advice() (message, action string) {
	if d.Standing() != DirectoryRotationFailed {
		return d.Message, d.Action
	}
	_, why := ParseRotationError(d.RotationError)
	return "Applications are not affected yet. The directory's own password was not rotated: " + why +
			". Solve that, then let a Vault administrator rotate it again.",
		shell.Mount(d.Mount).Write("directories/" + d.Name + "/rotate")
}

// ReadReport parses the data of a response from a mount's report path.
func ReadReport(mount string, data []byte) (Report, error) {
	var raw struct {
		Generated    time.Time              `json:"generated_time"`
		Revision     string                 `json:"revision"`
		Full         bool                   `json:"full"`
		Counts       map[account.State]int  `json:"counts"`
		Integrations []json.RawMessage      `json:"integrations"`
		Directories  []json.RawMessage      `json:"directories"`
		Signers      []json.RawMessage      `json:"signers"`
		Access       map[account.Access]int `json:"access"`
		PasswordEnd  *time.Time             `json:"password_end_time"`
		Deleted      []string               `json:"deleted"`
		Sweep        Sweep                  `json:"sweep"`
		Version      string                 `json:"version"`
	}
	if err := json.Unmarshal(data, &raw); err != nil {
		return Report{}, fmt.Errorf("read the report of %s: %w", mount, err)
	}
	if raw.Revision == "" {
		return Report{}, fmt.Errorf("read the report of %s: it has no revision, so another plugin may be mounted there "+
			"(vault secrets list shows it)", mount)
	}

	report := Report{
		Generated:   raw.Generated,
		Revision:    raw.Revision,
		Full:        raw.Full,
		Counts:      raw.Counts,
		Deleted:     raw.Deleted,
		Sweep:       raw.Sweep,
		Version:     raw.Version,
		Access:      raw.Access,
		PasswordEnd: raw.PasswordEnd,
	}

	for _, row := range raw.Integrations {
		status, err := ReadStatus(mount, "", row)
		if err != nil {
			return Report{}, err
		}
		if status.Name == "" {
			return Report{}, fmt.Errorf("read the report of %s: an integration in it has no name", mount)
		}
		report.Statuses = append(report.Statuses, status)
	}

	for _, row := range raw.Directories {
		directory := Directory{Mount: mount, Raw: row}
		if err := json.Unmarshal(row, &directory); err != nil {
			return Report{}, fmt.Errorf("read the report of %s: a directory: %w", mount, err)
		}
		report.Directories = append(report.Directories, directory)
	}

	signers, err := readSigners(mount, raw.Signers)
	if err != nil {
		return Report{}, err
	}

	report.Signers = signers
	return report, nil
}
