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

// renderWith returns what write writes in the format f.
func renderWith(t *testing.T, write func(io.Writer, output.Format) error, f output.Format) string {
	t.Helper()
	var text strings.Builder
	if err := write(&text, f); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

func sampleEstate(t *testing.T) output.StatusView {
	t.Helper()
	full := func(s estate.Status, expiry, login, next time.Duration) estate.Status {
		s.Expiry = at(expiry)
		s.LastSuccess = at(login)
		s.NextCheck = at(next)
		s.Username = "INT_" + strings.ToUpper(s.Name)
		return s
	}

	return output.StatusView{Now: now(), Mounts: []string{"oracle-financials"}, Statuses: []estate.Status{
		full(status(t, "oracle-financials", "gl", account.SeverityOK, account.StateOK, ""), 23*account.Day, -5*time.Minute, 55*time.Minute),
		full(status(t, "oracle-financials", "ar", account.SeverityWarning, account.StateExpiring, ""), 3*account.Day, -59*time.Second, 0),
		full(status(t, "oracle-financials", "ap", account.SeverityCritical, account.StateExpired, ""), -50*time.Hour, -30*account.Day, 119*time.Minute),
		status(t, "oracle-financials", "fa", account.SeverityUnknown, account.StateUnchecked, ""),
	}}
}

func TestTable(t *testing.T) {
	t.Parallel()
	want := strings.TrimPrefix(`
NAME  STATE      SEVERITY  EXPIRES             LAST LOGIN  NEXT CHECK  USER
ap    expired    critical  2026-11-21, 2d ago  30d ago     in 119m     INT_AP
ar    expiring   warning   2026-11-26, in 3d   59s ago     due         INT_AR
fa    unchecked  unknown   -                   -           -
gl    ok         ok        2026-12-16, in 23d  5m ago      in 55m      INT_GL

ap: expired, critical (why)
  What to do about ap.

ar: expiring, warning (why)
  What to do about ar.

fa: unchecked, unknown (why)
  What to do about fa.

4 integrations: 1 critical, 1 warning, 1 unknown, 1 ok.
`, "\n")
	if diff := cmp.Diff(want, render(t, sampleEstate(t), output.Text, output.Style{})); diff != "" {
		t.Error(diff)
	}
}

func TestNarrowTableDropsColumns(t *testing.T) {
	t.Parallel()
	for width, heading := range map[int]string{
		0:  "NAME  STATE      SEVERITY  EXPIRES             LAST LOGIN  NEXT CHECK  USER",
		78: "NAME  STATE      SEVERITY  EXPIRES             LAST LOGIN  NEXT CHECK  USER",
		77: "NAME  STATE      SEVERITY  EXPIRES             LAST LOGIN  NEXT CHECK  USER",
		76: "NAME  STATE      SEVERITY  EXPIRES             LAST LOGIN  NEXT CHECK",
		69: "NAME  STATE      SEVERITY  EXPIRES             LAST LOGIN  NEXT CHECK",
		68: "NAME  STATE      SEVERITY  EXPIRES             LAST LOGIN",
		50: "NAME  STATE      SEVERITY  EXPIRES",
		30: "NAME  STATE      SEVERITY",
		5:  "NAME  STATE      SEVERITY",
	} {
		text := render(t, sampleEstate(t), output.Text, output.Style{Width: width})
		if got, _, _ := strings.Cut(text, "\n"); got != heading {
			t.Errorf("%d columns: %q, want %q", width, got, heading)
		}
	}
}

// An engine without tokens reports no access, so the tables of the other tests lack this column.
func TestTableShowsAccessColumn(t *testing.T) {
	t.Parallel()
	e := output.StatusView{Statuses: []estate.Status{
		status(t, "m", "ap", account.SeverityOK, account.StateOK, `"access":"password","username":"INT_AP"`),
		status(t, "m", "ar", account.SeverityOK, account.StateOK, `"access":"both","username":"INT_AR"`),
		status(t, "m", "gl", account.SeverityOK, account.StateOK, `"access":"token","username":"INT_GL"`),
	}}

	want := strings.TrimPrefix(`
NAME  STATE  SEVERITY  ACCESS    USER
ap    ok     ok        password  INT_AP
ar    ok     ok        both      INT_AR
gl    ok     ok        token     INT_GL

3 integrations: 3 ok.
`, "\n")
	if diff := cmp.Diff(want, render(t, e, output.Text, output.Style{})); diff != "" {
		t.Error(diff)
	}
}

// The width of a column is measured in terminal cells, not in bytes or runes.
func TestTableAlignsWideCharacters(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("x", 90)
	e := output.StatusView{Statuses: []estate.Status{
		status(t, "東京/金庫", "gl", account.SeverityOK, account.StateOK, ""),
		status(t, "e\u0301te", long, account.SeverityOK, account.StateOK, ""),
	}}
	lines := strings.Split(render(t, e, output.Text, output.Style{}), "\n")
	wide, narrow := lines[1], lines[2]
	if strings.HasPrefix(wide, "e") {
		wide, narrow = narrow, wide
	}

	if want := "東京/金庫/gl" + strings.Repeat(" ", 94-12+2) + "ok     ok"; wide != want {
		t.Errorf("%q, want %q", wide, want)
	}
	if want := "e\u0301te/" + long + "  ok     ok"; narrow != want {
		t.Errorf("%q, want %q", narrow, want)
	}
}

func TestColourDoesNotChangeText(t *testing.T) {
	t.Parallel()
	text := render(t, sampleEstate(t), output.Text, output.Style{Colour: true})
	for _, want := range []string{
		"\n\x1b[31map    expired    critical", "\n\x1b[33mar    expiring   warning", "\n\x1b[36mfa    unchecked  unknown",
		"\n\x1b[32mgl    ok         ok ", "INT_GL\x1b[0m\n",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in %q", want, text)
		}
	}

	bare := render(t, sampleEstate(t), output.Text, output.Style{})
	for _, sequence := range []string{"\x1b[31m", "\x1b[33m", "\x1b[36m", "\x1b[32m", "\x1b[0m"} {
		text = strings.ReplaceAll(text, sequence, "")
	}

	if text != bare {
		t.Errorf("without colours:\n%s\nwant:\n%s", text, bare)
	}
}

func TestMessagesAreWrapped(t *testing.T) {
	t.Parallel()
	e := output.StatusView{Statuses: []estate.Status{status(t, "m", "gl", account.SeverityCritical, account.StateLocked, "")}}
	e.Statuses[0].Message = "one two three four-and-more-than-fits-here five"
	text := render(t, e, output.Text, output.Style{Width: 14})
	if want := "  one two\n  three\n  four-and-more-than-fits-here\n  five\n"; !strings.Contains(text, want) {
		t.Errorf("no %q in %q", want, text)
	}
}

// Text from users or from Oracle may contain anything, such as the reason for a pause, an error message or the name of a mount.
func TestControlCharactersAreRemoved(t *testing.T) {
	t.Parallel()
	const evil = "a\x1b[2Jb\x00\u202ec\u2028d\x9be\x7f\r\nf\tg\xff"
	e := output.StatusView{
		Statuses: []estate.Status{{
			Mount: evil, Name: evil, State: evil, Severity: evil, Reason: evil, Message: evil, Username: evil, Raw: []byte("{}"),
			RepairCommand: evil, Warnings: []string{evil}, ServerURL: evil, RotationError: "x: " + evil + "x",
			Standby: &estate.Status{Username: evil, Message: evil + "x", RepairCommand: evil + "x"}, Token: &estate.TokenAccessStatus{Signer: evil},
			Owner: evil, Description: evil, AutoRotate: new(false), RolesChange: &estate.RolesChange{Added: []string{evil}},
		}},
		Faults: []output.FailedRequest{{Mount: evil, Message: evil}, {Mount: evil, IntegrationName: evil, Message: evil}},
		Mounts: []string{evil, "m"},
	}

	swept := output.Sweep{
		StatusAfter: e,
		Progresses: []estate.SweepProgress{
			{Mount: evil, Results: []estate.SweptEntry{{Name: evil, Action: evil, State: evil, Reason: evil}}},
		},
	}

	for _, format := range []output.Format{output.Text, output.Nagios} {
		for _, text := range []string{
			output.PrintableLine(evil),
			render(t, output.StatusView{Statuses: e.Statuses, Detailed: true}, format, output.Style{}),
			render(t, e, format, output.Style{}),
			renderWith(t, func(w io.Writer, f output.Format) error { return swept.Write(w, f, output.Style{}) }, format),
			renderWith(t, func(w io.Writer, f output.Format) error {
				return output.StatusView{Mounts: []string{evil}}.Write(w, f, output.Style{})
			}, format),
		} {
			if at := strings.IndexFunc(text, func(r rune) bool {
				return r != '\n' && r < ' ' || r >= 0x7f && r < 0xa0 || r == '\u202e' || r == '\u2028'
			}); at >= 0 {
				t.Errorf("%s: %q at %d of %q", format, text[at], at, text)
			}
			if strings.Contains(text, "\nf") {
				t.Errorf("%s: a line of its own in %q", format, text)
			}
		}
	}
}

func TestOutputWithoutIntegrations(t *testing.T) {
	t.Parallel()
	const fields = " server_url=URL username=USER password=@FILE\n"
	for name, test := range map[string]struct {
		e    output.StatusView
		want string
	}{
		"one mount": {
			output.StatusView{Mounts: []string{"of"}},
			"There are no integrations in of yet. Add the first one:\n  vault write of/integrations/NAME" + fields,
		},
		"two mounts": {
			output.StatusView{Mounts: []string{"of", "og"}},
			"There are no integrations in of, og yet. Add the first one:\n  vault write of/integrations/NAME" + fields,
		},
		"no mount": {
			output.StatusView{},
			"There are no integrations yet. Add the first one:\n  vault write oracle-financials/integrations/NAME" + fields,
		},
		"unreadable mount": {output.StatusView{Faults: []output.FailedRequest{{Mount: "of", Message: "away"}}}, ""},
	} {
		if got := render(t, test.e, output.Text, output.Style{}); got != test.want {
			t.Errorf("%s: %q, want %q", name, got, test.want)
		}
	}
}

func TestNamesIncludeMountIfSeveralMounts(t *testing.T) {
	t.Parallel()
	one := []estate.Status{status(t, "a", "x", account.SeverityOK, account.StateOK, "")}
	two := append(one[:1:1], status(t, "b", "y", account.SeverityOK, account.StateOK, ""))
	for name, test := range map[string]struct {
		e    output.StatusView
		want bool
	}{
		"one mount":  {output.StatusView{Statuses: one, Mounts: []string{"a"}}, false},
		"two mounts": {output.StatusView{Statuses: two, Mounts: []string{"a", "b"}}, true},
		"two mounts, and one of them has nothing": {output.StatusView{Statuses: one, Mounts: []string{"a", "b"}}, true},
		"statuses alone, of one mount":            {output.StatusView{Statuses: one}, false},
		"statuses alone, of two":                  {output.StatusView{Statuses: two}, true},
	} {
		if got := strings.Contains(render(t, test.e, output.Text, output.Style{}), "a/x"); got != test.want {
			t.Errorf("%s: with the mount: %v, want %v", name, got, test.want)
		}
	}
}
