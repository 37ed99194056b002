package output

import (
	"fmt"
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/prose"
)

// Format is an output format.
type Format string

// The formats.
const (
	Text   Format = "text"   // for people
	JSON   Format = "json"   // for programs: one versioned object
	Nagios Format = "nagios" // for monitoring: one line with performance data, then long text
)

// Formats lists every format.
func Formats() []Format { return []Format{Text, JSON, Nagios} }

// ParseFormat returns the format with the given name.
func ParseFormat(name string) (Format, error) {
	if format := Format(name); slices.Contains(Formats(), format) {
		return format, nil
	}
	return "", fmt.Errorf("--output is %q, but must be %s", name, prose.Or(Formats()))
}

// The exit codes follow the convention for monitoring plugins.
const (
	ExitOK       = 0
	ExitWarning  = 1
	ExitCritical = 2
	ExitUnknown  = 3 // also used if Vault is unreachable, or the arguments or configuration are invalid
)

// ExitCode returns the exit code for the worst severity of the statuses.
func ExitCode(statuses []estate.Status) int { return exitCodeOf(estate.Worst(statuses)) }

func exitCodeOf(severity account.Severity) int {
	switch severity {
	case account.SeverityCritical:
		return ExitCritical
	case account.SeverityWarning:
		return ExitWarning
	case account.SeverityOK:
		return ExitOK
	case account.SeverityUnknown:
	}
	return ExitUnknown
}
