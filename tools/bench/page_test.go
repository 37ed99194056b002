package main

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestRowShowsMedianAndQuartiles(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		rounds []float64
		want   string
	}{
		{[]float64{5, 1, 3, 2, 4}, "3 (2–4)"},
		{ratios([]float64{10, 200}, []float64{10, 100}), "1.50 (1.25–1.75)"},
		{[]float64{0.9497}, "0.95"},
		{[]float64{12.34}, "12.3"},
		{[]float64{1234.4}, "1,234"},
		{nil, "NaN"},
	} {
		p := newPage(io.Discard)
		p.row("reads", "first", 1)
		p.row("proxy", "other", 2)
		p.row("reads", "second", test.rounds...)
		want := tableHeader + "\n| first | 1 |\n| second | " + test.want + " |"
		if got := p.Tables["reads"]; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAboutKeepsTwoDigits(t *testing.T) {
	t.Parallel()
	rounded := map[string]string{"4,602": "4,600", "707": "710", "245": "240", "63": "63", "5.59": "5.6", "4.05": "4"}
	for figure, want := range rounded {
		if got, err := about(figure); got != want || err != nil {
			t.Errorf("about(%q) = %q, %v, want %q", figure, got, err, want)
		}
	}
}

func TestRenderRequiresEveryFigure(t *testing.T) {
	t.Parallel()
	for _, source := range []string{pageTemplate, planningTemplate} {
		if _, err := newPage(io.Discard).render(source); err == nil {
			t.Error("a page without figures was rendered")
		}
	}
}

func TestWriteManualReplacesOnlyThePlanningFigures(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.MkdirAll(filepath.Dir(benchmarksPath), 0o700); err != nil {
		t.Fatal(err)
	}

	const head, tail = "before\n" + planningBegin + "\n\n", "\n" + planningEnd + "\nafter\n"
	for _, test := range []struct {
		old, want string
		fails     bool
	}{
		{head, head, true},
		{tail, tail, true},
		{head + "old\n" + tail, head + "new\n" + tail, false},
	} {
		if err := os.WriteFile(guaranteesPath, []byte(test.old), 0o600); err != nil {
			t.Fatal(err)
		}
		err := writeManual("details", "new\n")
		if got := readPage(t, guaranteesPath); got != test.want || (err != nil) != test.fails {
			t.Errorf("got %q, %v, want %q", got, err, test.want)
		}
	}

	if got := readPage(t, benchmarksPath); got != "details" {
		t.Errorf("got %q, want the details", got)
	}
}

func TestPlanningFiguresMatchTheirTemplate(t *testing.T) {
	t.Parallel()
	const figure = "770" // rounding leaves it as it is, and the template's text lacks it
	p := newPage(io.Discard)
	for _, name := range regexp.MustCompile(`\$f\.(\w+)`).FindAllStringSubmatch(planningTemplate, -1) {
		p.Figures[name[1]] = figure
	}

	planning, err := p.render(planningTemplate)
	if err != nil {
		t.Fatal(err)
	}

	want := planningBegin + "\n\n" + planning + "\n" + planningEnd
	pattern := regexp.MustCompile(strings.ReplaceAll(regexp.QuoteMeta(want), figure, ".+"))
	if !pattern.MatchString(readPage(t, "../../"+guaranteesPath)) {
		t.Errorf("%s lacks:\n%s", guaranteesPath, want)
	}
}

func readPage(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestChoose(t *testing.T) {
	t.Parallel()
	if chosen, err := choose("sweep,reads"); err != nil || len(chosen) != 2 || chosen[0].name != "reads" {
		t.Errorf("got %v, %v, want reads and sweep", chosen, err)
	}
	if usual, err := choose(""); err != nil || len(usual) == 0 || slices.ContainsFunc(usual, part.runsOnlyOnRequest) {
		t.Errorf("got %v, %v, want only the parts that the manual needs", usual, err)
	}
	if chosen, err := choose("match"); err != nil || len(chosen) != 1 {
		t.Errorf("got %v, %v, want match", chosen, err)
	}
	if _, err := choose("speed"); err == nil {
		t.Error("an unknown part was accepted")
	}
}
