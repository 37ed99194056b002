package output

import (
	"fmt"
	"io"
	"slices"
	"strings"
)

const gap = "  "

type table struct {
	headings []string
	rows     []row
	// optionalHeadings lists the headings of the columns that may be omitted.
	optionalHeadings []string
}

type row struct {
	cells  []string
	colour colour
}

// colour is an ANSI escape sequence, or empty for the default colour.
type colour string

const (
	red    colour = "\x1b[31m"
	yellow colour = "\x1b[33m"
	cyan   colour = "\x1b[36m"
	green  colour = "\x1b[32m"
	reset         = "\x1b[0m"
)

// write pads each column to its widest cell, and trims trailing spaces.
func (t table) write(w io.Writer, style Style) error {
	kept := t.visibleColumns(style.Width)
	widths := t.widths()
	var text strings.Builder
	t.writeRow(&text, row{cells: t.headings}, kept, widths)

	for _, r := range t.rows {
		if !style.Colour {
			r.colour = ""
		}
		t.writeRow(&text, r, kept, widths)
	}

	_, err := io.WriteString(w, text.String())
	return err
}

func (t table) writeRow(text *strings.Builder, r row, kept, widths []int) {
	var cells []string
	for _, column := range kept {
		cells = append(cells, pad(r.cells[column], widths[column]))
	}
	line := strings.TrimRight(strings.Join(cells, gap), " ")
	if r.colour != "" {
		line = string(r.colour) + line + reset
	}
	fmt.Fprintln(text, line)
}

func (t table) widths() []int {
	widths := make([]int, len(t.headings))
	for column, heading := range t.headings {
		widths[column] = displayWidth(heading)
		for _, r := range t.rows {
			widths[column] = max(widths[column], displayWidth(r.cells[column]))
		}
	}
	return widths
}

// visibleColumns returns the indexes of the columns to print. It always drops empty optional columns. While the table is wider than
// bound, it drops more optional columns, starting from the right. A bound of 0 means no limit.
func (t table) visibleColumns(bound int) []int {
	widths := t.widths()
	var kept []int
	for column := range t.headings {
		if t.columnHasValues(column) || !t.isOptional(column) {
			kept = append(kept, column)
		}
	}

	for i := len(kept) - 1; i > 0 && bound > 0 && tableWidth(kept, widths) > bound; i-- {
		if t.isOptional(kept[i]) {
			kept = append(kept[:i], kept[i+1:]...)
		}
	}
	return kept
}

func tableWidth(kept, widths []int) int {
	sum := len(gap) * (len(kept) - 1)
	for _, column := range kept {
		sum += widths[column]
	}
	return sum
}

func (t table) isOptional(column int) bool {
	return slices.Contains(t.optionalHeadings, t.headings[column])
}

func (t table) columnHasValues(column int) bool {
	return slices.ContainsFunc(t.rows, func(r row) bool { return r.cells[column] != "" && r.cells[column] != unknownCell })
}
