package proxy_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/proxy"
)

// giveUp sends a request and closes the connection after the given time.
func (f *fixture) giveUp(after time.Duration, request string) {
	conn, err := f.front.Dial(context.Background(), "", "")
	if err != nil {
		f.t.Fatal(err)
	}
	time.AfterFunc(after, func() { conn.Close() })
	exchange(conn, request)
}

// vaultStates returns changes that leave Vault checking, paused, down and hanging.
func vaultStates() map[string]func(*fixture) {
	return map[string]func(*fixture){
		"checks":  func(f *fixture) { f.checks = true },
		"paused":  func(*fixture) {},
		"down":    func(f *fixture) { f.vaultErr = errors.New("sealed") },
		"hanging": func(f *fixture) { f.vaultHangs = true },
	}
}

// eachVaultState runs test for each state of Vault, after one successful request.
func eachVaultState(t *testing.T, test func(*testing.T, *fixture)) {
	t.Helper()
	for name, change := range vaultStates() {
		t.Run(name, func(t *testing.T) {
			run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
				f.want(200, get(rest+"invoices"))
				f.set(func() { change(f) })
				test(t, f)
				f.set(func() { f.vaultErr, f.vaultHangs = nil, false })
			})
		})
	}
}

// wantNoRefusal fails if a request was counted or reported as refused.
func (f *fixture) wantNoRefusal() {
	f.t.Helper()
	f.set(func() {
		for _, report := range f.reports {
			if report.Has("refused_version") {
				f.t.Errorf("Vault was told of a refusal: %v", report)
			}
		}
		if slices.Contains(f.results, proxy.Refused) {
			f.t.Errorf("a request counts as refused: %v", f.results)
		}
	})
}

// slowRefusals makes the pod count each login as failed, and answer 401 after the given time.
func (f *fixture) slowRefusals(delay time.Duration) {
	f.set(func() {
		f.live = 2
		f.gateway = func(w http.ResponseWriter, r *http.Request) bool {
			if r.URL.Path != "/health" {
				return false
			}
			f.set(func() { f.login(false) })
			time.Sleep(delay)
			w.WriteHeader(http.StatusUnauthorized)
			return true
		}
	})
}

func TestImpatientProgramStaysWithinTheBudget(t *testing.T) {
	t.Parallel()
	for delay, budget := range map[time.Duration]int{1500 * time.Millisecond: 2, 10 * time.Second: 4, time.Hour: 4} {
		eachVaultState(t, func(t *testing.T, f *fixture) {
			f.slowRefusals(delay)
			for range 60 {
				f.giveUp(time.Second, get("/health"))
				time.Sleep(time.Second)
			}

			f.set(func() {})
			if f.most == 0 || f.most > budget {
				t.Errorf("answers after %s: %d failed logins, want at most %d", delay, f.most, budget)
			}
		})
	}
}

func TestAbandonedRequestsDoNotBlockOthers(t *testing.T) {
	t.Parallel()
	eachVaultState(t, func(_ *testing.T, f *fixture) {
		f.set(func() {
			f.handle = func(_ http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/report" {
					<-r.Context().Done()
				}
			}
		})

		for range 5 {
			parallel(3, func(int) { f.giveUp(time.Second, get("/report")) })()
			f.within(20*time.Second, 200, get(rest))
		}
		f.wantNoRefusal()
	})
}

func TestLostRequestsAreFollowedByOneTest(t *testing.T) {
	t.Parallel()
	eachVaultState(t, func(t *testing.T, f *fixture) {
		down := true
		f.set(func() {
			f.gateway = func(_ http.ResponseWriter, r *http.Request) (answered bool) {
				f.set(func() { answered = down })
				if answered {
					f.set(func() { f.inARow += len(r.Header["Authorization"]) })
					time.Sleep(time.Second)
					panic(http.ErrAbortHandler)
				}
				return false
			}
		})

		for range 20 {
			parallel(5, func(int) { f.want(502, get(rest)) })()
			time.Sleep(time.Minute)
		}

		f.set(func() {
			down = false
			if f.inARow > 3 || f.tests > 0 {
				t.Errorf("a pod that answers nothing got %d logins and %d tests", f.inARow, f.tests)
			}
		})

		parallel(5, func(int) { f.within(20*time.Second, 200, get(rest)) })()
		f.wantNoRefusal()
		if f.tests != 1 {
			t.Errorf("%d tests, want 1", f.tests)
		}
	})
}

// Without a report, the engine's next check would take the attempt that belongs to the repair.
func TestFailedTestReachesVaultWithoutAnotherRequest(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		f.want(200, get(rest))
		f.slowRefusals(time.Hour)
		f.set(func() { f.vaultErr = errors.New("sealed") })
		parallel(3, func(int) { f.giveUp(time.Second, get("/health")) })()
		time.Sleep(time.Hour)
		f.set(func() { f.vaultErr, f.checks = nil, true })
		time.Sleep(time.Minute)

		f.set(func() {
			if f.most != 3 || len(f.reports) == 0 || f.reports[0].Get("test_result") != "refused" {
				t.Errorf("%d failed logins; Vault got %v", f.most, f.reports)
			}
		})
	})
}

func fault(status int, code, text string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPost {
			return
		}
		time.Sleep(time.Second)
		body := envelope("", fmt.Sprintf(`<s:Fault><faultcode>%s</faultcode><faultstring>%s</faultstring></s:Fault>`, code, text))
		if status == http.StatusBadRequest {
			body = envelope("", fmt.Sprintf(`<s:Fault><s:Code><s:Value>s:Sender</s:Value>`+
				`<s:Subcode><s:Value>%s</s:Value></s:Subcode></s:Code></s:Fault>`, code))
		}

		w.Header().Set("Content-Type", "text/xml")
		w.Header().Set("Content-Encoding", "gzip")
		w.WriteHeader(status)
		_, _ = io.WriteString(w, gzipped(body))
	}
}

func TestBusinessFaultsStopNothing(t *testing.T) {
	t.Parallel()
	for _, request := range []string{post(publisher, report("", "OLD", "Stale")), post(erp, envelope("", "<import/>"))} {
		eachVaultState(t, func(t *testing.T, f *fixture) {
			f.set(func() {
				f.handle = fault(500, "s:Server", "LAST_UPDATE_LOGIN in /Custom/Security/: FailedAuthentication")
			})
			for range 5 {
				parallel(6, func(int) { f.want(500, request) })()
				f.within(10*time.Second, 200, get(rest))
			}

			f.wantNoRefusal()
			if f.proxy.BlockedURLPathCount() != 0 {
				t.Errorf("%d paths are held", f.proxy.BlockedURLPathCount())
			}
		})
	}
}

func TestRefusalByFaultStaysWithinTheBudget(t *testing.T) {
	t.Parallel()
	for _, status := range []int{200, 400, 500} {
		eachVaultState(t, func(t *testing.T, f *fixture) {
			f.set(func() {
				f.live, f.noHeaderAuth = 2, true
				f.handle = func(w http.ResponseWriter, r *http.Request) {
					f.set(func() { f.login(false) })
					fault(status, "w:FailedAuthentication", "")(w, r)
				}
			})

			f.want(status, post(erp, envelope("", "")))
			for range 10 {
				f.want(502, post(erp, envelope("", "")))
			}
			if f.most > 2 {
				t.Errorf("status %d: %d failed logins", status, f.most)
			}
		})
	}
}

func TestServiceThatRefusesTokensIsHeldAlone(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		f.tokens, f.handle = true, fault(400, "w:FailedAuthentication", "")
		f.want(400, post(erp, envelope("", "")))
		synctest.Wait()
		f.want(502, post(erp, envelope("", "")))
		f.want(200, get(rest))
		if f.tests != 1 || f.proxy.BlockedURLPathCount() != 1 {
			t.Errorf("%d tests, %d held paths", f.tests, f.proxy.BlockedURLPathCount())
		}
	})
}

func TestParallelRefusalsOfOnePathStopNoOtherPath(t *testing.T) {
	t.Parallel()
	eachVaultState(t, func(_ *testing.T, f *fixture) {
		parallel(3, func(int) { f.want(502, get("/closed")) })()
		f.want(200, get(rest))
	})
}

func TestCancelledQueriesDoNotBlockTheirResource(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(_ *testing.T, f *fixture) {
		f.handle = func(_ http.ResponseWriter, r *http.Request) {
			if r.URL.RawQuery == "heavy" {
				<-r.Context().Done()
			}
		}

		for range 5 {
			f.within(0, 200, get(rest+"invoices"))
			parallel(3, func(int) { f.giveUp(3*time.Second, get(rest+"invoices?heavy")) })()
		}
	})
}

// The pod answers requests without a login, but leaves all others hanging.
func TestProxyResumesAfterAStall(t *testing.T) {
	t.Parallel()
	for _, stall := range []time.Duration{20 * time.Second, time.Minute, 10 * time.Minute} {
		eachVaultState(t, func(t *testing.T, f *fixture) {
			end := time.Now().Add(stall)
			f.set(func() {
				f.gateway = func(_ http.ResponseWriter, r *http.Request) bool {
					hangs := r.Header.Get("Authorization") != "" && time.Now().Before(end)
					if hangs {
						<-r.Context().Done()
					}
					return hangs
				}
			})

			for time.Now().Before(end) {
				parallel(3, func(int) { f.giveUp(5*time.Second, get(rest)) })()
			}
			send(f.front, get(rest)) // it may fail, because a test and its gap can outlast its wait
			f.within(time.Until(end.Add(75*time.Second)), 200, get(rest))

			f.wantNoRefusal()
			if slices.ContainsFunc(f.reports, func(r url.Values) bool { return r.Has("refused_logins") || r.Has("test_result") }) {
				t.Errorf("Vault was asked to count lost answers: %v", f.reports)
			}
		})
	}
}

// The pod answers the proxy's test with an empty 403, so only the engine can prove the password.
func TestEngineVerifiesFaultsIfTestsProveNothing(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(_ *testing.T, f *fixture) {
		f.checks, f.handle = true, fault(500, "s:Server", "")
		f.handleTest = func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) }
		for range 10 {
			f.want(500, post(publisher, report("", "OLD", "Stale")))
		}
		f.wantNoRefusal()
	})
}

func TestStrayRefusalEndsWhileChecksArePaused(t *testing.T) {
	t.Parallel()
	for _, limit := range []int{0, 1} {
		run(t, config.Proxy{MaxInFlight: limit}, func(_ *testing.T, f *fixture) {
			f.want(200, get(rest))
			f.set(func() { f.live = 2 })
			time.AfterFunc(time.Second, func() { f.set(func() { f.live = 1 }) })
			f.want(502, get(rest))
			time.Sleep(time.Minute)
			f.want(200, get(rest))
		})
	}
}

func TestRepairedPasswordHoldsNoPath(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(_ *testing.T, f *fixture) {
		f.want(200, get(rest))
		f.set(func() { f.live, f.checks = 2, true })
		f.want(502, get(rest))
		f.set(func() { f.live, f.state = 1, "" })
		time.Sleep(10 * time.Second)
		f.want(200, get(rest))
	})
}

func TestParallelRefusalsOfATokenStopNoOtherPath(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(_ *testing.T, f *fixture) {
		f.tokens = true
		f.want(200, get(rest))

		f.set(func() {
			f.gateway = func(_ http.ResponseWriter, r *http.Request) bool {
				time.Sleep(time.Duration(len(r.URL.RawQuery)) * 10 * time.Millisecond)
				return false
			}
		})

		parallel(4, func(i int) { f.want(502, get("/closed?"+noise(i))) })()
		f.within(time.Second, 200, get(rest))
	})
}
