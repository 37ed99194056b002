package main

import (
	"bytes"
	"cmp"
	_ "embed"
	"fmt"
	"io"
	"text/template"
)

//go:embed page.md.tmpl
var pageTemplate string

const tableHeader = "| Measurement | Figure |\n|---|---|"

// A page collects the data of pageTemplate, and logs each result as it arrives.
type page struct {
	Date, Machine string
	Figures       map[string]string
	Tables        map[string]string // Markdown, by the name of the part
	log           io.Writer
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

// render returns the page as Markdown. It fails if the template refers to a figure that was not measured.
func (p *page) render() ([]byte, error) {
	var text bytes.Buffer
	err := template.Must(template.New("page").Option("missingkey=error").Parse(pageTemplate)).Execute(&text, p)
	return text.Bytes(), err
}
