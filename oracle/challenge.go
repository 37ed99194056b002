package oracle

import (
	"net/http"
	"regexp"
	"slices"
	"strings"
)

var quotedString = regexp.MustCompile(`"(\\.|[^"\\])*"`)

// ChallengeSchemes returns the schemes of a response's challenges, without parameters such as the realm (RFC 9110, 11.6.1).
func ChallengeSchemes(header http.Header) []string {
	var schemes []string
	for _, line := range header.Values("WWW-Authenticate") {
		for part := range strings.SplitSeq(quotedString.ReplaceAllString(line, ""), ",") {
			if words := strings.Fields(part); len(words) > 0 && !strings.Contains(words[0], "=") {
				schemes = append(schemes, words[0])
			}
		}
	}
	return schemes
}

// foreignScheme matches the schemes with which web filters and gateways ask for a login of their own. Oracle's APIs offer none of them.
var foreignScheme = regexp.MustCompile(`(?i)^(NTLM|Negotiate|Kerberos|Digest)$`)

// GatewayChallengeMessage returns the error message for a 401 whose WWW-Authenticate header offers only schemes of web filters and
// gateways, such as NTLM. It returns "" for any other header.
func GatewayChallengeMessage(header http.Header) string {
	schemes := ChallengeSchemes(header)
	if len(schemes) == 0 || slices.ContainsFunc(schemes, func(scheme string) bool { return !foreignScheme.MatchString(scheme) }) {
		return ""
	}
	slices.Sort(schemes)
	return "a web filter or gateway asks for its own login by " + strings.Join(slices.Compact(schemes), " or ") +
		", so have it let these requests pass without one"
}
