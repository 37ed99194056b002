package estate

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// Mount is the last known state of one mount of the engine. Its methods never modify the Mount on which they are called.
type Mount struct {
	Path                     string // below Namespace; no trailing slash
	Namespace                string // the agent's own Vault namespace, which the commands in the statuses need; empty for the root
	Statuses                 []Status
	Directories              []Directory
	Signers                  []Signer
	Counts                   map[account.State]int
	IntegrationCountByAccess map[account.AccessKind]int // integrations per kind of access; nil until a report has been read
	PasswordLoginDeadline    *time.Time                 // the deadline for password logins, or nil if none is set
	Sweep                    Sweep
	Revision                 string // identifies the state that was last read; empty until a complete report has been read
	Version                  string
	ReportGeneratedAt        time.Time // the time of the last report, by the engine's clock
	ReadAt                   time.Time // the time of the last complete read, by the agent's clock; zero before the first read
	// Up reports whether the last read succeeded. After a failure, the mount keeps its earlier data.
	Up        bool
	ReadFault string // the error message of the last read
	// SweepStartFault is the error message if the report could be read but no sweep could be started.
	SweepStartFault string
}

// WithReport returns a copy of m updated with a report. The caller passes all pages of the report, in order.
func (m Mount) WithReport(pages ...ReportPage) Mount {
	first := pages[0]
	last := pages[len(pages)-1]

	// A report of changes is applied to the known statuses, and a full one replaces them.
	if first.Full {
		m.Statuses = nil
	}
	m.Statuses = applyPages(m.Statuses, pages)

	// What concerns the whole mount comes from the newest page.
	m.Directories = last.Directories
	m.Signers = last.Signers
	m.Counts = last.Counts
	m.IntegrationCountByAccess = last.IntegrationCountByAccess
	m.PasswordLoginDeadline = last.PasswordLoginDeadline
	m.Sweep = last.Sweep
	m.Version = last.EngineVersion
	m.Namespace = last.Namespace
	m.ReportGeneratedAt = last.Generated

	// Keep the first page's revision, so that the next report includes what changed while the pages were read.
	m.Revision = first.Revision
	m.Up = true
	m.ReadFault = ""
	return m
}

// applyPages returns the statuses after the changes in pages, sorted by name. It returns known itself if there are none.
func applyPages(known []Status, pages []ReportPage) []Status {
	hasChanges := func(page ReportPage) bool { return len(page.Statuses) > 0 || len(page.Deleted) > 0 }
	if !slices.ContainsFunc(pages, hasChanges) {
		return known
	}

	// A status is large, so the map holds pointers, and each status is copied only once.
	byName := make(map[string]*Status, len(known))
	for i := range known {
		byName[known[i].Name] = &known[i]
	}
	for _, page := range pages {
		for _, name := range page.Deleted {
			delete(byName, name)
		}
		for i := range page.Statuses {
			byName[page.Statuses[i].Name] = &page.Statuses[i]
		}
	}

	statuses := slices.Grow([]Status(nil), len(byName))
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		statuses = append(statuses, *byName[name])
	}
	return statuses
}

// WithReadFault returns a copy of m that records a failed read.
func (m Mount) WithReadFault(fault string) Mount {
	m.Up = false
	m.ReadFault = fault
	return m
}

// Snapshot is the state of all mounts at one time. It is immutable, so callers may retain it.
type Snapshot struct {
	Mounts []Mount // in the order of the configuration
	Taken  time.Time

	Notifications *NotifierStatus // nil outside the daemon
	VaultHost     string          // with its port; empty outside the daemon
}

// DefaultMount is the mount that the agent reads unless a flag, a file or a variable names another.
const DefaultMount = "oracle-financials"

// NamesNeedMount reports whether people must be shown a name's mount. They need not if the default mount is the only one. A single mount
// with another path may have the same names as that of a second agent.
func (s Snapshot) NamesNeedMount() bool {
	return slices.ContainsFunc(s.Mounts, func(m Mount) bool { return m.Path != DefaultMount })
}

// DisplayName returns MOUNT/NAME if names need their mount, and otherwise the name.
func (s Snapshot) DisplayName(mount, name string) string {
	if s.NamesNeedMount() {
		return mount + "/" + name
	}
	return name
}

// Statuses returns the integrations of all mounts, ordered by mount and name.
func (s Snapshot) Statuses() []Status {
	var all []Status
	for _, mount := range s.Mounts {
		all = append(all, mount.Statuses...)
	}
	return all
}

// Namespace returns the Vault namespace in which the mounts were read, or "".
func (s Snapshot) Namespace() (namespace string) {
	for _, mount := range s.Mounts {
		namespace = cmp.Or(namespace, mount.Namespace)
	}
	return namespace
}

// AllMountsEverRead reports whether every mount has been read at least once.
func (s Snapshot) AllMountsEverRead() bool {
	return len(s.Mounts) > 0 && !slices.ContainsFunc(s.Mounts, func(m Mount) bool { return m.Revision == "" })
}

// ByUrgency returns a copy of statuses sorted by CompareUrgency, expiry, mount and name.
func ByUrgency(statuses []Status) []Status {
	return slices.SortedStableFunc(slices.Values(statuses), func(a, z Status) int {
		return cmp.Or(
			CompareUrgency(&a, &z),
			CompareTimes(a.Expiry, z.Expiry),
			strings.Compare(a.Mount, z.Mount),
			strings.Compare(a.Name, z.Name),
		)
	})
}

// CompareUrgency sorts the worst severity first. Within a severity, what somebody has disabled in Vault comes last.
func CompareUrgency(a, z *Status) int {
	intended := func(s *Status) int {
		if s.DisabledOnPurpose() {
			return 1
		}
		return 0
	}
	return cmp.Or(rank(a.Severity)-rank(z.Severity), intended(a)-intended(z))
}

// CompareTimes compares two optional times. A nil time sorts last.
func CompareTimes(a, z *time.Time) int {
	switch {
	case a == nil && z == nil:
		return 0
	case a == nil:
		return 1
	case z == nil:
		return -1
	}
	return a.Compare(*z)
}
