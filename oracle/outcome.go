package oracle

import (
	"bytes"
	"mime"
	"net/http"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/evidence"
)

// An Outcome is one of a fixed set of request results. Callers branch on it, never on message text.
type Outcome string

// The outcomes of a request.
const (
	// OK means success: a module's query returned a row, a lookup found the user, a token was issued, or a change was accepted.
	OK Outcome = "rows"
	// NoRows is 200 with an empty collection. For a module's query, the login worked, but the user may lack access to the data (a
	// data-security policy; see the Access Governance integration reference). For a lookup, the user does not exist.
	NoRows Outcome = "no_rows"
	// Refused is 401, or OAuth's 400 with invalid_client. Basic authentication does not distinguish a wrong or expired password
	// from a locked, disabled or unknown user.
	Refused Outcome = "refused"
	// Forbidden is Oracle's own JSON 403: the login worked, but the user lacks a privilege. An identity domain's client that lacks an
	// app role, a grant or a scope gets this outcome too, whatever the HTTP status.
	Forbidden Outcome = "forbidden"
	// Blocked is a 403 that is neither Oracle's JSON nor HTML. A privilege may be missing, or something in front of the pod may have
	// answered without looking at the password, so it says nothing about the login.
	Blocked Outcome = "blocked"
	// Firewall is a 403 from Oracle's web application firewall. It says nothing about the login.
	Firewall Outcome = "firewall"
	// NotFound is 404: this pod does not have the resource; it says nothing about the login.
	NotFound Outcome = "not_found"
	// Throttled is 429.
	Throttled Outcome = "throttled"
	// Unavailable is any 5xx.
	Unavailable Outcome = "unavailable"
	// UnexpectedContent is a response that Oracle's REST layer would not send, such as HTML, a redirect, JSON without the collection
	// envelope, the wrong user or a truncated body. If Delivery is NotSent, the request itself was invalid, for example because the
	// user name contains a quote.
	UnexpectedContent Outcome = "unexpected_content"
	// NoConnection means that the DNS lookup failed, or the connection was refused or broke.
	NoConnection Outcome = "no_connection"
	// TLSFailure means that the server's certificate or protocol was not acceptable, so nothing was sent.
	TLSFailure Outcome = "tls_failure"
	// Timeout means that no complete response arrived in time.
	Timeout Outcome = "timeout"
	// HostNotAllowed means that allowed_hosts does not permit the host, so nothing was sent.
	HostNotAllowed Outcome = "host_not_allowed"
)

// ProvesLogin reports whether Oracle authenticated the request. Only data or Oracle's own JSON 403 shows that.
func (o Outcome) ProvesLogin() bool { return o == OK || o == NoRows || o == Forbidden }

// MayLackPrivilege reports whether a missing privilege is a possible cause of the outcome.
func (o Outcome) MayLackPrivilege() bool { return o == Forbidden || o == Blocked }

// Delivery records whether a request reached Oracle. The lockout guard needs it to count logins.
type Delivery string

// The values of a Delivery.
const (
	// NotSent means that nothing was sent, for example because DNS, TCP or TLS failed.
	NotSent Delivery = "not_sent"
	// Unanswered means that the request may have reached Oracle, but no HTTP status came back from it. A gateway may have sent one.
	Unanswered Delivery = "unanswered"
	// Answered means that an HTTP status came back.
	Answered Delivery = "answered"
)

// Answer is one request's result.
type Answer struct {
	Outcome    Outcome
	Delivery   Delivery
	HTTPStatus int // 0 if there was no response
	// Detail is a message from Oracle or the network, truncated and redacted. For a 401 with the outcome Refused, and a 403 with Forbidden
	// or Blocked, it holds only the server's own explanation, if any, so callers can quote it as the server's words.
	Detail string
	// RetryAfter is the Retry-After delay of a failed UserToken request or of an identity domain's lookup, or 0.
	RetryAfter time.Duration `json:"-"`
}

// classify returns the outcome of a response and an optional message. Statuses such as 401 or 5xx determine the outcome alone. For other
// statuses, classify calls parse if the body is complete JSON. If the body is truncated (whole is false), parse may be nil.
func classify(
	status int, header http.Header, body []byte, whole bool, parse func(int, []byte) (Outcome, string),
) (Outcome, string) {
	switch {
	case status == http.StatusUnauthorized:
		return Refused, ""
	case status == http.StatusForbidden:
		return classifyForbidden(header, body)
	case status == http.StatusNotFound:
		return NotFound, ""
	case status == http.StatusTooManyRequests:
		return Throttled, ""
	case status >= http.StatusInternalServerError:
		return Unavailable, ""
	case whole && isJSON(header):
		return parse(status, body)
	}

	return UnexpectedContent, ""
}

// parseCollection classifies the response to a query for rows. It requires the array "items", which every Oracle collection has (Navigate
// a Collection, REST guide). A 200 without it may come from a sign-on page, a network proxy or another product.
func parseCollection(status int, body []byte) (Outcome, string) {
	items, isList := objectFrom(body).list("items")
	switch {
	case status != http.StatusOK || !isList:
		return UnexpectedContent, ""
	case len(items) == 0:
		return NoRows, ""
	}
	return OK, ""
}

func isJSON(header http.Header) bool {
	media, _, err := mime.ParseMediaType(header.Get("Content-Type"))
	return err == nil && (media == "application/json" || strings.HasSuffix(media, "+json"))
}

func looksLikeHTML(header http.Header, body []byte) bool {
	media, _, _ := mime.ParseMediaType(header.Get("Content-Type"))
	text := bytes.TrimSpace(bytes.TrimPrefix(body, []byte("\ufeff")))
	return media == "text/html" || media == "application/xhtml+xml" || bytes.HasPrefix(text, []byte("<"))
}

// withoutGatewayResponse returns the answer as unanswered if a gateway has sent it in place of the pod's response.
func (a Answer) withoutGatewayResponse() Answer {
	if evidence.GatewayLostResponse(a.HTTPStatus) {
		a.Delivery = Unanswered
	}
	return a
}

// Throttled reports whether the answer is a 429.
func (a Answer) Throttled() bool { return a.Outcome == Throttled }
