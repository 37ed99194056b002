package receiver

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/netproxy"
	"vault-plugin-secrets-oracle-financials/internal/retry"
)

// RefusedError is the error for an HTTP response other than 2xx, or for a mail server's refusal of a step such as the login.
type RefusedError struct {
	// Permanent means that retries fail until an operator corrects the configuration.
	Permanent bool
	// RecipientsDeferred means that a mail server refused recipients with a temporary error. With greylisting, that error ends after some
	// minutes. But Postfix returns it forever to a client that may not relay, so only its duration distinguishes the two cases.
	RecipientsDeferred bool
	// RetryAfter is the delay that the receiver requested, or zero.
	RetryAfter time.Duration
	text       string
}

// Error describes the refusal and the next step.
func (r *RefusedError) Error() string { return r.text }

// PartialError reports that a message reached some of its recipients, and that the agent has given up on the rest. The caller must not send
// the message again.
type PartialError struct{ text string }

// Error names the recipients that did not get the message, and why.
func (e *PartialError) Error() string { return e.text }

// maxRetryAfter caps Retry-After, so that a receiver cannot delay notifications indefinitely.
const maxRetryAfter = time.Hour

// responseError returns nil for a 2xx status, and otherwise a *RefusedError that quotes the receiver's message and gives advice.
func responseError(status int, header http.Header, message, advice string, now time.Time) error {
	text := strconv.Itoa(status)
	if message != "" {
		text += ": " + message
	}

	switch {
	case status >= 200 && status < 300:
		return nil
	case status >= 300 && status < 400:
		return &RefusedError{
			Permanent: true,
			text:      fmt.Sprintf("it returned %s, but the agent does not follow redirects: configure the address to which it redirects", text),
		}
	case status == http.StatusProxyAuthRequired: // only proxies send this status
		return &RefusedError{Permanent: true, text: (&netproxy.RefusedError{Status: status}).Error()}
	case isTransient(status):
		return &RefusedError{RetryAfter: retryAfter(header, now), text: fmt.Sprintf("it returned %s: the agent tries again by itself", text)}
	}

	return &RefusedError{Permanent: true, text: fmt.Sprintf("it rejected the message (%s): %s", text, advice)}
}

// htmlPattern matches text that begins with a tag, or contains an html, head, title or body tag, as nearly every HTML page does.
var htmlPattern = regexp.MustCompile(`(?i)^\s*<|</?(html|head|title|body)\b`)

// isWebPage reports whether the start of a response's body is HTML. The content type does not tell, because Slack's "ok" is text/html.
func isWebPage(body []byte) bool {
	body = bytes.TrimPrefix(body, []byte("\ufeff"))
	return htmlPattern.Match(body) && !json.Valid(body)
}

// webPageError returns the error for an HTML page, such as that of a web filter, that arrived instead of the receiver's response.
func webPageError(status int, header http.Header, now time.Time) error {
	if status == http.StatusProxyAuthRequired {
		return responseError(status, header, "", "", now)
	}
	return &RefusedError{
		RetryAfter: retryAfter(header, now),
		text: fmt.Sprintf("a web page responded in its place (%d), and the agent tries again by itself: "+
			"check its address, and that the network proxy in HTTPS_PROXY or a web filter lets the request pass", status),
	}
}

// isTransient reports whether a retry of the same message may succeed.
func isTransient(status int) bool {
	switch status {
	case http.StatusRequestTimeout, http.StatusTooEarly, http.StatusTooManyRequests:
		return true
	}
	return status >= 500
}

func retryAfter(header http.Header, now time.Time) time.Duration {
	return min(retry.After(header, now), maxRetryAfter)
}
