package page

import (
	"bytes"
	"unicode"
	"unicode/utf8"
)

// replaceControlChars replaces control characters and bidirectional marks with U+FFFD. It runs on the rendered page, so that no untrusted
// field can be missed. The templates contain no such characters.
func replaceControlChars(page []byte) []byte {
	if !containsControlChars(page) {
		return page
	}
	return bytes.Map(func(r rune) rune {
		if isControlChar(r) {
			return utf8.RuneError
		}
		return r
	}, page)
}

// containsControlChars reports whether page contains a rune that replaceControlChars must replace. It has a fast path for printable ASCII.
func containsControlChars(page []byte) bool {
	for i := 0; i < len(page); {
		if plain := page[i]; (plain >= ' ' && plain < 0x7f) || plain == '\n' {
			i++
			continue
		}
		r, width := utf8.DecodeRune(page[i:])
		if isControlChar(r) {
			return true
		}
		i += width
	}

	return false
}

// isControlChar reports whether r is a control character other than white space, or changes the direction of text.
func isControlChar(r rune) bool {
	switch r {
	case '\n', '\t', '\r':
		return false
	case '\u2028', '\u2029', '\ufeff': // the separators of lines and paragraphs, and the byte-order mark
		return true
	}
	return unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r)
}
