package output

import (
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/text/width"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/prose"
)

// PrintableLine returns text as a single line that is safe to print.
func PrintableLine(text string) string { return prose.Line(text, ' ') }

// PrintableCommand returns a shell command as a single line that is safe to print. Unlike PrintableLine, it keeps the spaces within quotes.
func PrintableCommand(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Cc, unicode.Cf, unicode.Zl, unicode.Zp) {
			return ' '
		}
		return r
	}, strings.ToValidUTF8(text, "\uFFFD"))
}

// Paragraph returns text as an indented paragraph that is safe to print, with its timestamps formatted for people. It wraps the text at
// width columns, unless width is 0.
func Paragraph(text, indent string, width int) string {
	return wrap(PrintableLine(clock.ReadableIn(text)), indent, width)
}

// displayWidth returns the width of text in terminal columns.
func displayWidth(text string) int {
	n := 0
	for _, r := range text {
		n += runeWidth(r)
	}
	return n
}

func runeWidth(r rune) int {
	if unicode.In(r, unicode.Mn, unicode.Me, unicode.Cf) {
		return 0
	}
	switch width.LookupRune(r).Kind() {
	case width.EastAsianWide, width.EastAsianFullwidth:
		return 2
	case width.Neutral, width.EastAsianAmbiguous, width.EastAsianNarrow, width.EastAsianHalfwidth:
	}
	return 1
}

func pad(text string, to int) string {
	return text + strings.Repeat(" ", max(0, to-displayWidth(text)))
}

// clip truncates text to the given width, and marks the cut with an ellipsis.
func clip(text string, to int) string {
	if displayWidth(text) <= to {
		return text
	}

	used := 1 // reserve one column for the ellipsis
	for i, r := range text {
		used += runeWidth(r)
		if used > to {
			return text[:i] + "…"
		}
	}
	return text
}

// unbreakable matches a word. A command in backticks counts as part of one word, because it could not be pasted from two lines.
var unbreakable = regexp.MustCompile("(?:`[^`]*`|\\S)+")

// wrap indents text and breaks it between words. The bound argument is the line width in columns, or 0 for no wrapping.
func wrap(text, indent string, bound int) string {
	if bound == 0 {
		return indent + text
	}

	var lines []string
	line := ""
	for _, word := range unbreakable.FindAllString(text, -1) {
		switch {
		case line == "":
			line = indent + word
		case displayWidth(line)+1+displayWidth(word) > bound:
			lines = append(lines, line)
			line = indent + word
		default:
			line += " " + word
		}
	}

	return strings.Join(append(lines, line), "\n")
}
