package client_test

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/client"
	"vault-plugin-secrets-oracle-financials/internal/memnet"
)

// overHTTP returns a client that reaches the handler through an http.Transport, and the number of logins that the handler has seen.
func overHTTP(t *testing.T, handler http.HandlerFunc) (*client.Client, *atomic.Int32) {
	t.Helper()
	logins := &atomic.Int32{}
	pod := memnet.Serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") == "" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		logins.Add(1)
		handler(w, r)
	}))
	t.Cleanup(func() {
		pod.Close()
		time.Sleep(time.Hour)
	})
	return newClient(t, newPasswordVault(1), &http.Transport{DialTLSContext: pod.Dial, MaxIdleConnsPerHost: 10}, nil), logins
}

func TestStatusIsAwaitedAfterTheCallerGivesUp(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, logins := overHTTP(t, func(w http.ResponseWriter, _ *http.Request) {
			time.Sleep(1500 * time.Millisecond)
			w.WriteHeader(http.StatusUnauthorized)
		})
		impatient := c.HTTP()
		impatient.Timeout = time.Second
		for range 20 {
			began := time.Now()
			if _, err := impatient.Get(server + "/x"); err == nil || time.Since(began) > time.Second { //nolint:bodyclose // there is none
				t.Fatalf("got %v after %s, want an error after a second", err, time.Since(began))
			}
			time.Sleep(time.Second)
		}
		if _, err := get(t, c, server+"/x"); !errors.Is(err, client.ErrRefused) || logins.Load() != 1 {
			t.Errorf("got %v after %d logins, want ErrRefused after 1", err, logins.Load())
		}
	})
}

// http.Transport repeats a GET on each idle connection that breaks.
func TestRepeatsOfTheTransportCountAsLogins(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var drop atomic.Int32
		c, logins := overHTTP(t, func(w http.ResponseWriter, r *http.Request) {
			time.Sleep(time.Second)
			if drop.Add(-1) >= 0 {
				panic(http.ErrAbortHandler)
			}
			if r.URL.Path != "/x" { // an unread body would close the connection
				fmt.Fprint(w, `{"items": []}`)
			}
		})
		fill := func() { concurrently(t, 6, func() { wantStatus(t, c, 200) }) }
		fill()
		drop.Store(1)
		wantStatus(t, c, 200)
		fill()
		drop.Store(100)
		logins.Store(0)
		for range 10 {
			concurrently(t, 3, func() {
				if _, err := get(t, c, server+"/x"); err == nil || errors.Is(err, client.ErrRefused) {
					t.Errorf("got %v, want an error that is no refusal", err)
				}
			})
			time.Sleep(time.Hour)
		}
		if logins.Load() != 4 {
			t.Errorf("%d logins got no answer, want 4", logins.Load())
		}
	})
}

func TestSOAPRefusalIsReturnedWholeAndNotRepeated(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		fault := `<Envelope><Body><Fault><faultcode>w:FailedAuthentication</faultcode>` + strings.Repeat(" ", 100_000) + `</Fault></Body></Envelope>`
		c, logins := overHTTP(t, func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusInternalServerError)
			fmt.Fprint(w, fault)
		})
		response, err := c.HTTP().Post(server+"/service", "text/xml", strings.NewReader("<Envelope/>"))
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		body, _ := io.ReadAll(response.Body)
		if _, err := get(t, c, server+"/service"); string(body) != fault || !errors.Is(err, client.ErrRefused) || logins.Load() != 1 {
			t.Errorf("got %d bytes, then %v after %d logins", len(body), err, logins.Load())
		}
	})
}

// A slow request that was accepted before the password changed does not clear the logins that failed since.
func TestOldSuccessClearsNoLaterFailure(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var failed atomic.Int32
		c, _ := overHTTP(t, func(w http.ResponseWriter, r *http.Request) {
			switch r.URL.Path {
			case "/report":
				time.Sleep(20 * time.Second)
				fmt.Fprint(w, `{"items": []}`)
			case "/lost":
				failed.Add(1)
				panic(http.ErrAbortHandler)
			default: // a firewall blocks the client's test of the password
				w.WriteHeader(http.StatusForbidden)
			}
		})
		lose := func() { _, _ = c.HTTP().Post(server+"/lost", "text/plain", strings.NewReader("x")) } //nolint:bodyclose // there is none
		lose()
		go func() { _, _ = get(t, c, server+"/report") }()
		time.Sleep(10 * time.Second)
		failed.Store(0)
		for range 10 {
			lose()
			time.Sleep(time.Minute)
		}
		if failed.Load() != 3 {
			t.Errorf("%d logins were lost after the report began, want 3", failed.Load())
		}
	})
}

// It replaces http.DefaultTransport, and so cannot run in parallel.
func TestDefaultTransportSpeaksHTTP1(t *testing.T) {
	pod := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { w.WriteHeader(200 + r.ProtoMajor) }))
	pod.EnableHTTP2, pod.TLS = true, &tls.Config{NextProtos: []string{"h2", "http/1.1"}}
	pod.StartTLS()
	defer pod.Close()
	defer func(old http.RoundTripper) { http.DefaultTransport = old }(http.DefaultTransport)
	http.DefaultTransport = pod.Client().Transport
	v := newPasswordVault(1)
	v.serve(1, map[string]any{"server_url": pod.URL})
	if status, err := get(t, newClient(t, v, nil, nil), pod.URL); status != 201 {
		t.Errorf("got %d (%v), want 201 for HTTP/1", status, err)
	}
}
