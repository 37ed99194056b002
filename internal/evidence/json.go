package evidence

import (
	"encoding/json"
	"io"
	"regexp"
	"slices"
	"strings"
)

// firewallMark matches the block page of Oracle's web application firewall, such as "W4S-402: Blocked by WAF4SaaS".
var firewallMark = regexp.MustCompile(`(?i)\bW4S-\d{1,9}|WAF4SaaS`)

// FirewallMark returns the code by which Oracle's firewall names itself in a body, or "" if there is none.
func FirewallMark(body []byte) string { return string(firewallMark.Find(body)) }

// IsFusionError reports whether the body of a 403 is Fusion's own, in one of the JSON formats of ADF and SCIM. Fusion sends it only to a
// user who has logged in. Gateways answer in JSON too, so a title alone is not enough. ADF writes the status as a string, which the
// problem format of RFC 9457 does not allow.
func IsFusionError(contentType string, body []byte) bool {
	media := mediaType(contentType)
	var members map[string]json.RawMessage // a struct would also match names in another case
	if !isJSON(media) || json.Unmarshal(body, &members) != nil || len(members) == 0 || FirewallMark(body) != "" {
		return false
	}

	var (
		schemas       []string
		title, status string
	)

	// A member of another type is left empty.
	_ = json.Unmarshal(members["schemas"], &schemas)
	_ = json.Unmarshal(members["title"], &title)
	_ = json.Unmarshal(members["status"], &status)
	return strings.HasPrefix(media, "application/vnd.oracle.") || isList(members["o:errorDetails"]) || isList(members["Errors"]) ||
		slices.ContainsFunc(schemas, func(schema string) bool { return strings.Contains(schema, ":scim:") }) || (title != "" && status == "403")
}

func isList(value json.RawMessage) bool { return len(value) > 0 && value[0] == '[' }

// isCollection reports whether body is a JSON object with a list named items. It stops reading where that list begins.
func isCollection(body io.Reader) bool {
	decoder := json.NewDecoder(body)
	if token, _ := decoder.Token(); token != json.Delim('{') {
		return false
	}

	for decoder.More() {
		if name, _ := decoder.Token(); name == "items" {
			token, _ := decoder.Token()
			return token == json.Delim('[')
		}
		if decoder.Decode(new(json.RawMessage)) != nil {
			return false
		}
	}

	return false
}
