package proxy_test

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/crypto/bcrypt"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/proxy"
	"vault-plugin-secrets-oracle-financials/test/testenv"
)

// writeUser writes a web config file with the user extra, followed by more.
func writeUser(t *testing.T, file, password, more string) {
	t.Helper()
	hash, err := bcrypt.GenerateFromPassword([]byte(password), bcrypt.MinCost)
	if err == nil {
		err = os.WriteFile(file, fmt.Appendf(nil, "basic_auth_users: {extra: '%s'}\n%s", hash, more), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestUsersOfTheWebConfigFile(t *testing.T) {
	t.Parallel()
	for login, forConnector := range map[config.ProxyClientAuthMode]int{config.LoginDefault: 401, config.LoginNone: 401, config.LoginConnector: 200} {
		f := &fixture{reads: map[string]int{}, settings: settings{connector: "For-the-proxy"}}
		pod := httptest.NewTLSServer(f)
		t.Cleanup(pod.Close)
		f.server = pod.URL
		socket := filepath.Join(testenv.SocketDir(t), "s")
		c := config.Proxy{Integration: "gl", Mount: "m", Listen: "unix:" + socket, Login: login, WebConfigFile: socket + ".yaml"}
		c.ServerCACert = writeCertificate(t, socket+".pem", pod.Certificate())
		writeUser(t, c.WebConfigFile, "first", "http_server_config: {headers: {X-Frame-Options: deny}}")

		server, err := proxy.Open(t.Context(), c, f, hclog.NewNullLogger(), nil)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(parallel(1, func(int) { _ = server.Run(t.Context()) }))
		want := func(status int, headers ...string) answer {
			t.Helper()
			conn, err := net.Dial("unix", socket)
			if err != nil {
				t.Fatal(err)
			}
			a := exchange(conn, get(rest, headers...))
			if a.Status != status || (a.Header.Get("WWW-Authenticate") != "") != (status == 401) {
				t.Errorf("login %q, %q: got %+v, want %d", login, headers, a, status)
			}
			return a
		}

		a := want(200, basic("extra", "first"))
		if a.Body != "" || a.Header.Get("X-Frame-Options") != "deny" || a.Header.Get("X-Content-Type-Options") != "" {
			t.Errorf("login %q: got %+v, want the pod's answer with the configured header", login, a)
		}
		want(forConnector, basic("API_GL", f.connector))
		want(401)

		writeUser(t, c.WebConfigFile, "second", "")
		want(401, basic("extra", "first"))
		want(200, basic("extra", "second"))

		if err := os.WriteFile(c.WebConfigFile, []byte("rate_limit: {interval: 1h, burst: 1}"), 0o600); err != nil {
			t.Fatal(err)
		}
		want(200, basic("API_GL", f.connector))
		want(429, basic("API_GL", f.connector))
	}
}

func TestProxyForOtherMachinesClosesWithItsLastUser(t *testing.T) {
	t.Parallel()
	for login, withoutUsers := range map[config.ProxyClientAuthMode]int{config.LoginDefault: 401, config.LoginNone: 200} {
		f := &fixture{reads: map[string]int{}}
		pod := httptest.NewTLSServer(f)
		t.Cleanup(pod.Close)
		f.server = pod.URL
		file := filepath.Join(t.TempDir(), "web.yaml")
		writeUser(t, file, "first", "")
		c := config.Proxy{Integration: "gl", Mount: "m", Login: login, WebConfigFile: file}
		transport := proxy.NewTransport(pod.Client().Transport.(*http.Transport).TLSClientConfig.RootCAs)
		t.Cleanup(transport.CloseIdleConnections)
		options := proxy.Options{Config: c, Vault: f, Transport: transport, Log: hclog.NewNullLogger()}
		p, err := proxy.New(proxy.WithChecksFor(options, &net.TCPAddr{IP: net.IPv6unspecified}))
		if err != nil {
			t.Fatal(err)
		}
		server := httptest.NewServer(p)
		t.Cleanup(server.Close)
		status := func() int {
			conn, err := net.Dial("tcp", server.Listener.Addr().String())
			if err != nil {
				t.Fatal(err)
			}
			return exchange(conn, get(rest, basic("extra", "first"))).Status
		}

		if got := status(); got != 200 {
			t.Errorf("login %q: a user got %d, want 200", login, got)
		}

		if err := os.WriteFile(file, []byte("basic_auth_users: {}"), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := status(); got != withoutUsers {
			t.Errorf("login %q: the removed user got %d, want %d", login, got, withoutUsers)
		}
	}
}

func TestSessionEndsWithItsUsersPassword(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "web.yaml")
	writeUser(t, file, "Stale-soon", "")

	run(t, config.Proxy{Login: config.LoginConnector, WebConfigFile: file}, func(t *testing.T, f *fixture) {
		f.openSessions()
		f.want(200, logon("extra", "Stale-soon"))
		f.want(200, logon("API_GL", f.connector))
		f.want(200, inSession("keepAlive", "session-1"))
		writeUser(t, file, "second", "")
		f.want(401, inSession("keepAlive", "session-1"))
		f.want(200, inSession("keepAlive", "session-2"))
	})
}
