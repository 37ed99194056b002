package notify

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// SentLog records what one receiver has been notified of. It is immutable: NextMessages returns an updated copy.
type SentLog struct {
	Entries  map[string]SentIncident       `json:"entries,omitempty"`  // by incident key
	Expiries map[string]SentExpiryReminder `json:"expiries,omitempty"` // by incident key
	// RoleChangeTimes holds the time of each change of a user's Oracle roles, by incident key. It prevents a second message about a change.
	RoleChangeTimes map[string]time.Time `json:"roles,omitempty"`
	// MountsEverPopulated is the set of mounts that have had an integration.
	MountsEverPopulated map[string]bool `json:"filled,omitempty"`
	// DelayedRoleMessages holds the messages about role changes until the quiet hours end.
	DelayedRoleMessages []receiver.Message `json:"delayed,omitempty"`
}

// SentIncident records what a receiver was last told about one incident.
type SentIncident struct {
	// The problem, as it was last announced.

	Fingerprint string                   `json:"facts"` // the announced state, reason and severity; see Incident.fingerprint
	State       string                   `json:"state"`
	Reason      string                   `json:"reason,omitempty"`
	Severity    account.Severity         `json:"severity"`
	Mount       string                   `json:"mount"`
	Name        string                   `json:"name,omitempty"`
	ServerURL   string                   `json:"url,omitempty"`
	About       receiver.IntegrationInfo `json:"about,omitzero"` // kept for the resolved message, as the integration may be deleted by then
	Since       time.Time                `json:"since,omitzero"`
	ExpiryDate  string                   `json:"day,omitempty"` // the date of the expiry, only if the entry was created for its reminder

	// The alert and its thread.

	OpeningMessageID        string       `json:"id"`                  // ID of the message that opened the incident
	Thread                  string       `json:"thread,omitempty"`    // ID of the first message about the problem, if that is not OpeningMessageID
	BaseMessageID           string       `json:"base"`                // OpeningMessageID without the suffix for BaseMessageIDReuseCount
	BaseMessageIDReuseCount int          `json:"turn,omitempty"`      // number of earlier messages with the same BaseMessageID
	Title                   string       `json:"title"`               // title of the alert's first message, repeated in its resolved message
	QuotedOracleText        string       `json:"quotation,omitempty"` // Oracle's words in the alert's first message, repeated in its resolved message
	Resolved                bool         `json:"over,omitempty"`
	EndedAlerts             []EndedAlert `json:"ended,omitempty"` // recently resolved alerts, whose ends are resent in case the receiver missed them

	// The times that pace reminders, and limit the messages about a problem that comes and goes.

	LastSentAt          time.Time            `json:"at"`               // time of the last message, including reminders
	ChangeSentAt        time.Time            `json:"changed"`          // time of the last message that reported a change
	ProblemGoneSince    time.Time            `json:"gone,omitzero"`    // set only while the resolved message is delayed
	Flaps               int                  `json:"flaps,omitempty"`  // consecutive returns of the problem within a day of its announcement
	SentAtByFingerprint map[string]time.Time `json:"recent,omitempty"` // when each fingerprint was last announced, for a day before ChangeSentAt

	// Groups and outages. A group's members are announced together and resolved together, but each has an entry too.

	LastMemberOnsetAt time.Time `json:"onset,omitzero"`     // when the incident, or the latest member of its group or outage, got its reason
	Members           []string  `json:"members,omitempty"`  // for a group, the keys of all members that have ever joined
	OutageMembers     []string  `json:"affected,omitempty"` // for an outage, the keys of all members that its messages have listed
	// AnnouncedMembers holds the keys of the members that need no further announcement. For a group, those are the Members that a message
	// has listed. For an outage, they are the OutageMembers that have been failing ever since they were listed.
	AnnouncedMembers   []string `json:"told,omitempty"`
	GroupKey           string   `json:"group,omitempty"` // for a member, the key of its group
	AlsoAnnouncedAlone bool     `json:"own,omitempty"`   // the member was also announced alone, so it must also be resolved alone
	// SuspendedExpiryWarning is the warning of an expiry that the member had when it joined. That alert continues when the member leaves.
	SuspendedExpiryWarning *SentIncident `json:"interrupted,omitempty"`
}

// EndedAlert records when an alert ended.
type EndedAlert struct {
	receiver.AlertKindAndSeverity
	At time.Time `json:"at"`
}

// isOpen reports whether e is an entry of the sent log whose problem is not resolved.
func (e SentIncident) isOpen() bool { return e.OpeningMessageID != "" && !e.Resolved }

// isGroup reports whether e is the entry of a group of incidents or passwords. That of an outage is not.
func (e SentIncident) isGroup() bool { return len(e.Members) > 0 }

// isExpiryReminder reports whether e was created for the reminder of an expiry.
func (e SentIncident) isExpiryReminder() bool { return e.ExpiryDate != "" }

// isOpenCriticalProblem reports whether e is an open critical incident, other than a reminder of an expiry.
func (e SentIncident) isOpenCriticalProblem() bool {
	return !e.Resolved && !e.isExpiryReminder() && e.Severity == account.SeverityCritical
}

// isCriticalExpiryReminder reports whether e is an open critical reminder of an expiry.
func (e SentIncident) isCriticalExpiryReminder() bool {
	return !e.Resolved && e.isExpiryReminder() && e.Severity == account.SeverityCritical
}

// warnsOfExpiry reports whether e is an open warning or reminder of an expiry, and is not critical.
func (e SentIncident) warnsOfExpiry() bool {
	aboutExpiry := e.isExpiryReminder() || e.Reason == string(account.ReasonExpiring)
	return e.isOpen() && aboutExpiry && e.Severity != account.SeverityCritical
}

// hasOwnAlert reports whether the receiver has an open alert for this incident alone, as opposed to an alert for its group.
func (e SentIncident) hasOwnAlert() bool {
	return e.isOpen() && (e.GroupKey == "" || e.AlsoAnnouncedAlone)
}

// affectedEntryKeys returns the keys of the integrations, directories and signers that had the problem of the entry with this key.
func (e SentIncident) affectedEntryKeys(key string) []string {
	if e.Name != "" {
		return []string{key}
	}
	return slices.Concat(e.Members, e.OutageMembers)
}

// alert returns the kind and severity with which the entry was last announced.
func (e SentIncident) alert() receiver.AlertKindAndSeverity {
	if e.isExpiryReminder() {
		return receiver.AlertKindAndSeverity{Kind: receiver.Expiry, Severity: e.Severity}
	}
	return receiver.AlertKindAndSeverity{Kind: receiver.Trouble, Severity: e.Severity}
}

// endedAlertsIncluding returns a new value for e.EndedAlerts: the recently ended alerts, plus the given alert with now as its end time.
func (e SentIncident) endedAlertsIncluding(alert receiver.AlertKindAndSeverity, now time.Time) []EndedAlert {
	return append(e.recentlyEnded(now, alert), EndedAlert{AlertKindAndSeverity: alert, At: now})
}

// replacedAlert returns the receiver's open alert that e replaces, or zero if there is none or e continues it.
func (e SentIncident) replacedAlert(before SentIncident) receiver.AlertKindAndSeverity {
	if !before.hasOwnAlert() || before.alert() == e.alert() {
		return receiver.AlertKindAndSeverity{}
	}
	return before.alert()
}

// endedAlertsAfter returns the value of EndedAlerts for an entry that follows before. Alertmanager treats each kind and severity as a
// separate alert, so the replaced one must be ended. A reminder that is only a warning ends by itself.
func (e SentIncident) endedAlertsAfter(before SentIncident, now time.Time) []EndedAlert {
	if was := e.replacedAlert(before); was.Kind == receiver.Trouble || was.Severity == account.SeverityCritical {
		e.EndedAlerts = before.endedAlertsIncluding(was, now)
	}
	return e.recentlyEnded(now, e.alert())
}

// needsOracleAnswerToEnd reports whether e is a problem that only another answer of Oracle can end, as opposed to a change in Vault.
func (e SentIncident) needsOracleAnswerToEnd() bool {
	reason := account.Reason(e.Reason)
	causedInVault := reason == account.ReasonHostNotAllowed || reason == account.ReasonNotSigned
	if e.isExpiryReminder() || causedInVault {
		return false
	}

	oracleStates := []string{
		string(account.StateLocked),
		string(account.StateMustChange),
		string(account.StateExpired),
		string(account.StateRejected),
		string(account.StateUnreachable),
		string(account.StateLimited),
		string(account.StateUnresolved),
		string(account.DirectoryHeld),
		string(account.DirectoryForbidden),
		string(account.SignerRefused),
	}
	return reason == account.ReasonInactive || slices.Contains(oracleStates, e.State)
}

// isCriticalUnderRepair reports whether e is an open critical problem, and the current incident i is only a step in its repair: the wait
// after an unlock, or a planned change.
func (e SentIncident) isCriticalUnderRepair(i Incident) bool {
	return (i.Reason == string(account.ReasonUnlockedWaiting) || i.InPlannedChange) && e.isOpenCriticalProblem()
}

// withSilentUpdatesFrom returns e with what the current incident i changes without a message.
func (e SentIncident) withSilentUpdatesFrom(i Incident) SentIncident {
	e.ProblemGoneSince = time.Time{}
	if i.isGroup() {
		e = e.withCurrentAnnouncedMembers(i)
	} else {
		e.About = i.About
		e.ServerURL = i.ServerURL
	}

	// A step in the repair of a critical problem gets no message, but is recorded as announced. Whatever follows the step, such as the next
	// lock or the end of the pause, then counts as a change, and is announced at once.
	if e.isCriticalUnderRepair(i) && !e.hasAnnounced(i) {
		e = e.withoutCooldown()
		e.Fingerprint = i.fingerprint()
	}
	return e
}

// afterReopening returns e as an open entry that belongs to no group.
func (e SentIncident) afterReopening() SentIncident {
	e.Resolved = false
	e.GroupKey = ""
	e.AlsoAnnouncedAlone = false
	e.SuspendedExpiryWarning = nil
	return e
}

// inheritedTitleAndQuote returns Title and QuotedOracleText for e, which replaces the entry before. If the new message continues the alert
// of before, in the same thread and with the same severity, they keep their values. Otherwise they are the given title and quotation.
func (e SentIncident) inheritedTitleAndQuote(before SentIncident, title, quotation string, severity account.Severity) (string, string) {
	if e.Thread != "" && before.hasOwnAlert() && before.Severity == severity {
		return before.Title, before.QuotedOracleText
	}
	return title, quotation
}

// announcedAloneBefore reports whether the member e was announced alone before its group was.
func (e SentIncident) announcedAloneBefore(group SentIncident) bool {
	return e.AlsoAnnouncedAlone && e.ChangeSentAt.Before(group.ChangeSentAt)
}

// hasAnnounced reports whether e is open, and has already announced the problem of i. Programs that send an expired or replaced password
// lock the account again after each automatic unlock, so one message covers all those locks and the times between them.
func (e SentIncident) hasAnnounced(i Incident) bool {
	sameCause := e.Fingerprint == endedPasswordFingerprint && (i.PasswordExpiredOrReplaced || i.Reason == string(account.ReasonLocked))
	return !e.Resolved && (sameCause || e.Fingerprint == i.fingerprint())
}

// isReminderInPlaceOf reports whether e is an open critical reminder that has taken the place of the warning i.
func (e SentIncident) isReminderInPlaceOf(i Incident) bool {
	sameProblem := e.State == i.State && e.Reason == i.Reason && i.Severity != account.SeverityCritical
	return e.isCriticalExpiryReminder() && sameProblem
}

// recentlyEnded returns the alerts that ended less than receiver.ResolvedResendPeriod ago. It omits alerts whose kind and severity equal except.
func (e SentIncident) recentlyEnded(now time.Time, except receiver.AlertKindAndSeverity) []EndedAlert {
	var recent []EndedAlert
	for _, ending := range e.EndedAlerts {
		if ending.AlertKindAndSeverity != except && elapsed(ending.At, now) < receiver.ResolvedResendPeriod {
			recent = append(recent, ending)
		}
	}
	return recent
}

// SentExpiryReminder records the last expiry reminder for a password.
type SentExpiryReminder struct {
	ExpiryDate    string `json:"day"`
	ThresholdDays int    `json:"threshold"` // days that were left at the reminder, rounded up to one of ExpiryReminderDays
	Mount         string `json:"mount"`
}

// clone returns a copy whose maps the caller may modify. Entries and Expiries are not nil.
func (l SentLog) clone() SentLog {
	// MountsEverPopulated and DelayedRoleMessages stay shared, because NextMessages only replaces them as a whole.
	l.Entries = maps.Clone(l.Entries)
	l.Expiries = maps.Clone(l.Expiries)
	l.RoleChangeTimes = maps.Clone(l.RoleChangeTimes)

	if l.Entries == nil {
		l.Entries = map[string]SentIncident{}
	}
	if l.Expiries == nil {
		l.Expiries = map[string]SentExpiryReminder{}
	}
	return l
}

// afterRepeatSent returns a copy of e that records another message about i, sent now, and the members that it names.
func (e SentIncident) afterRepeatSent(i Incident, now time.Time) SentIncident {
	e.LastSentAt = now
	if e.isGroup() {
		e.AnnouncedMembers = union(e.announcedMemberKeys(), keysOf(i.Members))
	} else { // an outage, or an incident without members
		e.AnnouncedMembers = keysOf(i.Members)
		e.OutageMembers = mergedOutageMembers(i, e)
	}
	return e
}

// thread returns the ID of the first message about the entry's problem.
func (e SentIncident) thread() string { return cmp.Or(e.Thread, e.OpeningMessageID) }

// openThread returns the ID of the first message about the entry's problem. It returns "" if the problem is over, so that the next problem
// starts a thread of its own.
func (e SentIncident) openThread() string {
	if e.Resolved {
		return ""
	}
	return e.thread()
}

// withNewID returns e with an ID for a new message. If the previous ID had the same base, the new ID gets a counter as a suffix,
// because receivers may drop a message whose ID they have already seen.
func (e SentIncident) withNewID(base string) SentIncident {
	if e.BaseMessageID != base {
		e.BaseMessageID = base
		e.BaseMessageIDReuseCount = 0
		e.OpeningMessageID = base
		return e
	}

	e.BaseMessageIDReuseCount++
	e.OpeningMessageID = fmt.Sprintf("%s/t%d", base, e.BaseMessageIDReuseCount)
	return e
}
