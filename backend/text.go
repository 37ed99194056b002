package backend

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// byteOrderMark is what some editors put before a text that they save as UTF-8.
const byteOrderMark = "\uFEFF"

// asTyped is a text as somebody typed it, without what saving it as a file added: a byte-order mark before it, or UTF-16 around
// plain ASCII. Neither can be meant: no field begins with the mark, and none holds a NUL.
func asTyped(text string) string {
	return strings.TrimPrefix(fromUTF16(text), byteOrderMark)
}

// fromUTF16 reads the ASCII out of a text in UTF-16, whose bytes Vault took for UTF-8: each character has a NUL beside it,
// and of a byte-order mark two replacement characters are left. Anything else comes back as it is; beyond ASCII the bytes are
// lost by now.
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
	var little, big strings.Builder
	for i := 0; i < len(chars); i += 2 {
		for _, order := range []struct {
			to         *strings.Builder
			char, zero rune
		}{{&little, chars[i], chars[i+1]}, {&big, chars[i+1], chars[i]}} {
			if order.zero == 0 && order.char > 0 && order.char <= unicode.MaxASCII {
				order.to.WriteRune(order.char)
			}
		}
	}
	for _, read := range []string{little.String(), big.String()} {
		if len(read) == len(chars)/2 {
			return read
		}
	}
	return text
}

// checkSecret says why a text cannot be a password or a client's secret. Each login with one that Oracle refuses brings the
// user nearer to its lock, so what nobody can see, and nobody typed, is found before. The sentence names the character and its
// place, and nothing of the text around it.
func checkSecret(field, text string) error {
	if len(text) > maxPassword {
		return usererror.BadRequest("%s must be at most %d bytes", field, maxPassword)
	}
	if err := checkSeen(field, text); err != nil {
		return err
	}
	if strings.TrimSpace(text) != text {
		return usererror.BadRequest("%s must not begin or end with a space, which is nearly always a mistake: remove it, and send it again; if the one in Oracle has a space there, set another in Oracle first; no login was sent", field)
	}
	return nil
}

// checkSeen refuses a text with a character that nobody sees.
func checkSeen(field, text string) error {
	at := strings.IndexFunc(text, unseen)
	if at < 0 {
		return nil
	}
	char, _ := utf8.DecodeRuneInString(text[at:])
	return usererror.BadRequest("%s must not contain %s, but has one %s: %s, and send it again; no login was sent",
		field, unseenName(char), place(text, at), remedy(char))
}

// unseen says whether a character does not show, or stands for one that was lost. The ordinary space does show.
func unseen(char rune) bool {
	return char == utf8.RuneError ||
		char != ' ' && unicode.In(char, unicode.Cc, unicode.Cf, unicode.Z, unicode.Other_Default_Ignorable_Code_Point)
}

// unseenName names a character that does not show.
func unseenName(char rune) string {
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

// place says where in a text an unseen character stands.
func place(text string, at int) string {
	switch {
	case strings.TrimLeftFunc(text[at:], unseen) == "":
		return "at its end"
	case at == 0:
		return "at its beginning"
	}
	return fmt.Sprintf("as character %d", utf8.RuneCountInString(text[:at])+1)
}

// remedy is what to do about an unseen character.
func remedy(char rune) string {
	switch char {
	case '\n', '\r':
		return "write the file without a line break at its end (as printf %s does)"
	case utf8.RuneError:
		return "it replaces text that is not UTF-8, so save the file as UTF-8"
	}
	return "remove it, because it probably comes from a file or a web page"
}

// isMisreadBody says whether the names of what was sent are a body of JSON that Vault took for a form, because something
// stands before its first brace. No name of a field has one.
func isMisreadBody(sent map[string]any) bool {
	for name := range sent {
		if strings.Contains(name, "{") {
			return true
		}
	}
	return false
}
