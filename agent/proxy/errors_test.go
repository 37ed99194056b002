package proxy_test

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"encoding/xml"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/proxy"
	"vault-plugin-secrets-oracle-financials/test/testenv"
)

// writeCertificate writes a PEM file and returns its name.
func writeCertificate(t *testing.T, file string, certificate *x509.Certificate) string {
	t.Helper()
	if err := os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// listen starts a proxy on a real socket, and returns a connection to it.
func listen(t *testing.T, server string, authority *x509.Certificate) net.Conn {
	t.Helper()
	socket := filepath.Join(testenv.SocketDir(t), "s")
	c := config.Proxy{Integration: "gl", Mount: "m", Listen: "unix:" + socket}
	if authority != nil {
		c.ServerCACert = writeCertificate(t, socket+".pem", authority)
	}
	opened, err := proxy.Open(t.Context(), c, &fixture{reads: map[string]int{}, settings: settings{server: server}}, hclog.NewNullLogger(), nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(parallel(1, func(int) { _ = opened.Run(t.Context()) }))
	conn, err := net.Dial("unix", socket)
	if err != nil {
		t.Fatal(err)
	}
	return conn
}

func TestNetworkErrors(t *testing.T) {
	t.Parallel()
	breaking := httptest.NewTLSServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	defer breaking.Close()
	for want, conn := range map[string]net.Conn{
		"is not trusted":                  listen(t, breaking.URL, nil),
		"ended before a response arrived": listen(t, breaking.URL, breaking.Certificate()),
		"cannot be reached":               listen(t, "https://127.0.0.1:1", nil),
	} {
		if a := exchange(conn, post("/x", "")); a.Status != 502 || !strings.Contains(a.Body, want) || strings.Count(a.Body, "\n") != 1 {
			t.Errorf("got %+v, want %q", a, want)
		}
	}
}

func TestNoInventedSuccess(t *testing.T) {
	t.Parallel()
	pod := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { http.Error(w, r.Proto, http.StatusTeapot) }))
	pod.EnableHTTP2 = true
	pod.Config.DisableGeneralOptionsHandler = true
	pod.TLS = &tls.Config{NextProtos: []string{"h2", "http/1.1"}}
	pod.StartTLS()
	defer pod.Close()
	if a := exchange(listen(t, pod.URL, pod.Certificate()), head("OPTIONS", "*")); a.Body != "HTTP/1.1\n" {
		t.Errorf("got %+v, want the pod's answer over HTTP/1.1", a)
	}

	whole := post(rest, "{}")
	for request, allowed := range map[string][]int{whole: {0, http.StatusTeapot}, whole[:len(whole)-1]: {400}} {
		conn := listen(t, pod.URL, pod.Certificate())
		fmt.Fprint(conn, request)
		conn.(*net.UnixConn).CloseWrite()
		if a := exchange(conn, ""); !slices.Contains(allowed, a.Status) {
			t.Errorf("after a half-close: %+v, want one of %v", a, allowed)
		}
	}
}

func TestInvalidRequestsDoNotReachThePod(t *testing.T) {
	t.Parallel()
	const xml, gzip = "Content-Type: text/xml", "Content-Encoding: gzip"
	cut := func(text string) string { return text[:len(text)-3] }
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		for status, requests := range map[int][]string{
			400: {
				head("CONNECT", "pod.example:443"), get("http://other.example/"),
				get("/analytics/saw.dll?Go&NQUser=a&NQPassword=Stale"), post("/xmlpserver/login.jsp", "id=a&passwd=Stale"),
				post(erp, cut(envelope(security("Stale"), "")), xml),
				post(erp, envelope("", "<a"+strings.Repeat(` b=">"`, 6000)+"><a"+strings.Repeat(` b='"'`, 6000)+"/></a>"), xml),
				post(erp, envelope(strings.Repeat(security("Stale"), 2000), ""), xml),
				post(publisher, envelope("", "<run>"+strings.Repeat("<sessionID>1</sessionID>", 2000)+"</run>"), xml),
				post(erp, cut(gzipped(envelope("", "x"))), xml, gzip),
				post(erp, cut(gzipped(envelope("", strings.Repeat("x", 1<<20)))), xml, gzip),
				post(erp, cut(gzipped(envelope("", noise(1<<20)))), xml, gzip),
				post(erp, cut(gzipped(envelope(security("Stale"), noise(1<<20)))), xml, gzip),
			},
			403: {get("/x", "Origin: https://other.example"), get("/x", "Sec-Fetch-Site: cross-site"), "GET /x HTTP/1.1\r\nHost: other.example\r\n\r\n"},
			405: {head("TRACE", "/x")},
			413: {post(publisher, report(noise(8<<20), "OLD", "Stale"))},
			415: {post(erp, "x", xml, "Content-Encoding: compress")},
			431: {get("/x", "Cookie: "+noise(64<<10)), get("/x?q=" + strings.Repeat("x", 64<<10))},
		} {
			for _, request := range requests {
				f.want(status, request)
				synctest.Wait()
				if len(f.take()) != 0 || f.results[len(f.results)-1] != proxy.Invalid {
					t.Errorf("%.100q reached the pod, or counts as %s", request, f.results[len(f.results)-1])
				}
			}
		}

		for _, host := range []string{"localhost", "LocalHost:9730", "127.0.0.1:9730", "127.0.0.1", "[::1]:9730", "[::1]"} {
			f.want(200, "GET /x HTTP/1.1\r\nHost: "+host+"\r\n\r\n")
		}
	})
}

func TestSOAPClientGetsAFault(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		f.vaultErr = errors.New("<sealed> & away")
		for _, media := range []string{"text/xml", "application/soap+xml"} {
			var fault struct {
				V11 string `xml:"Body>Fault>faultstring"`
				V12 string `xml:"Body>Fault>Reason>Text"`
			}

			a := f.want(502, post(erp, envelope("", ""), "Content-Type: "+media))
			if err := xml.Unmarshal([]byte(a.Body), &fault); err != nil {
				t.Fatalf("%s: body = %q, want XML: %v", media, a.Body, err)
			}

			if want := media == "text/xml"; (fault.V11 != "") != want {
				t.Errorf("%s: fault = %+v, want SOAP 1.1: %t", media, fault, want)
			}
			if got, want := fault.V11+fault.V12, "<sealed> & away"; !strings.Contains(got, want) {
				t.Errorf("%s: fault = %q, want %q in it", media, got, want)
			}
			if got := a.Header.Get("Content-Type"); !strings.HasPrefix(got, media) {
				t.Errorf("Content-Type = %q, want %s", got, media)
			}
		}
	})
}
