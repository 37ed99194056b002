package web_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/crypto/bcrypt"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/web"
)

// A visitor sends requests to a guarded handler, as if over a connection to the address local.
type visitor struct {
	local, host string
	password    string // of the user reader
	tls         *tls.ConnectionState
	header      string // by which a reverse proxy says that it has forwarded the request
}

func (v visitor) send(h http.Handler, route string) *httptest.ResponseRecorder {
	method, path, _ := strings.Cut(route, " ")
	ctx := context.WithValue(context.Background(), http.LocalAddrContextKey, net.TCPAddrFromAddrPort(netip.MustParseAddrPort(v.local)))
	request := httptest.NewRequestWithContext(ctx, method, path, nil)
	request.Host = v.host
	request.RemoteAddr = "127.0.0.6:40000" // as from the sidecar of a service mesh
	request.TLS = v.tls
	if v.header != "" {
		request.Header.Set(v.header, "192.0.2.7")
	}
	if v.password != "" {
		request.SetBasicAuth("reader", v.password)
	}

	answer := httptest.NewRecorder()
	h.ServeHTTP(answer, request)
	return answer
}

func guarded(a *fakeAgent, webConfig string, c config.Config) http.Handler {
	return web.Guard(handler(a), web.NewUsers(webConfig), func() config.Config { return c })
}

// usersText returns a web configuration with the user name, whose password is "right".
func usersText(t *testing.T, name string) string {
	t.Helper()
	hash, err := bcrypt.GenerateFromPassword([]byte("right"), bcrypt.MinCost)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("basic_auth_users: {%s: '%s'}\n", name, hash)
}

func TestWhoGetsIn(t *testing.T) {
	t.Parallel()
	const network, loopback = "192.0.2.1:9720", "127.0.0.1:9720"
	const withCA = "tls_server_config: {client_auth_type: VerifyClientCertIfGiven, client_ca_file: ca.pem}\n"
	users := usersText(t, "reader")
	verified := &tls.ConnectionState{VerifiedChains: [][]*x509.Certificate{{{}}}}
	unverified := &tls.ConnectionState{PeerCertificates: []*x509.Certificate{{}}}

	type statuses struct{ Metrics, Page, Reload int }
	open, closed, asked := statuses{200, 200, 200}, statuses{200, 403, 403}, statuses{401, 401, 401}
	for name, row := range map[string]struct {
		webConfig string
		public    bool
		visitor   visitor
		want      statuses
	}{
		"the network":                    {"", false, visitor{local: network, host: network}, closed},
		"the network, by IPv6":           {"", false, visitor{local: "[2001:db8::1]:9720", host: "[2001:db8::1]"}, closed},
		"the network, as localhost":      {"", false, visitor{local: network, host: "localhost"}, closed},
		"the network, as external_url":   {"", false, visitor{local: network, host: "agent.example.com"}, closed},
		"loopback":                       {"", false, visitor{local: loopback, host: loopback}, open},
		"loopback, by IPv6":              {"", false, visitor{local: "[::1]:9720", host: "[::1]:9720"}, open},
		"loopback, mapped":               {"", false, visitor{local: "[::ffff:127.0.0.1]:9720", host: "LocalHost.:8080"}, open},
		"loopback, as external_url":      {"", false, visitor{local: loopback, host: "AGENT.example.com.:443"}, open},
		"loopback, by DNS rebinding":     {"", false, visitor{local: loopback, host: "localhost.other.example"}, closed},
		"loopback, without a host":       {"", false, visitor{local: loopback}, closed},
		"a public page":                  {"", true, visitor{local: network, host: "other.example"}, statuses{200, 200, 403}},
		"a public page with users":       {users, true, visitor{local: network}, statuses{401, 200, 401}},
		"a user":                         {users, false, visitor{local: network, password: "right"}, open},
		"a wrong password":               {users, false, visitor{local: network, password: "wrong"}, asked},
		"the password of another user":   {usersText(t, "other"), false, visitor{local: network, password: "right"}, asked},
		"loopback with users":            {users, false, visitor{local: loopback, host: loopback}, asked},
		"a password without users":       {"basic_auth_users: {}", false, visitor{local: network, password: "right"}, closed},
		"a broken file":                  {"basic_auth_users: [", false, visitor{local: loopback, host: loopback}, asked},
		"a valid certificate":            {withCA, false, visitor{local: network, tls: verified}, open},
		"an unverified certificate":      {withCA, false, visitor{local: network, tls: unverified}, closed},
		"a certificate of any public CA": {"tls_server_config: {cert_file: c}", false, visitor{local: network, tls: verified}, closed},
		"a certificate with users":       {withCA + users, false, visitor{local: network, tls: verified}, asked},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := ""
			if row.webConfig != "" {
				file = write(t, t.TempDir(), "web.yaml", row.webConfig)
			}
			a := &fakeAgent{healthy: true, ready: true}
			h := guarded(a, file, config.Config{ExternalURL: "https://Agent.example.com:8443/oracle", PublicPage: row.public})

			want := map[string]int{"GET /metrics": row.want.Metrics, "POST /-/reload": row.want.Reload}
			for _, route := range []string{"GET /-/healthy", "GET /healthz", "GET /-/ready", "HEAD /readyz"} {
				want[route] = 200
			}
			for _, route := range []string{"GET /", "HEAD /", "GET /integrations/m/gl", "GET /assets/page.css", "GET /api/v1/report"} {
				want[route] = row.want.Page
			}
			got := map[string]int{}
			for route := range want {
				got[route] = row.visitor.send(h, route).Code
			}

			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("statuses (-want +got):\n%s", diff)
			}
			if reloaded := a.reloads > 0; reloaded != (row.want.Reload == 200) {
				t.Errorf("got %d reloads with the status %d", a.reloads, row.want.Reload)
			}
		})
	}
}

func TestForwardedRequestIsNotLocal(t *testing.T) {
	t.Parallel()
	users := write(t, t.TempDir(), "web.yaml", usersText(t, "reader"))

	type statuses struct{ Page, Report, Reload, Metrics, Probe int }
	open := statuses{200, 200, 200, 200, 200}
	for name, row := range map[string]struct {
		config    config.Config
		webConfig string
		want      statuses
	}{
		"by default":        {want: statuses{403, 403, 403, 200, 200}},
		"with public_page":  {config: config.Config{PublicPage: true}, want: statuses{200, 200, 403, 200, 200}},
		"with external_url": {config: config.Config{ExternalURL: "https://agent.example.com"}, want: open},
		"with a login":      {webConfig: users, want: open},
	} {
		for _, header := range []string{"Forwarded", "x-forwarded-for"} {
			h := guarded(&fakeAgent{healthy: true}, row.webConfig, row.config)
			stranger := visitor{local: "127.0.0.1:9720", host: "127.0.0.1:9720", password: "right", header: header}
			status := func(route string) int { return stranger.send(h, route).Code }

			got := statuses{status("GET /"), status("GET /api/v1/report"), status("POST /-/reload"), status("GET /metrics"), status("GET /healthz")}
			if got != row.want {
				t.Errorf("%s and %s: got %+v, want %+v", name, header, got, row.want)
			}
		}
	}
}

func TestRefusalSaysHowToGetIn(t *testing.T) {
	t.Parallel()
	stranger := visitor{local: "192.0.2.1:9720", host: "agent.example.com"}
	file := write(t, t.TempDir(), "web.yaml", usersText(t, "reader"))
	h := guarded(&fakeAgent{}, file, config.Config{})

	if got := stranger.send(h, "GET /").Header().Get("WWW-Authenticate"); !strings.HasPrefix(got, "Basic") {
		t.Errorf("with users, the challenge is %q, want one that makes a browser ask for a password", got)
	}

	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	answer := stranger.send(h, "GET /integrations/m/gl")
	for _, way := range []string{"localhost", "web_config_file", "public_page", "external_url"} {
		if !strings.Contains(answer.Body.String(), way) {
			t.Errorf("after the last user was removed, got %d: %s\nwant a refusal that names %s", answer.Code, answer.Body, way)
		}
	}
}
