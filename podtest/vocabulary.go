package podtest

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// A report copies no text from a server, because no pattern can tell a host's name from another word. It shows numbers, and the words
// that this file lists.
var (
	knownScheme = oneOf(`Basic|Bearer|Digest|Negotiate|NTLM|oit`)
	knownMedia  = oneOf(`text/(plain|html|xml)|application/(json|xml|octet-stream|xhtml\+xml|(scim|problem)\+json|` +
		`vnd\.oracle\.adf\.(resourcecollection|resourceitem|description|error|version)\+json)`)
	knownVersion    = oneOf(`latest|11\.1\d?\.\d\d?(\.\d\d?)?`)
	knownMember     = oneOf(`items|count|hasMore|limit|offset|links|totalResults`)
	knownAttribute  = oneOf(`id|externalId|meta|schemas|userName|name|displayName|preferredLanguage|active|emails|roles|groups|password`)
	knownRateName   = oneOf(`Retry-After|(X-)?Rate-?Limit(-(Limit|Remaining|Reset|Policy))?`)
	knownGrantError = oneOf(`invalid_(request|client|grant|scope)|unauthorized_client|unsupported_grant_type|access_denied|server_error`)
	wholeNumber     = oneOf(`\d{1,13}`)
)

func oneOf(words string) *regexp.Regexp { return regexp.MustCompile(`^(?i:` + words + `)$`) }

// listed joins the words that known matches, and counts the others.
func listed(words []string, known *regexp.Regexp) string {
	shown := slices.DeleteFunc(slices.Clone(words), func(word string) bool { return !known.MatchString(word) })
	if others := len(words) - len(shown); others > 0 {
		shown = append(shown, fmt.Sprintf("%d not shown", others))
	}
	return strings.Join(shown, ", ")
}

// shownMedia returns the media type of a response, if it is a known one.
func shownMedia(answer *exchange) string {
	switch media := answer.media(); {
	case media == "":
		return "no media type"
	case knownMedia.MatchString(media):
		return media
	}
	return "another media type"
}

// rateHeader matches the headers that announce a rate limit, in any common convention.
var rateHeader = regexp.MustCompile(`(?i)^(retry-after|(x-)?rate-?limit.*|.*throttl.*|.*quota.*)$`)

// rateHeadersOf returns the headers of a response that announce a rate limit.
func rateHeadersOf(answer *exchange) []string {
	var shown []string
	for _, name := range slices.Sorted(maps.Keys(answer.header)) {
		if !rateHeader.MatchString(name) {
			continue
		}
		value := listed(answer.header.Values(name), wholeNumber)
		if date, err := http.ParseTime(answer.header.Get(name)); err == nil {
			value = date.UTC().Format(http.TimeFormat)
		}
		if !knownRateName.MatchString(name) {
			name = "another rate header"
		}
		shown = append(shown, name+": "+value)
	}

	return shown
}

// headersOf describes the headers of a response that bear on an assumption.
func headersOf(answer *exchange) []string {
	var shown []string
	for _, header := range []struct{ name, value string }{
		{"Content-Length", listed(answer.header.Values("Content-Length"), wholeNumber)},
		{"Content-Type", shownMedia(answer)},
		{"WWW-Authenticate", listed(oracle.ChallengeSchemes(answer.header), knownScheme)},
		{"Location", whereTo(answer)},
	} {
		if answer.header.Get(header.name) != "" {
			shown = append(shown, header.name+": "+header.value)
		}
	}

	return append(shown, rateHeadersOf(answer)...)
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
