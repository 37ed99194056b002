package oracle

import (
	"encoding/base64"
	"fmt"
	"html"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"vault-plugin-secrets-oracle-financials/internal/prose"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

const (
	// maxDetail is the number of characters kept of a server's message.
	maxDetail = 200
	// maxSearchedChars is how many characters of a message are searched for a credential. That is enough to find a credential that starts in
	// the first maxDetail characters, even if the server escaped it twice.
	maxSearchedChars = 20 * maxDetail
	// echoPrefix is how many characters from the beginning of a secret count as an echo, because servers shorten what they repeat.
	echoPrefix = 12
	// minEcho is how many ASCII characters a secret needs for containsRecoded to search for them alone, ignoring its other characters.
	// Fewer would match ordinary texts.
	minEcho = 5
)

// Redacted replaces a whole message that contains a credential. If only the credential were masked, a reader could guess it
// from the surrounding words.
const Redacted = "(not shown, because the response repeats a credential)"

// sanitize returns a server's message as one printable line, truncated to maxDetail characters. It returns Redacted if the
// message contains a credential.
func sanitize(text string, auth credential) string {
	line := oneLine(text)
	if containsSecret(line, auth) {
		return Redacted
	}
	if utf8.RuneCountInString(line) > maxDetail {
		line = strings.TrimRight(string([]rune(line)[:maxDetail]), " ") + "…"
	}
	return line
}

// quotable returns a server's error text as a short, printable line for the engine's own messages, or Redacted if it contains a secret.
// Unlike sanitize, it also detects a secret that the server has shortened, recoded or changed in case. It replaces backticks, which mark a
// command in the engine's messages.
func quotable(text string, auth credential) string {
	line := oneLine(text)
	var altered []string
	for _, form := range auth.secretEncodings() {
		prefix := fmt.Sprintf("%.*s", echoPrefix, form)
		if !isASCII(prefix) && containsRecoded(line, prefix) {
			return Redacted
		}
		altered = append(altered, prefix, strings.ToLower(form), strings.ToUpper(form))
	}

	if containsAnyUnescaped(line, altered) {
		return Redacted
	}
	return strings.ReplaceAll(sanitize(text, auth), "`", "'")
}

// containsRecoded reports whether line contains a password whose characters outside ASCII the server has changed, because it reads or
// writes another character set.
func containsRecoded(line, password string) bool {
	latin1, _ := charmap.ISO8859_1.NewDecoder().String(password) // both decoders accept every byte
	windows, _ := charmap.Windows1252.NewDecoder().String(password)
	if containsAnyUnescaped(line, []string{latin1, windows}) {
		return true
	}

	// For other character sets, match the password's ASCII characters, and let up to 12 characters stand for each non-ASCII one. That is
	// the length of an escape such as \u00c3\u00bc.
	bare := stripSpace(password)
	if len(nonASCII.ReplaceAllString(bare, "")) < minEcho {
		return false
	}
	rest := regexp.MustCompile("(?i)" + nonASCII.ReplaceAllString(regexp.QuoteMeta(bare), ".{0,12}"))
	return slices.ContainsFunc(unescapedVariants(line), rest.MatchString)
}

// oneLine removes unprintable characters, collapses white space and truncates text to maxSearchedChars characters.
func oneLine(text string) string {
	return prose.Shorten(prose.Line(text, prose.Drop), maxSearchedChars)
}

// containsSecret reports whether line contains a secret of the credential.
func containsSecret(line string, auth credential) bool {
	return containsAnyUnescaped(line, auth.secretEncodings())
}

// containsAnyUnescaped reports whether line contains one of forms, either as it is or with up to two layers of escaping undone. It ignores
// white space.
func containsAnyUnescaped(line string, forms []string) bool {
	if len(forms) == 0 {
		return false
	}
	for _, variant := range unescapedVariants(line) {
		if slices.ContainsFunc(forms, func(form string) bool { return strings.Contains(variant, stripSpace(form)) }) {
			return true
		}
	}

	return false
}

// unescapedVariants returns line and its variants with up to two layers of escaping undone. It removes their white space, because servers
// wrap long tokens.
func unescapedVariants(line string) []string {
	all := withUnescaped(withUnescaped([]string{line}))
	for i, variant := range all {
		all[i] = stripSpace(variant)
	}
	return all
}

// secretEncodings returns the credential's secrets in clear text and in the encodings in which they may be sent.
func (c credential) secretEncodings() []string {
	var forms []string
	add := func(texts ...string) {
		for _, text := range texts {
			forms = append(forms, base64.RawStdEncoding.EncodeToString([]byte(text)), base64.RawURLEncoding.EncodeToString([]byte(text)))
		}
	}
	for _, word := range []secret.Value{c.login.Password, c.newPasswordToRedact} {
		if password := word.Reveal(); password != "" {
			encoded := url.QueryEscape(password) // OAuth client secrets are sent in this form
			forms = append(forms, password, strings.ReplaceAll(password, " ", "+"), encoded)
			add(password, c.login.Username+":"+password, encoded, url.QueryEscape(c.login.Username)+":"+encoded)
		}
	}

	for _, token := range slices.Concat(c.jwtsToRedact, []secret.Value{c.token}) {
		if text := token.Reveal(); text != "" {
			forms = append(forms, text)
			add(text)
		}
	}
	return forms
}

var (
	nonASCII        = regexp.MustCompile(`[[:^ascii:]]`)
	percentEscapes  = regexp.MustCompile(`(?:%[0-9A-Fa-f]{2})+`)
	backslashEscape = regexp.MustCompile(`\\(?:u[0-9A-Fa-f]{4}|x[0-9A-Fa-f]{2}|.)`)
)

// withUnescaped returns texts, plus copies with one layer of HTML, URL or backslash escaping removed.
func withUnescaped(texts []string) []string {
	all := slices.Clone(texts)
	for _, text := range texts {
		all = append(
			all,
			html.UnescapeString(text),
			percentEscapes.ReplaceAllStringFunc(text, func(escaped string) string {
				plain, _ := url.PathUnescape(escaped)
				return plain
			}),
			backslashEscape.ReplaceAllStringFunc(text, func(escaped string) string {
				if code, err := strconv.ParseUint(escaped[len(`\u`):], 16, 16); err == nil {
					return string(rune(code))
				}
				return escaped[len(`\`):]
			}),
		)
	}

	return slices.Compact(all) // most texts have no escapes
}

// stripSpace removes white space and unprintable characters.
func stripSpace(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || !unicode.IsPrint(r) {
			return -1
		}
		return r
	}, text)
}
