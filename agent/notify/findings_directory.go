package notify

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// addDirectory records a directory's state and expiry, and adds an incident if it has a problem. The incident of an unreachable directory
// is added to failing instead, to be merged with the other incidents of its host.
func (f *Findings) addDirectory(directory estate.Directory, failing failingByHost, now time.Time) {
	name := "directories/" + directory.Name
	key := keyOf("directory", directory.Mount, directory.Name)
	f.StatesByKey[key] = string(directory.State)
	if directory.State == account.DirectoryOK {
		f.noteVerified(key, directory.LastSuccess)
	}

	f.addDirectoryExpiry(key, name, directory, now)
	if !estate.NeedsAttention(directory.Severity) {
		return
	}

	// An expiring password causes expiry reminders instead of an incident. After the expiry, the last reminder stays open until a lookup
	// shows whether Oracle enforces the date.
	standing := directory.DisplayState()
	if standing == estate.DirectoryExpiring && !answeredSinceExpiry(directory) {
		if !now.Before(*directory.Expiry) {
			f.IncidentKeysToKeepOpen[key] = true
		}
		return
	}

	incident := Incident{
		Key:           key,
		State:         string(standing),
		Severity:      directory.Severity,
		Title:         f.entryTitle(directory.Mount, name, directory.URL, withSpaces(string(standing))),
		Text:          directory.Message,
		RepairCommand: directory.RepairCommand,
		Mount:         directory.Mount,
		Name:          name,
		ServerURL:     directory.URL,
	}
	if standing == estate.DirectorySecretOld || standing == estate.DirectoryExpiryUnknown { // as for an integration, whose reminders it shares
		incident.State = string(account.DirectoryOK)
		incident.Reason = string(directory.Reason)
	}
	if directory.HeldSince != nil {
		incident.Since = *directory.HeldSince
	}

	if standing != account.DirectoryUnreachable {
		f.Incidents = append(f.Incidents, incident)
		return
	}

	if directory.Failures != nil {
		incident.Since = directory.Failures.First
	}

	// One failed lookup makes a directory unreachable, so it is only suspected until a retry shows that the failure lasts. It is also only
	// suspected while others on its host are, because their checks decide whether the host has an outage.
	incident.SuspectedUnreachable = directory.BrieflyUnreachable(now) || slices.ContainsFunc(failing[estate.PodHostPort(directory.URL)], isSuspectedUnreachable)
	failing.add(incident)
}

// answeredSinceExpiry reports whether a lookup has succeeded since the directory's own password expired. directory.Expiry must not be nil.
func answeredSinceExpiry(directory estate.Directory) bool {
	return directory.LastSuccess != nil && !directory.LastSuccess.Before(*directory.Expiry)
}
