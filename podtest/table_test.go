package podtest

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestWrap(t *testing.T) {
	t.Parallel()
	for text, want := range map[string][]string{
		"":                      nil,
		"short":                 {"short"},
		"ten lettrs and more":   {"ten lettrs", "and more"},
		"a very-long-word-here": {"a", "very-long-", "word-here"},
		"äöüäöüäöüä ö":          {"äöüäöüäöüä", "ö"},
		"  two   spaces ":       {"two spaces"},
	} {
		if got := wrap(text, 10); !slices.Equal(got, want) {
			t.Errorf("wrap(%q) = %q, want %q", text, got, want)
		}
	}
}

func TestTable(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	newTable(&out).row(row{
		check: check{name: "page-limit", assumes: "500 rows"}, verdict: differs,
		said: "what is longer than the column is wide", status: "200",
	})

	want := `result    check               the engine assumes              the pod answered                  HTTP
DIFFERS   page-limit          500 rows                        what is longer than the column    200
                                                              is wide
`
	if out.String() != want {
		t.Errorf("got\n%swant\n%s", out.String(), want)
	}
}

// The printed table fits a terminal, and the written one is a valid Markdown table.
func TestTableOfFullRun(t *testing.T) {
	t.Parallel()
	got := start(t, oraclesim.Switches{}).run(t)
	left := len(strings.Fields(changing))
	want := fmt.Sprintf("differ: 0, that agree: %d, untested: %d; refused logins: 1.\nLog in once", countChecks()-left, left)
	if !strings.Contains(got.shown, want) {
		t.Errorf("no summary in\n%s", got.shown)
	}
	for line := range strings.Lines(got.shown) {
		if !strings.HasPrefix(line, "The report is in ") { // this line has the long path of a temporary file
			wantNarrow(t, line)
		}
	}

	rows := 0
	for line := range strings.Lines(got.written) {
		if !strings.HasPrefix(line, "|") {
			continue
		}
		rows++
		if cells := strings.Count(strings.ReplaceAll(line, `\|`, ""), "|"); cells != 8 {
			t.Errorf("%d bars in %s", cells, line)
		}
	}

	if rows != countChecks()+2 {
		t.Errorf("%d rows, want one for each of %d checks and two of the heading:\n%s", rows, countChecks(), got.written)
	}
	if want := "WWW-Authenticate: Basic, Bearer, oit |"; !strings.Contains(got.written, want) {
		t.Errorf("no %s in\n%s", want, got.written)
	}
}

func wantNarrow(t *testing.T, text string) {
	t.Helper()
	for line := range strings.Lines(text) {
		if width := utf8.RuneCountInString(strings.TrimRight(line, "\n")); width > 100 {
			t.Errorf("%d columns: %s", width, line)
		}
	}
}

func TestInCell(t *testing.T) {
	t.Parallel()
	if got, want := inCell("a\\|b\n<c> ![d](e)"), `a\\\|b &lt;c> !\[d](e)`; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestStateNames(t *testing.T) {
	t.Parallel()
	body := map[string]any{"Resources": []any{map[string]any{"name": "User", "attributes": []any{
		map[string]any{"name": "active"},
		map[string]any{"name": "password"},
		map[string]any{"name": "state", "subAttributes": []any{map[string]any{"name": "locked"}, map[string]any{"name": "passwordExpiry"}}},
	}}}}

	names := attributeNames(body)
	if want := []string{"active", "locked", "password", "passwordExpiry", "state"}; !slices.Equal(names, want) {
		t.Errorf("attributes are %q, want %q", names, want)
	}
	if got, want := stateNames(names), []string{"locked", "passwordExpiry"}; !slices.Equal(got, want) {
		t.Errorf("of state tell %q, want %q", got, want)
	}
}
