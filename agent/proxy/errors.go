package proxy

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"strconv"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/proxy/message"
	"vault-plugin-secrets-oracle-financials/client"
)

// A statusError is an error with its own HTTP status. Any other error is answered with 502 and counts as Failed.
type statusError struct {
	status int
	result Result
	text   string
}

func (e *statusError) Error() string { return e.text }

func invalid(status int, format string, values ...any) error {
	return &statusError{status, Invalid, fmt.Sprintf(format, values...)}
}

const reportService = "/xmlpserver/services/ExternalReportWSSService"

var (
	errRefused = &statusError{http.StatusBadGateway, Refused, "oracle rejected the integration's credential and did not process the request: " +
		"send the request again later, and check the integration's status in Vault"}
	errCredentialWithheld = &statusError{http.StatusBadGateway, Refused, "the integration's credential was rejected or replaced, and the proxy " +
		"does not send it, because failed logins lock the account. Follow the integration's status in Vault, or force a check if checks are paused"}
	errNotRepeated = &statusError{http.StatusBadGateway, Refused, fmt.Sprintf("oracle rejected the integration's credential and did not "+
		"process the request, and the proxy cannot repeat a body above %d MiB: send the request again", repeatLimit>>20)}
	errNoHeaderMemory = &statusError{http.StatusServiceUnavailable, Failed, "the proxy has no memory left for headers of this size, " +
		"and Oracle did not process the request: try again later"}

	errHeaderTooLarge = invalid(http.StatusRequestHeaderFieldsTooLarge,
		"its URL and headers are longer than %d KiB: shorten the query, or send fewer cookies", maxHeader>>10)

	errStalled       = invalid(http.StatusRequestTimeout, "the upload sent nothing for %s: send the request again", stallLimit)
	errCutOff        = invalid(http.StatusBadRequest, "the upload ended before the body was complete: send the request again")
	errDamaged       = invalid(http.StatusBadRequest, "the compressed body is damaged or cut off: send the whole message")
	errUnknownCoding = invalid(http.StatusUnsupportedMediaType,
		"a body with this Content-Encoding cannot be inspected for a login: use none, gzip, deflate, br or zstd")
	errTooLarge = invalid(http.StatusRequestEntityTooLarge, "the message may have a login beyond its first %d MiB: "+
		"send files as MTOM attachments after the envelope, or use %s", largeBuffer>>20, reportService)
	errNeedsPassword = invalid(http.StatusBadRequest, "this operation logs in by password, but the integration uses tokens: use %s instead", reportService)

	errPasswordInResponse  = errors.New("oracle's fault contains the integration's password: check the types of the login parameters")
	errProtocolSwitched    = errors.New("the server switched protocols, although the proxy forwards no Upgrade: check the gateway in front of Oracle")
	errDescriptionTimeout  = errors.New("oracle did not send the service description within a minute: try again later, or use a local copy")
	errDescriptionTooLarge = fmt.Errorf("the service description or feed is larger than %d MiB: use a local copy, or ask for smaller pages", largeBuffer>>20)
)

func (p *Proxy) proxyLoginRequiredError() error {
	return &statusError{http.StatusUnauthorized, Denied, "it requires the user name and password that connector/" + p.options.Config.Integration +
		" shows in Vault: send them as Basic authentication, or as plain text in the SOAP message"}
}

// classify returns the response for err and its Retry-After delay, which is 0 if there is none.
func classify(err error) (answer *statusError, retryAfter time.Duration) {
	var held *client.PathHeldError
	switch {
	case errors.As(err, &answer) && answer.status == http.StatusServiceUnavailable:
		return answer, 5 * time.Second
	case answer != nil:
		return answer, 0
	case errors.As(err, &held):
		return &statusError{http.StatusBadGateway, Refused, held.Error()}, time.Until(held.Until)
	case errors.Is(err, client.ErrRefused):
		return errCredentialWithheld, 0
	}

	return &statusError{http.StatusBadGateway, Failed, err.Error()}, 0
}

// fail answers the request with err, in one sentence. A SOAP client gets it as a SOAP fault.
func (x *exchange) fail(w http.ResponseWriter, err error) {
	p := x.proxy
	r := x.request
	if errors.Is(err, context.Canceled) {
		// Abort, because a plain return would send a 200. A program that only half-closed its connection would read the 200 as success.
		p.log.Info("application disconnected before the response", "method", r.Method, "path", r.URL.EscapedPath())
		panic(http.ErrAbortHandler)
	}

	// Requests in a session are forwarded without the credential, so they would keep working after Vault has withdrawn access.
	if client.IsWithdrawn(err) {
		p.sessions.clear()
	}

	answer, retryAfter := classify(err)
	p.count(answer.result)
	if answer.result == Denied {
		w.Header().Set("WWW-Authenticate", fmt.Sprintf(`Basic realm="proxy of %s"`, p.options.Config.Integration))
	} else {
		p.log.Warn("request not forwarded to Oracle", "method", r.Method, "path", r.URL.EscapedPath(), "error", answer)
	}

	if answer.status == http.StatusMethodNotAllowed {
		w.Header().Set("Allow", allowedMethods)
	}
	if answer.status == http.StatusUnsupportedMediaType {
		w.Header().Set("Accept-Encoding", "gzip, deflate, br, zstd") // RFC 9110, section 12.5.3
	}
	if retryAfter > 0 {
		w.Header().Set("Retry-After", strconv.Itoa(int(math.Ceil(retryAfter.Seconds()))))
	}

	sentence := fmt.Sprintf("The proxy of %s could not forward this request: %v.", p.options.Config.Integration, answer)
	contentType := "text/plain; charset=utf-8"
	text := sentence + "\n"
	if x.body.soap != nil || x.normalizedPath.DeclaresSOAP(r.Header) {
		contentType, text = message.Fault(r.Header.Get("Content-Type"), sentence, answer.status < http.StatusInternalServerError)
	}

	w.Header().Set("Content-Type", contentType)
	w.Header().Set("Content-Length", strconv.Itoa(len(text)))
	w.Header().Set("X-Content-Type-Options", "nosniff")
	if !x.body.upload.complete() {
		w.Header().Set("Connection", "close") // otherwise net/http waits for the rest of the body before it responds
	}

	w.WriteHeader(answer.status)

	// Some programs read the answer only after they have sent everything.
	awaitUpload := x.body.upload.drainInBackground(nil)
	defer awaitUpload()
	fmt.Fprint(w, text)
}
