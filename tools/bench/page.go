package main

import (
	"cmp"
	_ "embed"
	"fmt"
	"io"
	"os"
	"strings"
	"text/template"
)

//go:embed page.md.tmpl
var pageTemplate string

//go:embed planning.md.tmpl
var planningTemplate string

// The benchmark writes all of benchmarksPath, and the part of guaranteesPath between planningBegin and planningEnd.
const (
	benchmarksPath = "docs/contributors/benchmarks.md"
	guaranteesPath = "docs/guarantees.md"
	planningBegin  = "<!-- make bench writes this part from tools/bench/planning.md.tmpl. -->"
	planningEnd    = "<!-- End of the generated part. -->"
)

const tableHeader = "| Measurement | Figure |\n|---|---|"

// A page collects the data of the templates, and logs each result as it arrives.
type page struct {
	Machine string
	Figures map[string]string
	Tables  map[string]string // Markdown, by the name of the part
	log     io.Writer
}

func newPage(log io.Writer) *page {
	return &page{Figures: map[string]string{}, Tables: map[string]string{}, log: log}
}

// set records a figure that the template refers to by name.
func (p *page) set(name string, rounds ...float64) {
	p.Figures[name] = summarize(rounds)
	fmt.Fprintf(p.log, "%s = %s\n", name, p.Figures[name])
}

// row adds a figure to the table of a part.
func (p *page) row(part, label string, rounds ...float64) {
	measured := summarize(rounds)
	p.Tables[part] = cmp.Or(p.Tables[part], tableHeader) + fmt.Sprintf("\n| %s | %s |", label, measured)
	fmt.Fprintf(p.log, "%s = %s\n", label, measured)
}

// summarize formats the median of rounds. If there are several rounds, their quartiles follow in parentheses.
func summarize(rounds []float64) string {
	text := format(median(rounds))
	if len(rounds) > 1 {
		text += fmt.Sprintf(" (%s–%s)", format(quantile(rounds, 0.25)), format(quantile(rounds, 0.75)))
	}
	return text
}

// render fills in a template. It fails if the template refers to a figure that was not measured.
func (p *page) render(source string) (string, error) {
	var text strings.Builder
	empty := template.New("page").Option("missingkey=error").Funcs(template.FuncMap{"about": about})
	err := template.Must(empty.Parse(source)).Execute(&text, p)
	return text.String(), err
}

// writeManual writes the rendered templates into the manual.
func writeManual(benchmarks, planning string) error {
	old, err := os.ReadFile(guaranteesPath)
	if err != nil {
		return err
	}

	before, rest, _ := strings.Cut(string(old), planningBegin)
	_, after, found := strings.Cut(rest, planningEnd)
	if !found {
		return fmt.Errorf("%s needs the lines %q and %q around its planning figures", guaranteesPath, planningBegin, planningEnd)
	}

	guarantees := before + planningBegin + "\n\n" + planning + "\n" + planningEnd + after
	if err := os.WriteFile(guaranteesPath, []byte(guarantees), 0o644); err != nil { //nolint:gosec // G306: documentation
		return err
	}
	return os.WriteFile(benchmarksPath, []byte(benchmarks), 0o644) //nolint:gosec // G306: documentation
}
