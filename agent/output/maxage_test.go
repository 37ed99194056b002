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
	for _, verdict := range []string{
		`"state": "expiring", "reason": "password_past_max_age"`,
		`"state": "limited", "reason": "module_forbidden", "rules": {"max_age_enforced": false}`,
	} {
		status, err := estate.ParseStatus("fin", "gl", []byte(`{`+verdict+`, "severity": "warning",
			"password_expiry_time": "2026-01-01T00:00:00Z", "days_until_expiry": -3}`))
		if err != nil {
			t.Fatal(err)
		}
		var text strings.Builder
		shown := output.StatusView{Statuses: []estate.Status{status}, Now: status.Expiry.Add(72 * time.Hour)}
		if err := shown.Write(&text, output.Nagios, output.Style{}); err != nil {
			t.Fatal(err)
		}

		if shown.ExitCode() != output.ExitWarning || !strings.Contains(text.String(), "'gl days'=-3;;\n") {
			t.Errorf("%s: exit code %d, want a warning without a critical threshold:\n%s", verdict, shown.ExitCode(), &text)
		}
	}
}
