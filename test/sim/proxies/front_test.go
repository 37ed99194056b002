package proxies_test

import (
	"bytes"
	"cmp"
	"fmt"
	"html"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"path"
	"strconv"
	"strings"
	"time"
)

const (
	// latency is the time of an ordinary answer.
	latency = 80 * time.Millisecond
	// keepAlive is the time after which TCP gives up a silent connection.
	keepAlive = 5 * time.Minute
)

// A visit is one request as the pod saw it.
type visit struct {
	name       string
	from       *replica // nil for the engine
	call       *call    // nil unless a program sent it
	login      bool     // it carries the integration's password or token
	user       string   // whose password it carries
	password   string
	fault      fault
	began, end time.Time // end is zero while the request lasts
	counted    bool      // the pod has looked at the login
	refused    bool      // the pod refused the login
	wrong      bool      // the password was not the valid one when the pod looked at it
	reported   bool      // its replica has reported failed logins to the engine since it began
	outcome    outcome
}

// An outcome is what the sender of a login can know about it.
type outcome string

const (
	proved     outcome = "proved"     // a whole collection arrived
	refused    outcome = "refused"    // a 401 or FailedAuthentication arrived
	unanswered outcome = "unanswered" // no answer arrived
	unclear    outcome = "unclear"    // a fault arrived that may be about the login
	nothing    outcome = "answered"   // another answer arrived
)

// front returns the pod as a replica or the engine reaches it. It delays, drops and rewords the simulator's answers.
func (w *world) front(from *replica) http.HandlerFunc {
	return func(out http.ResponseWriter, r *http.Request) {
		if name, _, _ := r.BasicAuth(); name == admin { // test/sim/crashes covers faults of the directory
			w.simulator.ServeHTTP(out, r)
			return
		}
		v := w.arrive(from, r)
		result, status := unanswered, 0
		defer func() { w.leave(v, result, status) }()
		answer := w.answer(v, r)
		time.Sleep(latency)

		switch v.fault.kind {
		case dropBefore, dropAfter:
			panic(http.ErrAbortHandler)
		case silentBefore, silentAfter:
			delay(r, keepAlive)
			panic(http.ErrAbortHandler)
		case lateAnswer, business:
			delay(r, v.fault.delay)
		case badGateway:
			out.WriteHeader(http.StatusBadGateway)
			return
		case gatewayTimeout:
			out.WriteHeader(http.StatusGatewayTimeout)
			return
		default:
		}

		result, status = deliver(v, out, r, answer), answer.Code
	}
}

// arrive records a request and decides how the pod treats it.
func (w *world) arrive(from *replica, r *http.Request) *visit {
	w.mu.Lock()
	defer w.mu.Unlock()
	v := &visit{from: from, login: r.Header.Get("Authorization") != "", began: time.Now()}
	v.user, v.password, _ = r.BasicAuth()
	v.name = fmt.Sprintf("%s of %s", path.Base(r.URL.Path), from)

	if id, err := strconv.Atoi(r.Header.Get(callHeader)); err == nil {
		v.name, v.call, v.fault = fmt.Sprint("request ", id), w.calls[id], w.calls[id].fault
	} else if !v.login {
		v.name += " without a login"
	}

	switch d := &w.disturbance; {
	case d.action == disturbAll:
		v.fault = d.fault
	case v.call == nil && d.count > 0 && (v.login || d.action == disturbOwn):
		v.fault = d.fault
		d.count--
	}

	w.visits = append(w.visits, v)
	return v
}

func (w *world) leave(v *visit, result outcome, status int) {
	w.locked(func() { v.end, v.outcome = time.Now(), result })
	w.note("    pod: %s is %s after %s, status %d  %s", v.name, result, time.Since(v.began), status, v.fault.kind)
}

// delay waits for d, or until the sender closes the connection.
func delay(r *http.Request, d time.Duration) {
	began := time.Now()
	_, _ = io.Copy(io.Discard, r.Body) // net/http notices a closed connection only after the body
	sleep(r.Context(), d-time.Since(began))
}

// answer returns the pod's answer. The simulator counts the login, unless a fault keeps the request from it.
func (w *world) answer(v *visit, r *http.Request) *httptest.ResponseRecorder {
	switch v.fault.kind {
	case firewall:
		return page(http.StatusForbidden, "text/plain", "W4S-101: Blocked by WAF4SaaS")
	case webPage:
		return page(http.StatusOK, "text/html", "<html><body>Sign in</body></html>")
	case jsonPage:
		return page(http.StatusOK, "application/json", `{"status":"up"}`)
	case unavailable, dropBefore, silentBefore:
		return page(http.StatusServiceUnavailable, "text/html", "<html><body>Maintenance</body></html>")
	case lateLogin:
		time.Sleep(v.fault.delay)
	default:
	}

	sent := request{kind: restGet}
	if v.call != nil {
		sent = v.call.request
	}

	inner := r.Clone(r.Context())
	if w.readsFirst {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			panic(http.ErrAbortHandler)
		}
		inner.Body = io.NopCloser(bytes.NewReader(body))
	}

	byPassword := v.user != ""
	wrong := byPassword && !w.pod.HasPassword(v.user, v.password)

	switch {
	case sent.kind == closedPath && w.closedPathCount && byPassword:
		inner.SetBasicAuth(v.user, "not accepted here")
	case sent.kind == closedPath, sent.kind.isReport() && w.bodyLoginOnly && byPassword:
		inner.Header.Del("Authorization")
	}

	answer := httptest.NewRecorder()
	w.simulator.ServeHTTP(answer, inner)
	isRefused := v.login && (answer.Code == http.StatusUnauthorized || answer.Code == http.StatusInternalServerError)
	w.locked(func() { v.counted, v.refused, v.wrong = true, isRefused, wrong })
	if isRefused && byPassword {
		w.note("    pod: refuses %s, and counts %d failed logins in a row", v.name, w.pod.FailedInARow(v.user))
		w.judgeLock(v)
	}

	if answer.Code == http.StatusUnauthorized && w.refusalHasBody {
		answer.Body.WriteString("<html><body>401 Unauthorized</body></html>")
	}
	if answer.Code == http.StatusUnauthorized && sent.kind.isSOAP() && w.soapFaults {
		return soapFault(sent.kind, "FailedAuthentication", "The security token cannot be authenticated.")
	}
	if isRefused {
		return answer
	}

	if _, err := io.Copy(io.Discard, inner.Body); err != nil {
		panic(http.ErrAbortHandler)
	}

	switch {
	case v.fault.kind == business && sent.kind.isSOAP():
		return soapFault(sent.kind, "", v.fault.text)
	case v.fault.kind == business:
		return page(http.StatusBadRequest, "text/plain", v.fault.text)
	case sent.kind == restPost: // the simulator's resources are read-only
		return page(http.StatusCreated, "application/json", `{"InvoiceId":1}`)
	case sent.kind == restGet && sent.large:
		answer.Body.WriteString(strings.Repeat(" ", largeBody))
	}
	return answer
}

// deliver sends an answer, and returns what the sender learned from it.
func deliver(v *visit, out http.ResponseWriter, r *http.Request, answer *httptest.ResponseRecorder) outcome {
	body, controller := answer.Body.Bytes(), http.NewResponseController(out)
	_ = controller.EnableFullDuplex() // otherwise net/http reads the request's body before an early answer
	maps.Copy(out.Header(), answer.Header())
	out.Header().Set("Content-Length", strconv.Itoa(len(body)))
	if r.ContentLength != 0 && (v.refused || !v.counted) {
		out.Header().Set("Connection", "close")
	}

	out.WriteHeader(answer.Code)
	if controller.Flush() != nil {
		return unanswered
	}

	switch {
	case v.fault.kind == lateBody && len(body) > 0:
		delay(r, v.fault.delay)
	case v.fault.kind == cutBody:
		body = body[:len(body)/2]
	}

	_, err := out.Write(body)
	whole := cmp.Or(err, controller.Flush()) == nil && v.fault.kind != cutBody
	switch {
	case v.login && answer.Code == http.StatusUnauthorized, whole && bytes.Contains(body, []byte("wsse:FailedAuthentication")):
		return refused
	case v.call != nil && v.call.kind.isSOAP() && answer.Code >= http.StatusBadRequest && (v.call.kind.isReport() || !whole),
		v.call != nil && v.call.kind.isReport() && !whole: // what is missing could be a fault
		return unclear
	case whole && bytes.Contains(body, []byte(`"items"`)):
		return proved
	}
	return nothing
}

func page(status int, contentType, body string) *httptest.ResponseRecorder {
	answer := httptest.NewRecorder()
	answer.Header().Set("Content-Type", contentType)
	answer.Code, answer.Body = status, bytes.NewBufferString(body)
	return answer
}

// soapFault returns a fault with a code of WS-Security, or a business fault if the code is empty.
func soapFault(k kind, code, text string) *httptest.ResponseRecorder {
	const open = `<s:Fault xmlns:wsse="http://docs.oasis-open.org/wss/2004/01/oasis-200401-wss-wssecurity-secext-1.0.xsd">`
	status, code11, code12 := http.StatusInternalServerError, "s:Server", "<s:Value>s:Receiver</s:Value>"
	if code != "" {
		code11 = "wsse:" + code
		code12 = "<s:Value>s:Sender</s:Value><s:Subcode><s:Value>wsse:" + code + "</s:Value></s:Subcode>"
	}

	content := "<faultcode>" + code11 + "</faultcode><faultstring>" + html.EscapeString(text) + "</faultstring>"
	if k.isSOAP12() {
		content = "<s:Code>" + code12 + `</s:Code><s:Reason><s:Text xml:lang="en">` + html.EscapeString(text) + "</s:Text></s:Reason>"
		if code != "" {
			status = http.StatusBadRequest // SOAP 1.2 requires this status for a fault of the sender
		}
	}

	contentType, body := envelope(k, "", open+content+"</s:Fault>")
	return page(status, contentType, body)
}

func envelope(k kind, header, body string) (contentType, text string) {
	contentType, namespace := "text/xml", "http://schemas.xmlsoap.org/soap/envelope/"
	if k.isSOAP12() {
		contentType, namespace = "application/soap+xml", "http://www.w3.org/2003/05/soap-envelope"
	}
	const format = `<s:Envelope xmlns:s="%s"><s:Header>%s</s:Header><s:Body>%s</s:Body></s:Envelope>`
	return contentType, fmt.Sprintf(format, namespace, header, body)
}
