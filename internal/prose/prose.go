// Package prose prepares text for a message to people.
package prose

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Drop is the stand-in with which Line removes unprintable characters.
const Drop rune = -1

// Line returns untrusted text as one printable line, with single spaces between its words. Unprintable characters, such as a terminal's
// escapes or right-to-left marks, could hide or reorder text, so standIn replaces them. Invalid UTF-8 becomes U+FFFD.
func Line(text string, standIn rune) string {
	printable := strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) || unicode.IsSpace(r) {
			return r
		}
		return standIn
	}, text)
	return strings.Join(strings.Fields(printable), " ")
}

// Shorten cuts text to limit characters, of which the last is an ellipsis. It returns a text that fits unchanged.
func Shorten(text string, limit int) string {
	if utf8.RuneCountInString(text) <= limit {
		return text
	}
	return fmt.Sprintf("%.*s…", limit-1, text)
}

// Or joins items as in "a, b or c".
func Or[S ~string](items []S) string { return list(items, " or ") }

// And joins items as in "a, b and c".
func And[S ~string](items []S) string { return list(items, " and ") }

func list[S ~string](items []S, conjunction string) string {
	var text strings.Builder
	for i, item := range items {
		switch i {
		case 0:
		case len(items) - 1:
			text.WriteString(conjunction)
		default:
			text.WriteString(", ")
		}
		text.WriteString(string(item))
	}
	return text.String()
}
