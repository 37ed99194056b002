package estate_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

func TestHoldEndsAtHeldUntil(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 11, 23, 8, 0, 0, 0, time.UTC)
	before, after := now.Add(-time.Second), now.Add(time.Second)
	for name, row := range map[string]struct {
		status estate.Status
		want   bool
	}{
		"not held":                 {estate.Status{}, false},
		"held until a person acts": {estate.Status{Held: true}, true},
		"held for a second more":   {estate.Status{Held: true, HeldUntil: &after}, true},
		"held until just now":      {estate.Status{Held: true, HeldUntil: &now}, false},
		"held until a second ago":  {estate.Status{Held: true, HeldUntil: &before}, false},
	} {
		if got := row.status.HeldAt(now); got != row.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestSeveritiesAreOrderedWorstFirst(t *testing.T) {
	t.Parallel()
	all := estate.Severities()
	for i, a := range all {
		for k, z := range all {
			if got := estate.CompareSeverities(a, z); (got > 0) != (i < k) || (got == 0) != (i == k) {
				t.Errorf("CompareSeverities(%s, %s) = %d", a, z, got)
			}
		}
	}

	if got := estate.NormalizeSeverity("of tomorrow"); got != account.SeverityUnknown {
		t.Errorf("an unrecognized severity counts as %s", got)
	}
}
