package page

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// statusWithMount points to an integration and its mount in a snapshot. Neither may be modified.
type statusWithMount struct {
	*estate.Status
	mount *estate.Mount
}

// commandBuilder returns the builder of commands for the integration's mount.
func (m statusWithMount) commandBuilder() shell.Mount { return shell.Mount(m.mount.Path) }

func rowsOf(s estate.Snapshot) []statusWithMount {
	n := 0
	for i := range s.Mounts {
		n += len(s.Mounts[i].Statuses)
	}

	rows := make([]statusWithMount, 0, n)
	for i := range s.Mounts {
		for k := range s.Mounts[i].Statuses {
			rows = append(rows, statusWithMount{Status: &s.Mounts[i].Statuses[k], mount: &s.Mounts[i]})
		}
	}
	return rows
}

// findIntegrationRow looks up an integration by "mount/name". Both parts may contain slashes.
func findIntegrationRow(s estate.Snapshot, path string) (statusWithMount, bool) {
	for i := range s.Mounts {
		name, under := strings.CutPrefix(path, s.Mounts[i].Path+"/")
		if !under {
			continue
		}
		for k := range s.Mounts[i].Statuses {
			if s.Mounts[i].Statuses[k].Name == name {
				return statusWithMount{Status: &s.Mounts[i].Statuses[k], mount: &s.Mounts[i]}, true
			}
		}
	}

	return statusWithMount{}, false
}

// statusListPage is one page of a query's results.
type statusListPage struct {
	rows       []statusWithMount
	matchCount int // the number of matches on all pages
	page       int // the requested page number, clamped to the last page
	pageCount  int // at least 1
}

// filter returns the rows that match q.
func (q query) filter(all []statusWithMount, now time.Time) []statusWithMount {
	s := searchOf(q)
	s.showsMounts = slices.ContainsFunc(all, func(r statusWithMount) bool { return r.mount != all[0].mount })

	var kept []statusWithMount
	for _, r := range all {
		if q.matches(r) && s.findsIntegration(r, now) {
			kept = append(kept, r)
		}
	}
	return kept
}

// selectStatusListPage filters and sorts the rows, and returns the requested page.
func selectStatusListPage(all []statusWithMount, q query, now time.Time) statusListPage {
	kept := q.filter(all, now)
	size := cmp.Or(q.Size, defaultSize)
	chosen := statusListPage{matchCount: len(kept), pageCount: max(1, (len(kept)+size-1)/size)}
	chosen.page = min(max(q.Page, 1), chosen.pageCount)
	first := (chosen.page - 1) * size
	last := min(first+size, len(kept))
	slices.SortFunc(kept, q.rowComparator(now)) // no two rows are equal, because mount and name are unique
	chosen.rows = kept[first:last]
	return chosen
}

// matches reports whether r passes the filters of the menus.
func (q query) matches(r statusWithMount) bool {
	switch {
	case q.State != "" && string(r.State) != q.State:
		return false
	case q.Mount != "" && r.mount.Path != q.Mount:
		return false
	case q.Severity == severityAttention && !needsAttention(r):
		return false
	case q.Severity != "" && q.Severity != severityAttention && string(displayedSeverity(r)) != q.Severity:
		return false
	}
	return q.matchesMigrationStep(r)
}

func (q query) matchesSigner(l signerLine) bool {
	return q.matchesSignerOrDirectory(l.Mount, l.Name, l.Badge.Tone, "signer", l.Host, l.Badge.Label)
}

func (q query) matchesDirectory(l directoryLine) bool {
	return q.matchesSignerOrDirectory(l.Mount, l.Name, l.Badge.Tone, "directory", l.Host, l.Badge.Label)
}

// matchesSignerOrDirectory reports whether a directory or a signer passes the filters, and whether its texts contain all search words.
// The filters for states and steps select only integrations.
func (q query) matchesSignerOrDirectory(mount, name string, severity tone, texts ...string) bool {
	switch {
	case q.State != "", q.MigrationStep != "", q.Mount != "" && mount != q.Mount:
		return false
	case q.Severity == severityAttention && !estate.NeedsAttention(account.Severity(severity)):
		return false
	case q.Severity != "" && q.Severity != severityAttention && string(severity) != q.Severity:
		return false
	}
	return searchOf(q).finds(append(texts, mount, name), append(fullNameWords(mount, name), string(severity)))
}

func (q query) matchesMigrationStep(r statusWithMount) bool {
	switch q.MigrationStep {
	case "":
		return true
	case stepPasswordNeeded:
		return r.AppsMayNeedPassword()
	}

	step := nextMigrationStep(r)
	return string(step) == q.MigrationStep || (q.MigrationStep == stepUnfinished && !step.Finished() && r.Access != "")
}

// needsAttention reports whether r's severity is critical or warning, or is unknown while no check is scheduled.
func needsAttention(r statusWithMount) bool {
	return estate.NeedsAttention(r.Severity) || (severityOf(r) == account.SeverityUnknown && r.NextCheck == nil)
}

// severityOf returns r's severity, or unknown if the agent does not recognize it.
func severityOf(r statusWithMount) account.Severity { return estate.NormalizeSeverity(r.Severity) }

// rowComparator returns the comparison function for q. Ties are broken by urgency, mount and name, always in ascending order.
func (q query) rowComparator(now time.Time) func(a, z statusWithMount) int {
	by := q.columnComparator(now)
	return func(a, z statusWithMount) int {
		return cmp.Or(by(a, z), compareUrgency(a, z), strings.Compare(a.mount.Path, z.mount.Path), strings.Compare(a.Name, z.Name))
	}
}

// columnComparator returns a function that compares rows by the sort column only.
func (q query) columnComparator(now time.Time) func(a, z statusWithMount) int {
	switch q.Sort {
	case byState:
		return func(a, z statusWithMount) int { return q.negateIfDescending(stateRank(a.State) - stateRank(z.State)) }
	case byName:
		return func(a, z statusWithMount) int { return q.negateIfDescending(strings.Compare(a.Name, z.Name)) }
	case byAccount:
		return func(a, z statusWithMount) int {
			return q.negateIfDescending(cmp.Or(strings.Compare(a.ServerURL, z.ServerURL), strings.Compare(a.Username, z.Username)))
		}
	case byExpiry:
		return func(a, z statusWithMount) int {
			return q.compareTimes(effectivePasswordExpiry(a, now), effectivePasswordExpiry(z, now))
		}
	case byLastCheck:
		return func(a, z statusWithMount) int { return q.compareTimes(a.LastCheck, z.LastCheck) }
	case byNextCheck:
		return func(a, z statusWithMount) int { return q.compareTimes(a.NextCheck, z.NextCheck) }
	case byGuard:
		return func(a, z statusWithMount) int { return q.negateIfDescending(guardRank(a, now) - guardRank(z, now)) }
	case byRotation:
		return func(a, z statusWithMount) int {
			return cmp.Or(q.negateIfDescending(rotationSortRank(a)-rotationSortRank(z)), q.compareTimes(a.NextRotation, z.NextRotation))
		}
	case byUrgency:
	}

	return compareUrgency
}

// negateIfDescending negates the comparison result d if the order is descending.
func (q query) negateIfDescending(d int) int {
	if q.Descending {
		return -d
	}
	return d
}

// compareTimes compares times in the query's direction. A nil time sorts last in both directions.
func (q query) compareTimes(a, z *time.Time) int {
	if a == nil || z == nil {
		return estate.CompareTimes(a, z)
	}
	return q.negateIfDescending(a.Compare(*z))
}

// compareUrgency compares rows so that the worst severity comes first. Within a severity, integrations that are disabled in Vault come last, and
// the earliest expiry breaks ties.
func compareUrgency(a, z statusWithMount) int {
	return cmp.Or(estate.CompareUrgency(a.Status, z.Status), estate.CompareTimes(a.Expiry, z.Expiry))
}

// stateRank returns the index of s in account.States. An unrecognized state sorts first.
func stateRank(s account.State) int { return slices.Index(account.States(), s) }

// rotationSortRank sorts rotations in progress first, then failed rotations, then all other rows.
func rotationSortRank(r statusWithMount) int {
	switch {
	case isRotationUnderWay(r):
		return 0
	case r.RotationError != "":
		return 1
	}
	return 2
}
