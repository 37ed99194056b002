package oracle

import (
	"mime"
	"net/http"
	"regexp"
	"slices"
	"strings"
)

// firewallMark matches the block page of Oracle's web application firewall, such as "W4S-402: Blocked by WAF4SaaS".
var firewallMark = regexp.MustCompile(`(?i)\bW4S-\d{1,9}|WAF4SaaS`)

// classifyForbidden returns the outcome of a 403 and, for the firewall, its code as the message.
func classifyForbidden(header http.Header, body []byte) (Outcome, string) {
	switch mark := firewallMark.Find(body); {
	case mark != nil:
		return Firewall, "blocked by Oracle's firewall, " + string(mark)
	case looksLikeHTML(header, body):
		return UnexpectedContent, ""
	case isOracleError(header, body):
		return Forbidden, ""
	}
	return Blocked, ""
}

// isOracleError reports whether a 403 has one of the JSON formats that jsonDetail lists for ADF and SCIM. Gateways answer in JSON
// too, so a title alone is not enough. ADF writes the status as a string, which the problem format of RFC 9457 does not allow.
func isOracleError(header http.Header, body []byte) bool {
	failure := objectFrom(body)
	if !isJSON(header) || len(failure) == 0 {
		return false
	}
	media, _, _ := mime.ParseMediaType(header.Get("Content-Type"))
	_, adf := failure.list("o:errorDetails")
	_, fusionSCIM := failure.list("Errors")
	schemas, _ := member[[]string](failure, "schemas")
	scim := slices.ContainsFunc(schemas, func(schema string) bool { return strings.Contains(schema, ":scim:") })
	return adf || fusionSCIM || scim || strings.HasPrefix(media, "application/vnd.oracle.") ||
		failure.text("title") != "" && failure.text("status") == "403"
}

// deniedWithNewToken returns the answer to a request whose token an identity domain has just issued. The domain answers 401, not 403,
// if the client lacks an app role.
func deniedWithNewToken(answer Answer) Answer {
	if answer.Outcome == Refused {
		answer.Outcome = Forbidden
	}
	return answer
}
