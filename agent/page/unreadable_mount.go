package page

import (
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// While a mount cannot be read, the agent keeps its last data. The page still shows the problems in that data, because somebody may have
// to repair them, but it shows nothing as healthy.

// vaultUnreadableTitle is the title of an integration's page while its mount cannot be read.
const vaultUnreadableTitle = "Vault cannot be read"

// lastKnown returns b as it is shown for something in the mount.
func (b badge) lastKnown(m *estate.Mount) badge {
	if m.Up || b.Tone != toneOK {
		return b
	}
	return badge{Tone: toneUnknown, Label: "Was " + b.Label, ScreenReaderText: string(account.SeverityUnknown)}
}

// okIfReadable returns the tone of good news about the mount.
func okIfReadable(m *estate.Mount) tone {
	if m.Up {
		return toneOK
	}
	return toneQuiet
}

// displayedSeverity returns the severity by which the page counts and filters r.
func displayedSeverity(r statusWithMount) account.Severity {
	if !r.mount.Up && toneOf(r.State, severityOf(r)) == toneOK {
		return account.SeverityUnknown
	}
	return severityOf(r)
}

// staleDataText describes the age of the mount's data if it cannot be read, and otherwise returns "".
func staleDataText(m *estate.Mount, now time.Time) string {
	if m.Up {
		return ""
	}
	return "as of " + relative(m.ReportGeneratedAt, now)
}

// withDataTime returns f with the time of the oldest data in the mounts that the page shows.
func (f frame) withDataTime(now time.Time, mounts ...mountLine) frame {
	var oldest *time.Time
	for _, m := range mounts {
		at := &m.mount.ReportGeneratedAt
		if m.EverRead && estate.CompareTimes(at, oldest) < 0 {
			oldest = at
		}
		f.Outdated = f.Outdated || !m.Up
	}

	f.AsOf = momentOf(oldest, now)
	return f
}

// unreadableMountOf returns a mount that cannot be read and may hold the integration at path, which has the form "mount/name".
func unreadableMountOf(s estate.Snapshot, path string, now time.Time) (mountLine, bool) {
	for _, m := range mountLines(s, now) {
		if !m.Up && strings.HasPrefix(path, m.Path+"/") {
			return m, true
		}
	}
	return mountLine{}, false
}

// unreadableHeadline returns a sentence that counts the mounts that cannot be read, or "" if there are none.
func unreadableHeadline(unreadable []mountLine) string {
	if len(unreadable) == 0 {
		return ""
	}
	return count(len(unreadable), "mount cannot", "mounts cannot") + " be read."
}
