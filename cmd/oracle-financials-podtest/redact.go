package main

import (
	"encoding/base64"
	"html"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"vault-plugin-secrets-oracle-financials/oracle"
)

const (
	leftOut    = "(not shown: it repeats a secret)"
	maxForeign = 120 // maximum characters of a text from a server
)

// redactor holds what a table must not show: secrets, in every encoding in which a server could repeat them, and the names that
// identify the pod and its users. The secrets are stored as normalize returns them.
type redactor struct{ secrets, names []string }

// newRedactor returns a redactor for the two addresses and the credentials.
func newRedactor(pod, domain string, credentials ...credential) redactor {
	var h redactor
	for _, address := range []string{pod, domain} {
		if host := oracle.Host(address); host != "" {
			name, _, _ := strings.Cut(host, ":")
			h.names = append(h.names, host, name)
		}
	}
	for _, c := range credentials {
		h.add(c)
	}
	return h
}

func (h *redactor) add(c credential) {
	if c.username != "" {
		h.names = append(h.names, c.username)
	}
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
	return h.scrubbed(strings.Join(strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsPrint(r) }), " "))
}

// otherHost matches addresses, and the names of Oracle's hosts. A challenge may name the pod's identity domain, for example.
var otherHost = regexp.MustCompile(`(?i)https?://[^\s"]+|[\w.-]*\.oracle[\w-]*cloud[\w.-]*(:\d+)?`)

// foreign prepares a text from the pod for the report: printable, shortened, and without names.
func (h redactor) foreign(text string) string {
	text = h.printable(text)
	if text == leftOut {
		return text
	}
	text = otherHost.ReplaceAllString(text, "…")
	for _, name := range h.names {
		text = regexp.MustCompile(`(?i)`+regexp.QuoteMeta(name)).ReplaceAllString(text, "…")
	}
	if shown := []rune(text); len(shown) > maxForeign {
		text = string(shown[:maxForeign]) + "…"
	}
	return text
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

// shownHeaders returns the headers that describe the server and not the client. It omits cookies and identifiers.
func shownHeaders() []string {
	return []string{"Content-Type", "Content-Length", "Www-Authenticate", "Retry-After", "Allow", "Cache-Control", "Server"}
}

// rateHeader matches the headers that announce a rate limit, in any common convention.
var rateHeader = regexp.MustCompile(`(?i)^(retry-after|(x-)?rate-?limit.*|.*throttl.*|.*quota.*)$`)

// headersOf returns the response's headers that are safe to show. For a redirect, it shows only whether the host stays the same.
func (h redactor) headersOf(answer *exchange) []string {
	var shown []string
	for _, name := range slices.Sorted(maps.Keys(answer.header)) {
		values := answer.header.Values(name)
		if slices.Contains(shownHeaders(), name) || rateHeader.MatchString(name) {
			name = strings.Replace(name, "Www-", "WWW-", 1) // the standard's spelling
			shown = append(shown, name+": "+h.foreign(strings.Join(values, ", ")))
		}
	}
	if answer.header.Get("Location") != "" {
		shown = append(shown, "Location: "+whereTo(answer))
	}
	return shown
}

// whereTo describes the target of a redirect without naming it.
func whereTo(answer *exchange) string {
	target, err := url.Parse(answer.header.Get("Location"))
	switch {
	case err != nil:
		return "(not an address)"
	case target.Host == "" || target.Host == oracle.Host(answer.question.base):
		return "(the same host)"
	}
	return "(another host)"
}
