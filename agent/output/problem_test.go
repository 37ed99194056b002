package output_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/output"
)

func TestEqualProblemsOfPodAreExplainedOnce(t *testing.T) {
	t.Parallel()
	var e output.StatusView
	add := func(name, url, reason string) {
		fields := fmt.Sprintf(`"server_url":%q,"reason":%q,"owner":"Treasury","directory":"d"`, url, reason)
		e.Statuses = append(e.Statuses, status(t, "m", name, account.SeverityCritical, account.StateRejected, fields))
	}
	for i := range 60 {
		add(fmt.Sprintf("u%02d", i), "https://test.example", "login_refused")
	}

	add("other-pod", "https://prod.example", "login_refused")
	add("other-reason", "https://test.example", "no_such_user")

	for format, limit := range map[output.Format]int{output.Text: 4000, output.Nagios: 1200} {
		text := render(t, e, format, output.Style{})
		if n := strings.Count(text, "What to do about"); n != 2 || len(text) > limit {
			t.Errorf("%s has %d messages in %d bytes:\n%s", format, n, len(text), text)
		}

		for _, want := range []string{
			"60 integrations on test.example", "52 more", "m/release server_url=", "about other-pod", "about other-reason", "Treasury",
		} {
			if !strings.Contains(text, want) {
				t.Errorf("%s lacks %q:\n%s", format, want, text)
			}
		}
	}

	var got struct {
		Integrations []struct{ Owner string }
		Problems     []struct{ Names []string } `json:"shared_problems"`
	}
	if err := json.Unmarshal([]byte(render(t, e, output.JSON, output.Style{})), &got); err != nil {
		t.Fatal(err)
	}

	if len(got.Integrations) != 62 {
		t.Fatalf("got %d integrations, want 62", len(got.Integrations))
	}
	if owner := got.Integrations[0].Owner; owner != "Treasury" {
		t.Errorf("owner = %q, want Treasury", owner)
	}
	if len(got.Problems) != 1 || len(got.Problems[0].Names) != 60 {
		t.Errorf("shared problems = %+v, want one with 60 names", got.Problems)
	}
}

func TestImportedUserIsDescribedAtAnyWidth(t *testing.T) {
	t.Parallel()
	description := strings.Repeat("ledger ", 20) + "feed"
	e := output.StatusView{Statuses: []estate.Status{status(t, "m", "gl", account.SeverityOK, account.StateOK,
		`"username":"GL","auto_rotate":false,"auto_rotate_available":true,"owner":"Zoë","description":"`+description+`","roles_change":{"added":["Auditor"]}`)}}
	if text := render(t, e, output.Text, output.Style{}); !strings.HasPrefix(text, "NAME  STATE  SEVERITY  USER  ROTATION  OWNER  DESCRIPTION\n") {
		t.Errorf("unexpected columns:\n%s", text)
	}

	e.Detailed = true
	narrow := output.PrintableLine(render(t, e, output.Text, output.Style{Width: 30}))
	for _, want := range []string{"auto_rotate=false", "Zoë", description, "added Auditor"} {
		if strings.Count(narrow, want) != 1 {
			t.Errorf("%q does not have %q once", narrow, want)
		}
	}
	if text := render(t, e, output.Nagios, output.Style{}); !strings.Contains(text, "auto_rotate") || e.ExitCode() != output.ExitOK {
		t.Errorf("exit code %d with %q", e.ExitCode(), text)
	}

	e.Statuses[0].Access, e.Statuses[0].AutoRotateAvailable = account.AccessToken, false
	if text := render(t, e, output.Text, output.Style{}); strings.Contains(text, "auto_rotate") {
		t.Errorf("advises rotation without a password:\n%s", text)
	}
}

func TestFailedCheckIsNoted(t *testing.T) {
	t.Parallel()
	for fields, want := range map[string]bool{`"consecutive_failures":1`: true, `"consecutive_failures":0`: false} {
		e := output.StatusView{Statuses: []estate.Status{status(t, "m", "gl", account.SeverityOK, account.StateOK, fields)}}
		for _, format := range []output.Format{output.Text, output.Nagios} {
			if text := render(t, e, format, output.Style{}); strings.Contains(text, "had no result") != want {
				t.Errorf("with %s, the output is:\n%s", fields, text)
			}
		}
	}
}

func TestOnlyTheTableNamesANearDeadline(t *testing.T) {
	t.Parallel()
	const sentence = "reported deadline"
	e := output.StatusView{Statuses: []estate.Status{status(t, "m", "gl", account.SeverityOK, account.StateOK, `"access":"password"`)}, Now: now()}

	for name, c := range map[string]struct {
		days, needed int
		want         bool
	}{
		"far":                   {61, 1, false},
		"near":                  {60, 1, true},
		"past":                  {-3, 1, true},
		"no password is needed": {2, 0, false},
	} {
		e.Deadlines = []estate.PasswordLoginDeadline{{End: now().AddDate(0, 0, c.days), NeedsPasswordCount: c.needed}}

		if got := strings.Contains(render(t, e, output.Text, output.Style{}), sentence); got != c.want {
			t.Errorf("%s: the table names the deadline = %t, want %t", name, got, c.want)
		}
		if other := render(t, e, output.Nagios, output.Style{}) + render(t, e, output.JSON, output.Style{}); strings.Contains(other, "deadline") {
			t.Errorf("%s: got %s, want the other formats without the deadline", name, other)
		}
		if got := e.ExitCode(); got != 0 {
			t.Errorf("%s: exit code = %d, want 0", name, got)
		}
	}
}

func TestDeadlineNoteOfWatchedUsersNamesNoGuideForSigners(t *testing.T) {
	t.Parallel()
	vendor := status(t, "m", "vendor", account.SeverityOK, account.StateOK, `"access":"none"`)
	mount := estate.Mount{Path: "m", Statuses: []estate.Status{vendor}, PasswordLoginDeadline: new(now().AddDate(0, 0, 10))}
	e := output.StatusView{Mounts: []string{"m"}, Statuses: mount.Statuses, Deadlines: estate.Deadlines([]estate.Mount{mount})}

	text := render(t, e, output.Text, output.Style{})
	if !strings.Contains(text, estate.WatchedDeadlineAdvice) || strings.Contains(text, "move-off-passwords") {
		t.Errorf("got %q, want only the advice for watched users", text)
	}
}

func TestDeadlineOfSomeMountsNamesThem(t *testing.T) {
	t.Parallel()
	e := output.StatusView{
		Mounts:    []string{"erp-prod", "erp-test"},
		Statuses:  []estate.Status{status(t, "erp-prod", "gl", account.SeverityOK, account.StateOK, `"username":"GL"`)},
		Deadlines: []estate.PasswordLoginDeadline{{End: now().AddDate(0, 0, 10), Mounts: []string{"erp-test"}, NeedsPasswordCount: 1}},
	}

	if text := render(t, e, output.Text, output.Style{}); !strings.Contains(text, "erp-test") {
		t.Errorf("got %q, want the mount of the deadline", text)
	}
}
