package main

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/oneshot"
)

func TestRotateExitCode(t *testing.T) {
	t.Parallel()
	severities := []account.Severity{account.SeverityOK, account.SeverityWarning, account.SeverityCritical, account.SeverityUnknown}
	codes := map[oneshot.RotationOutcome][]int{ // indexed like severities
		oneshot.Rotated:    {0, 1, 2, 3},
		oneshot.NotRotated: {1, 1, 2, 3},
		oneshot.Unresolved: {2, 2, 2, 2},
		oneshot.Running:    {3, 3, 2, 3},
	}

	for _, outcome := range []oneshot.RotationOutcome{oneshot.Rotated, oneshot.NotRotated, oneshot.Unresolved, oneshot.Running} {
		if len(codes[outcome]) != len(severities) {
			t.Fatalf("%s has no exit codes here", outcome)
		}

		for i, severity := range severities {
			result := oneshot.RotationResult{Outcome: outcome, Status: estate.Status{Severity: severity}}
			if got := rotateCode(result); got != codes[outcome][i] {
				t.Errorf("%s, %s: exit code %d, want %d", outcome, severity, got, codes[outcome][i])
			}
		}
	}
}
