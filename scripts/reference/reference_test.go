package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/account"
)

var root = filepath.Join("..", "..")

func TestGeneratedPagesAreFresh(t *testing.T) {
	t.Parallel()
	all, err := pages(root)
	if err != nil {
		t.Fatal(err)
	}

	for _, p := range all {
		stored, err := os.ReadFile(filepath.Join(root, p.path))
		if err != nil {
			t.Error(err)
			continue
		}
		if difference := cmp.Diff(strings.Split(string(stored), "\n"), strings.Split(string(p.text), "\n")); difference != "" {
			t.Errorf("%s is stale: run make docs. It differs:\n%s", p.path, difference)
		}
	}
}

// Every row of a generated table has as many cells as its header.
func TestGeneratedTablesAreWellFormed(t *testing.T) {
	t.Parallel()
	all, err := pages(root)
	if err != nil {
		t.Fatal(err)
	}
	cells := func(line string) int { return strings.Count(strings.ReplaceAll(line, `\|`, ""), "|") }

	for _, p := range all {
		if filepath.Ext(p.path) != ".md" {
			continue
		}

		before := ""
		for number, line := range strings.Split(string(p.text), "\n") {
			if strings.HasPrefix(line, "|") && strings.HasPrefix(before, "|") && cells(line) != cells(before) {
				t.Errorf("%s:%d has %d cells, and the row above %d: %s", p.path, number+1, cells(line), cells(before), line)
			}
			before = line
		}
	}
}

// reasonRow matches a row of the runbook's index that has reasons. Its groups are the page, the heading, the state and the list of reasons.
var reasonRow = regexp.MustCompile(`(?m)^\| \[.+\]\((\w+\.md)?#([\w-]+)\) \| ` + "`(\\w+)` \\(`([^)]+)`\\)")

// The runbook's index has each reason once, with its state and a link to the section that explains it.
func TestEveryReasonHasARunbookHeading(t *testing.T) {
	t.Parallel()
	want, got := map[string][]string{}, map[string][]string{}
	for _, reason := range account.Reasons() {
		state, _ := reason.ShownAs()
		want[string(reason)] = []string{string(state)}
	}

	for _, row := range reasonRow.FindAllStringSubmatch(readFile(t, "docs/runbook/README.md"), -1) {
		file, heading, state, reasons := row[1], row[2], row[3], row[4]
		for reason := range strings.SplitSeq(reasons, "`, `") {
			got[reason] = append(got[reason], state)
		}

		if file == "" {
			file = "README.md"
		}
		if !anchors(readFile(t, "docs/runbook/"+file))[heading] {
			t.Errorf("the index links %s to %s#%s, want a heading of the runbook", reasons, file, heading)
		}
	}

	if difference := cmp.Diff(want, got); difference != "" {
		t.Errorf("the reasons and their states in the runbook's index (-want +got):\n%s", difference)
	}
}

// The runbook has the reasons' meanings in its own words, so no generated page reports a constant without a comment.
func TestEveryReasonHasAComment(t *testing.T) {
	t.Parallel()
	found, err := constants(root, reasonFile)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := described(found, account.Reasons()); err != nil {
		t.Error(err)
	}
}

// A reader who looks up a field of a main path must not be sent to another path.
func TestMainPathsExplainTheirFields(t *testing.T) {
	t.Parallel()
	text := readFile(t, "docs/paths.md")
	for path, fields := range map[string][]string{
		"reconcile/:name":    {"action", "count_reset", "password"},
		"integrations/:name": {"cas", "retry_refused"},
		"rotate/:name":       {"cas", "dry_run"},
	} {
		_, section, _ := strings.Cut(text, "\n## `"+path+"`")
		section, _, _ = strings.Cut(section, "\n## ")
		for _, name := range fields {
			_, rest, found := strings.Cut(section, "\n- `"+name+"`")
			if line, _, _ := strings.Cut(rest, "\n"); !found || strings.Contains(line, "](") {
				t.Errorf("%s has %q for %s, want a description without a link", path, line, name)
			}
		}
	}
}

type letter string

func TestConstantsNeedAComment(t *testing.T) {
	t.Parallel()
	found := []constant{{"digit", "a", "of another list"}, {"letter", "a", "what a is"}, {"letter", "b", ""}}
	if all, err := described(found, []letter{"a"}); err != nil || len(all) != 1 || all[0].comment != "what a is" {
		t.Errorf("got %v, %v", all, err)
	}
	for _, value := range []letter{"b", "c"} {
		if _, err := described(found, []letter{value}); err == nil || !strings.Contains(err.Error(), string(value)) {
			t.Errorf("%s: %v, want an error that names it", value, err)
		}
	}
	if _, err := constants(root, "absent.go"); err == nil {
		t.Error("no error for a file that is not there")
	}
}

// Whoever gets a mail searches the runbook's index for the state that it shows.
func TestRunbookIndexNamesEveryState(t *testing.T) {
	t.Parallel()
	index := readFile(t, "docs/runbook/README.md")
	for _, state := range account.States() {
		if !strings.Contains(index, "| `"+string(state)+"`") {
			t.Errorf("the runbook's index has no row for the state %s", state)
		}
	}
}

func TestRunbookHasEveryFailureOfARotation(t *testing.T) {
	t.Parallel()
	for _, failure := range account.Failures() {
		wantInPage(t, "docs/runbook/repairs.md", "`"+string(failure)+"`")
	}
}
