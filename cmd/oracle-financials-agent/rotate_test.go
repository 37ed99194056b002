package main

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/once"
)

func TestRotateExitCode(t *testing.T) {
	t.Parallel()
	severities := []account.Severity{account.SeverityOK, account.SeverityWarning, account.SeverityCritical, account.SeverityUnknown}
	codes := map[once.Outcome][]int{ // indexed like severities
		once.Rotated:    {0, 1, 2, 3},
		once.NotRotated: {1, 1, 2, 3},
		once.Unresolved: {2, 2, 2, 2},
		once.Running:    {3, 3, 2, 3},
	}

	for _, outcome := range []once.Outcome{once.Rotated, once.NotRotated, once.Unresolved, once.Running} {
		if len(codes[outcome]) != len(severities) {
			t.Fatalf("%s has no exit codes here", outcome)
		}

		for i, severity := range severities {
			result := once.Rotation{Outcome: outcome, Status: estate.Status{Severity: severity}}
			if got := rotateCode(result); got != codes[outcome][i] {
				t.Errorf("%s, %s: exit code %d, want %d", outcome, severity, got, codes[outcome][i])
			}
		}
	}
}
