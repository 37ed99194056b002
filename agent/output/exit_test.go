package output_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/output"
)

func TestExitCodeFollowsWorstSeverity(t *testing.T) {
	t.Parallel()
	const critical, warning, unknown, ok = account.SeverityCritical, account.SeverityWarning, account.SeverityUnknown, account.SeverityOK
	for name, test := range map[string]struct {
		severities      []account.Severity
		want, withFault int
	}{
		"no integrations":                      {nil, 0, 3},
		"all ok":                               {[]account.Severity{ok, ok}, 0, 3},
		"one unknown":                          {[]account.Severity{ok, unknown}, 3, 3},
		"warning is worse than unknown":        {[]account.Severity{unknown, warning, ok}, 1, 3},
		"critical is worse than everything":    {[]account.Severity{ok, warning, critical, unknown}, 2, 2},
		"a new severity is unknown":            {[]account.Severity{ok, "dire"}, 3, 3},
		"warning is worse than a new severity": {[]account.Severity{"dire", warning}, 1, 3},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var statuses []estate.Status
			for _, severity := range test.severities {
				statuses = append(statuses, estate.Status{Severity: severity})
			}
			if got := output.ExitCode(statuses); got != test.want {
				t.Errorf("exit code %d, want %d", got, test.want)
			}
			if got := (output.StatusView{Statuses: statuses}).ExitCode(); got != test.want {
				t.Errorf("exit code of the estate %d, want %d", got, test.want)
			}

			faulty := output.StatusView{Statuses: statuses, Faults: []output.FailedRequest{{Mount: "m", Message: "away"}}}
			if got := faulty.ExitCode(); got != test.withFault {
				t.Errorf("exit code %d beside a mount that could not be asked, want %d", got, test.withFault)
			}
		})
	}
}

func TestParseFormat(t *testing.T) {
	t.Parallel()
	for _, format := range output.Formats() {
		if got, err := output.ParseFormat(string(format)); err != nil || got != format {
			t.Errorf("%s is read as %q, %v", format, got, err)
		}
	}

	for _, wrong := range []string{"", "TEXT", "yaml"} {
		_, err := output.ParseFormat(wrong)
		if want := `--output is "` + wrong + `", but must be text, json or nagios`; err == nil || err.Error() != want {
			t.Errorf("%q: %v, want %s", wrong, err, want)
		}
	}
}

func TestVersionOmitsUnknownFields(t *testing.T) {
	t.Parallel()
	full := output.Version{Name: "agent", Version: "v1.2.3", Commit: "abc", BuildTime: "2026-11-23T12:00:00Z", Go: "go1.26"}
	bare := output.Version{Name: "agent", Version: "v0.1.0-dev", Go: "go1.26"}
	for _, test := range []struct {
		version output.Version
		format  output.Format
		want    string
	}{
		{full, output.Text, "agent v1.2.3 (commit abc, built 2026-11-23T12:00:00Z, go1.26)\n"},
		{bare, output.Text, "agent v0.1.0-dev (go1.26)\n"},
		{bare, output.Nagios, "agent v0.1.0-dev (go1.26)\n"},
		{bare, output.JSON, "{\n  \"name\": \"agent\",\n  \"version\": \"v0.1.0-dev\",\n  \"go_version\": \"go1.26\"\n}\n"},
	} {
		if got := renderWith(t, test.version.Write, test.format); got != test.want {
			t.Errorf("%s: %q, want %q", test.format, got, test.want)
		}
	}
}
