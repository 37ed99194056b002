package podtest

import (
	"fmt"
	"io"
	"strings"
	"unicode/utf8"
)

// column is a column of the table, which fits a terminal that is 100 characters wide.
type column struct {
	title string
	width int
}

func columns() []column {
	return []column{{"result", 8}, {"check", 18}, {"the engine assumes", 30}, {"the pod answered", 32}, {"HTTP", 4}}
}

// gap separates two columns.
const gap = "  "

// table prints each row at once.
type table struct{ out io.Writer }

func newTable(out io.Writer) *table {
	t := &table{out}
	var titles []string
	for _, c := range columns() {
		titles = append(titles, c.title)
	}
	t.cells(titles)
	return t
}

func (t *table) heading(title string) { fmt.Fprintf(t.out, "\n%s\n", title) }

func (t *table) row(r row) {
	t.cells([]string{string(r.verdict), r.name, r.assumes, r.said, r.status})
}

// cells writes one row, with as many lines as its longest cell needs.
func (t *table) cells(cells []string) {
	var wrapped [][]string
	height := 0
	for i, c := range columns() {
		wrapped = append(wrapped, wrap(cells[i], c.width))
		height = max(height, len(wrapped[i]))
	}

	for line := range height {
		var parts []string
		for i, c := range columns() {
			part := ""
			if line < len(wrapped[i]) {
				part = wrapped[i][line]
			}
			parts = append(parts, part+strings.Repeat(" ", c.width-utf8.RuneCountInString(part)))
		}
		fmt.Fprintln(t.out, strings.TrimRight(strings.Join(parts, gap), " "))
	}
}

// wrap breaks text between words, and splits words that are longer than width.
func wrap(text string, width int) []string {
	var lines []string
	line := ""
	for word := range strings.FieldsSeq(text) {
		// Give each full-width piece of a long word its own line. The rest is placed like any word.
		for utf8.RuneCountInString(word) > width {
			if line != "" {
				lines = append(lines, line)
				line = ""
			}
			runes := []rune(word)
			lines = append(lines, string(runes[:width]))
			word = string(runes[width:])
		}

		switch {
		case line == "":
			line = word
		case utf8.RuneCountInString(line)+1+utf8.RuneCountInString(word) <= width:
			line += " " + word
		default:
			lines = append(lines, line)
			line = word
		}
	}

	if line != "" {
		lines = append(lines, line)
	}
	return lines
}
