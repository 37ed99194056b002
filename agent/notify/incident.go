package notify

import (
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// States that the agent itself reports in messages. All other states come from integrations, directories and signers.
const (
	StateSourceDown      = receiver.StateSourceDown // a mount cannot be read
	StateSweepLate       = "sweep_late"             // a mount's scheduled work is overdue
	StateMountEmpty      = "mount_empty"            // a mount has lost all its integrations
	StatePasswordsEnding = "passwords_ending"       // a mount's password_end_date is near, and some of its passwords are needed
	StateExpiryUnknown   = "expiry_unknown"         // a pod has passwords that were stored without their dates
	StateExpiry          = "expiry"                 // a password expires soon, and nothing else is wrong
	StateRolesChanged    = "roles_changed"          // a user gained or lost roles in Oracle
	StateReceiverFailing = "receiver_failing"       // notifications do not reach another receiver
)

// Incident is a current problem, such as a locked account. The same incidents are used to plan the messages of every receiver.
type Incident struct {
	Key               string // identifies the affected integration, directory, signer, host or mount
	LastEventSeq      string // sequence number of the integration's last event in the engine, or empty
	State             string
	Reason            string
	Severity          account.Severity
	Title             string
	Text              string
	RepairCommand     string    // the repair as a shell command, or empty
	Since             time.Time // zero if unknown
	LastMemberOnsetAt time.Time // for a group, when its latest member got the problem
	Mount             string
	Name              string // empty for a group or a mount
	ServerURL         string // URL of the pod or identity domain
	About             receiver.IntegrationInfo
	Expiry            *time.Time
	Members           []Member // set for a group, an outage or a list
	// Symptom is set for the problem of an integration.
	Symptom estate.Symptom
	// Groupable means that the incident may share one message with similar incidents.
	Groupable bool
	// HideExpiry means that Expiry is not the date on which the password stops working: either the password becomes unusable earlier,
	// or Oracle does not expire it.
	HideExpiry bool
	// ExpiryFromAssumedAge means that Expiry rests on an assumed age of the password, so the password may expire earlier.
	ExpiryFromAssumedAge      bool
	PasswordExpiredOrReplaced bool
	// InPlannedChange means that the integration is both disabled and paused.
	InPlannedChange bool
	// SuspectedUnreachable means that a request of this integration, directory or signer has failed, but it is not yet known to be
	// unreachable. Such an incident is in FailingHost.Failing, and is not reported by itself.
	SuspectedUnreachable bool
	// HasPodWideAdvice means that the text and the action of an outage are the advice for the whole pod, instead of that for one member.
	HasPodWideAdvice bool
}

func byKey(a, z Incident) int { return strings.Compare(a.Key, z.Key) }

func isSuspectedUnreachable(i Incident) bool { return i.SuspectedUnreachable }

// FailingHost holds the integrations, directories and signers of a mount that are unreachable on one host, or whose last check there has failed.
type FailingHost struct {
	Mount   string
	Name    string
	Failing []Incident

	causes                   estate.CausesByIntegration // the common causes in Failing, before it is narrowed to a receiver's scope
	latestOutOfScopeIncident *Incident                  // the integration outside the receiver's scope that became unreachable last, or nil
}

func (i Incident) isGroup() bool { return len(i.Members) > 0 }

// quotedOracleText returns Oracle's words in the text, for the subject of a mail. A group has none, because its members may get other words.
func (i Incident) quotedOracleText() string {
	if i.isGroup() {
		return ""
	}
	return wording.ExtractOracleQuote(i.Text)
}

// Fingerprints that get special treatment. They stand for a locked user whose password has expired or was replaced, for an integration that
// is both disabled and paused, and for another program's failed logins.
const (
	endedPasswordFingerprint   = "locked/password_ended/critical"
	plannedChangeFingerprint   = "disabled/paused/critical"
	foreignFailuresFingerprint = "ok/foreign_failed_logins/warning"
)

// fingerprint summarizes the incident's state, reason and severity. A changed fingerprint causes a new message. A group's fingerprint omits
// the reason and the members, because they change often while a pod is down; see planner.newMembersNeedMessage.
func (i Incident) fingerprint() string {
	if i.isGroup() {
		return i.State + "/" + string(i.Severity)
	}
	if i.InPlannedChange {
		return plannedChangeFingerprint
	}
	if i.Reason == string(account.ReasonLocked) && i.PasswordExpiredOrReplaced {
		return endedPasswordFingerprint
	}
	return i.State + "/" + i.Reason + "/" + string(i.Severity)
}

// usesExpiryReminderDays reports whether the incident is a non-critical password expiry. Reminders of such an incident are sent on fixed days
// before the expiry (see ExpiryReminderDays), instead of at the receiver's repeat_interval.
func (i Incident) usesExpiryReminderDays() bool {
	dateAhead := i.Expiry != nil && i.Reason != string(account.ReasonPastMaxAge)
	return i.State == string(account.StateExpiring) && i.Severity != account.SeverityCritical && dateAhead
}

// ExpiringPassword is a password that expires soon.
type ExpiringPassword struct {
	Key       string
	ExpiresAt time.Time
	// ThresholdDays is the number of days until the expiry, rounded up to one of ExpiryReminderDays. It is 0 if the first reminder is due
	// later today.
	ThresholdDays        int
	Severity             account.Severity
	ExpiresByPolicyOnly  bool // Oracle does not expire the password, so ExpiresAt comes from the policy alone
	ExpiryFromAssumedAge bool // the password's age is assumed, so it may expire before ExpiresAt
	OfDirectory          bool
	OfWatchedUser        bool // the password needs other advice than a stored one, so the two never share a reminder
	OnlyProblem          bool // the expiry is the reason of the status, which proves that it has no worse problem
	NeedsNoReminder      bool // a rotation will replace the password, or it is out of use
	Text                 string
	RepairCommand        string // the shell command that renews the password, or empty
	Mount                string
	Name                 string
	ServerURL            string
	About                receiver.IntegrationInfo

	alreadyReminded bool // the receiver has had the reminder for this day and threshold; set by planner.remindOfExpiries
}

// expiryDate returns the expiry date without the time, so that a small correction of the time causes no new reminder.
func (e ExpiringPassword) expiryDate() string { return isoDate(e.ExpiresAt) }

// isoDate returns the date in UTC, in a form that sorts by time.
func isoDate(at time.Time) string { return at.UTC().Format(time.DateOnly) }

// PasswordDates holds the dates of a password.
type PasswordDates struct {
	SetAt        time.Time // zero if unknown
	Expiry       time.Time
	DatesAssumed bool // both dates may be earlier
}

// Findings holds the problems that FindingsOf found in a snapshot.
type Findings struct {
	Incidents    []Incident         // sorted by key
	Expiries     []ExpiringPassword // sorted by key
	FailingHosts []FailingHost
	// RoleChanges holds the last change of each user's roles.
	RoleChanges []Incident
	// IncidentKeysToKeepOpen is the set of keys for which the snapshot cannot show that a problem is over. Either an unreachable host, a failing
	// signer or an unreadable mount hides the state, or the state does not justify an incident yet. An earlier incident with such a key
	// stays open.
	IncidentKeysToKeepOpen map[string]bool
	// NeverReadMounts is the set of mounts that the agent has not read yet. Incidents recorded for them before a restart stay open.
	NeverReadMounts  map[string]bool
	ConfiguredMounts map[string]bool
	// EmptyMounts is the set of mounts that have been read, and have no integration.
	EmptyMounts map[string]bool
	// VerifiedAt holds the time of Oracle's latest answer that the state of an integration, directory or signer rests on, by key.
	VerifiedAt map[string]time.Time
	// StatesByKey are the states of all integrations, directories and signers that exist, by key.
	StatesByKey map[string]string
	// PauseMessages holds the engine's message about each paused integration, by key. It says until when and why.
	PauseMessages map[string]string
	// PasswordDatesByKey holds the dates of each password that Oracle will expire, by key.
	PasswordDatesByKey map[string]PasswordDates
	// HasNoPasswordByKey is the set of integrations that have no password.
	HasNoPasswordByKey map[string]bool
	// WatchedUserKeys is the set of integrations that are watched users, whose logins the engine cannot test.
	WatchedUserKeys map[string]bool
	// NamespaceByMount holds the Vault namespace in which the agent reads each mount, by mount.
	NamespaceByMount map[string]string
	// PasswordEndDateByMount holds the password_end_date of each mount that has one, by mount.
	PasswordEndDateByMount map[string]time.Time

	snapshot                  estate.Snapshot // for the names in titles and IDs
	possiblePodFaultIncidents []Incident      // the incidents that a fault of the pod can cause, including those outside the scope
	receiverScope             receiverScope   // nil unless the findings were narrowed for a receiver
	previousReceiverScope     receiverScope   // the receiver's scope when messages were last planned
}
