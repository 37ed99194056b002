package agent

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
)

// mountChangeLogEntry is a log entry that describes how a mount's state changed between two polls.
type mountChangeLogEntry struct {
	level   hclog.Level
	message string
	args    []any
}

// logEntriesForChanges returns the log entries for the differences between two polls. A fault is logged once for each cause.
func logEntriesForChanges(before, after mountState) []mountChangeLogEntry {
	if after.faultKind != "" {
		if before.faultKind == after.faultKind && sameCause(before.mount.ReadFault, after.mount.ReadFault) {
			return nil
		}
		return []mountChangeLogEntry{{hclog.Error, "mount cannot be read", []any{"error", after.mount.ReadFault, "kind", after.faultKind}}}
	}

	var entries []mountChangeLogEntry
	switch {
	case before.mount.Revision == "":
		entries = append(entries, mountChangeLogEntry{hclog.Info, "first report read", []any{
			"integrations", len(after.mount.Statuses), "directories", len(after.mount.Directories),
			"states", formatCounts(after.mount.Counts), "version", after.mount.Version,
		}})
	case before.faultKind != "":
		entries = append(entries, mountChangeLogEntry{hclog.Info, "mount can be read again", []any{"states", formatCounts(after.mount.Counts)}})
	}

	if before.mount.Revision != "" && before.mount.Version != after.mount.Version {
		entries = append(entries, mountChangeLogEntry{hclog.Info, "engine version changed", []any{
			"version", after.mount.Version, "before", before.mount.Version,
		}})
	}

	switch after.sweepFaultKind {
	case before.sweepFaultKind:
	case "":
		entries = append(entries, mountChangeLogEntry{hclog.Info, "sweeps can be started again", nil})
	default:
		entries = append(entries, mountChangeLogEntry{
			hclog.Warn, "sweep cannot be started", []any{"error", after.mount.SweepStartFault, "kind", after.sweepFaultKind},
		})
	}
	return entries
}

var numberPattern = regexp.MustCompile(`\d[\w.:]*`)

// sameCause reports whether the texts of two faults differ only in numbers, such as a port or a time, which may change with each poll.
func sameCause(a, b string) bool {
	return numberPattern.ReplaceAllString(a, "") == numberPattern.ReplaceAllString(b, "")
}

// formatCounts formats the non-zero counts as "state=n", worst state first. States that only a newer engine knows come last.
func formatCounts(counts map[account.State]int) string {
	var words []string
	states := account.States()
	for _, state := range states {
		if counts[state] > 0 {
			words = append(words, fmt.Sprintf("%s=%d", state, counts[state]))
		}
	}

	var unknown []string
	for state, n := range counts {
		if n > 0 && !slices.Contains(states, state) {
			unknown = append(unknown, fmt.Sprintf("%s=%d", state, n))
		}
	}

	slices.Sort(unknown)
	return strings.Join(append(words, unknown...), " ")
}

// keysNeedingRestart returns the changed configuration keys that take effect only after a restart.
func keysNeedingRestart(before, after config.Config) []string {
	var keys []string
	for _, key := range []struct {
		name          string
		before, after string
	}{
		{"listen", before.Listen, after.Listen},
		{"web_config_file", before.WebConfigFile, after.WebConfigFile},
		{"state_dir", before.StateDir, after.StateDir},
		{"log_format", before.LogFormat, after.LogFormat},
	} {
		if key.before != key.after {
			keys = append(keys, key.name)
		}
	}

	if !slices.Equal(before.Proxies, after.Proxies) {
		keys = append(keys, "proxies")
	}
	return keys
}
