package oraclesim_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A token is presented after each change that could invalidate it. The test checks the response, the log, and the count of failed
// logins with and without BearerRefusalsCount.
func TestBearerTokenValidity(t *testing.T) {
	t.Parallel()
	type pod = *oraclesim.Pod
	type switches = oraclesim.Switches

	ownToken := func(t *testing.T, sim *oraclesim.Server, grantScope string) string {
		t.Helper()
		got := tokenCall(clientSecret, "grant_type=client_credentials&scope="+grantScope).do(t, sim)
		wantStatus(t, got, http.StatusOK)
		return decodeJSON(t, got.body)["access_token"].(string)
	}

	tests := map[string]struct {
		token    func(*testing.T, *oraclesim.Server) string // nil for a token of the test's user
		change   func(pod) error
		switches switches
		want     oraclesim.BearerReason
		whose    string // the user whose log has the request
	}{
		"good":               {want: oraclesim.BearerAccepted, whose: user},
		"expired password":   {change: func(p pod) error { return p.Expire(user) }, want: oraclesim.BearerAccepted, whose: user},
		"password to change": {change: func(p pod) error { return p.SetMustChange(user, true) }, want: oraclesim.BearerAccepted, whose: user},
		"another password":   {change: func(p pod) error { return p.SetPassword(user, "x") }, want: oraclesim.BearerAccepted, whose: user},
		"passwords ended":    {switches: switches{PasswordLoginsEnded: true}, want: oraclesim.BearerAccepted, whose: user},
		"grant ended":        {switches: switches{ClientCredentialsEnded: true}, want: oraclesim.BearerAccepted, whose: user},
		"federated":          {change: func(p pod) error { return p.SetFederated(user, true) }, want: oraclesim.BearerAccepted, whose: user},
		"no application":     {change: func(p pod) error { return p.Domain.RemoveApplication(app) }, want: oraclesim.BearerAccepted, whose: user},
		"inactive":           {change: func(p pod) error { return p.Domain.SetApplicationActive(app, false) }, want: oraclesim.BearerAccepted, whose: user},
		"no certificate":     {change: func(p pod) error { return p.Domain.RemoveCertificate(alias) }, want: oraclesim.BearerAccepted, whose: user},
		"clients' revoked": {change: func(p pod) error {
			p.Domain.RevokeTokens()
			return nil
		}, want: oraclesim.BearerAccepted, whose: user},
		"locked": {change: func(p pod) error { return p.Lock(user) }, want: oraclesim.BearerAccepted, whose: user},
		"locked, switch": {
			change: func(p pod) error { return p.Lock(user) }, switches: switches{LockedUserTokenRefused: true},
			want: oraclesim.BearerLocked, whose: user,
		},
		"unlocked, switch": {change: func(p pod) error {
			if err := p.Lock(user); err != nil {
				return err
			}
			return p.Unlock(user)
		}, switches: switches{LockedUserTokenRefused: true}, want: oraclesim.BearerLocked, whose: user},
		"not locked, switch": {switches: switches{LockedUserTokenRefused: true}, want: oraclesim.BearerAccepted, whose: user},
		"disabled":           {change: func(p pod) error { return p.Disable(user) }, want: oraclesim.BearerDisabled, whose: user},
		"removed":            {change: func(p pod) error { return p.RemoveUser(user) }, want: oraclesim.BearerUnknownUser, whose: user},
		"expired": {change: func(p pod) error {
			p.AdvanceClock(5 * time.Minute)
			return nil
		}, want: oraclesim.BearerExpired, whose: user},
		"revoked": {change: func(p pod) error {
			p.Domain.RevokeUserTokens()
			return nil
		}, want: oraclesim.BearerRevoked, whose: user},
		"no token": {
			token: func(*testing.T, *oraclesim.Server) string { return "abc" }, want: oraclesim.BearerForeign,
		},
		"empty": {token: func(*testing.T, *oraclesim.Server) string { return " " }, want: oraclesim.BearerForeign},
		"another domain's": {token: func(t *testing.T, _ *oraclesim.Server) string {
			t.Helper()
			return userToken(t, startTokens(t, switches{}), user)
		}, want: oraclesim.BearerForeign},
		"spoilt": {token: func(t *testing.T, sim *oraclesim.Server) string {
			t.Helper()
			good := userToken(t, sim, user)
			return good[:len(good)-9] + "AAAAAAAAA"
		}, want: oraclesim.BearerForeign},
		"the application's own assertion": {token: func(t *testing.T, sim *oraclesim.Server) string {
			t.Helper()
			return assertionFor(sim, user).sign(t)
		}, want: oraclesim.BearerForeign},
		"for the domain": {token: func(t *testing.T, sim *oraclesim.Server) string {
			t.Helper()
			return ownToken(t, sim, "urn:opc:idm:__myscopes__")
		}, want: oraclesim.BearerWrongAudience},
		"a client's": {token: func(t *testing.T, sim *oraclesim.Server) string {
			t.Helper()
			return ownToken(t, sim, scope)
		}, want: oraclesim.BearerUnknownUser, whose: client},
		"a client's, switch": {token: func(t *testing.T, sim *oraclesim.Server) string {
			t.Helper()
			return ownToken(t, sim, scope)
		}, switches: switches{ClientCredentialsEnded: true}, want: oraclesim.BearerClientCredentials, whose: client},
		"a client's, with its user": {token: func(t *testing.T, sim *oraclesim.Server) string {
			t.Helper()
			must(t, sim.Pod().AddUser(oraclesim.User{Name: client, Password: password}))
			return ownToken(t, sim, scope)
		}, want: oraclesim.BearerAccepted, whose: client},
	}

	reached := map[oraclesim.BearerReason]bool{}
	for _, test := range tests {
		reached[test.want] = true
	}
	for _, reason := range oraclesim.BearerReasons() {
		if !reached[reason] {
			t.Errorf("no test reaches %s", reason)
		}
	}

	for name, test := range tests {
		for _, counts := range []bool{false, true} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				switches := test.switches
				switches.BearerRefusalsCount = counts
				sim := startTokens(t, switches)
				pod := sim.Pod()

				present := userToken
				if test.token != nil {
					present = func(t *testing.T, sim *oraclesim.Server, _ string) string {
						t.Helper()
						return test.token(t, sim)
					}
				}

				value := present(t, sim, user)
				if test.change != nil {
					must(t, test.change(pod))
				}

				got := call{path: ledgers, header: map[string]string{"Authorization": "bearer " + value}}.do(t, sim)
				accepted := test.want == oraclesim.BearerAccepted
				if accepted != (got.status == http.StatusOK) {
					t.Errorf("status = %d", got.status)
				}
				if !accepted {
					wantStatus(t, got, http.StatusUnauthorized)
					if got.body != "" {
						t.Errorf("body = %q, want none", got.body)
					}
					if got, want := got.header.Get("Www-Authenticate"), `Basic realm="owsm", Bearer, oit`; got != want {
						t.Errorf("challenge = %q, want %q", got, want)
					}
				}

				log := pod.BearerRequests(test.whose)
				if len(log) != 1 {
					t.Fatalf("log = %+v, want one request", log)
				}
				wantLogged := oraclesim.BearerRequest{
					Time:     pod.Now(),
					Method:   "GET",
					Path:     ledgers,
					Accepted: accepted,
					Reason:   test.want,
					TokenID:  log[0].TokenID, // checked below
				}
				if diff := cmp.Diff(wantLogged, log[0]); diff != "" {
					t.Errorf("logged request (-want +got):\n%s", diff)
				}
				if named := log[0].TokenID != ""; named != (test.whose != "") {
					t.Errorf("token id = %q", log[0].TokenID)
				}
				if len(pod.Logins(user)) != 0 {
					t.Error("a request with a token is no login")
				}

				want := 0
				if counts && !accepted && test.whose == user && test.want != oraclesim.BearerUnknownUser {
					want = 1
				}

				if failed := pod.FailedInARow(user); failed != want {
					t.Errorf("%d failed logins, want %d", failed, want)
				}
			})
		}
	}
}

// A token has the same privileges as its user's password.
func TestTokenHasPrivilegesOfUser(t *testing.T) {
	t.Parallel()
	sim := startTokens(t, oraclesim.Switches{})
	must(t, sim.Pod().SetPrivilege(user, oraclesim.Payables, oraclesim.AccessDenied))
	must(t, sim.Pod().SetPrivilege(user, oraclesim.Receivables, oraclesim.AccessNoData))

	mine, admins := userToken(t, sim, user), userToken(t, sim, admin)
	for path, want := range map[string]int{
		ledgers: 200, root + "/invoices": 403, root + "/receivablesInvoices": 200, root + "/nothing": 404, scimUsers: 403,
		"/fscmRestApi/resources": 200,
	} {
		wantStatus(t, withToken(path, mine).do(t, sim), want)
	}
	if body := decodeJSON(t, withToken(root+"/receivablesInvoices", mine).do(t, sim).body); body["count"] != 0.0 {
		t.Errorf("without data access there are %v rows", body["count"])
	}
	wantStatus(t, withToken(scimUsers, admins).do(t, sim), http.StatusOK)

	// The domain does not accept a token for the pod.
	wantStatus(t, call{path: domainUsers, domain: true, token: admins}.do(t, sim), http.StatusUnauthorized)
}

// With BearerRefusalsCount, five refused tokens lock the user.
func TestRefusedTokensCanLockUser(t *testing.T) {
	t.Parallel()
	sim := startTokens(t, oraclesim.Switches{BearerRefusalsCount: true})
	value := userToken(t, sim, user)
	sim.Pod().Domain.RevokeUserTokens()
	for range 5 {
		withToken(ledgers, value).do(t, sim)
	}
	if s := state(t, sim, user); !s.Locked || s.FailedInARow != 5 || s.RefusedInARowMax != 5 {
		t.Errorf("state = %+v, want a lock", s)
	}
}

// With PasswordLoginsEnded, every password is refused, and no refusal counts towards a lock.
func TestPasswordLoginsEnded(t *testing.T) {
	t.Parallel()
	sim := startTokens(t, oraclesim.Switches{PasswordLoginsEnded: true})
	wrong := get(ledgers)
	wrong.password = "wrong"

	for range 3 {
		for _, c := range []call{get(ledgers), wrong, asAdmin("GET", scimUsers, "")} {
			got := c.do(t, sim)
			if got.status != 401 || got.body != "" || got.header.Get("Www-Authenticate") != `Basic realm="owsm", Bearer, oit` {
				t.Errorf("%d %q %v", got.status, got.body, got.header)
			}
		}
	}

	if s := state(t, sim, user); s.Locked || s.FailedInARow != 0 || s.RefusedInARowMax != 0 {
		t.Errorf("state = %+v, want nothing counted", s)
	}
	for _, reason := range reasons(sim) {
		if reason != oraclesim.ReasonPasswordLoginsEnded {
			t.Errorf("a login ended by %s", reason)
		}
	}
	if len(reasons(sim)) != 6 {
		t.Errorf("%d logins", len(reasons(sim)))
	}

	must(t, sim.Pod().SetSwitches(oraclesim.Switches{}))
	wantStatus(t, get(ledgers).do(t, sim), http.StatusOK)
}

func TestUserTokens(t *testing.T) {
	t.Parallel()
	sim := startTokens(t, oraclesim.Switches{})
	pod := sim.Pod()
	began := pod.Now()
	userToken(t, sim, user)
	pod.AdvanceClock(time.Minute)
	value := userToken(t, sim, admin)
	withToken(ledgers, value).do(t, sim)

	tokens := pod.Domain.UserTokens()
	if len(tokens) != 2 || tokens[0].ID == "" || tokens[1].ID != pod.BearerRequests(admin)[0].TokenID {
		t.Fatalf("tokens = %+v", tokens)
	}

	want := []oraclesim.UserToken{
		{ID: tokens[0].ID, User: user, Application: app, Issued: began, Expires: began.Add(5 * time.Minute)},
		{ID: tokens[1].ID, User: admin, Application: app, Issued: began.Add(time.Minute), Expires: began.Add(6 * time.Minute)},
	}
	if diff := cmp.Diff(want, tokens); diff != "" {
		t.Errorf("tokens (-want +got):\n%s", diff)
	}
	if last := pod.Requests()[len(pod.Requests())-1]; last.User != admin || last.HadPassword {
		t.Errorf("request = %+v, want the user whom its token names", last)
	}

	pod.AdvanceClock(4 * time.Minute)
	if revoked := pod.Domain.RevokeUserTokens(); revoked != 1 || len(pod.Domain.UserTokens()) != 0 {
		t.Errorf("%d revoked, want the one that was good", revoked)
	}

	pod.ResetLogs()
	if pod.BearerRequests(admin) != nil {
		t.Error("ResetLogs must forget requests with tokens")
	}
}

// A fault for a user also applies to requests with that user's token.
func TestUserFaultAppliesToTokenRequests(t *testing.T) {
	t.Parallel()
	sim := startTokens(t, oraclesim.Switches{})
	must(t, sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 503, User: user}))
	wantStatus(t, withToken(ledgers, userToken(t, sim, user)).do(t, sim), 503)
	wantStatus(t, withToken(ledgers, userToken(t, sim, admin)).do(t, sim), 200)
	if log := sim.Pod().BearerRequests(user); log != nil {
		t.Errorf("log = %v: the fault comes before the token is looked at", log)
	}
}

// This test is for the race detector. It also checks that the log loses no request.
func TestConcurrentTokens(t *testing.T) {
	t.Parallel()
	sim := startTokens(t, oraclesim.Switches{})
	pod := sim.Pod()
	const workers, each = 4, 5
	t.Run("workers", func(t *testing.T) {
		for range workers {
			t.Run("", func(t *testing.T) {
				t.Parallel()
				for range each {
					withToken(ledgers, userToken(t, sim, user)).do(t, sim)
					pod.Domain.RevokeUserTokens()
					pod.Domain.Certificates()
					pod.Domain.Applications()
				}
			})
		}
	})

	if got := len(pod.BearerRequests(user)); got != workers*each {
		t.Errorf("%d requests in the log, want %d", got, workers*each)
	}
}
