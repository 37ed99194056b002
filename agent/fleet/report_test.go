package fleet_test

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/estate"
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

func TestAbbreviationHidesNoMountOrPod(t *testing.T) {
	t.Parallel()
	var selected []estate.Status
	for i := range 8 {
		selected = append(selected, estate.Status{Mount: "erp-test", Name: fmt.Sprint("gl-", i), ServerURL: "https://test.example.com"})
	}
	selected = append(selected,
		estate.Status{Mount: "erp-test", Name: "ap", ServerURL: "https://dev.example.com"},
		estate.Status{Mount: "erp", Name: "ar", ServerURL: "https://dev.example.com"})
	done := func(context.Context, estate.Status, bool) fleet.Result { return fleet.Result{Outcome: fleet.Done} }
	report := fleet.Report{Results: fleet.Runner{}.Run(t.Context(), fleet.Tasks(selected, done))}

	question := fleet.NamesWithLocations(selected)
	var result, document strings.Builder
	if err := errors.Join(report.WriteText(&result, true), report.WriteJSON(&document, time.Now())); err != nil {
		t.Fatal(err)
	}

	for _, s := range selected[7:] {
		if want := s.Location().String(); !strings.Contains(question, want) || !strings.Contains(result.String(), want) {
			t.Errorf("want %q in the question %q and in the result:\n%s", want, question, result.String())
		}
	}
	if row := regexp.MustCompile(`(?m)^erp-test/gl-7 +done +test.example.com`); !row.MatchString(result.String()) {
		t.Errorf("want a row that matches %s in:\n%s", row, result.String())
	}
	if got := strings.Count(document.String(), `"pod": "dev.example.com"`); got != 2 {
		t.Errorf("the JSON has the second pod %d times, want 2", got)
	}
}
