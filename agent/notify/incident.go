package notify

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// States that the agent itself reports in messages. All other states come from integrations, directories and signers.
const (
	StateSourceDown   = "source_down"   // a mount cannot be read
	StateSweepLate    = "sweep_late"    // a mount's scheduled work is overdue
	StateExpiry       = "expiry"        // a password expires soon, and nothing else is wrong
	StateRolesChanged = "roles_changed" // a user gained or lost roles in Oracle
)

// Incident is a current problem. It does not depend on the receiver.
type Incident struct {
	Key      string // identifies the affected integration, directory, signer, host or mount
	Event    string // the engine's event number, if there is one
	State    string
	Reason   string
	Severity account.Severity
	Title    string
	Text     string
	Since    time.Time // zero if unknown
	Mount    string
	Name     string // empty for a group or a mount
	URL      string // URL of the pod or identity domain
	About    receiver.About
	Expiry   *time.Time
	Members  []Member // set for a group, sorted by name
	// Groupable allows one message for many similar incidents that begin together.
	Groupable bool
}

// Member is an integration, directory or signer in a group.
type Member struct {
	Key string
	receiver.Member
}

func (i Incident) isGroup() bool { return len(i.Members) > 0 }

// fingerprint returns a string that changes when the incident needs a new message. It omits a group's members and their reasons,
// because those change often while a pod is down.
func (i Incident) fingerprint() string {
	if i.isGroup() {
		return i.State + "/" + string(i.Severity)
	}
	return i.State + "/" + i.Reason + "/" + string(i.Severity)
}

// hasExpiryReminders reports whether the incident is a non-critical password expiry. Such an incident is repeated on fixed days
// before the expiry (see Thresholds), and not at the receiver's repeat_interval.
func (i Incident) hasExpiryReminders() bool {
	return i.State == string(account.StateExpiring) && i.Severity != account.SeverityCritical && i.Expiry != nil
}

// Expiring is a password that expires soon.
type Expiring struct {
	Key       string
	At        time.Time
	Threshold int // the smallest of Thresholds that has been reached, in days
	Mount     string
	Name      string
	URL       string
	About     receiver.About
}

// day returns the expiry date without the time, so that a small correction of the time causes no new reminder.
func (e Expiring) day() string { return e.At.UTC().Format(time.DateOnly) }

// Findings holds the problems that the Look function found in a snapshot.
type Findings struct {
	Incidents []Incident // sorted by key
	Expiries  []Expiring // sorted by key
	// RoleChanges holds the last change of each user's roles.
	RoleChanges []Incident
	// Covered lists the integrations, directories and signers whose state is unknown because of a wider incident: an unreachable host
	// or a failing signer. It maps the key of each to the key of that wider incident. Any incident that they already had stays open
	// while they are covered.
	Covered map[string]string
	// Unread is the set of mounts that have not been read yet. Their incidents stay open.
	Unread map[string]bool
	// Mounts is the set of configured mounts.
	Mounts map[string]bool
	// States are the states of all integrations, directories and signers that exist, by key.
	States map[string]string
}

// severityRank orders severities. An unrecognized severity ranks as SeverityUnknown.
func severityRank(severity account.Severity) int {
	switch severity {
	case account.SeverityOK:
		return 0
	case account.SeverityWarning:
		return 2
	case account.SeverityCritical:
		return 3
	case account.SeverityUnknown:
	}
	return 1
}
