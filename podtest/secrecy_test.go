package podtest

import (
	"crypto/tls"
	"encoding/base64"
	"encoding/pem"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestOutputHasNoSecretsOrNames(t *testing.T) {
	t.Parallel()
	p := start(t, oraclesim.Switches{})
	wantNoSecrets(t, p.run(t), "INT_GL", admin, clientID, "localhost")
}

// echoedToken is an access token that contains no part of a password.
const echoedToken = "eyJ0-opaque-4711"

// The server repeats the credentials in every header and field that a table could show.
func TestEchoedSecretsAreRedacted(t *testing.T) {
	t.Parallel()
	echo := func(w http.ResponseWriter, r *http.Request) {
		sent := r.Header.Get("Authorization")
		name, secret, has := r.BasicAuth()
		w.Header().Set("Date", "Sun, 22 Nov 2026 10:00:00 GMT")
		w.Header().Set("Server", "for "+secret)
		w.Header().Set("Retry-After", sent)
		w.Header().Set("X-RateLimit-User", name+" "+url.QueryEscape(secret))
		w.Header().Set("WWW-Authenticate", `Basic realm="`+strings.TrimPrefix(sent, "Basic ")+`"`)
		w.Header().Set("Location", "/"+secret)
		w.Header().Set("Set-Cookie", "who="+secret)
		w.Header().Set("Content-Type", "application/json; who="+base64.StdEncoding.EncodeToString([]byte(secret)))
		if !has && !strings.HasPrefix(sent, "Bearer") {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}

		if strings.HasSuffix(r.URL.Path, "/token") {
			_, _ = io.WriteString(w, `{"access_token":"`+echoedToken+`","expires_in":3600}`)
			return
		}
		_, _ = io.WriteString(w, `{"items":[{"version":"`+secret+`"}],"count":1,"`+secret+`":1,"limit":1,"Resources":[{"userName":"`+user+
			`","`+sent+`":1,"id":"1","`+user+`":1}],"attributes":[{"name":"lock`+secret+`"}]}`)
	}

	server := httptest.NewUnstartedServer(http.HandlerFunc(echo))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	t.Cleanup(server.Close)
	p := start(t, oraclesim.Switches{})
	p.env["CA_CERT"] = write(t, trustOf(server))
	p.env["SERVER_URL"], p.env["DIRECTORY_DOMAIN_URL"] = server.URL, server.URL
	wantNoSecrets(t, p.run(t), user, admin, clientID, "127.0.0.1")
}

// wantNoSecrets searches all output for each form of the passwords, and the written table also for the names.
func wantNoSecrets(t *testing.T, got result, names ...string) {
	t.Helper()
	for where, text := range map[string]string{"shown": got.shown, "error": got.message(), "written": got.written} {
		for _, secret := range []string{
			password, url.QueryEscape(password), "podtest-",
			encoded(user + ":" + password), encoded(admin + ":admin-" + password), encoded(clientID + ":client-" + password),
			encoded(password), echoedToken,
		} {
			if strings.Contains(strings.Join(strings.Fields(text), ""), secret) {
				t.Errorf("%s holds %q:\n%s", where, secret, text)
			}
		}
	}

	for _, name := range names {
		if strings.Contains(got.written, name) {
			t.Errorf("what is written holds the name %q:\n%s", name, got.written)
		}
	}
}

// encoded returns text in Base64 without the padding and the last character, which depends on the bytes that follow.
func encoded(text string) string {
	code := base64.RawStdEncoding.EncodeToString([]byte(text))
	return code[:len(code)-1]
}

// session.row removes secrets even if a check has left one in its finding.
func TestRowIsScrubbed(t *testing.T) {
	t.Parallel()
	s, err := newSession(settings{user: credential{username: user, secret: secret.New(password)}}, time.Now)
	must(t, err)
	t.Cleanup(s.close)
	for _, said := range []string{
		password, strings.ToLower(password), url.PathEscape(password), "Canary-7Z q!", "Canary-7Zq&#33;",
		base64.StdEncoding.EncodeToString([]byte(user + ":" + password)),
	} {
		if r := s.row(check{}, finding{said: "it says " + said}); r.said != leftOut {
			t.Errorf("%q is shown as %q", said, r.said)
		}
	}
}

// No redirect is followed, with or without a password, even to a host with a trusted certificate.
func TestRedirectIsNotFollowed(t *testing.T) {
	t.Parallel()
	elsewhere, trust, visits := serve(t, tls.VersionTLS12)
	p := start(t, oraclesim.Switches{})
	p.env["CA_CERT"] = write(t, string(p.sim.CACertPEM())+trust)
	must(t, p.sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultRedirect, Location: elsewhere, Skip: 4, Count: 9}))

	got := p.run(t)
	if got.verdicts()["redirects"] != "**DIFFERS**" || !strings.Contains(got.written, "Location: (another host)") {
		t.Errorf("redirects are %q:\n%s", got.verdicts()["redirects"], got.written)
	}
	if n := visits.Load(); n > 0 {
		t.Errorf("%d requests went where a redirect points", n)
	}
}

func TestOldTLSGetsNoRequest(t *testing.T) {
	t.Parallel()
	old, trust, visits := serve(t, tls.VersionTLS11)
	p := start(t, oraclesim.Switches{})
	p.env["SERVER_URL"] = old
	p.env["CA_CERT"] = write(t, trust)
	if got := p.run(t); !got.ended() || !strings.Contains(got.written, "refused logins: 0.") || visits.Load() > 0 {
		t.Errorf("error %v, %d requests:\n%s", got.err, visits.Load(), got.shown)
	}
}

// serve starts a server that accepts one version of TLS, and counts its requests.
func serve(t *testing.T, version uint16) (address, trust string, visits *atomic.Int32) {
	t.Helper()
	visits = new(atomic.Int32)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { visits.Add(1) }))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.TLS = &tls.Config{MinVersion: version, MaxVersion: version}
	server.StartTLS()
	t.Cleanup(server.Close)
	return server.URL, trustOf(server), visits
}

func trustOf(server *httptest.Server) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
}

// The network's errors name hosts and addresses that no setting has, so only the terminal shows them.
func TestNetworkErrorStaysOutOfReport(t *testing.T) {
	t.Parallel()
	closed := httptest.NewServer(nil)
	closed.Close()
	p := start(t, oraclesim.Switches{})
	p.env["SERVER_URL"] = strings.Replace(closed.URL, "http://127.0.0.1", "https://localhost", 1)
	got := p.run(t)
	wantNoSecrets(t, got, "localhost", "127.0.0.1", "::1")
	if !got.ended() || !strings.Contains(got.message(), "dial tcp") {
		t.Errorf("error %v", got.err)
	}
}

// The terminal shows the network's errors, on one line and without secrets.
func TestPrintable(t *testing.T) {
	t.Parallel()
	h := newRedactor(credential{username: user, secret: secret.New(password)})
	for text, want := range map[string]string{"x509: " + password: leftOut, "a\nb\x1b[31mc": "a b [31mc"} {
		if got := h.printable(text); got != want {
			t.Errorf("printable(%q) = %q, want %q", text, got, want)
		}
	}
}

// A gateway puts its name, which no setting has, into every header and field that a check reads.
func TestReportNamesNoGateway(t *testing.T) {
	t.Parallel()
	for _, host := range []string{"gw.acme.example", "acmegw", "10.20.30.40"} {
		server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			for _, name := range []string{"Server", "Via", "Allow", "Cache-Control", "Retry-After", "RateLimit-Policy", "X-" + host + "-Quota"} {
				w.Header().Set(name, host)
			}
			w.Header().Set("WWW-Authenticate", `Basic realm="a, Digest `+host+`", charset=`+host+`, `+host+` id=1, Bearer`)
			w.Header().Set("Location", "https://"+host)
			w.Header().Set("Content-Type", "application/vnd."+host+"+json; by="+host)
			if r.Header.Get("Authorization") == "" {
				w.WriteHeader(http.StatusUnauthorized)
			}

			_, _ = io.WriteString(w, strings.ReplaceAll(`{"items":[{"version":"HOST"}],"count":1,"HOST":1,"access_token":"`+echoedToken+
				`","Resources":[{"active":true,"urn:HOST:locked":1}],"attributes":[{"name":"HOST:passwordAge"}]}`, "HOST", host))
		}))
		t.Cleanup(server.Close)

		p := start(t, oraclesim.Switches{})
		p.env["SERVER_URL"], p.env["DIRECTORY_DOMAIN_URL"], p.env["CA_CERT"] = server.URL, server.URL, write(t, trustOf(server))

		got := p.run(t)
		if strings.Contains(strings.ToLower(got.written), host) {
			t.Errorf("the report names %s:\n%s", host, got.written)
		}

		for _, want := range []string{
			"WWW-Authenticate: Basic, Bearer, 1 not shown;", "active, 1 not shown; names contain lock", "names contain passw", "another rate header",
		} {
			if !strings.Contains(got.written, want) {
				t.Errorf("the report lacks %q:\n%s", want, got.written)
			}
		}
	}
}

func TestNewPasswordIsScrubbed(t *testing.T) {
	t.Parallel()
	p := startSetting(t, oraclesim.Switches{}, true)
	s := p.session(t)
	var err error
	s.saved, err = createPasswordFile(s.newPasswords)
	must(t, err)
	askSurvey(t.Context(), s)
	s.runTrialsOnce(t.Context())

	known := p.knownPasswords(t, result{shown: s.saved.close()})
	if len(known) != 5 {
		t.Errorf("%d passwords were set, want 4", len(known)-1)
	}
	for _, text := range known {
		if r := s.row(check{}, finding{said: "it says " + text}); r.said != leftOut {
			t.Errorf("a password is shown as %q", r.said)
		}
	}
}
