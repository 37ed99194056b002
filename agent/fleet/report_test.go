package fleet_test

import (
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/fleet"
)

func TestWarningsThatDifferByNameArePrintedOnce(t *testing.T) {
	t.Parallel()
	for names, want := range map[string]string{
		"gl":     "gl: run `vault patch m/integrations/gl a=b` or `vault read m/status/gl`\n",
		"gl gl2": "gl, gl2: run `vault patch m/integrations/NAME a=b` or `vault read m/status/NAME`\n",
	} {
		var report fleet.Report
		for name := range strings.FieldsSeq(names) {
			warning := "run `vault patch m/integrations/" + name + " a=b` or `vault read m/status/" + name + "`"
			report.Results = append(report.Results, fleet.Result{Name: name, Outcome: fleet.Done, Warnings: []string{warning}})
		}

		var text strings.Builder
		if err := report.WriteText(&text, false); err != nil {
			t.Fatal(err)
		}

		if got := text.String(); !strings.Contains(got, want) || strings.Count(got, "vault patch") != 1 {
			t.Errorf("want only %q in:\n%s", want, got)
		}
	}
}
