// Package input cleans and validates the text that people send to the engine, which often comes from a file or a web page.
package input

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// maxSecret is the longest password that an identity domain allows (OCI IAM, custom password policy).
const maxSecret = 500

// byteOrderMark is the prefix that some editors add to UTF-8 files.
const byteOrderMark = "\uFEFF"

// Normalize removes a leading byte-order mark and decodes ASCII that was saved as UTF-16. This is safe because no valid value
// begins with the mark or contains a NUL.
func Normalize(text string) string {
	return strings.TrimPrefix(fromUTF16(text), byteOrderMark)
}

// fromUTF16 recovers ASCII text that was sent as UTF-16, but that Vault decoded as UTF-8. In such text each character has a NUL beside it,
// and a byte-order mark has become two replacement characters. Any other text is returned unchanged. That includes UTF-16 with non-ASCII
// characters, which Vault's decoding has already destroyed.
func fromUTF16(text string) string {
	if !strings.Contains(text, "\x00") {
		return text
	}

	chars := []rune(text)
	if len(chars) > 1 && chars[0] == utf8.RuneError && chars[1] == utf8.RuneError {
		chars = chars[2:]
	}
	if len(chars)%2 != 0 {
		return text
	}

	// Decode in both byte orders. The right one is that in which every pair yields a character.
	isASCII := func(char rune) bool { return char > 0 && char <= unicode.MaxASCII }
	var little, big strings.Builder
	for i := 0; i < len(chars); i += 2 {
		first := chars[i]
		second := chars[i+1]
		switch {
		case isASCII(first) && second == 0:
			little.WriteRune(first)
		case first == 0 && isASCII(second):
			big.WriteRune(second)
		}
	}
	for _, decoded := range []string{little.String(), big.String()} {
		if len(decoded) == len(chars)/2 {
			return decoded
		}
	}
	return text
}

// IsLine reports whether text has at most limit characters, and no control character.
func IsLine(text string, limit int) bool {
	return utf8.RuneCountInString(text) <= limit && !strings.ContainsFunc(text, unicode.IsControl)
}

// CheckSecret validates a password or client secret. It catches invisible characters before they cause a failed login, which would
// count towards a lockout. The error names the character and its position, but no other part of the secret.
func CheckSecret(field, text string) error {
	if len(text) > maxSecret {
		return usererror.BadRequest("%s must be at most %d bytes", field, maxSecret)
	}
	if err := CheckVisible(field, text); err != nil {
		return err
	}
	if strings.TrimSpace(text) != text {
		return usererror.BadRequest("%s must not begin or end with a space, which is nearly always a mistake: "+
			"remove it, and send it again; if the one in Oracle has a space there, set another in Oracle first; no login was sent", field)
	}

	return nil
}

// CheckVisible returns an error if text contains an invisible character.
func CheckVisible(field, text string) error {
	at := strings.IndexFunc(text, isInvisible)
	if at < 0 {
		return nil
	}
	char, _ := utf8.DecodeRuneInString(text[at:])
	return usererror.BadRequest("%s must not contain %s, but has one %s: %s, and send it again; no login was sent",
		field, invisibleName(char), positionOf(text, at), remedy(char))
}

// isInvisible reports whether char is invisible or the Unicode replacement character. An ordinary space counts as visible.
func isInvisible(char rune) bool {
	return char == utf8.RuneError ||
		(char != ' ' && unicode.In(char, unicode.Cc, unicode.Cf, unicode.Z, unicode.Other_Default_Ignorable_Code_Point))
}

// invisibleName returns the name of an invisible character for an error message.
func invisibleName(char rune) string {
	name := "an invisible character"
	switch {
	case char == '\n' || char == '\r':
		return "a line break"
	case char == '\t':
		return "a tab"
	case char == utf8.RuneError:
		name = "a replacement character"
	case char == '\uFEFF':
		name = "a byte-order mark"
	case char == '\u00A0':
		name = "a no-break space"
	case char == '\u200B':
		name = "a zero-width space"
	case char == '\u00AD':
		name = "a soft hyphen"
	case unicode.IsControl(char):
		name = "a control character"
	case unicode.Is(unicode.Zs, char):
		name = "a space that is not the ordinary one"
	}

	return fmt.Sprintf("%s (U+%04X)", name, char)
}

// positionOf describes, for an error message, where the invisible character that starts at text[at] is.
func positionOf(text string, at int) string {
	switch {
	case strings.TrimLeftFunc(text[at:], isInvisible) == "":
		return "at its end"
	case at == 0:
		return "at its beginning"
	}
	return fmt.Sprintf("as character %d", utf8.RuneCountInString(text[:at])+1)
}

// remedy returns advice on how to remove an invisible character.
func remedy(char rune) string {
	if char == utf8.RuneError {
		return "it replaces text that is not UTF-8, so save the file as UTF-8"
	}
	return "remove it, because it probably comes from a file or a web page"
}
