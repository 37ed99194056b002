// Package input decodes and validates the text that people give to the engine, the agent and the pod test. It often comes from a file or
// a web page.
package input

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// MaxSecret is the longest password that an identity domain allows (OCI IAM, custom password policy).
const MaxSecret = 500

// IsLine reports whether text has at most limit characters, and no control character.
func IsLine(text string, limit int) bool {
	return utf8.RuneCountInString(text) <= limit && !strings.ContainsFunc(text, unicode.IsControl)
}

// CheckSecret validates a password or client secret. It catches invisible characters before they cause a failed login, which would
// count towards a lockout. The error names the character and its position, but no other part of the secret.
func CheckSecret(field, text string) error {
	if len(text) > MaxSecret {
		return usererror.BadRequest("%s must be at most %d bytes", field, MaxSecret)
	}
	if err := CheckVisible(field, text); err != nil {
		return err
	}
	if strings.TrimSpace(text) != text {
		return usererror.BadRequest("%s must not begin or end with a space, which is nearly always a mistake, so no login was sent. Remove the "+
			"space, and send the value again. If the value in Oracle really has a space there, change it in Oracle first", field)
	}

	return nil
}

// CheckVisible returns an error if text contains an invisible character.
func CheckVisible(field, text string) error {
	at := strings.IndexFunc(text, IsInvisible)
	if at < 0 {
		return nil
	}
	char, _ := utf8.DecodeRuneInString(text[at:])
	return usererror.BadRequest("%s must not contain %s, but has one %s, so no login was sent. The character probably comes from a file or a web "+
		"page. Remove it, and send the value again", field, invisibleName(char), positionOf(text, at))
}

// IsInvisible reports whether char is invisible or the Unicode replacement character. An ordinary space counts as visible.
func IsInvisible(char rune) bool {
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
	case strings.TrimLeftFunc(text[at:], IsInvisible) == "":
		return "at its end"
	case at == 0:
		return "at its beginning"
	}
	return fmt.Sprintf("as character %d", utf8.RuneCountInString(text[:at])+1)
}
