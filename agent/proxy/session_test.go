package proxy_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

const (
	analytics       = "/analytics-ws/saw.dll?SoapImpl=nQSessionService"
	securityService = "/xmlpserver/services/v2/SecurityService"
)

func logon(username, password string) string {
	return post(analytics, envelope("", "<logon><name>"+username+"</name><password>"+password+"</password></logon>"))
}

func publisherCall(operation, username, password string, headers ...string) string {
	body := fmt.Sprintf("<%s><userID>%s</userID><password>%s</password></%[1]s>", operation, username, password)
	return post(securityService, envelope("", body), headers...)
}

func inSession(operation, id string, headers ...string) string {
	return post(analytics, envelope("", fmt.Sprintf("<%s><sessionID>%s</sessionID></%[1]s>", operation, id)), headers...)
}

// openSessions makes the pod answer every request with a new session: session-1 with the cookie cookie-no-1, and so on.
func (f *fixture) openSessions() {
	n := 0
	f.noHeaderAuth = true

	f.handle = func(w http.ResponseWriter, r *http.Request) {
		var id int
		f.set(func() {
			n++
			id = n
		})
		w.Header()["Set-Cookie"] = []string{fmt.Sprint("JSESSIONID=cookie-no-", id), "balancer=the-same-for-all"}
		answer := envelope("", fmt.Sprintf("<v:logonResult><v:sessionID>session-%d</v:sessionID></v:logonResult>", id))
		if r.URL.Path == securityService {
			w.Header().Set("Content-Encoding", "gzip")
			answer = gzipped(envelope("", fmt.Sprintf("<loginResponse><loginReturn>session-%d</loginReturn></loginResponse>", id)))
		}

		fmt.Fprint(w, answer)
	}
}

// runWithSession calls test after a program has opened session-1 in Analytics.
func runWithSession(t *testing.T, test func(*testing.T, *fixture)) {
	t.Helper()
	run(t, config.Proxy{Login: config.LoginConnector}, func(t *testing.T, f *fixture) {
		f.openSessions()
		if a := f.want(200, logon("API_GL", f.connector)); !strings.Contains(a.Body, "session-1") {
			t.Fatalf("the logon got %s", a.Body)
		}
		test(t, f)
	})
}

func TestSessionIsForwardedWithoutTheCredential(t *testing.T) {
	t.Parallel()
	runWithSession(t, func(t *testing.T, f *fixture) {
		f.want(200, publisherCall("login", "API_GL", f.connector))
		f.want(200, get(contentServer, basic("API_GL", f.connector)))

		f.take()
		for _, request := range []string{
			inSession("executeSQLQuery", "session-1"),
			inSession("executeSQLQuery", "session-1", basic("OLD", "Stale")),
			inSession("executeSQLQuery", "", "Cookie: a=1; JSESSIONID=cookie-no-1"),
			post(analytics, envelope("<v:sessionID>session-1</v:sessionID>", "<keepAlive/>")),
			post(publisher, envelope("", "<runReportInSession><bipSessionToken>session-2</bipSessionToken></runReportInSession>")),
			get(contentServer, "Cookie: JSESSIONID=cookie-no-3"),
		} {
			f.within(0, 200, request)
			if got := f.take(); len(got) != 1 || got[0].Header.Get("Authorization") != "" || !strings.HasSuffix(request, got[0].Body) {
				t.Errorf("%q: the pod got %+v", request, got)
			}
		}
	})
}

func TestSessionOpensNothingElse(t *testing.T) {
	t.Parallel()
	const cookie = "Cookie: JSESSIONID=cookie-no-1"
	runWithSession(t, func(t *testing.T, f *fixture) {
		f.want(200, inSession("executeSQLQuery", "session-1"))                               // its answer has session-2
		f.want(200, inSession("executeSQLQuery", "session-1", basic("API_GL", f.connector))) // session-3

		f.take()
		for _, request := range []string{
			inSession("executeSQLQuery", "session-2"),
			inSession("executeSQLQuery", "session-3"),
			inSession("executeSQLQuery", "unknown", cookie),
			inSession("executeSQLQuery", "", "Cookie: balancer=the-same-for-all"),
			post(analytics, envelope("<sessionID>session-1</sessionID>", "<a><sessionID>unknown</sessionID></a>")),
			post(analytics, envelope("<sessionID>session-1</sessionID>", "<logon><name>API_GL</name><password>Stale</password></logon>")),
			post(erp, envelope("<sessionID>session-1</sessionID>", ""), cookie),
			post(publisher, envelope("", "<runReportInSession><bipSessionToken>session-1</bipSessionToken></runReportInSession>")),
			get(rest, cookie), get(contentServer, cookie), get("/analytics/.."+rest, cookie),
		} {
			f.want(401, request)
		}

		if got := f.take(); len(got) != 0 {
			t.Errorf("the pod got %+v", got)
		}
	})
}

func TestSessionEnds(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*fixture){
		"logoff":            func(f *fixture) { f.want(200, inSession("logoff", "session-1")) },
		"logoff with login": func(f *fixture) { f.want(200, inSession("logoff", "session-1", basic("API_GL", f.connector))) },
		"new password":      func(f *fixture) { f.set(func() { f.connector = "second" }) },
		"new server":        func(f *fixture) { f.set(func() { f.server, f.served = "https://localhost:8444", 2 }) },
		"withdrawal of the credential alone": func(f *fixture) {
			f.set(func() { f.vaultErr = &api.ResponseError{StatusCode: 403} })
			time.Sleep(2 * time.Second) // the connector's login is still cached
			f.want(502, inSession("keepAlive", "session-1"))
			f.set(func() { f.vaultErr = nil })
		},
		"withdrawal": func(f *fixture) {
			f.set(func() { f.vaultErr = &api.ResponseError{StatusCode: 403} })
			time.Sleep(11 * time.Second)
			f.want(502, inSession("keepAlive", "session-1"))
			f.set(func() { f.vaultErr = nil })
		},
	} {
		t.Run(name, func(t *testing.T) {
			runWithSession(t, func(_ *testing.T, f *fixture) {
				end(f)
				time.Sleep(11 * time.Second)

				f.want(401, inSession("keepAlive", "session-1"))
				f.want(401, inSession("keepAlive", "", "Cookie: JSESSIONID=cookie-no-1"))
				f.want(200, logon("API_GL", f.connector))
			})
		})
	}
}

func TestSessionLasts(t *testing.T) {
	t.Parallel()
	runWithSession(t, func(_ *testing.T, f *fixture) {
		for _, change := range []func(){
			func() { f.served, f.live = 2, 2 },
			func() { f.state = "refused" },
			func() { f.state, f.vaultErr = "", &api.ResponseError{StatusCode: 503} },
			func() {
				f.vaultErr, f.handle = nil, func(http.ResponseWriter, *http.Request) { time.Sleep(time.Hour) }
			},
		} {
			f.set(change)
			time.Sleep(24 * time.Hour)
			f.want(200, inSession("executeSQLQuery", "session-1"))
		}

		f.set(func() { f.vaultErr = &api.ResponseError{StatusCode: 403} })
		time.AfterFunc(100*time.Millisecond, func() { f.set(func() { f.vaultErr = nil }) }) // the agent logs in to Vault again
		f.want(200, inSession("executeSQLQuery", "session-1"))
	})
}

func TestSecureCookieOverHTTPIsLoggedOnce(t *testing.T) {
	t.Parallel()
	const cookie = "ORA_BIPS_NQID=Live-session; Path=/; secure"
	for public, warnings := range map[string]int{"": 1, "https://fusion.example": 0} {
		run(t, config.Proxy{PublicURL: public}, func(t *testing.T, f *fixture) {
			f.handle = func(w http.ResponseWriter, r *http.Request) { w.Header().Set("Set-Cookie", r.Header.Get("X-Cookie")) }
			f.want(200, get(analytics, "X-Cookie: a=secure"))
			if f.logged("proxy.md#https") {
				t.Error("a warning for an ordinary cookie")
			}
			f.want(200, get(analytics, "X-Cookie: "+cookie))

			got := f.want(200, get(analytics, "X-Cookie: "+cookie)).Header.Get("Set-Cookie")
			if got != cookie || strings.Count(f.log.String(), "proxy.md#https") != warnings {
				t.Errorf("the program got %q, and the log has:\n%s", got, &f.log)
			}
		})
	}
}
