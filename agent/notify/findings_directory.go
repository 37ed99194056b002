package notify

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// addDirectory records a directory's state and expiry, and adds an incident if it has a problem. That of an unreachable directory goes
// into failing, to be merged with the other incidents of its host.
func (f *Findings) addDirectory(directory estate.Directory, failing failingByHost, now time.Time) {
	name := "directories/" + directory.Name
	key := keyOf("directory", directory.Mount, directory.Name)
	f.States[key] = string(directory.State)
	if directory.State == account.DirectoryOK {
		f.noteVerified(key, directory.LastSuccess)
	}

	f.addDirectoryExpiry(key, name, directory, now)
	if !estate.NeedsAttention(directory.Severity()) {
		return
	}

	// An expiry has its reminders. Once it has passed, the last one stays open until a lookup shows whether Oracle enforces it.
	standing := directory.DisplayState()
	if standing == estate.DirectoryExpiring && !answeredSinceExpiry(directory) {
		if !now.Before(*directory.Expiry) {
			f.InconclusiveKeys[key] = true
		}
		return
	}

	incident := Incident{
		Key:      key,
		State:    string(standing),
		Severity: directory.Severity(),
		Title:    titleOf(name, string(standing)),
		Mount:    directory.Mount,
		Name:     name,
		URL:      directory.URL,
	}
	incident.Text, incident.Action = directory.Advice()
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

	// A directory is unreachable after one lookup. Its retry shows whether that lasts. While the checks of its pod fail too, they
	// decide whether the pod has an outage.
	incident.SuspectedUnreachable = directory.BrieflyUnreachable(now) || slices.ContainsFunc(failing[estate.PodOf(directory.URL)], isSuspected)
	failing.add(incident)
}

// answeredSinceExpiry reports whether a lookup has succeeded since the expiry of the directory's own password, which must have one.
func answeredSinceExpiry(directory estate.Directory) bool {
	return directory.LastSuccess != nil && !directory.LastSuccess.Before(*directory.Expiry)
}
