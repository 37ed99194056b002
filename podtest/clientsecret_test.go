package podtest

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// startWrongSecret starts a pod whose settings spend the one refused login on the application.
func startWrongSecret(t *testing.T, switches oraclesim.Switches) pod {
	t.Helper()
	p := start(t, switches)
	p.env["SPEND_ONE_REFUSED_LOGIN"] = application
	return p
}

// applicationStatuses returns the status of each request with the application's secret or token, in order.
func (p pod) applicationStatuses() []int {
	var statuses []int
	for _, r := range p.sim.Pod().Requests() {
		if r.User == application {
			statuses = append(statuses, r.Status)
		}
	}
	return statuses
}

func TestClientChecksRecordStatusAndErrorCode(t *testing.T) {
	t.Parallel()
	p := startWrongSecret(t, oraclesim.Switches{BearerRefusalsCount: true})
	p.env["TOKEN_URL"] += tokenPath
	delete(p.env, "ENDED_TOKEN_FILE")

	got := p.run(t)

	for name, want := range map[string]string{
		"client-token":   "token accepted: 200",
		"client-scope":   "400, invalid_scope",
		"refused-secret": "401, invalid_client",
	} {
		if verdict, said := got.verdicts()[name], got.said(name); verdict != "agrees" || !strings.HasPrefix(said, want) {
			t.Errorf("%s: got %s and %q, want agrees and %q", name, verdict, said, want)
		}
	}
	if got.err != nil || !strings.Contains(got.shown, "refused logins: 1.\nThe report") {
		t.Errorf("got error %v, want none, one refused login and no advice about a password:\n%s", got.err, got.shown)
	}
	if failed := p.refusedLogins() + p.sim.Pod().FailedInARow(application); failed != 0 {
		t.Errorf("got %d failed logins of users, want 0", failed)
	}
	p.wantNoLoginAfterRefusal(t)
	wantNoSecrets(t, got, application, p.env["SCOPE"], "localhost")
}

// Each case has permission for a wrong secret, and lists the statuses of all requests with the application's secret or token.
func TestClientChecksStopAtRefusal(t *testing.T) {
	t.Parallel()
	type sim = *oraclesim.Pod
	tests := map[string]struct {
		change        func(sim) error
		verdict, said string // of client-token
		statuses      []int
		err           error
	}{
		"grant ended": {
			func(p sim) error { return p.SetSwitches(oraclesim.Switches{ClientCredentialsEnded: true}) },
			"**DIFFERS**", "token refused: 401",
			[]int{200, 401},
			ErrEnded,
		},
		"no user": {
			func(p sim) error { return p.RemoveUser(application) },
			"**DIFFERS**", "token refused: 401",
			[]int{200, 401},
			ErrEnded,
		},
		"no role": {
			func(p sim) error { return p.SetPrivilege(application, oraclesim.GeneralLedger, oraclesim.AccessDenied) },
			"untested", needsGL,
			[]int{200, 403, 400, 401},
			nil,
		},
		"regenerated": {
			func(p sim) error { return p.Domain.SetApplicationSecret(application, "other") },
			"untested", "no token: 401, invalid_client",
			[]int{401},
			ErrEnded,
		},
		"no scope": {
			func(p sim) error { return p.Domain.SetApplicationScope(application, false) },
			"untested", "no token: 400, invalid_scope",
			[]int{400},
			nil,
		},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := startWrongSecret(t, oraclesim.Switches{})
			must(t, test.change(p.sim.Pod()))

			got := p.run(t)

			verdict, said := got.verdicts()["client-token"], got.said("client-token")
			if verdict != test.verdict || !strings.HasPrefix(said, test.said) {
				t.Errorf("got %s and %q, want %s and %q", verdict, said, test.verdict, test.said)
			}
			if statuses := p.applicationStatuses(); !slices.Equal(statuses, test.statuses) {
				t.Errorf("got statuses %v, want %v", statuses, test.statuses)
			}
			if !errors.Is(got.err, test.err) {
				t.Errorf("got error %v, want %v", got.err, test.err)
			}
			if counted, want := strings.Contains(got.written, "refused logins: 1."), slices.Contains(test.statuses, 401); counted != want {
				t.Errorf("counted a refused login: got %t, want %t", counted, want)
			}
		})
	}
}

// Permission for a wrong password of the user does not extend to the application.
func TestNoWrongSecretWithoutPermission(t *testing.T) {
	t.Parallel()
	for _, permitted := range []string{"", user} {
		p := start(t, oraclesim.Switches{})
		p.env["SPEND_ONE_REFUSED_LOGIN"] = permitted
		p.run(t)
		if got, want := p.applicationStatuses(), []int{200, 200, 400}; !slices.Equal(got, want) {
			t.Errorf("with permission for %q: got statuses %v, want %v", permitted, got, want)
		}
	}
}

// The domain refuses every request with the same response. The report shows only a known error code, and never a description.
func TestTokenErrorIsLimitedToKnownCodes(t *testing.T) {
	t.Parallel()
	for code, want := range map[string]struct{ said, summary string }{
		"invalid_client":  {"no token: 400, invalid_client", "Ended early"},
		"gw.acme.example": {"no token: 400, another error code", "No differences found"},
	} {
		server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusBadRequest)
			_, _ = io.WriteString(w, `{"error":"`+code+`","error_description":"gw.acme.example"}`)
		}))
		t.Cleanup(server.Close)
		p := start(t, oraclesim.Switches{})
		p.env["TOKEN_URL"] = server.URL
		p.env["CA_CERT"] = write(t, string(p.sim.CACertPEM())+trustOf(server))

		got := p.run(t)

		if said := got.said("client-token"); said != want.said {
			t.Errorf("got %q, want %q", said, want.said)
		}
		if !strings.Contains(got.written, want.summary) || !strings.Contains(got.written, "refused logins: 1.") {
			t.Errorf("%s: want %q and one refused login in:\n%s", code, want.summary, got.written)
		}
		wantNoSecrets(t, got, "acme")
	}
}

func TestReportDoesNotOverwriteClientSecret(t *testing.T) {
	t.Parallel()
	path := write(t, password)
	got := runFrom(t, sourceOf(given("CLIENT_SECRET_FILE", path)), path)
	if want := "overwrite the file that CLIENT_SECRET_FILE names"; !strings.Contains(got.message(), want) {
		t.Errorf("got error %v, want %q", got.err, want)
	}
}
