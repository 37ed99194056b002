package input

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// lineEnds converts line ends to "\n". A program that writes CRLF to a text file on Windows doubles the CR.
var lineEnds = strings.NewReplacer("\r\r\n", "\n", "\r\n", "\n", "\r", "\n")

// Decode returns the text of a file in UTF-8, or in UTF-16 with a byte-order mark. The text has no mark, and its lines end in "\n".
// Any other file gets an error, because a wrong guess of its encoding would change a password. The error names the line and the cause, and
// quotes nothing. The caller adds the advice.
func Decode(raw []byte) (string, error) { return DecodeAs(raw, encoding.Nop) }

// DecodeAs is like Decode, but reads a file without a byte-order mark in the given encoding.
func DecodeAs(raw []byte, unmarked encoding.Encoding) (string, error) {
	decoded, _, err := transform.Bytes(unicode.BOMOverride(unmarked.NewDecoder()), raw)
	if err != nil {
		return "", err
	}

	text := lineEnds.Replace(string(decoded))
	at := strings.IndexFunc(text, IsGarbled)
	if at < 0 {
		return text, nil
	}

	cause := "is not valid UTF-8"
	switch {
	case text[at] == 0:
		cause = "has zero bytes, like UTF-32 or UTF-16 without a byte-order mark"
	case strings.HasPrefix(text[at:], string(utf8.RuneError)):
		cause = "has a damaged character (U+FFFD) that must be typed again"
	}
	return "", fmt.Errorf("line %d %s", strings.Count(text[:at], "\n")+1, cause)
}

// IsGarbled reports whether char shows that text was read in the wrong encoding. Decoders put the replacement character in place of
// invalid bytes, and UTF-16 that is read as UTF-8 has a zero byte beside each ASCII character.
func IsGarbled(char rune) bool { return char == 0 || char == utf8.RuneError }

// Normalize removes the byte-order mark that Vault's client leaves at the beginning of a value from a UTF-8 file.
func Normalize(text string) string { return strings.TrimPrefix(text, "\uFEFF") }
