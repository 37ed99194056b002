package main

import (
	"bytes"
	_ "embed"
	"fmt"
	"io"
	"text/template"
)

//go:embed page.md.tmpl
var pageTemplate string

// A page collects the data of pageTemplate, and logs each result as it arrives.
type page struct {
	Date, Machine string
	Figures       map[string]string
	Targets       []string // table rows
	Missed        int
	log           io.Writer
}

func newPage(log io.Writer) *page { return &page{Figures: map[string]string{}, log: log} }

// set records a figure that the template refers to by name.
func (p *page) set(name string, value float64) {
	p.Figures[name] = format(value)
	fmt.Fprintf(p.log, "%s = %s\n", name, p.Figures[name])
}

// A relation compares a measured value with its target.
type relation string

const (
	atLeast relation = "≥"
	atMost  relation = "≤"
	under   relation = "<"
)

// target records whether the median of rounds is in the given relation to limit.
func (p *page) target(name string, want relation, limit float64, rounds ...float64) {
	value := median(rounds)
	measured, result := format(value), "met"
	if met := want == atLeast && value >= limit || want == atMost && value <= limit || want == under && value < limit; !met {
		result = "**missed**"
		p.Missed++
		if measured == format(limit) {
			measured = fmt.Sprintf("%.4f", value) // rounding would hide the miss
		}
	}
	if len(rounds) > 1 {
		measured += fmt.Sprintf(" (%s–%s)", format(quantile(rounds, 0.25)), format(quantile(rounds, 0.75)))
	}
	row := fmt.Sprintf("| %s | %s%s | %s | %s |", name, want, format(limit), measured, result)
	p.Targets = append(p.Targets, row)
	fmt.Fprintln(p.log, row)
}

// render returns the page as Markdown. It fails if the template refers to a figure that was not measured.
func (p *page) render() ([]byte, error) {
	var text bytes.Buffer
	err := template.Must(template.New("page").Option("missingkey=error").Parse(pageTemplate)).Execute(&text, p)
	return text.Bytes(), err
}
