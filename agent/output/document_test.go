package output_test

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/output"
)

func TestStatusDocument(t *testing.T) {
	t.Parallel()
	e := output.StatusView{Now: now().In(time.FixedZone("east", 3600)), Statuses: []estate.Status{
		status(t, "of", "gl", account.SeverityOK, account.StateOK,
			`"password_expiry_time":"2026-12-16T12:00:00Z","name":"gl","new":{"big":12345678901234567890,"list":[]}`),
	}}
	text := render(t, e, output.JSON, output.Style{Colour: true, Width: 10})

	want := map[string]any{
		"schema": "oracle-financials.status/v1", "generated_time": "2026-11-23T12:00:00Z",
		"integrations": []any{map[string]any{
			"mount": "of", "name": "gl", "state": "ok", "severity": "ok", "reason": "why", "message": "What to do about gl.",
			"password_expiry_time": "2026-12-16T12:00:00Z", "new": map[string]any{"big": 12345678901234567890.0, "list": []any{}},
		}},
	}
	if diff := cmp.Diff(want, decodeJSON(t, text)); diff != "" {
		t.Error(diff)
	}
	if !strings.Contains(text, "12345678901234567890") {
		t.Errorf("a number was changed in %s", text)
	}

	e.Faults = []output.FailedRequest{{Mount: "og", Message: "away"}, {Mount: "of", IntegrationName: "xx", Message: "no such"}}
	faults := []any{map[string]any{"mount": "og", "message": "away"}, map[string]any{"mount": "of", "name": "xx", "message": "no such"}}
	if diff := cmp.Diff(faults, decodeJSON(t, render(t, e, output.JSON, output.Style{}))["faults"]); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff([]any{}, decodeJSON(t, render(t, output.StatusView{}, output.JSON, output.Style{}))["integrations"]); diff != "" {
		t.Error(diff)
	}
}

func TestStatusThatIsNoJSONObjectFails(t *testing.T) {
	t.Parallel()
	e := output.StatusView{Statuses: []estate.Status{{Mount: "of", Name: "gl", Raw: []byte("[]")}}}
	if err := e.Write(io.Discard, output.JSON, output.Style{}); err == nil || !strings.Contains(err.Error(), "of/gl") {
		t.Errorf("error %v", err)
	}
}

func sampleSweep(t *testing.T) output.Sweep {
	t.Helper()
	return output.Sweep{
		StatusAfter: sampleEstate(t),
		Progresses: []estate.SweepProgress{
			{Mount: "of", Due: 9, Checked: 4, Rotated: 1, Failed: 2, Skipped: 1, Remaining: 2, Results: []estate.SweptEntry{
				{Name: "ap", Action: "check", State: account.StateExpired, Reason: "past_age", DueSince: at(-2 * time.Hour)},
				{Name: "ar", Action: "skip", State: account.StatePaused, Reason: "paused"},
				{Name: "directory/corp", Action: "rotate", DueSince: at(-3 * account.Day)},
				{Name: "gl", Action: "check", State: account.StateOK, Reason: "logged_in", DueSince: at(-time.Minute)},
			}},
			{Mount: "og"},
		},
	}
}

func TestSweepAsText(t *testing.T) {
	t.Parallel()
	write := func(s output.Sweep) string {
		return renderWith(t, func(w io.Writer, f output.Format) error { return s.Write(w, f, output.Style{}) }, output.Text)
	}
	done := sampleSweep(t)
	table, rest, _ := strings.Cut(write(done), "\n\nap: ")

	want := `of: 9 due, 4 checked, 1 rotated, 2 failed, 1 skipped, 2 still running

NAME            ACTION  STATE    REASON    DUE
ap              check   expired  past_age  2h ago
ar              skip    paused   paused    -
directory/corp  rotate                     3d ago

og: 0 due`
	if diff := cmp.Diff(want, table); diff != "" {
		t.Error(diff)
	}
	if !strings.HasSuffix(rest, "\n\n4 integrations: 1 critical, 1 warning, 1 unknown, 1 ok.\n") || strings.Contains(rest, "NAME") {
		t.Errorf("after it: %s", rest)
	}

	dry := done
	dry.DryRun = true
	table, _, _ = strings.Cut(write(dry), "\n\nog: ")

	want = `of: 9 due, 1 skipped; nothing was changed

NAME            ACTION  STATE    REASON     DUE
directory/corp  rotate                      3d ago
ap              check   expired  past_age   2h ago
gl              check   ok       logged_in  1m ago
ar              skip    paused   paused     -`
	if diff := cmp.Diff(want, table); diff != "" {
		t.Error(diff)
	}

	done.StatusAfter = output.StatusView{Now: now()}
	if text := write(done); !strings.HasSuffix(text, "\nog: 0 due\n") {
		t.Errorf("without an estate: %s", text)
	}

	var plan strings.Builder
	err := (output.Sweep{Progresses: done.Progresses[1:], DryRun: true}).Write(&plan, output.Text, output.Style{})
	if err != nil || plan.String() != "og: 0 due, 0 skipped; nothing was changed\n" {
		t.Errorf("plan: %q, %v", &plan, err)
	}
}

func TestSweepAsJSON(t *testing.T) {
	t.Parallel()
	s := sampleSweep(t)
	s.StatusAfter.Faults = []output.FailedRequest{{Mount: "oh", Message: "away"}}
	s.Progresses[0].Results = s.Progresses[0].Results[1:3]
	text := renderWith(t, func(w io.Writer, f output.Format) error { return s.Write(w, f, output.Style{}) }, output.JSON)

	want := map[string]any{
		"schema": "oracle-financials.sweep/v1", "generated_time": "2026-11-23T12:00:00Z", "dry_run": false, "severity": "critical",
		"faults": []any{map[string]any{"mount": "oh", "message": "away"}},
		"mounts": []any{
			map[string]any{
				"mount": "of", "due": 9.0, "checked": 4.0, "rotated": 1.0, "failed": 2.0, "skipped": 1.0, "remaining": 2.0, "results": []any{
					map[string]any{"name": "ar", "action": "skip", "state": "paused", "reason": "paused"},
					map[string]any{"name": "directory/corp", "action": "rotate", "state": "", "reason": "", "due_since": "2026-11-20T12:00:00Z"},
				},
			},
			map[string]any{"mount": "og", "due": 0.0, "checked": 0.0, "rotated": 0.0, "failed": 0.0, "skipped": 0.0, "remaining": 0.0, "results": []any{}},
		},
	}

	writeEstate := func(w io.Writer, f output.Format) error { return s.StatusAfter.Write(w, f, output.Style{}) }
	want["integrations"] = decodeJSON(t, renderWith(t, writeEstate, output.JSON))["integrations"]
	if diff := cmp.Diff(want, decodeJSON(t, text)); diff != "" {
		t.Error(diff)
	}
}

func TestSweepAsNagios(t *testing.T) {
	t.Parallel()
	s := sampleSweep(t)
	text := renderWith(t, func(w io.Writer, f output.Format) error { return s.Write(w, f, output.Style{}) }, output.Nagios)
	if !strings.HasPrefix(text, "ORACLE-FINANCIALS CRITICAL - 2 of 4 with problems: ap expired, ar expiring | ") ||
		!strings.HasSuffix(text, "\nof: 9 due, 4 checked, 1 rotated, 2 failed, 1 skipped, 2 still running\nog: 0 due\n") {
		t.Error(text)
	}
}

func TestSweepWithoutReadableMountIsUnknown(t *testing.T) {
	t.Parallel()
	s := sampleSweep(t)
	s.StatusAfter.Statuses, s.StatusAfter.Faults = nil, []output.FailedRequest{{Mount: "of", Message: "away"}}
	text := renderWith(t, func(w io.Writer, f output.Format) error { return s.Write(w, f, output.Style{}) }, output.JSON)
	if got := decodeJSON(t, text)["severity"]; got != "unknown" {
		t.Errorf("the severity is %v", got)
	}
}
