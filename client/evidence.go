package client

import (
	"encoding/json"
	"io"
	"mime"
	"net/http"
	"regexp"
	"slices"
	"strings"
)

// probeAccept asks for Fusion's own media types, which no firewall or gateway uses.
const probeAccept = "application/json, application/vnd.oracle.adf.resourcecollection+json, application/vnd.oracle.adf.error+json"

// probeLimit is how many bytes of the response to a probe are read. It leaves room for one row of any resource.
const probeLimit = 1 << 20

// firewallMark matches the answer of Oracle's web application firewall, such as "W4S-402: Blocked by WAF4SaaS".
var firewallMark = regexp.MustCompile(`(?i)\bW4S-\d+|WAF4SaaS`)

// provesLogin reports whether the response to a probe shows that Fusion accepted the credential. A collection does, and so does Fusion's
// own 403, which means that the user only lacks a privilege. A firewall or a sign-on page answers without looking at the credential.
func provesLogin(response *http.Response) bool {
	body, err := io.ReadAll(io.LimitReader(response.Body, probeLimit))
	var fields map[string]json.RawMessage
	if err != nil || json.Unmarshal(body, &fields) != nil {
		return false
	}
	if response.StatusCode == http.StatusForbidden {
		return !firewallMark.Match(body) && isFusionError(mediaType(response), fields)
	}
	return isSuccess(response.StatusCode) && isList(fields["items"])
}

// isFusionError reports whether a 403 has one of Fusion's formats. Gateways answer in JSON too, so a title alone is not enough. Fusion
// writes the status as a string, which the problem format of RFC 9457 does not allow.
func isFusionError(media string, fields map[string]json.RawMessage) bool {
	if len(fields) == 0 || !strings.HasSuffix(media, "json") {
		return false
	}
	var schemas []string
	_ = json.Unmarshal(fields["schemas"], &schemas) // anything but a list of strings names no schema
	return strings.HasPrefix(media, "application/vnd.oracle.") || isList(fields["o:errorDetails"]) || isList(fields["Errors"]) ||
		slices.ContainsFunc(schemas, func(schema string) bool { return strings.Contains(schema, ":scim:") }) ||
		fields["title"] != nil && string(fields["status"]) == `"403"`
}

func isList(value json.RawMessage) bool { return len(value) > 0 && value[0] == '[' }

func mediaType(response *http.Response) string {
	media, _, _ := mime.ParseMediaType(response.Header.Get("Content-Type"))
	return media
}

// loginStatus returns the status of a response to an application's request, or 0 for a success with a web page. A maintenance or sign-on
// page says nothing about the credential.
func loginStatus(response *http.Response) int {
	if isSuccess(response.StatusCode) && mediaType(response) == "text/html" {
		return 0
	}
	return response.StatusCode
}
