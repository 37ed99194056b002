package backend

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/framework"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/input"
)

// durationHelp returns the paragraph about units for the help of a path that accepts a duration, or "" for any other path.
func durationHelp(schema map[string]*framework.FieldSchema) string {
	for _, field := range schema {
		if field.Type == framework.TypeDurationSecond {
			return `
Write a duration with its unit, such as 90s, 15m, 24h or 14d. A number without a unit means
seconds. Responses give every duration in seconds, so 14d is returned as 1209600. Only the
table of the vault command adds a unit, and only to fields whose names end in period or ttl.
`
		}
	}
	return ""
}

// durationsSummaryField describes the field that withDurationsSummary adds.
func durationsSummaryField() *framework.FieldSchema {
	return textField("Read only: the durations of this response with their units, for people to read. The duration fields themselves are in seconds.")
}

// withDurationsSummary adds the field durations to data, which repeats each duration with its unit for people to read. The duration fields
// themselves must stay numbers for programs, and the vault command adds a unit to only some of them.
func withDurationsSummary(schema map[string]*framework.FieldSchema, data map[string]any) map[string]any {
	var spans []string
	for _, name := range slices.Sorted(maps.Keys(data)) {
		if n, ok := data[name].(int64); ok && n > 0 && schema[name].Type == framework.TypeDurationSecond {
			spans = append(spans, name+"="+clock.Span(time.Duration(n)*time.Second))
		}
	}
	data["durations"] = strings.Join(spans, " ")
	return data
}

// unitWarnings returns a warning for each duration whose unit the sender may not intend: a small number without a unit, which means
// seconds, or less than an hour in a field that is usually set in days. check_period is exempt: the mistake is harmless there, and a
// warning would turn the 204 response into a 200.
func unitWarnings(schema map[string]*framework.FieldSchema, sent map[string]any, parsed fields) []string {
	var warnings []string
	for _, name := range slices.Sorted(maps.Keys(sent)) {
		if schema[name] == nil || schema[name].Type != framework.TypeDurationSecond {
			continue
		}
		n := unitlessSeconds(sent[name])
		span := get(parsed, name, time.Duration(0))
		if units := likelyUnitsAdvice(name, n); n > 0 && units != "" {
			warnings = append(warnings, fmt.Sprintf("%s was sent without a unit, so it is %s, not %s", name, secondsText(n), units))
		} else if isUsuallyInDays(name) && span > 0 && span < time.Hour {
			warnings = append(warnings, fmt.Sprintf("%s is %s, which is less than an hour: m means minutes, so send 90d for three months",
				name, clock.Span(span)))
		}
	}

	return warnings
}

// unitlessSeconds returns a duration that was sent without a unit, or 0.
func unitlessSeconds(raw any) int {
	if text, isText := raw.(string); isText {
		raw = input.Normalize(text)
	}
	number, _ := parseWholeNumber(raw)
	n, _ := number.(int)
	return n
}

// isUsuallyInDays reports whether a field is usually set to a number of days.
func isUsuallyInDays(name string) bool {
	return slices.Contains([]string{"rotation_period", "rotate_before_expiry", "password_max_age", "client_secret_max_age", "expiry_warning"}, name)
}

// likelyUnitsAdvice returns advice on the units that the operator may have meant for n, or "" if seconds are plausible.
func likelyUnitsAdvice(name string, n int) string {
	const (
		hour = 3600
		// A number below mostDays may have been meant as days, because service accounts have password lifetimes of up to 9,999 days.
		mostDays = 10_000
		// A number below fewSeconds was probably meant as minutes or hours, unless it is a multiple of 60.
		fewSeconds = 300
	)

	switch {
	case isUsuallyInDays(name) && n < mostDays && n%hour != 0:
		return fmt.Sprintf("days: send %dd for days, or %ds to confirm seconds", n, n)
	case slices.Contains([]string{"hold_period", "unlock_delay", "operator_login_window"}, name) && n < fewSeconds && n%60 != 0:
		return fmt.Sprintf("minutes or hours: send %dm or %dh for those, or %ds to confirm seconds", n, n, n)
	}
	return ""
}

func secondsText(n int) string {
	if n == 1 {
		return "1 second"
	}
	return fmt.Sprintf("%d seconds", n)
}
