package podtest

import (
	"encoding/base64"
	"html"
	"net/url"
	"slices"
	"strings"
	"unicode"

	"vault-plugin-secrets-oracle-financials/internal/prose"
)

const leftOut = "(not shown: it repeats a secret)"

// redactor holds the secrets that no output may show, in every encoding in which a server could repeat them. They are stored as
// normalize returns them.
type redactor struct{ secrets []string }

// newRedactor returns a redactor for the credentials.
func newRedactor(credentials ...credential) redactor {
	var h redactor
	for _, c := range credentials {
		h.add(c)
	}
	return h
}

func (h *redactor) add(c credential) {
	for _, text := range []string{c.secret.Reveal(), c.token.Reveal()} {
		if text == "" {
			continue
		}
		encoded := url.QueryEscape(text) // the form in which an OAuth client's secret is sent
		h.secrets = append(h.secrets, normalize(text), normalize(encoded))
		for _, plain := range []string{text, c.username + ":" + text, encoded, url.QueryEscape(c.username) + ":" + encoded} {
			h.secrets = append(h.secrets, normalize(base64.RawStdEncoding.EncodeToString([]byte(plain))),
				normalize(base64.RawURLEncoding.EncodeToString([]byte(plain))))
		}
	}
}

// scrubbed returns text, or a placeholder if text contains a secret. Every text in a table must pass through it.
func (h redactor) scrubbed(text string) string {
	unescaped, err := url.PathUnescape(text)
	if err != nil {
		unescaped = text
	}

	for _, reading := range []string{text, unescaped, html.UnescapeString(text), html.UnescapeString(unescaped)} {
		bare := normalize(reading)
		if slices.ContainsFunc(h.secrets, func(secret string) bool { return strings.Contains(bare, secret) }) {
			return leftOut
		}
	}
	return text
}

// printable returns a text from the pod or the network on one line, without control characters and secrets.
func (h redactor) printable(text string) string {
	return h.scrubbed(prose.Line(text, ' '))
}

// normalize removes the differences that a server may introduce: white space and letter case.
func normalize(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || !unicode.IsPrint(r) {
			return -1
		}
		return unicode.ToLower(r)
	}, text)
}
