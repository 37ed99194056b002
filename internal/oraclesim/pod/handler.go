package pod

import (
	"cmp"
	"net/http"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/oraclesim/domain"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim/fusion"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim/journal"
)

// api is what a handler serves.
type api interface {
	// Serve carries out a request that no fault concerns.
	Serve(w http.ResponseWriter, r *http.Request)
	// WithLogin authenticates, and goes on only when that succeeds.
	WithLogin(w http.ResponseWriter, r *http.Request, next func(w http.ResponseWriter, r *http.Request, caller string))
	// Dispatch carries out the request of an authenticated caller.
	Dispatch(w http.ResponseWriter, r *http.Request, caller string)
}

// handler is where requests enter the pod, or its identity domain. Each passes, in this order: the log, the faults,
// authentication, dispatch.
type handler struct {
	pod *Pod
	api api
	// domain is true for that of the identity domain.
	domain bool
	// closing is closed when the pod goes down: a request that a fault holds back is then let go.
	closing <-chan struct{}
}

func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	entry := h.pod.Arrive(h.logged(r))
	arrived := *entry // Answered writes to the entry
	seen := &statusWriter{ResponseWriter: w}
	defer func() { h.pod.Answered(entry, seen.status) }()
	// A pod tells its own time: a client that reads Date must see the clock that was moved.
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

// logged is what the log holds of a request.
func (h *handler) logged(r *http.Request) journal.Request {
	user, password, _ := r.BasicAuth()
	entry := journal.Request{
		Method: r.Method, Path: r.URL.Path, Query: r.URL.RawQuery, User: user, HadPassword: password != "", Domain: h.domain,
		Multipart: strings.HasPrefix(r.Header.Get("Content-Type"), "multipart/"),
	}
	if !h.domain {
		entry.User = cmp.Or(user, h.pod.UserOf(r))
		return entry
	}
	if id, _, ok := domain.ClientLogin(r); ok {
		entry.User = id
	}
	if r.URL.Path == domain.OAuthPath {
		entry.Query = ""
	}
	entry.Client = h.pod.ClientOf(r)
	return entry
}

// statusWriter remembers the status that was sent; 0 = none.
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
