package fault

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/wire"
)

const ssoHTML = "<!DOCTYPE html><html><head><title>Sign In</title></head><body>" +
	"<form action=\"/oam/server/auth_cred_submit\" method=\"post\">Sign in with your company credentials</form>" +
	"</body></html>\n"

// PlayFault applies f to a request. Slow, LostReply and Late faults still handle the request, by calling next. Closing the channel
// aborts the delay of a Slow fault.
func (i *Injector) PlayFault(f Fault, w http.ResponseWriter, r *http.Request, next http.HandlerFunc, closing <-chan struct{}) {
	switch f.Kind {
	case Status:
		f.answerStatus(w)
	case SSOPage:
		wire.WriteBody(w, http.StatusOK, wire.TypeHTML, ssoHTML)
	case MaintenancePage:
		wire.WriteBody(w, http.StatusOK, wire.TypeHTML, wire.MaintenancePage)
	case Redirect:
		w.Header().Set("Location", f.Location)
		w.WriteHeader(cmp.Or(f.Status, http.StatusFound))
	case Truncated:
		// net/http closes the connection of a handler that wrote fewer bytes than its Content-Length.
		w.Header().Set("Content-Length", "4096")
		w.Header().Set("Content-Type", wire.TypeCollection)
		_, _ = io.WriteString(w, `{"items":[{"LedgerId":3000000000`)
	case Huge:
		streamHuge(w, f.MiB)
	case Slow:
		bufferBody(r)
		if !waitFor(closing, f.Delay) {
			reset(w)
			return
		}
		next(w, r)
	case Hang:
		drain(r)
		<-r.Context().Done()
		reset(w) // otherwise net/http would send 200 on a half-closed connection
	case Reset:
		drain(r)
		reset(w)
	case LostReply:
		next(&discardWriter{header: make(http.Header)}, r)
		reset(w)
	case Late:
		bufferBody(r)
		late := r.WithContext(context.WithoutCancel(r.Context()))
		i.holdLate(func() { next(&discardWriter{header: make(http.Header)}, late) })
		reset(w)
	case Drop: // handled by the listener
	}
}

func (f Fault) answerStatus(w http.ResponseWriter) {
	if f.RetryAfter != "" {
		w.Header().Set("Retry-After", f.RetryAfter)
	}
	if f.Status == http.StatusUnauthorized && !f.Domain {
		w.Header().Set("WWW-Authenticate", wire.Challenge)
	}
	wire.WriteForm(w, f.Body, f.Status, http.StatusText(f.Status))
}

// waitFor waits for d. It returns false if the pod closes first.
func waitFor(closing <-chan struct{}, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-closing:
		return false
	}
}

// drain discards the request body. Until the body is read, net/http does not notice that the client has disconnected.
func drain(r *http.Request) { _, _ = io.Copy(io.Discard, io.LimitReader(r.Body, wire.MaxRequestBody)) }

// bufferBody reads the body into memory, so that the request can be handled after the client has gone.
func bufferBody(r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		body = nil // treat a truncated body as empty
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
}

// reset ends the connection with a TCP reset in place of an answer.
func reset(w http.ResponseWriter) {
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return // the connection is already closed
	}

	raw := conn
	if secure, ok := conn.(*tls.Conn); ok {
		raw = secure.NetConn() // closing the TLS layer would send close_notify first
	}
	if tcp, ok := raw.(*net.TCPConn); ok {
		_ = tcp.SetLinger(0) // close discards unsent data and sends RST
	}
	_ = raw.Close()
}

// streamHuge writes a valid JSON collection with a single row of the given size in MiB.
func streamHuge(w http.ResponseWriter, mib int) {
	w.Header().Set("Content-Type", wire.TypeCollection)
	w.WriteHeader(http.StatusOK)
	out := bufio.NewWriterSize(w, 64<<10)
	chunk := strings.Repeat("x", 1<<20)
	_, _ = out.WriteString(`{"items":[{"Description":"`)

	for range mib {
		if _, err := out.WriteString(chunk); err != nil {
			return // the client has disconnected
		}
	}

	_, _ = fmt.Fprintf(out, `"}],"count":1,"hasMore":false,"limit":%d,"offset":0,"links":[]}`, wire.DefaultPage)
	_ = out.Flush()
}

type discardWriter struct{ header http.Header }

func (d *discardWriter) Header() http.Header         { return d.header }
func (d *discardWriter) Write(b []byte) (int, error) { return len(b), nil }
func (d *discardWriter) WriteHeader(int)             {}
