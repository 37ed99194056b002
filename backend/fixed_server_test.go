package backend_test

import (
	"encoding/pem"
	"io"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
)

// A fixedServer gives one response to every request. It stands for a pod that responds in a way that the simulator does not know.
type fixedServer struct {
	*httptest.Server

	mu     sync.Mutex
	status int
	body   string
}

func startFixedServer(t *testing.T, status int, body string) *fixedServer {
	t.Helper()
	s := &fixedServer{status: status, body: body}
	s.Server = httptest.NewTLSServer(s)
	t.Cleanup(s.Close)
	return s
}

// respond sets the response to later requests.
func (s *fixedServer) respond(status int, body string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.status = status
	s.body = body
}

func (s *fixedServer) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(s.status)
	_, _ = io.WriteString(w, s.body)
}

// fields returns the fields with which an integration reaches s.
func (s *fixedServer) fields() map[string]any {
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw})
	return map[string]any{"server_url": s.URL, "ca_cert": string(certificate)}
}
