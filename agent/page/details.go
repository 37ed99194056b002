package page

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// statusDetails holds the status fields that only an integration's own page needs.
type statusDetails struct {
	HeldSince     *time.Time           `json:"held_since"`
	ExcessModules *[]string            `json:"excess_modules"` // unneeded modules that the user can access; nil if not checked yet
	Checklist     map[string]string    `json:"checklist"`
	DirectoryView map[string]any       `json:"directory_view"`
	Usage         *credentialReadStats `json:"usage"`
	Standby       json.RawMessage      `json:"standby"`
}

type credentialReadStats struct {
	ReadCount24h   int        `json:"reads_24h"`
	ReaderCount24h int        `json:"readers_24h"`
	CountedSince   *time.Time `json:"since"`
}

// parseStatusDetails parses the status's raw JSON. It ignores errors, so that a field changed by a newer engine does not break the page.
func parseStatusDetails(status *estate.Status) statusDetails {
	var s statusDetails
	_ = json.Unmarshal(status.Raw, &s)
	return s
}

// warnFrom returns the time at which the engine starts to warn of the expiry, or nil if that is unknown.
func warnFrom(r statusWithMount, expiry *time.Time) *time.Time {
	if expiry == nil || r.Rules.ExpiryWarningSeconds == nil || *r.Rules.ExpiryWarningSeconds <= 0 {
		return nil
	}
	from := expiry.Add(-time.Duration(*r.Rules.ExpiryWarningSeconds) * time.Second)
	return &from
}

// fact is a term and its value in a definition list.
type fact struct {
	Term string
	Text string
	At   moment
	Note string
	Code bool // show Text in a monospace font
	Tone tone // toneQuiet or empty if there is no problem

	Command command
}

// userLookupFacts returns the directory's data about the user in a fixed order, followed by any fields added by a newer engine.
func (s statusDetails) userLookupFacts(now time.Time) []fact {
	order := []string{
		"observed_time", "found", "active", "locked", "lock_reason", "locked_since", "expired", "must_change", "cannot_expire",
		"password_set_time", "login_attempts", "roles",
	}
	for _, name := range slices.Sorted(maps.Keys(s.DirectoryView)) {
		if !slices.Contains(order, name) {
			order = append(order, name)
		}
	}

	var facts []fact
	for _, name := range order {
		if value, known := s.DirectoryView[name]; known {
			facts = append(facts, userLookupFact(name, value, now))
		}
	}
	return facts
}

// userLookupFact formats one field of the directory's data about the user, and highlights a value that indicates a problem.
func userLookupFact(name string, value any, now time.Time) fact {
	f := fact{Term: humanize(strings.TrimSuffix(name, "_time"))}
	switch v := value.(type) {
	case bool:
		f.Text = "no"
		if v {
			f.Text = "yes"
		}

		// A user should be found and active. The other flags, such as locked, should be off, but cannot_expire may be either.
		shouldBeSet := name == "active" || name == "found"
		if v != shouldBeSet && name != "cannot_expire" {
			f.Tone = toneCritical
		}
	case string:
		f.Text = v
		if at, err := time.Parse(time.RFC3339, v); err == nil {
			f.Text = ""
			f.At = momentOf(&at, now)
		}
	case []any:
		var texts []string
		for _, each := range v {
			texts = append(texts, stringOrJSON(each))
		}
		f.Text = strings.Join(texts, ", ")
		if len(v) == 0 {
			f.Text = "none"
		}
	default:
		f.Text = stringOrJSON(v)
	}

	return f
}

// stringOrJSON returns a string unchanged, and any other value as JSON.
func stringOrJSON(value any) string {
	if text, isText := value.(string); isText {
		return text
	}
	written, _ := json.Marshal(value) // cannot fail, because the value was decoded from JSON
	return string(written)
}
