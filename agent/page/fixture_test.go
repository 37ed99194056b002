package page

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/net/html"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
)

var now = pagetest.Now()

const day24 = 24 * time.Hour

type fields = pagetest.Fields

// locked returns an integration whose account the directory shows as locked.
func locked(name string) fields { return pagetest.OK(name).With(pagetest.Locked()) }

func snapshotOf(mounts ...estate.Mount) estate.Snapshot {
	return pagetest.Agent{Mounts: mounts}.Snapshot()
}

// A fixture serves the pages of a fake agent.
type fixture struct{ pagetest.Agent }

func fixtureOf(mounts ...estate.Mount) fixture { return fixture{pagetest.Agent{Mounts: mounts}} }

func healthy(t testing.TB) fixture { return fixture{pagetest.Healthy(t)} }

func many(t testing.TB, n int) fixture { return fixture{pagetest.Many(t, n)} }

// mixed returns pagetest.Mixed with a short history.
func mixed(t testing.TB) fixture {
	f := fixture{pagetest.Mixed(t)}
	f.Events = shortHistory()
	return f
}

func (f fixture) handler() http.Handler { return NewAt(f, f, hclog.NewNullLogger(), pagetest.Now) }

// send serves one request, and returns the response.
func (f fixture) send(t testing.TB, method, target string, header map[string]string) *httptest.ResponseRecorder {
	t.Helper()
	r := httptest.NewRequest(method, target, nil)
	for key, value := range header {
		r.Header.Set(key, value)
	}
	w := httptest.NewRecorder()
	f.handler().ServeHTTP(w, r)
	return w
}

func mustParse(t testing.TB, r io.Reader) *html.Node {
	t.Helper()
	document, err := html.Parse(r)
	if err != nil {
		t.Fatal(err)
	}
	return document
}

// get serves a GET request.
func (f fixture) get(t testing.TB, target string) *httptest.ResponseRecorder {
	t.Helper()
	return f.send(t, http.MethodGet, target, nil)
}

// page returns the parsed page at target. The status must be 200.
func (f fixture) page(t testing.TB, target string) *html.Node {
	t.Helper()
	w := f.get(t, target)
	if w.Code != http.StatusOK {
		t.Fatalf("%s answers %d: %s", target, w.Code, w.Body)
	}
	return mustParse(t, w.Body)
}

// shortHistory returns nine events of different kinds.
func shortHistory() []estate.Event {
	at := func(seq int64, ago time.Duration, kind account.EventKind, from, to account.State, reason account.Reason, actor string) estate.Event {
		return estate.Event{Seq: seq, Time: now.Add(-ago), Kind: kind, FromState: from, ToState: to, Reason: reason, CredentialVersion: 2 + seq/8, Actor: actor}
	}
	return []estate.Event{
		at(1, 60*day24, account.EventWrite, "", account.StateOK, account.ReasonLoggedIn, "ldap-hannah"),
		at(2, 53*day24+5*time.Hour, account.EventRotation, account.StateOK, account.StateOK, account.ReasonLoggedIn, "engine"),
		at(3, 31*day24, account.EventCheck, account.StateOK, account.StateUnreachable, account.ReasonUnavailable, "engine"),
		at(4, 29*day24, account.EventCheck, account.StateUnreachable, account.StateOK, account.ReasonLoggedIn, "engine"),
		at(5, 20*day24, account.EventPause, account.StateOK, account.StatePaused, account.ReasonPaused, "oidc-jo@example.com"),
		at(6, 16*day24, account.EventPause, account.StatePaused, account.StateOK, account.ReasonLoggedIn, "engine"),
		at(7, 9*day24, account.EventHold, account.StateOK, account.StateRejected, account.ReasonLoginRefused, "engine"),
		at(8, 8*day24, account.EventRelease, account.StateRejected, account.StateOK, account.ReasonLoggedIn, "ldap-hannah"),
		at(9, 47*time.Minute, account.EventHold, account.StateOK, account.StateLocked, account.ReasonLocked, "engine"),
	}
}
