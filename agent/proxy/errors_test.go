package proxy_test

import (
	"bufio"
	"context"
	"encoding/pem"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/proxy"
)

// What lies between the proxy and Oracle is told to the program in a sentence with something to do.
func TestWhyOracleGaveNoAnswer(t *testing.T) {
	t.Parallel()
	untrusted := httptest.NewTLSServer(http.NotFoundHandler())
	t.Cleanup(untrusted.Close)
	breaking := httptest.NewTLSServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	t.Cleanup(breaking.Close)
	gone := httptest.NewTLSServer(http.NotFoundHandler())
	gone.Close()
	authority := filepath.Join(t.TempDir(), "ca.pem") // of all servers of httptest
	if err := os.WriteFile(authority, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: breaking.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ server, authority, want string }{
		{untrusted.URL, "", "is not trusted"}, {breaking.URL, authority, "ended before a response arrived"}, {gone.URL, authority, "cannot be reached"},
	} {
		socket := filepath.Join(t.TempDir(), "socket")
		password := &atomic.Value{}
		password.Store("live")
		opened, err := proxy.Open(t.Context(), config.Proxy{Name: "gl", Mount: "oracle-financials", Listen: "unix:" + socket, ServerCACert: c.authority},
			&vault{server: c.server, password: password}, hclog.NewNullLogger(), nil)
		if err != nil {
			t.Fatal(err)
		}
		ctx, end := context.WithCancel(t.Context())
		ended := make(chan error, 1)
		go func() { ended <- opened.Run(ctx) }()
		if status, body := sent(t, "unix", socket, "POST /x HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n\r\n"); status != http.StatusBadGateway ||
			!strings.Contains(body, c.want) || strings.Count(body, "\n") != 1 {
			t.Errorf("%s: %d %q, want %q", c.server, status, body, c.want)
		}
		end()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}
}

// Who takes it for a proxy of HTTP_PROXY would send Oracle what is for others. A web page's request is no program's.
func TestWhatIsNotForTheServerDoesNotReachIt(t *testing.T) {
	t.Parallel()
	s := start(t, func(http.ResponseWriter, *http.Request) {}, func(o *proxy.Options) { o.Local = true })
	for request, want := range map[string]string{
		"CONNECT pod.example.com:443 HTTP/1.1\r\nHost: pod.example.com:443\r\n\r\n":                             "HTTP_PROXY",
		"GET http://other.example.com/ HTTP/1.1\r\nHost: other.example.com\r\n\r\n":                             "HTTP_PROXY",
		"POST /x HTTP/1.1\r\nHost: 127.0.0.1\r\nOrigin: https://other.example.com\r\nContent-Length: 0\r\n\r\n": "web page",
		"GET /x HTTP/1.1\r\nHost: other.example.com:9730\r\n\r\n":                                               "use localhost",
	} {
		status, body := sent(t, "tcp", s.proxy.Listener.Addr().String(), request)
		if status/100 != 4 || !strings.Contains(body, want) || s.asked.Load() != 0 {
			t.Errorf("%s: %d %q, and %d requests", request, status, body, s.asked.Load())
		}
	}
}

func TestAProxyForThisMachineTakesItsNames(t *testing.T) {
	t.Parallel()
	s := start(t, func(http.ResponseWriter, *http.Request) {}, func(o *proxy.Options) { o.Local = true })
	for _, host := range []string{"localhost", "LocalHost:9730", "127.0.0.1:9730", "127.0.0.1", "[::1]:9730", "[::1]"} {
		if status, body := sent(t, "tcp", s.proxy.Listener.Addr().String(), "GET /x HTTP/1.1\r\nHost: "+host+"\r\n\r\n"); status != http.StatusOK {
			t.Errorf("%s: %d %q", host, status, body)
		}
	}
}

// sent writes one request as it is, over a connection of its own.
func sent(t *testing.T, network, address, request string) (int, string) {
	t.Helper()
	connection, err := (&net.Dialer{}).DialContext(t.Context(), network, address)
	if err != nil {
		t.Fatal(err)
	}
	defer connection.Close()
	if _, err := io.WriteString(connection, request); err != nil {
		t.Fatal(err)
	}
	response, err := http.ReadResponse(bufio.NewReader(connection), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response.StatusCode, string(body)
}
