package pod

import (
	"cmp"
	"net/http"
	"strings"

	"vault-plugin-secrets-oracle-financials/oraclesim/domain"
	"vault-plugin-secrets-oracle-financials/oraclesim/fusion"
	"vault-plugin-secrets-oracle-financials/oraclesim/journal"
)

// api is implemented by the APIs of the pod and of the identity domain.
type api interface {
	// Serve handles a request to which no injected fault applies.
	Serve(w http.ResponseWriter, r *http.Request)
	// WithLogin authenticates the request and calls next if that succeeds.
	WithLogin(w http.ResponseWriter, r *http.Request, next func(w http.ResponseWriter, r *http.Request, caller string))
	// Dispatch routes a request from an authenticated caller.
	Dispatch(w http.ResponseWriter, r *http.Request, caller string)
}

// A handler serves the pod or its identity domain. It logs each request, applies faults, authenticates and dispatches, in that order.
type handler struct {
	pod *Pod
	api api
	// domain reports whether the handler serves the identity domain.
	domain bool
	// closing is closed when the port goes down, to abort requests that a fault is delaying.
	closing <-chan struct{}
}

func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	entry := h.pod.Arrive(h.logEntry(r))
	arrived := *entry // copy the entry, because Answered modifies it
	seen := &statusWriter{ResponseWriter: w}
	defer func() { h.pod.Answered(entry, seen.status) }()
	// Use the pod's clock, so that clients see the effect of AdvanceClock.
	w.Header().Set("Date", h.pod.Now().Format(http.TimeFormat))
	r.Body = http.MaxBytesReader(seen, r.Body, fusion.BodyLimit(r))

	fault, found := h.pod.FaultOf(&arrived)
	switch {
	case !found:
		h.api.Serve(seen, r)
	case !fault.AfterLogin:
		h.pod.PlayFault(fault, seen, r, h.api.Serve, h.closing)
	default:
		h.api.WithLogin(seen, r, func(w http.ResponseWriter, r *http.Request, caller string) {
			h.pod.PlayFault(fault, w, r, func(w http.ResponseWriter, r *http.Request) { h.api.Dispatch(w, r, caller) }, h.closing)
		})
	}
}

func (h *handler) logEntry(r *http.Request) journal.Request {
	user, password, _ := r.BasicAuth()
	entry := journal.Request{
		Method:      r.Method,
		Path:        r.URL.Path,
		Query:       r.URL.RawQuery,
		User:        user,
		HadPassword: password != "",
		Domain:      h.domain,
		Multipart:   strings.HasPrefix(r.Header.Get("Content-Type"), "multipart/"),
	}
	if !h.domain {
		entry.User = cmp.Or(user, h.pod.Domain.UserOf(r))
		return entry
	}

	if id, _, ok := domain.ClientLogin(r); ok {
		entry.User = id
	}
	if r.URL.Path == domain.OAuthPath {
		entry.Query = ""
	}

	entry.Client = h.pod.Domain.ClientOf(r)
	return entry
}

// A statusWriter records the response status, which is zero until one is sent.
type statusWriter struct {
	http.ResponseWriter
	status int
}

func (s *statusWriter) WriteHeader(status int) {
	if s.status == 0 {
		s.status = status
	}
	s.ResponseWriter.WriteHeader(status)
}

func (s *statusWriter) Write(b []byte) (int, error) {
	if s.status == 0 {
		s.status = http.StatusOK
	}
	return s.ResponseWriter.Write(b)
}

// Unwrap lets http.ResponseController reach the connection.
func (s *statusWriter) Unwrap() http.ResponseWriter { return s.ResponseWriter }
