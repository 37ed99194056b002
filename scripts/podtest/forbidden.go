package main

import (
	"regexp"
	"strings"
)

var firewallMark = regexp.MustCompile(`WAF4SaaS|W4S-\d+`)

func (e *exchange) namesFirewall() bool { return firewallMark.Match(e.body) }

// isFusionError reports whether a 403 is Fusion's own JSON error. The engine takes no other 403 as proof of a login.
func (e *exchange) isFusionError() bool {
	body := e.object()
	if body == nil || e.namesFirewall() {
		return false
	}
	_, hasErrors := body["Errors"].([]any)
	return strings.HasPrefix(e.media(), "application/vnd.oracle.") || body["o:errorDetails"] != nil || hasErrors ||
		body["schemas"] != nil || body["title"] != nil && body["status"] == "403"
}
