package config

import (
	"fmt"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
)

// Match limits a receiver to the integrations that match a pattern in each of its lists. As in the bulk commands, * in a pattern matches
// any text, and ? matches one character.
type Match struct {
	Names  []string `yaml:"names"` // NAME or MOUNT/NAME
	Pods   []string `yaml:"pods"`  // URLs or hosts
	Owners []string `yaml:"owners"`
}

// IsZero reports whether all of m's lists are omitted, so that its receiver is notified about every integration.
func (m Match) IsZero() bool { return m.Names == nil && m.Pods == nil && m.Owners == nil }

// matchFaults returns the errors in each receiver's match. If a match is used, it also requires a receiver that gets the warnings and
// critical problems of all integrations, because some problems could otherwise reach nobody.
func (c Config) matchFaults() (faults []Fault) {
	keyAt := func(i int) string { return fmt.Sprintf("receivers[%d].match", i) }
	for i, r := range c.Receivers {
		key := keyAt(i)
		if r.Match.IsZero() && c.keyLocations.inFile(key) {
			faults = append(faults, Fault{
				Key:             key,
				mayBeSideEffect: true,
				Text:            "is empty: add names, pods or owners, or remove it so that the receiver is notified of everything",
			})
		}
		faults = append(faults, patternFaults(key+".names", r.Match.Names)...)
		faults = append(faults, patternFaults(key+".pods", r.Match.Pods)...)
		faults = append(faults, patternFaults(key+".owners", r.Match.Owners)...)
	}

	first := slices.IndexFunc(c.Receivers, func(r Receiver) bool { return !r.Match.IsZero() })
	if first >= 0 && !slices.ContainsFunc(c.Receivers, Receiver.hearsEverything) {
		faults = append(faults, Fault{
			Key: keyAt(first),
			Text: "needs another receiver that is notified of everything, or some problems would reach nobody: add one that has neither match " +
				"nor min_severity: critical",
		})
	}
	return faults
}

func (r Receiver) hearsEverything() bool {
	return r.Match.IsZero() && r.MinSeverity != account.SeverityCritical
}

// patternFaults returns the errors in one list of a match, which is nil if it was omitted.
func patternFaults(key string, patterns []string) (faults []Fault) {
	if patterns != nil && len(patterns) == 0 {
		return []Fault{{Key: key, Text: "is an empty list: add a value, or remove the key"}}
	}

	for i, pattern := range patterns {
		if strings.TrimSpace(pattern) == "" {
			faults = append(faults, Fault{Key: fmt.Sprintf("%s[%d]", key, i), Text: "has only spaces: write a value, or remove the entry"})
		}
	}
	return faults
}
