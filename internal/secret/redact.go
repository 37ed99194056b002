package secret

import (
	"encoding/base64"
	"encoding/json"
	"regexp"
	"strings"
)

// This file removes secrets from the error of a server or gateway that repeats the request.

var basicHeader = regexp.MustCompile(`(?i)\b(Basic +)([a-z0-9+/]+)=*`)

// RedactLogins returns text without the logins of headers for Basic authentication. Package http makes those from the address of a server
// or a network proxy, so the caller need not know them.
func RedactLogins(text string) string {
	return basicHeader.ReplaceAllStringFunc(text, func(header string) string {
		parts := basicHeader.FindStringSubmatch(header)
		if login, _ := base64.RawStdEncoding.DecodeString(parts[2]); !strings.Contains(string(login), ":") {
			return header // ordinary words, such as "Basic realm"
		}
		return parts[1] + redacted
	})
}

// RedactJSON returns text without the secret as a JSON string, in which characters such as & are escaped.
func (v Value) RedactJSON(text string) string {
	if v.IsZero() {
		return text
	}
	quoted, _ := json.Marshal(v.Reveal()) // a string can always be encoded
	return strings.ReplaceAll(text, string(quoted), `"`+redacted+`"`)
}
