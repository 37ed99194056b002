package web_test

import (
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"io"
	"math/big"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/crypto/bcrypt"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/web"
	"vault-plugin-secrets-oracle-financials/test/testenv"
)

// syncBuffer is a log that may be read while it is written.
type syncBuffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *syncBuffer) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(line)
}

func (l *syncBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// server is a running test server.
type server struct {
	address string
	stop    func() error // stops the server, and returns the result of Serve
	log     *syncBuffer
}

// serve calls web.Listen and then web.Serve.
func serve(ctx context.Context, address, webConfig string, h http.Handler, log hclog.Logger) error {
	listener, err := web.Listen(ctx, address, webConfig)
	if err != nil {
		return err
	}
	return web.Serve(ctx, listener, webConfig, h, config.Defaults, log)
}

var listening = regexp.MustCompile(`address=(\S+)`)

// start starts a server on a free port, and waits until it listens.
func start(t *testing.T, webConfig string, h http.Handler) server {
	t.Helper()
	log := &syncBuffer{}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() {
		ended <- serve(ctx, "127.0.0.1:0", webConfig, h, hclog.New(&hclog.LoggerOptions{Output: log, Level: hclog.Debug}))
	}()

	s := server{log: log, stop: sync.OnceValue(func() error {
		cancel()
		return <-ended
	})}
	t.Cleanup(func() { _ = s.stop() })
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(time.Millisecond) {
		if found := listening.FindStringSubmatch(log.String()); found != nil {
			s.address = found[1]
			return s
		}
	}

	t.Fatalf("it does not listen: %s", log)
	return s
}

// certificate writes a certificate for 127.0.0.1 and its key to a new folder. It also returns a pool that trusts it.
func certificate(t *testing.T) (folder string, pool *x509.CertPool) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "agent"}, NotAfter: time.Now().Add(time.Hour),
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	signed, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}

	folder, pool = t.TempDir(), x509.NewCertPool()
	write(t, folder, "cert.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed})))
	write(t, folder, "key.pem", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})))
	pool.AppendCertsFromPEM(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed}))
	return folder, pool
}

func write(t *testing.T, folder, name, text string) string {
	t.Helper()
	path := filepath.Join(folder, name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// get sends one request on a new connection, and returns the status and body.
func get(t *testing.T, pool *x509.CertPool, url, user, password string) (int, string, error) {
	t.Helper()
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: pool}, DisableKeepAlives: true}
	defer transport.CloseIdleConnections()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	if user != "" {
		request.SetBasicAuth(user, password)
	}

	answer, err := (&http.Client{Transport: transport}).Do(request)
	if err != nil {
		return 0, "", err
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	return answer.StatusCode, string(body), err
}

func TestPlainHTTPWithoutWebConfig(t *testing.T) {
	t.Parallel()
	s := start(t, "", handler(&fakeAgent{healthy: true}))
	if status, body, err := get(t, nil, "http://"+s.address+"/-/healthy", "", ""); err != nil || status != 200 || !strings.Contains(body, "is running") {
		t.Errorf("got %d, %v: %s", status, err, body)
	}
	if err := s.stop(); err != nil {
		t.Errorf("stopping it: %v", err)
	}
	if _, _, err := get(t, nil, "http://"+s.address+"/-/healthy", "", ""); err == nil {
		t.Error("it still answers after it was stopped")
	}
}

func TestWebConfigRequiresTLSAndBasicAuth(t *testing.T) {
	t.Parallel()
	folder, pool := certificate(t)
	hash, err := bcrypt.GenerateFromPassword([]byte("right"), bcrypt.MinCost)
	if err != nil {
		t.Fatal(err)
	}

	webConfig := write(t, folder, "web.yml", fmt.Sprintf(
		"tls_server_config:\n  cert_file: cert.pem\n  key_file: key.pem\nbasic_auth_users:\n  prometheus: %s\n", hash))
	s := start(t, webConfig, handler(&fakeAgent{healthy: true}))
	for name, row := range map[string]struct {
		url, user, password string
		pool                *x509.CertPool
		status              int
	}{
		"the right password":                 {"https://", "prometheus", "right", pool, 200},
		"a wrong password":                   {"https://", "prometheus", "wrong", pool, 401},
		"another user":                       {"https://", "grafana", "right", pool, 401},
		"no credentials":                     {"https://", "", "", pool, 401},
		"no TLS":                             {"http://", "prometheus", "right", pool, 400},
		"a client that does not know the CA": {"https://", "prometheus", "right", x509.NewCertPool(), 0},
		"the right password again":           {"https://", "prometheus", "right", pool, 200},
	} {
		for _, path := range []string{"/metrics", "/api/v1/report"} {
			if status, body, _ := get(t, row.pool, row.url+s.address+path, row.user, row.password); status != row.status {
				t.Errorf("%s, %s: got %d: %s", name, path, status, body)
			}
		}
	}

	if status, body, err := get(t, pool, "https://"+s.address+"/-/healthy", "", ""); status != 200 {
		t.Errorf("a probe without a login: got %d, %v: %s, want 200", status, err, body)
	}

	if err := s.stop(); err != nil {
		t.Errorf("stopping it: %v", err)
	}
	if log := s.log.String(); strings.Contains(log, "right") || strings.Contains(log, string(hash)) {
		t.Errorf("a password is in the log: %s", log)
	}
}

// The proxy refuses long headers too, but only after they have taken their memory.
func TestProxysServerStopsReadingLongHeaders(t *testing.T) {
	t.Parallel()
	listener, err := web.Listen(t.Context(), "127.0.0.1:0", "")
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	t.Cleanup(serving.Wait)
	serving.Go(func() {
		_ = web.ServeStreams(t.Context(), listener, "", http.NotFoundHandler(), false, hclog.NewNullLogger())
	})

	for size, want := range map[int]int{64 << 10: http.StatusNotFound, 140 << 10: http.StatusRequestHeaderFieldsTooLarge} {
		status, _, err := get(t, nil, "http://"+listener.Addr().String()+"/?q="+strings.Repeat("a", size), "", "")
		if status != want {
			t.Errorf("a URL of %d bytes: got %d, %v, want %d", size, status, err, want)
		}
	}
}

func TestShutdownFinishesRunningRequests(t *testing.T) {
	t.Parallel()
	received, proceed := make(chan struct{}), make(chan struct{})
	s := start(t, "", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		close(received)
		<-proceed
		fmt.Fprint(w, "the end")
	}))

	answered := make(chan string, 1)
	go func() {
		_, body, err := get(t, nil, "http://"+s.address+"/", "", "")
		answered <- fmt.Sprint(body, err)
	}()
	<-received
	stopped := make(chan error, 1)
	go func() { stopped <- s.stop() }()

	for { // until the listener is closed
		connection, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", s.address)
		if err != nil {
			break
		}
		connection.Close()
	}

	close(proceed)
	if got := <-answered; got != "the end<nil>" {
		t.Errorf("got %q", got)
	}

	if err := <-stopped; err != nil {
		t.Errorf("stopping it: %v", err)
	}
}

func TestStartFailureIsExplained(t *testing.T) {
	t.Parallel()
	taken, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	folder, _ := certificate(t)

	for name, row := range map[string]struct{ listen, webConfig, wantText string }{
		"an address that is taken":       {taken.Addr().String(), "", "set listen to a free address"},
		"a socket without a folder":      {"unix:" + filepath.Join(testenv.SocketDir(t), "none", "socket"), "", "create the folder"},
		"an invalid address":             {"nowhere", "", "listen for HTTP"},
		"a missing web config file":      {"127.0.0.1:0", filepath.Join(folder, "none.yml"), "read the web config file"},
		"unknown keys in the web config": {"127.0.0.1:0", write(t, folder, "keys.yml", "tls: {}\n"), "read the web config file"},
		"a missing certificate": {
			"127.0.0.1:0", write(t, folder, "cert.yml", "tls_server_config: {cert_file: none.pem, key_file: key.pem}\n"),
			"read the web config file",
		},
		"a password that is not hashed": {"127.0.0.1:0", write(t, folder, "user.yml", "basic_auth_users: {a: plain}\n"), "read the web config file"},
	} {
		t.Run(name, func(t *testing.T) {
			err := serve(t.Context(), row.listen, row.webConfig, http.NotFoundHandler(), hclog.NewNullLogger())
			if err == nil || !strings.Contains(err.Error(), row.wantText) {
				t.Errorf("got %v, want an error that says %q", err, row.wantText)
			}
		})
	}
}
