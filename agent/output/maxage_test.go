package output_test

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/output"
)

func TestPastMaxAgeCrossesNoCriticalThreshold(t *testing.T) {
	t.Parallel()
	status, err := estate.ReadStatus("fin", "gl", []byte(`{"state": "expiring", "severity": "warning", "reason": "password_past_max_age",
		"password_expiry_time": "2026-01-01T00:00:00Z", "days_until_expiry": -3}`))
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	shown := output.Estate{Statuses: []estate.Status{status}, Now: status.Expiry.Add(72 * time.Hour)}
	if err := shown.Write(&text, output.Nagios, output.Style{}); err != nil {
		t.Fatal(err)
	}
	if shown.ExitCode() != output.ExitWarning || !strings.Contains(text.String(), "'gl days'=-3;;\n") {
		t.Errorf("exit code %d, want a warning without a critical threshold:\n%s", shown.ExitCode(), &text)
	}
}
