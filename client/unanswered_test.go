package client_test

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/client"
	"vault-plugin-secrets-oracle-financials/internal/memnet"
	"vault-plugin-secrets-oracle-financials/internal/netproxy"
)

// overHTTP returns a client that reaches the handler through an http.Transport, and the number of logins that the handler has seen.
func overHTTP(t *testing.T, handler http.HandlerFunc) (*client.Client, *atomic.Int32) {
	t.Helper()
	return overHTTPWith(t, nil, handler)
}

// overHTTPWith is like overHTTP, and lets change edit the client's options.
func overHTTPWith(t *testing.T, change func(*client.Options), handler http.HandlerFunc) (*client.Client, *atomic.Int32) {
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

	return newClient(t, newPasswordVault(1), &http.Transport{DialTLSContext: pod.Dial, MaxIdleConnsPerHost: 10}, change), logins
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

// sendOnce sends a request that http.Transport does not repeat.
func sendOnce(c *client.Client, path string) {
	if response, err := c.HTTP().Post(server+path, "text/plain", strings.NewReader("x")); err == nil {
		_ = response.Body.Close()
	}
}

func TestUnansweredTestsRepeatWhileRequestsWait(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		hangs bool
		want  []int // the seconds at which the first tests begin
	}{
		"broken connections": {false, []int{0, 1, 3, 7, 15, 31, 61, 91}},
		"silence":            {true, []int{0, 31, 63, 97, 135, 181, 241, 301}},
	} {
		synctest.Test(t, func(t *testing.T) {
			began, tests := time.Now(), make(chan int, 1000)
			c, logins := overHTTP(t, func(w http.ResponseWriter, r *http.Request) {
				if time.Since(began) > 2*time.Hour {
					fmt.Fprint(w, `{"items": []}`)
					return
				}

				if r.Method == http.MethodGet && r.ContentLength == 0 {
					tests <- int(time.Since(began).Seconds())
					if tc.hangs {
						<-r.Context().Done()
					}
				}

				panic(http.ErrAbortHandler)
			})

			sendOnce(c, "/x")
			for time.Since(began) < time.Hour {
				if _, err := get(t, c, server+"/x"); err == nil || errors.Is(err, client.ErrRefused) {
					t.Fatalf("%s: got %v, want an error that is no refusal", name, err)
				}
			}

			for i, want := range tc.want {
				if got := <-tests; got != want {
					t.Errorf("%s: test %d began after %d s, want %d s", name, i, got, want)
				}
			}
			synctest.Wait()

			logins.Store(0)
			time.Sleep(2 * time.Hour)
			if logins.Load() != 0 {
				t.Errorf("%s: %d logins while no request waited", name, logins.Load())
			}
			wantStatus(t, c, 200)
		})
	}
}

// The fake Vault takes no query, so the engine cannot help.
func TestLostAnswersNeedNoForgiveAtAnyLimit(t *testing.T) {
	t.Parallel()
	for _, limit := range []int{1, 2, 3, 8} {
		synctest.Test(t, func(t *testing.T) {
			var lost atomic.Int32
			c, _ := overHTTPWith(t, func(o *client.Options) { o.MaxInFlight = limit }, func(w http.ResponseWriter, _ *http.Request) {
				if lost.Add(1) <= 6 {
					panic(http.ErrAbortHandler)
				}
				fmt.Fprint(w, `{"items": []}`)
			})

			sendOnce(c, "/x")
			wantStatus(t, c, 200)
		})
	}
}

// A gateway blocks the client's test, so nothing ever proves the password.
func TestLostAnswersLeaveRoomForOneRequest(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, _ := overHTTP(t, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/lost" {
				panic(http.ErrAbortHandler)
			}
			if r.URL.Path != "/x" {
				w.WriteHeader(http.StatusForbidden)
			}
		})

		for range 10 {
			sendOnce(c, "/lost")
			wantStatus(t, c, 200)
		}
	})
}

func TestLostTestsAfterARefusalStopUntilForgive(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, logins := overHTTP(t, func(w http.ResponseWriter, r *http.Request) {
			switch r.URL.Path {
			case "/x":
			case "/closed":
				w.WriteHeader(http.StatusUnauthorized)
			default:
				panic(http.ErrAbortHandler)
			}
		})

		_, _ = get(t, c, server+"/closed")
		for _, want := range []int32{2, 3, 3, 3} {
			if _, err := get(t, c, server+"/x"); !errors.Is(err, client.ErrRefused) || logins.Load() != want {
				t.Errorf("got %v after %d logins, want ErrRefused after %d", err, logins.Load(), want)
			}
			time.Sleep(time.Hour)
		}

		c.Forgive()
		wantStatus(t, c, 200)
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
			case "/unclear":
				failed.Add(1)
				w.WriteHeader(http.StatusInternalServerError)
				fmt.Fprint(w, `<Envelope><Body><Fault><faultcode>w:FailedCheck</faultcode></Fault></Body></Envelope>`)

			default: // a firewall blocks the client's test of the password
				w.WriteHeader(http.StatusForbidden)
			}
		})

		sendOnce(c, "/unclear")
		go func() { _, _ = get(t, c, server+"/report") }()
		time.Sleep(10 * time.Second)
		failed.Store(0)
		for range 10 {
			sendOnce(c, "/unclear")
			time.Sleep(time.Minute)
		}

		if failed.Load() != 2 {
			t.Errorf("%d logins failed after the report began, want 2", failed.Load())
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

// It replaces http.DefaultTransport, and so cannot run in parallel.
func TestRefusedTunnelIsExplainedUnlessApplicationHasHook(t *testing.T) {
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusProxyAuthRequired) }))
	defer proxy.Close()
	base := &http.Transport{Proxy: func(*http.Request) (*url.URL, error) { return url.Parse(proxy.URL) }}
	defer func(old http.RoundTripper) { http.DefaultTransport = old }(http.DefaultTransport)
	http.DefaultTransport = base
	const pod = "https://pod.example.com"
	v := newPasswordVault(1)
	v.serve(1, map[string]any{"server_url": pod})

	var refused *netproxy.RefusedError
	if _, err := get(t, newClient(t, v, nil, nil), pod); !errors.As(err, &refused) {
		t.Errorf("without a hook: got %v, want a RefusedError", err)
	}

	errHook := errors.New("the application's error")
	base.OnProxyConnectResponse = func(context.Context, *url.URL, *http.Request, *http.Response) error { return errHook }
	if _, err := get(t, newClient(t, v, nil, nil), pod); !errors.Is(err, errHook) {
		t.Errorf("with a hook: got %v, want %v", err, errHook)
	}
}

func TestOldSuccessDoesNotOutweighARefusal(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, logins := overHTTP(t, func(w http.ResponseWriter, r *http.Request) {
			switch r.URL.Path {
			case "/lost":
				panic(http.ErrAbortHandler)
			case "/report":
				time.Sleep(20 * time.Second)
				fmt.Fprint(w, `{"items": []}`)
			case "/x":
				w.WriteHeader(http.StatusUnauthorized)
			default:
				w.WriteHeader(http.StatusForbidden)
			}
		})

		sendOnce(c, "/lost") // the client looks for proof only after a failed login
		go func() { _, _ = get(t, c, server+"/report") }()
		time.Sleep(5 * time.Second)
		wantStatus(t, c, 401)

		logins.Store(0)
		time.Sleep(time.Hour)
		if _, err := get(t, c, server+"/x"); !errors.Is(err, client.ErrRefused) || logins.Load() != 0 {
			t.Errorf("got %v after %d more logins, want ErrRefused after none", err, logins.Load())
		}
	})
}
