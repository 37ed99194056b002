package output

import (
	"fmt"
	"io"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// FailedRequest is a failed request for a mount or an integration.
type FailedRequest struct {
	Mount           string `json:"mount"`
	IntegrationName string `json:"name,omitempty"`   // empty if the whole mount failed
	Message         string `json:"message"`          // what went wrong, and what to do about it
	RepairCommand   string `json:"action,omitempty"` // the repair as a shell command

	CheckInconclusive bool `json:"no_result,omitempty"` // the engine answered, but the requested check verified nothing
}

// StatusView holds the statuses and errors that a command prints.
type StatusView struct {
	Statuses  []estate.Status
	Faults    []FailedRequest
	Mounts    []string // the configured mounts; if there are several, names are prefixed with their mount
	Namespace string   // the Vault namespace of the mounts, or ""
	Now       time.Time
	Detailed  bool // the text format shows a view of each integration instead of a table

	// Causes holds the pod faults that several integrations share. If Statuses is a selection, the causes are still derived from all
	// integrations of the mounts.
	Causes estate.CausesByIntegration

	TroubledServices    []estate.SignerOrDirectoryStatus // the directories and signers in trouble
	ServicesSetExitCode bool                             // TroubledServices affect the exit code; otherwise they are only shown

	// Deadlines holds the dates on which Oracle may end password logins, for all integrations of the mounts. Only the notes below the
	// table mention them, and they do not affect the exit code.
	Deadlines []estate.PasswordLoginDeadline

	// CriticalReminders lists the passwords and certificates whose expiry is urgent. Any reminder makes the result critical, whatever the
	// severity of the entry that it is about.
	CriticalReminders []estate.Reminder
}

// Style describes the capabilities of a terminal. The zero value suits a file.
type Style struct {
	Colour bool
	Width  int // in columns, or 0 for no limit
}

// Write writes the statuses in format f.
func (v StatusView) Write(w io.Writer, f Format, style Style) error {
	switch f {
	case JSON:
		return v.writeJSON(w)
	case Nagios:
		return v.writeNagios(w, nil)
	case Text:
	}
	return v.writeText(w, style)
}

// ExitCode returns the exit code for the worst severity.
func (v StatusView) ExitCode() int { return exitCodeOf(v.severity()) }

// severity returns the worst severity. If a request failed, it returns "unknown" in place of "ok" or "warning", because the status
// that could not be read may be critical.
func (v StatusView) severity() account.Severity {
	if len(v.CriticalReminders) > 0 {
		return account.SeverityCritical
	}

	worst := estate.Worst(v.Statuses)
	if v.ServicesSetExitCode {
		worst = estate.Worst(v.Statuses, v.TroubledServices...)
	}

	if len(v.Faults) > 0 && worst != account.SeverityCritical {
		return account.SeverityUnknown
	}
	return worst
}

// label returns an integration's name in the form that commands accept: NAME, or MOUNT/NAME if there are several mounts.
func (v StatusView) label(mount, name string) string {
	if v.severalMounts() && mount != "" {
		return PrintableLine(mount + "/" + name)
	}
	return PrintableLine(name)
}

func (v StatusView) severalMounts() bool {
	if len(v.Mounts) > 0 {
		return len(v.Mounts) > 1
	}
	return slices.ContainsFunc(v.Statuses, func(s estate.Status) bool { return s.Mount != v.Statuses[0].Mount })
}

// tally counts the statuses by severity. An unrecognized severity counts as unknown.
func (v StatusView) tally() map[account.Severity]int {
	counts := map[account.Severity]int{}
	for _, status := range v.Statuses {
		counts[estate.NormalizeSeverity(status.Severity)]++
	}
	return counts
}

// countText formats n with the singular or plural of noun.
func countText(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
