package oracle_test

import (
	"bufio"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"math/big"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Each case ends without an HTTP response. A request with the password is never retried if it may have arrived. One that cannot
// have arrived is retried, unless TLS failed.
func TestConnectionFailures(t *testing.T) {
	t.Parallel()
	fault := func(f oraclesim.Fault) source { return simulated(f) }
	notSent := func(outcome oracle.Outcome, words string) oracle.Answer {
		return oracle.Answer{Outcome: outcome, Delivery: oracle.NotSent, Detail: words}
	}
	unanswered := func(outcome oracle.Outcome, words string) oracle.Answer {
		return oracle.Answer{Outcome: outcome, Delivery: oracle.Unanswered, Detail: words}
	}

	const again = 2 // the first attempt and one retry
	tests := map[string]struct {
		pod     source
		want    oracle.Answer // Detail is a substring
		logins  int
		dialled int // expected connections, if the pod counts them
	}{
		"a reset after the request": {
			pod: fault(oraclesim.Fault{Kind: "reset"}), want: unanswered(oracle.NoConnection, "reset"), logins: 1,
		},
		"a reply that got lost": {
			pod: fault(oraclesim.Fault{Kind: "lost_reply"}), want: unanswered(oracle.NoConnection, "reset"), logins: 1,
		},
		"a connection closed without a word": {
			pod: serving(hijacked("")), want: unanswered(oracle.NoConnection, "EOF"), logins: 1,
		},
		"a reply that is not HTTP": {
			pod: serving(hijacked("220 mail.example.com ESMTP\r\n")), want: unanswered(oracle.NoConnection, "malformed HTTP"), logins: 1,
		},
		"a header without an end": {
			pod: serving(hijacked("HTTP/1.1 200 OK\r\nX: " + strings.Repeat("x", 1<<17))), want: unanswered(oracle.NoConnection, "header"), logins: 1,
		},
		"a reply in the middle of its header": {
			pod: serving(hijacked("HTTP/1.1 401 Unauthorized\r\nContent-Length: 0\r\n")), want: unanswered(oracle.NoConnection, "EOF"), logins: 1,
		},
		"a client certificate asked for": {
			// In TLS 1.3 the client learns this after it has sent its request.
			pod: tlsServer(&tls.Config{MinVersion: tls.VersionTLS13, ClientAuth: tls.RequireAnyClientCert}), want: unanswered(oracle.NoConnection, anything),
		},

		"a port that nobody listens on": {pod: closedPort, want: notSent(oracle.NoConnection, "refused")},
		"a connection dropped before TLS, once": {
			pod:  fault(oraclesim.Fault{Kind: "drop", Count: again - 1}),
			want: oracle.Answer{Outcome: oracle.OK, Delivery: oracle.Answered, HTTPStatus: 200}, logins: 1,
		},
		"a connection dropped before TLS, too often": {
			pod: fault(oraclesim.Fault{Kind: "drop", Count: again}), want: notSent(oracle.NoConnection, anything),
		},
		"a host that is not allowed": {
			pod:  withEndpoint(simulated(), func(e *oracle.Endpoint) { e.AllowedHosts = []string{"*.oraclecloud.com"} }),
			want: notSent(oracle.HostNotAllowed, "allowed_hosts"),
		},
		"no host allowed": {
			pod: withEndpoint(simulated(), func(e *oracle.Endpoint) { e.AllowedHosts = nil }), want: notSent(oracle.HostNotAllowed, "allowed_hosts"),
		},

		"an unknown authority": {
			pod: withEndpoint(simulated(), func(e *oracle.Endpoint) { e.CACert = "" }), want: notSent(oracle.TLSFailure, "authority"),
		},
		"an invalid ca_cert": {
			pod: withEndpoint(simulated(), func(e *oracle.Endpoint) { e.CACert = "PEM" }), want: notSent(oracle.TLSFailure, "ca_cert"),
		},
		"a certificate for another host": {
			pod: withEndpoint(serving(body(200, "application/json", envelope)), func(e *oracle.Endpoint) {
				e.ServerURL = strings.Replace(e.ServerURL, "127.0.0.1", "localhost", 1)
			}),
			want: notSent(oracle.TLSFailure, "localhost"),
		},
		"an expired certificate": {pod: tlsServer(expiredCertificate(t)), want: notSent(oracle.TLSFailure, "expired")},
		"TLS 1.1 at most": {
			pod: tlsServer(&tls.Config{MinVersion: tls.VersionTLS10, MaxVersion: tls.VersionTLS11}), want: notSent(oracle.TLSFailure, "version"),
		},
		"TLS 1.1 chosen by a server that did not read what we offered": {
			pod: raw(serverHelloTLS11), want: notSent(oracle.TLSFailure, "version"), dialled: 1,
		},
		"a handshake that the server refuses": {
			pod: tlsServer(&tls.Config{GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
				return nil, errors.New("no")
			}}),
			want: notSent(oracle.TLSFailure, "tls"),
		},
		"plain HTTP on the port": {pod: plainHTTP, want: notSent(oracle.TLSFailure, "HTTP response")},
		"SSH on the port":        {pod: raw("SSH-2.0-OpenSSH_9.9\r\n"), want: notSent(oracle.TLSFailure, "tls"), dialled: 1},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := test.pod(t)
			got := ask(within(t, patience), newClient(t), p.endpoint, login())
			wantAnswer(t, got, test.want)
			if p.logins() != test.logins {
				t.Errorf("%d requests with the password reached the pod, want %d", p.logins(), test.logins)
			}

			for i := range test.dialled {
				select {
				case <-p.accepted:
				case <-time.After(patience):
					t.Fatalf("%d connections, want %d", i, test.dialled)
				}
			}

			if len(p.accepted) > 0 {
				t.Errorf("more than %d connections", test.dialled)
			}
		})
	}
}

// The client must close its connection to a pod that never completes the handshake. Otherwise 10,000 integrations behind a dead
// load balancer would exhaust the process's file descriptors.
func TestStalledHandshakeClosesConnection(t *testing.T) {
	t.Parallel()
	gone := make(chan struct{}, 100)
	address := listen(t, func(conn net.Conn) {
		_, _ = io.Copy(io.Discard, conn)
		gone <- struct{}{}
	})
	endpoint := endpointAt("https://"+address, "")
	endpoint.MaxRequestRetries = 0

	withShortestTimeout(t, func(timeout time.Duration) bool {
		var connected atomic.Bool
		ctx := httptrace.WithClientTrace(within(t, patience), beforeTLS(func() { connected.Store(true) }))
		endpoint.Timeout = timeout
		wantAnswer(t, ask(ctx, newClient(t), endpoint, login()), notSent(oracle.Timeout, "no response in time"))
		return connected.Load()
	})

	select {
	case <-gone:
	case <-time.After(patience):
		t.Error("the connection is still open")
	}
}

// withEndpoint returns a source like from, whose endpoint change has modified.
func withEndpoint(from source, change func(*oracle.Endpoint)) source {
	return func(t *testing.T) pod {
		p := from(t)
		change(&p.endpoint)
		return p
	}
}

// closedPort returns a pod whose port is closed. It uses port 1, because another test could be given a port that was just freed.
func closedPort(*testing.T) pod { return pod{endpoint: endpointAt("https://127.0.0.1:1", "")} }

// hijacked returns a handler that writes reply as raw bytes and closes the connection.
func hijacked(reply string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		conn, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			return
		}
		defer conn.Close()
		_, _ = io.WriteString(conn, reply)
	}
}

// tlsServer returns a source of a server with the given TLS configuration, which answers with rows.
func tlsServer(config *tls.Config) source {
	return func(t *testing.T) pod {
		return startServer(t, body(200, "application/json", envelope), func(s *httptest.Server) { s.TLS = config })
	}
}

// plainHTTP starts a server without TLS behind an https URL.
func plainHTTP(t *testing.T) pod {
	server := httptest.NewServer(body(200, "application/json", envelope))
	t.Cleanup(server.Close)
	return pod{endpoint: endpointAt(strings.Replace(server.URL, "http://", "https://", 1), "")}
}

// raw returns a source of a TCP server that answers the first byte of each connection with reply, and then waits for the client
// to disconnect.
func raw(reply string) source {
	return func(t *testing.T) pod {
		accepted := make(chan struct{}, 100)
		address := listen(t, func(conn net.Conn) {
			accepted <- struct{}{}
			hello := bufio.NewReader(conn)
			if _, err := hello.ReadByte(); err != nil {
				return
			}
			_, _ = io.WriteString(conn, reply)
			_, _ = io.Copy(io.Discard, hello)
		})
		return pod{endpoint: endpointAt("https://"+address, ""), accepted: accepted}
	}
}

// listen serves TCP connections until the test ends, and waits until every one of them has ended.
func listen(t *testing.T, serve func(net.Conn)) string {
	t.Helper()
	var config net.ListenConfig
	listener, err := config.Listen(t.Context(), "tcp", "127.0.0.1:0")
	must(t, err)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})

	open := 0
	ended := make(chan struct{})
	go func() {
		defer close(done)
		for {
			conn, err := listener.Accept()
			if err != nil {
				break
			}
			open++

			stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
			go func() {
				defer func() { ended <- struct{}{} }()
				defer conn.Close()
				defer stop()
				serve(conn)
			}()
		}

		for ; open > 0; open-- {
			<-ended
		}
	}()
	t.Cleanup(func() {
		_ = listener.Close()
		cancel()
		<-done
	})

	return listener.Addr().String()
}

// serverHelloTLS11 is the ServerHello of a server that supports only TLS 1.1 (RFC 4346, 7.4.1.3).
var serverHelloTLS11 = "\x16\x03\x02\x00\x2a" + "\x02\x00\x00\x26" + "\x03\x02" + strings.Repeat("\x01", 32) +
	"\x00" + "\x00\x2f" + "\x00"

func expiredCertificate(t *testing.T) *tls.Config {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		NotBefore: time.Now().Add(-2 * time.Hour), NotAfter: time.Now().Add(-time.Hour),
		IsCA: true, BasicConstraintsValid: true,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	must(t, err)
	return &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}}
}

// Every request has its own connection, but only the first to a host needs a full handshake.
func TestTLSSessionsAreResumed(t *testing.T) {
	t.Parallel()
	p := startServer(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, envelope)
	})
	client := newClient(t)
	for range 3 {
		if answer := ask(t.Context(), client, p.endpoint, login()); answer.Outcome != oracle.OK {
			t.Fatalf("the response is %+v", answer)
		}
	}

	var resumed []bool
	addresses := map[string]bool{}
	for _, r := range p.requests() {
		resumed = append(resumed, r.TLS.DidResume)
		addresses[r.RemoteAddr] = true
	}

	if diff := cmp.Diff([]bool{false, true, true}, resumed); diff != "" {
		t.Errorf("resumed sessions (-want +got):\n%s", diff)
	}
	if len(addresses) != 3 {
		t.Errorf("three requests came over %d connections", len(addresses))
	}

	// An endpoint with another CA must not resume the session.
	stranger := p.endpoint
	stranger.CACert = string(startSim(t).sim.CACertPEM())
	if answer := ask(t.Context(), client, stranger, login()); answer.Outcome != oracle.TLSFailure {
		t.Errorf("under another authority the response is %+v", answer)
	}
}
