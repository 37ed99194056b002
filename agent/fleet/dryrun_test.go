package fleet

import (
	"context"
	"slices"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/engine"
)

func TestDryRunWarnsOfOlderEngine(t *testing.T) {
	for refusal, older := range map[string]bool{
		"unknown field; this path accepts ca_cert, cas, modules":          true,
		"unknown field; this path accepts ca_cert, cas, dry_run, modules": false,
		"retry_attempts must be from 0 to 10":                             false,
	} {
		send := func(_ context.Context, _, _ string, fields engine.Fields, _ any) ([]string, error) {
			if fields["dry_run"] != true {
				t.Errorf("the engine got a real request: %v", fields)
			}
			return nil, &engine.Fault{Kind: engine.Refused, Text: refusal}
		}

		warnings, err := DryRun(send)(t.Context(), "mount", "integrations/gl", engine.Fields{"retry_attempts": 99}, nil)
		if (err == nil) != older || slices.Contains(warnings, noDryRunWarning) != older {
			t.Errorf("%s: got warnings %q and error %v", refusal, warnings, err)
		}
	}
}
