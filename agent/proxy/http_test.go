package proxy_test

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/proxy"
)

func TestRefusalsNameWhatIsAllowed(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		if allow := f.want(405, head("TRACE", "/x")).Header.Get("Allow"); !strings.Contains(allow, "GET") || strings.Contains(allow, "TRACE") {
			t.Errorf("Allow: %s", allow)
		}
		if a := f.want(415, post(erp, "x", "Content-Encoding: compress")); !strings.Contains(a.Header.Get("Accept-Encoding"), "gzip") {
			t.Errorf("got %v", a.Header)
		}
	})
}

func TestAbsoluteURLKeepsItsPathAndQuery(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		for _, target := range []string{"/a%2Fb/{id}?q=A=1;B=%zz", "//x", "/?", "", "?a=/b"} {
			f.want(200, get(proxyURL+target))
			if got := f.take(); len(got) != 1 || got[0].Target != "/"+strings.TrimPrefix(target, "/") {
				t.Errorf("%q: the pod got %+v", target, got)
			}
		}

		f.want(400, get(proxyURL+"/analytics/saw.dll?NQPassword=Stale"))
		f.want(200, post(proxyURL+erp, envelope(security("Stale"), "")))
		if got := f.take(); len(got) != 1 || got[0].Body != envelope("", "") {
			t.Errorf("the pod got %+v", got)
		}
	})
}

// proxyOf returns a proxy for a pod on a real socket.
func proxyOf(t *testing.T, pod *httptest.Server, c config.Proxy) *proxy.Proxy {
	t.Helper()
	c.Mount, c.Integration = "m", "gl"
	roots := x509.NewCertPool()
	roots.AddCert(pod.Certificate())
	vault := &fixture{reads: map[string]int{}, settings: settings{server: pod.URL}}
	p, err := proxy.New(proxy.Options{Config: c, Vault: vault, Transport: proxy.NewTransport(roots), Log: hclog.NewNullLogger()})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestAbsoluteURLMustNameTheProxy(t *testing.T) {
	t.Parallel()
	pod := httptest.NewTLSServer(http.NotFoundHandler())
	defer pod.Close()

	p := proxyOf(t, pod, config.Proxy{PublicURL: "https://fusion.example"})
	plain, secure := httptest.NewServer(p), httptest.NewTLSServer(p)
	defer plain.Close()
	defer secure.Close()
	for _, c := range []struct {
		server *httptest.Server
		target string
		status int
	}{
		{plain, "http://127.0.0.1:PORT/x", 404},
		{plain, "HTTP://LocalHost:PORT/x", 404},
		{plain, "https://Fusion.example:443/x", 404},
		{secure, "https://example.com:PORT/x", 404},
		{plain, "https://127.0.0.1:PORT/x", 400},
		{plain, "http://127.0.0.1:1/x", 400},
		{plain, "http://localhost/x", 400},
		{plain, "http://other.example:PORT/x", 400},
		{plain, "http://a:b@localhost:PORT/x", 400},
		{plain, "http://fusion.example/x", 400},
		{plain, "http:x", 400},
		{secure, "https://other.example:PORT/x", 400},
		{secure, pod.URL + "/x", 400},
	} {
		address := c.server.Listener.Addr().(*net.TCPAddr)
		conn, err := net.Dial("tcp", address.String())
		if err != nil {
			t.Fatal(err)
		}
		if c.server == secure {
			conn = tls.Client(conn, &tls.Config{ServerName: "example.com", InsecureSkipVerify: true})
		}

		if a := exchange(conn, get(strings.Replace(c.target, "PORT", fmt.Sprint(address.Port), 1))); a.Status != c.status {
			t.Errorf("%s: got %d %s, want %d", c.target, a.Status, a.Body, c.status)
		}
	}
}

func TestNoTransformYieldsOnlyToLinks(t *testing.T) {
	t.Parallel()
	const content = `{"links":[{"href":"%s/x"}]}`
	for _, c := range []struct{ request, response, link, want, digest string }{
		{"no-cache, no-transform", "", "https://other.example", "https://other.example", "1"},
		{"", "No-Transform", "https://other.example", "https://other.example", "1"},
		{"no-transform", "no-transform", podURL, proxyURL, ""},
		{"", "", podURL, proxyURL, ""},
	} {
		run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
			f.handle = func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Content-Type", "application/json")
				w.Header().Set("Cache-Control", c.response)
				w.Header().Set("Repr-Digest", "1")
				w.Header().Set("Trailer", "Content-Digest")
				fmt.Fprintf(w, content, c.link)
				w.Header().Set("Content-Digest", "1")
			}

			a := f.want(200, get(rest, "Cache-Control: "+c.request))
			if a.Body != fmt.Sprintf(content, c.want) || a.Header.Get("Repr-Digest") != c.digest || a.Trailer.Get("Content-Digest") != c.digest {
				t.Errorf("%+v: got %+v", c, a)
			}
		})
	}
}

func TestTEIsAConnectionOption(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		f.want(200, get(rest, "TE: gzip, trailers", "Connection: TE"))
		if got := f.take()[0].Header; got.Get("TE") != "trailers" || got.Get("Connection") != "TE" {
			t.Errorf("the pod got %v", got)
		}
	})
}

// The manual lists these exceptions to RFC 9110.
func TestProxyAddsNoViaOrDateAndKeepsMaxForwards(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		f.handle = func(w http.ResponseWriter, _ *http.Request) {
			w.Header()["Date"] = nil
			w.WriteHeader(http.StatusEarlyHints)
		}

		a := f.want(200, head("OPTIONS", "/x", "Max-Forwards: 0", "Via: 1.1 first"))

		sent := f.take()[0].Header
		if got := sent.Get("Max-Forwards"); got != "0" {
			t.Errorf("Max-Forwards at the pod = %q, want 0", got)
		}
		if got, want := strings.Join(sent["Via"], ","), "1.1 first"; got != want {
			t.Errorf("Via at the pod = %q, want %q", got, want)
		}

		for _, header := range []string{"Via", "Date"} {
			if got := a.Header.Get(header); got != "" {
				t.Errorf("%s of the response = %q, want none", header, got)
			}
		}
		if a.Interim != 0 {
			t.Errorf("Interim = %d, want 0", a.Interim)
		}
	})
}

func TestErrorBeforeTheHandlerReachesAnUploadingProgram(t *testing.T) {
	t.Parallel()
	request := post(rest, strings.Repeat("x", 4<<20), "Expect: something")
	if a := writeThenRead(listen(t, podURL, nil), request, 1<<20, 200*time.Millisecond); a.Status != http.StatusExpectationFailed {
		t.Errorf("got %+v", a)
	}
}
