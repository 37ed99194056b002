// Package evidence decides what an exchange with a pod shows about the login that was sent with it.
//
// It reads status codes, SOAP fault codes and the structure of a body. It never reads the text of a fault, which quotes business data.
// The engine, package client and the proxy share its rules for a 403, a 502 and a 504.
package evidence

import (
	"context"
	"io"
	"net/http"
	"regexp"
	"strings"
)

// A Verdict is what an exchange shows about the login.
type Verdict int

// The verdicts.
const (
	Nothing  Verdict = iota // Oracle did not count a failed login, and did not prove the login either
	Accepted                // Oracle accepted the login, which resets its count of failed logins
	Refused                 // Oracle refused the login
	Unknown                 // Oracle may have counted a failed login
)

// String implements fmt.Stringer.
func (v Verdict) String() string { return [...]string{"nothing", "accepted", "refused", "unknown"}[v] }

// Limits on the bytes of a body that Judge reads. A collection's list and a fault's code come first, so the limits are generous.
const (
	jsonLimit = 1 << 20
	soapLimit = 64 << 10
)

// An Exchange is a request with a login, and its response.
type Exchange struct {
	Request *http.Request
	// Sent reports whether the request may have reached the pod.
	Sent bool
	// BodyLogin reports whether the login is a parameter of a SOAP operation. Oracle documents no fault for the refusal of such a login.
	BodyLogin bool
	// SkipProof saves reading a JSON body. Judge then returns Nothing instead of Accepted.
	SkipProof bool

	// Status is 0 if no response arrived.
	Status      int
	ContentType string
	// Body is the decompressed body. Judge reads only as much as it needs, and nothing of most responses.
	Body io.Reader
}

// Judge returns what an exchange shows about the login.
func Judge(x Exchange) Verdict {
	media := mediaType(x.ContentType)
	success := x.Status >= http.StatusOK && x.Status < http.StatusMultipleChoices

	// SOAP 1.1 sends a fault with 500, SOAP 1.2 with 400 or 500, and some gateways change the status.
	faultStatus := x.Status == http.StatusBadRequest || x.Status == http.StatusInternalServerError
	mayBeSOAP := isXML(media) || (faultStatus && !isJSON(media) && media != "text/html")
	mayBeJSON := media == "" || media == "text/plain" || isJSON(media)

	switch {
	case x.Status == 0 && x.Sent: // no response arrived
		return Unknown
	case x.Status == 0:
		return Nothing
	case x.Status == http.StatusUnauthorized:
		return Refused
	case x.Request.Method == http.MethodPost && mayBeSOAP:
		return judgeSOAP(readSOAP(x.ContentType, x.Body), x.BodyLogin, faultStatus)
	case x.BodyLogin && faultStatus:
		// Oracle documents no fault for the refusal of a login in the body, so this error may be one.
		return Unknown
	case x.SkipProof, !needsLogin(x.Request):
		return Nothing
	case success && mayBeJSON && isCollection(io.LimitReader(x.Body, jsonLimit)):
		return Accepted
	case x.Status == http.StatusForbidden && isJSON(media):
		// Fusion's own 403 denies a privilege to a user that has logged in.
		if body, err := io.ReadAll(io.LimitReader(x.Body, jsonLimit)); err == nil && IsFusionError(x.ContentType, body) {
			return Accepted
		}
	}

	return Nothing
}

// GatewayLostResponse reports whether the status is 502 or 504. A gateway sends these in place of the pod's response, which may have been
// a 401, so they count as no response.
func GatewayLostResponse(status int) bool {
	return status == http.StatusBadGateway || status == http.StatusGatewayTimeout
}

// publicPath matches the REST catalog and the descriptions of resources, which some pods serve without looking at the login.
var publicPath = regexp.MustCompile(`(?i)api/resources(/[^/]*)?/?$|/describe`)

// MayBePublic reports whether a pod may serve the decoded path without a login, so that a success proves none.
func MayBePublic(path string) bool { return publicPath.MatchString(path) }

// needsLogin reports whether the pod can serve a request only by checking its login. A cookie may belong to a session.
func needsLogin(request *http.Request) bool {
	return request.Header.Get("Cookie") == "" && !MayBePublic(request.URL.Path)
}

func mediaType(contentType string) string {
	media, _, _ := strings.Cut(contentType, ";")
	return strings.ToLower(strings.TrimSpace(media))
}

func isJSON(media string) bool {
	return media == "application/json" || strings.HasSuffix(media, "+json")
}

func isXML(media string) bool {
	return media == "text/xml" || media == "application/xml" || media == "application/soap+xml" || media == "multipart/related"
}

// A Sender is what the proxy knows about a request and package client does not. The proxy puts it in the request's context, and promises
// three things with it: its transport reports connections through package httptrace, it never repeats a request, and RoundTrip need not
// return as soon as the context ends.
type Sender struct {
	BodyLogin bool // see Exchange
	// Decompress returns the content of a body that has the Content-Encoding in header.
	Decompress func(header http.Header, body io.Reader) (io.Reader, error)
}

type senderKey struct{}

// WithSender returns a context that carries s.
func WithSender(ctx context.Context, s *Sender) context.Context {
	return context.WithValue(ctx, senderKey{}, s)
}

// SenderOf returns the Sender that ctx carries, or nil.
func SenderOf(ctx context.Context) *Sender {
	s, _ := ctx.Value(senderKey{}).(*Sender)
	return s
}
