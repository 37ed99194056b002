package estate

import (
	"slices"

	"vault-plugin-secrets-oracle-financials/internal/prose"
)

// A Location says where a command changes something. Test and production often have integrations of the same name, so each question and
// result of such a command names its locations.
type Location struct {
	Mount string
	Pod   string // as Status.Pod returns it; empty if it is not known
}

// Location returns the mount and the pod of the integration.
func (s Status) Location() Location { return Location{Mount: s.Mount, Pod: s.Pod()} }

// String returns a phrase such as "the pod abcd.fa.us2.oraclecloud.com in the mount erp-test".
func (l Location) String() string {
	if l.Pod == "" {
		return "the mount " + l.Mount
	}
	return "the pod " + l.Pod + " in the mount " + l.Mount
}

// Qualify returns the subject of a question, such as an integration's name, followed by the location.
func (l Location) Qualify(subject string) string { return subject + " on " + l.String() }

// ResultLocationText returns the sentence that names each of the locations of a result once. It never abbreviates.
func ResultLocationText(locations ...Location) string {
	var distinct []Location
	for _, l := range locations {
		if !slices.Contains(distinct, l) {
			distinct = append(distinct, l)
		}
	}

	var phrases []string
	for _, l := range distinct {
		addsNothing := l.Pod == "" && slices.ContainsFunc(distinct, func(other Location) bool { return other.Mount == l.Mount && other.Pod != "" })
		if !addsNothing {
			phrases = append(phrases, l.String())
		}
	}
	return "This result is for " + prose.And(phrases) + "."
}
