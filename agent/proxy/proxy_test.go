package proxy_test

import (
	"errors"
	"fmt"
	"html"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/proxy"
)

func TestExpectAndUpgradeEndAtTheProxy(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		for _, length := range []int{10, 1 << 20} {
			a := f.want(200, post(rest, noise(length), "Expect: 100-continue", "Connection: Upgrade, HTTP2-Settings", "Upgrade: h2c", "HTTP2-Settings: AA"))
			if got := f.take()[0].Header; a.Interim != 1 || got.Get("Expect")+got.Get("Upgrade")+got.Get("HTTP2-Settings") != "" {
				t.Errorf("%d interim answers; the pod got %v", a.Interim, got)
			}
		}
	})
}

func TestLinksUseTheOuterAddress(t *testing.T) {
	t.Parallel()
	for public, want := range map[string]string{"": "https://localhost:9721", "https://fusion.example/": "https://fusion.example"} {
		run(t, config.Proxy{PublicURL: public}, func(t *testing.T, f *fixture) {
			const wsdl = `<definitions targetNamespace="` + podURL + `/ns"><import schemaLocation = '%s/s?XSD=a'/><address location="%[1]s/s"/></definitions>`
			f.handle = func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintf(w, wsdl, podURL) }
			if a := f.want(200, get(erp+"?WSDL", "X-Forwarded-Proto: https")); a.Body != fmt.Sprintf(wsdl, want) {
				t.Errorf("got %s", a.Body)
			}
		})
	}
}

func TestRefusedRequestIsRepeatedUpToOneMiB(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		length, status int
		readsFirst     bool
	}{{100, 200, true}, {256 << 10, 200, true}, {1 << 20, 200, false}, {1 << 20, 200, true}, {1<<20 + 1, 502, false}, {7 << 20, 502, true}} {
		run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
			f.want(200, get(rest))
			f.take()
			f.set(func() { f.served, f.live, f.readsFirst = 2, 2, c.readsFirst })

			request := post(rest, noise(c.length))
			if a := f.want(c.status, request); c.status == 502 {
				if want := "above 1 MiB: send the request again"; !strings.Contains(a.Body, want) {
					t.Errorf("%+v: error = %q, want %q in it", c, a.Body, want)
				}
				f.want(200, request)
			}

			got := f.take()
			if f.most != 1 {
				t.Errorf("%+v: got %d failed logins, want 1", c, f.most)
			}
			if len(got) != 1 {
				t.Fatalf("%+v: got %d requests, want 1", c, len(got))
			}
			if body, want := got[0].Body, noise(c.length); body != want {
				t.Errorf("%+v: body = %.40q (%d bytes), want %.40q (%d bytes)", c, body, len(body), want, len(want))
			}
		})
	}
}

// The proxy asks for such an upload again, so a program may well go on sending it.
func TestResentUploadsCostNoMoreLoginsThanShortRequests(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		path string
		settings
	}{{"/closed", settings{live: 1}}, {"/closed", settings{live: 1, tokens: true}}, {rest, settings{live: 2}}, {rest, settings{live: 2, checks: true}}} {
		refusals := func(request string) (n int) {
			run(t, config.Proxy{}, func(_ *testing.T, f *fixture) {
				f.tokens = c.tokens
				f.want(200, get(rest))

				f.set(func() {
					f.live, f.checks = c.live, c.checks
					f.gateway = func(_ http.ResponseWriter, r *http.Request) bool {
						if r.Method == http.MethodPost {
							f.set(func() { n++ })
						}
						return false
					}
				})
				for range 6 {
					f.want(502, request)
				}
			})
			return n
		}

		if long, short := refusals(post(c.path, noise(2<<20))), refusals(post(c.path, "{}")); long > short {
			t.Errorf("%+v: the pod refused %d uploads, want at most the %d of a short request", c, long, short)
		}
	}
}

func TestBrokenConnectionRepeatsNothing(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		f.handle = func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/half" {
				w.Header().Set("Content-Type", "application/json")
				w.Header()["Content-Length"] = r.URL.Query()["length"]
				fmt.Fprint(w, `{"items":[`)
				w.(http.Flusher).Flush()
			}

			if r.URL.Path != rest {
				panic(http.ErrAbortHandler)
			}
		}

		for _, request := range []string{get("/x"), post("/x", "{}", "Idempotency-Key: 1"), post("/x", "", "X-Idempotency-Key: 1")} {
			f.want(200, get(rest))
			f.want(502, request)
			if got := f.take(); len(got) != 2 {
				t.Errorf("%q was sent %d times", request, len(got)-1)
			}
		}

		for _, target := range []string{"/half", "/half?length=100"} {
			if a := send(f.front, get(target)); a.Status != 0 && !a.CutOff {
				t.Errorf("%s: half an answer looks complete: %+v", target, a)
			}
		}
	})
}

func TestPathThatAnswers401IsHeldAlone(t *testing.T) {
	t.Parallel()
	for _, c := range []settings{{tokens: true}, {checks: true}, {}} {
		run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
			f.tokens, f.checks = c.tokens, c.checks
			f.want(502, get("/closed-a"))
			f.want(502, get("/closed-b"))

			f.within(0, 200, get(rest))
			a := f.within(0, 502, get("/closed-a"))
			if a.Header.Get("Retry-After") == "" || f.proxy.BlockedURLPathCount() != 2 || !f.logged("/closed-a") {
				t.Errorf("%+v: %d paths are held: %+v", c, f.proxy.BlockedURLPathCount(), a)
			}
			for id := range 20 {
				f.want(502, get(fmt.Sprint(rest, "closed/", id)))
			}
			f.want(200, get(rest+"invoices"))
			if f.most != 1 || f.proxy.BlockedURLPathCount() > 5 {
				t.Errorf("%+v: %d failed logins in a row, %d held paths", c, f.most, f.proxy.BlockedURLPathCount())
			}
		})
	}
}

func TestRefusalDuringAPastOutageHoldsNoPath(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		f.want(200, get(rest))
		f.set(func() { f.live = 2 })
		f.want(502, get(rest))
		time.Sleep(8 * time.Hour)
		f.set(func() { f.live, f.checks, f.state = 1, true, "" }) // the engine's hold has ended
		f.want(200, get(rest))
	})
}

func TestChangedPasswordStaysWithinTheBudget(t *testing.T) {
	t.Parallel()
	for checks, budget := range map[bool]int{true: 4, false: 3} {
		for _, programs := range []int{1, 2, 20} {
			run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
				f.want(200, get(rest+"invoices"))
				f.set(func() { f.live, f.checks = 2, checks })
				for round := range 10 {
					parallel(programs, func(i int) { f.want(502, get(fmt.Sprint(rest, "invoices/", round, "/", i))) })()
					time.Sleep(time.Hour)
				}
				if f.most > budget || f.results[1] != proxy.Refused {
					t.Errorf("%d programs: %d failed logins, result %s", programs, f.most, f.results[1])
				}

				f.set(func() { f.live, f.checks, f.state = 1, true, "" })
				f.want(200, get(rest))
			})
		}
	}
}

func TestFaultsOfBodyLoginsStayWithinTheBudget(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		f.checks, f.noHeaderAuth = true, true
		f.handle = func(w http.ResponseWriter, r *http.Request) {
			f.set(func() { f.login(f.live == f.served) })
			w.WriteHeader(http.StatusInternalServerError)
			fmt.Fprint(w, "<Fault/>", map[string]string{"echo": html.EscapeString(password(1))}[r.URL.RawQuery])
		}

		request := post(publisher, report("", "OLD", "Stale"))
		parallel(10, func(int) { f.want(500, request) })()
		if a := f.want(502, post(publisher+"?echo", report("", "", ""))); strings.Contains(a.Body, "Live") {
			t.Errorf("the program got the password: %s", a.Body)
		}
		f.want(500, get(rest))

		f.set(func() { f.live = 2 })
		parallel(20, func(int) { send(f.front, request) })()
		if f.most == 0 || f.most > 4 {
			t.Errorf("%d failed logins", f.most)
		}
	})
}

func TestBodyLoginWithAToken(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		f.tokens = true
		f.want(200, post(publisher, report("x", "OLD", "Stale")))
		a := f.want(400, post(publisher, strings.ReplaceAll(report("", "OLD", "Stale"), "runReport", "login")))
		if got := f.take(); len(got) != 1 || got[0].Body != report("x", "", "") || !strings.Contains(a.Body, "ExternalReportWSSService") {
			t.Errorf("the pod got %+v, and the program %s", got, a.Body)
		}
	})
}

func TestPasswordStateIsObeyed(t *testing.T) {
	t.Parallel()
	for state, status := range map[string]int{"refused": 502, "replaced": 502, "rotating": 200} {
		run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
			f.want(200, get(rest))
			f.set(func() { f.state, f.live = state, 2 })
			time.AfterFunc(20*time.Second, func() { f.set(func() { f.state, f.served = "", 2 }) })
			time.Sleep(time.Second)
			parallel(5, func(int) { f.want(status, get(rest)) })()
			time.Sleep(20 * time.Second)

			f.want(200, get(rest))
			if f.most != 0 {
				t.Errorf("%s: %d failed logins", state, f.most)
			}
		})
	}
}

func TestQueuedRequestReadsVaultAgain(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{MaxInFlight: 1}, func(t *testing.T, f *fixture) {
		f.handle = func(http.ResponseWriter, *http.Request) { time.Sleep(10 * time.Second) }
		time.AfterFunc(5*time.Second, func() { f.set(func() { f.served, f.live = 2, 2 }) })
		parallel(2, func(int) { f.want(200, get(rest)) })()
		if f.most != 0 {
			t.Errorf("%d failed logins", f.most)
		}
	})
}

func TestWithdrawalStopsTheProxyAndAnOutageDoesNot(t *testing.T) {
	t.Parallel()
	for vault, status := range map[int]int{400: 502, 403: 502, 404: 502, 503: 200, 0: 200} {
		for variant := range 4 {
			run(t, config.Proxy{Login: []config.ProxyClientAuthMode{config.LoginNone, config.LoginConnector}[variant/2]}, func(_ *testing.T, f *fixture) {
				f.tokens = variant%2 == 1
				request := get(rest, basic("API_GL", f.connector))
				f.want(200, request)

				f.set(func() { f.vaultErr, f.vaultHangs = &api.ResponseError{StatusCode: vault}, vault == 0 })
				time.Sleep(15 * time.Second)
				f.within(7*time.Second, status, request)
				f.set(func() { f.vaultErr = errors.New("sealed") })
				for range 60 {
					time.Sleep(time.Second)
					f.within(time.Second, status, request)
				}

				f.set(func() { f.vaultErr, f.vaultHangs = nil, false })
				time.Sleep(time.Second)
				f.want(200, request)
			})
		}
	}
}
