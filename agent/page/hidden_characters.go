package page

import (
	"bytes"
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
	switch {
	case r == '\n', r == '\t', r == '\r':
		return false
	case r < ' ', r >= 0x7f && r < 0xa0: // the C0 control characters, DEL and the C1 control characters
		return true
	case r == 0x061c, r == 0x200e, r == 0x200f: // directional marks
		return true
	case r >= 0x202a && r <= 0x202e, r >= 0x2066 && r <= 0x2069: // Unicode's bidirectional embeddings, overrides and isolates
		return true
	}

	return r == 0x2028 || r == 0x2029 || r == 0xfeff
}
