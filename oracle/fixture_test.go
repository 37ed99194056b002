package oracle_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/pem"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const (
	user     = "INT_GL"
	password = "Canary-7Zq!" // leak tests search for this value
	ledgers  = "11.13.18.05/ledgersLOV?onlyData=true&limit=1"
	envelope = `{"items":[{"LedgerId":1}],"count":1,"hasMore":true,"limit":1,"offset":0,"links":[]}`
)

// patience is the time limit for anything that must succeed. It is long enough for a busy machine.
const patience = time.Minute

// A pod is a test server, with its endpoint and a record of its requests.
type pod struct {
	endpoint oracle.Endpoint
	sim      *oraclesim.Server // nil if the server is not the simulator
	mu       *sync.Mutex
	seen     *[]*http.Request
	accepted chan struct{} // receives a value for each TCP connection; nil if they are not counted
}

// logins counts the requests that reached the pod with a password.
func (p pod) logins() int {
	n := 0
	if p.sim != nil {
		for _, r := range p.sim.Pod().Requests() {
			if r.HadPassword {
				n++
			}
		}
		return n
	}

	for _, r := range p.requests() {
		if r.Header.Get("Authorization") != "" {
			n++
		}
	}
	return n
}

func (p pod) requests() []*http.Request {
	if p.mu == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return append([]*http.Request(nil), *p.seen...)
}

// startSim starts a simulated pod with one user, which runs until the test ends.
func startSim(t *testing.T, faults ...oraclesim.Fault) pod {
	t.Helper()
	sim, err := oraclesim.Start(oraclesim.Config{Users: []oraclesim.User{{Name: user, Password: password}}})
	must(t, err)
	t.Cleanup(sim.Close)
	for _, fault := range faults {
		must(t, sim.Pod().Inject(fault))
	}
	return pod{sim: sim, endpoint: endpointAt(sim.URL(), string(sim.CACertPEM()))}
}

// startServer serves handler over TLS, for responses that the simulator cannot give. adjust may change the server before it
// starts.
func startServer(t *testing.T, handler http.HandlerFunc, adjust ...func(*httptest.Server)) pod {
	t.Helper()
	p, recording := recordingPod(handler)
	server := httptest.NewUnstartedServer(recording)
	server.Config.ErrorLog = log.New(io.Discard, "", 0) // some tests break handshakes on purpose
	server.TLS = &tls.Config{MinVersion: tls.VersionTLS12}
	for _, change := range adjust {
		change(server)
	}

	server.StartTLS()
	t.Cleanup(server.Close)
	p.endpoint = endpointAt(server.URL, certificateOf(server))
	return p
}

// recordingPod returns a pod without an endpoint, and a handler that records each request in that pod before it calls handler.
func recordingPod(handler http.HandlerFunc) (pod, http.HandlerFunc) {
	p := pod{mu: new(sync.Mutex), seen: new([]*http.Request)}
	return p, func(w http.ResponseWriter, r *http.Request) {
		p.mu.Lock()
		*p.seen = append(*p.seen, r.Clone(context.WithoutCancel(r.Context())))
		p.mu.Unlock()
		handler(w, r)
	}
}

func certificateOf(server *httptest.Server) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
}

// endpointAt returns an endpoint that trusts caCert, allows the loopback hosts and retries once.
func endpointAt(url, caCert string) oracle.Endpoint {
	return oracle.Endpoint{
		ServerURL: url, CACert: caCert, AllowedHosts: []string{"localhost", "127.0.0.1"},
		Timeout: patience, MaxRequestRetries: 1,
	}
}

// newClient returns a client that is closed when the test ends.
func newClient(t *testing.T) *oracle.Client {
	t.Helper()
	client := oracle.NewClient()
	t.Cleanup(client.Close)
	return client
}

func login() oracle.Login { return oracle.Login{Username: user, Password: secret.New(password)} }

// ask sends one request with a password: a survey of one module with one candidate.
func ask(ctx context.Context, client *oracle.Client, endpoint oracle.Endpoint, login oracle.Login) oracle.Answer {
	plan := oracle.ModuleProbes{Module: oracle.GeneralLedger, Candidates: []string{ledgers}}
	return client.Survey(ctx, endpoint, login, []oracle.ModuleProbes{plan}).Cause
}

// within returns a context that ends after d, like the contexts that the engine passes.
func within(t *testing.T, d time.Duration) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}

// withShortestTimeout is for tests in which a real connection must reach a certain point before a timeout. It calls try with a
// short timeout, and doubles it until try reports that the point was reached. That is fast on an idle machine and safe on a busy one.
func withShortestTimeout(t *testing.T, try func(timeout time.Duration) (reached bool)) {
	t.Helper()
	for timeout := 100 * time.Millisecond; !try(timeout); timeout *= 2 {
		if timeout > patience {
			t.Fatalf("the request did not get far enough within %v, so nothing was tested", timeout)
		}
	}
}

// body returns a handler that answers with the given status, media type and body.
func body(status int, contentType, text string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		if contentType != "" {
			w.Header().Set("Content-Type", contentType)
		} else {
			w.Header()["Content-Type"] = nil // otherwise net/http guesses one
		}
		w.WriteHeader(status)
		_, _ = io.Copy(w, bytes.NewReader([]byte(text)))
	}
}

// anything matches any detail. It is for details that depend on whether the client or the server acts first.
const anything = "*"

// wantAnswer compares two answers. The wanted Detail is a substring.
func wantAnswer(t *testing.T, got, want oracle.Answer) {
	t.Helper()
	words := want.Detail
	want.Detail = got.Detail
	if got != want {
		t.Errorf("answer = %+v, want %+v", got, want)
	}

	if words == "" && got.Detail != "" {
		t.Errorf("detail = %q, want none", got.Detail)
	}
	if words != anything && !strings.Contains(got.Detail, words) {
		t.Errorf("detail = %q, want %q in it", got.Detail, words)
	}
	if strings.Contains(got.Detail, password) {
		t.Errorf("detail %q holds the password", got.Detail)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// wantNumberInBody checks that got is the number under key in a decoded JSON object, and lies between 0 and limit.
func wantNumberInBody(t *testing.T, object map[string]any, key string, got, limit int) {
	t.Helper()
	if n, ok := object[key].(float64); !ok || n != float64(got) {
		t.Errorf("%s = %d, want %#v", key, got, object[key])
	}
	if got < 0 || got > limit {
		t.Errorf("%s = %d, want from 0 to %d", key, got, limit)
	}
}
