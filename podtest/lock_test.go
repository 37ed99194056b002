package podtest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestLockAndUnlock(t *testing.T) {
	t.Parallel()
	type switches = oraclesim.Switches
	const unlocked, locked = "was locked and unlocked", "may still be locked"
	unlockFails := func(status, skip int) *oraclesim.Fault {
		return &oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: status, Domain: true, Path: "/admin/v1/UserLocked", Skip: skip, Count: 1}
	}

	for name, test := range map[string]struct {
		switches switches
		fault    *oraclesim.Fault
		verdicts string // of lock-shown and unlock-shown
		refused  int
		locked   bool
		shown    string
	}{
		"as assumed":           {switches{}, nil, "agrees agrees", 5, false, unlocked},
		"after three":          {switches{LockThreshold: 3}, nil, "**DIFFERS** agrees", 3, false, unlocked},
		"never":                {switches{NeverLocks: true}, nil, "**DIFFERS** untested", maxLockLogins, false, locked},
		"another store":        {switches{DomainNotLoginStore: true}, nil, "untested untested", 1, false, locked},
		"may not unlock":       {switches{}, unlockFails(401, 0), "untested untested", 0, false, ""},
		"nothing to unlock":    {switches{}, unlockFails(400, 0), "agrees agrees", 5, false, unlocked},
		"unlock fails":         {switches{}, unlockFails(500, 1), "agrees untested", 5, true, locked},
		"unlock has no effect": {switches{}, unlockFails(200, 1), "agrees **DIFFERS**", 5, true, locked},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := start(t, test.switches)
			p.env["SPEND_ONE_REFUSED_LOGIN"], p.env["LOCK_AND_UNLOCK"] = "", user
			if test.fault != nil {
				must(t, p.sim.Pod().Inject(*test.fault))
			}

			got := p.run(t)
			if verdicts := got.verdicts()["lock-shown"] + " " + got.verdicts()["unlock-shown"]; verdicts != test.verdicts {
				t.Errorf("verdicts are %q, want %q: %s; %s", verdicts, test.verdicts, got.said("lock-shown"), got.said("unlock-shown"))
			}

			state, err := p.sim.Pod().State(user)
			must(t, err)
			if state.Locked != test.locked || p.refusedLogins() != test.refused {
				t.Errorf("locked: %t after %d refused logins, want %t after %d", state.Locked, p.refusedLogins(), test.locked, test.refused)
			}
			if !strings.Contains(got.shown, test.shown) || strings.Contains(got.shown, "Log in once") {
				t.Errorf("the advice is not %q:\n%s", test.shown, got.shown)
			}
			wantNoSecrets(t, got, user, "localhost")
		})
	}
}

func TestSearchForLockedUser(t *testing.T) {
	t.Parallel()
	const unlockedUser = `{"totalResults": 1, "Resources": [{"id": "1", "` + userState + `": {"locked": {"on": false}}}]}`
	for name, test := range map[string]struct {
		status  int // of the search, or 0 for the simulator's answer
		body    string
		verdict verdict
	}{
		"found":             {0, "", agrees},
		"filter rejected":   {400, "{}", differs},
		"filter ignored":    {200, unlockedUser, differs},
		"not found":         {200, `{"totalResults": 0}`, differs},
		"on a later page":   {200, `{"totalResults": 1001}`, untested},
		"a page of another": {200, "{}", untested},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := start(t, oraclesim.Switches{})
			p.env["SPEND_ONE_REFUSED_LOGIN"], p.env["LOCK_AND_UNLOCK"] = "", user
			s := p.session(t)
			askSurvey(t.Context(), s)
			askToken(t.Context(), s)
			askLock(t.Context(), s)

			searcher := *s
			if test.status != 0 {
				domain := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
					w.WriteHeader(test.status)
					fmt.Fprint(w, test.body)
				}))
				defer domain.Close()
				searcher.domain = domain.URL
				searcher.transport = domain.Client().Transport.(*http.Transport)
			}

			if f := askLockSearch(t.Context(), &searcher); f.verdict != test.verdict {
				t.Errorf("got %s (%s), want %s", f.verdict, f.said, test.verdict)
			}
			if f := askUnlock(t.Context(), s); f.verdict != agrees {
				t.Errorf("the unlock afterwards: %s", f.said)
			}
		})
	}
}

func TestTokenOfLockedUser(t *testing.T) {
	t.Parallel()
	type switches = oraclesim.Switches
	for name, test := range map[string]struct {
		switches switches
		verdict  string
		refused  int // tokens
	}{
		"as assumed":          {switches{}, "agrees", 0},
		"refused":             {switches{LockedUserTokenRefused: true}, "**DIFFERS**", 1},
		"refused and counted": {switches{LockedUserTokenRefused: true, BearerRefusalsCount: true}, "**DIFFERS**", 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := start(t, test.switches)
			p.env["SPEND_ONE_REFUSED_LOGIN"], p.env["LOCK_AND_UNLOCK"] = "", user

			got := p.run(t)

			if verdict := got.verdicts()["lock-token"]; verdict != test.verdict {
				t.Errorf("the verdict is %q, want %q: %s", verdict, test.verdict, got.said("lock-token"))
			}
			if verdict := got.verdicts()["unlock-shown"]; verdict != "agrees" {
				t.Errorf("the unlock's verdict is %q, want agrees: %s", verdict, got.said("unlock-shown"))
			}
			refused := slices.DeleteFunc(p.sim.Pod().BearerRequests(user), func(r oraclesim.BearerRequest) bool { return r.Accepted })
			if len(refused) != test.refused || p.refusedLogins() != 5 {
				t.Errorf("%d tokens and %d logins were refused, want %d and 5", len(refused), p.refusedLogins(), test.refused)
			}
			wantNoSecrets(t, got, user, "localhost")
		})
	}
}

// Whatever becomes of the token, the user is unlocked afterwards.
func TestTokenOfLockedUserNeedsEvidence(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		change func(*testing.T, pod, *session) // runs once the user is locked
		sent   bool
	}{
		"never accepted": {func(_ *testing.T, _ pod, s *session) { s.tokenAccepted = false }, false},
		"about to end":   {func(_ *testing.T, _ pod, s *session) { s.signerToken.ends = time.Now().Add(time.Second) }, false},
		"no lock shown":  {func(_ *testing.T, _ pod, s *session) { s.lock.State.Locked.On = nil }, false},
		"new password":   {func(_ *testing.T, _ pod, s *session) { s.trials = &trials{lastSet: time.Now()} }, true},
		"pod unavailable": {func(t *testing.T, p pod, _ *session) {
			must(t, p.sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusServiceUnavailable}))
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := start(t, oraclesim.Switches{LockedUserTokenRefused: true})
			p.env["SPEND_ONE_REFUSED_LOGIN"], p.env["LOCK_AND_UNLOCK"] = "", user
			s := p.session(t)
			askSurvey(t.Context(), s)
			askToken(t.Context(), s)
			askTokenModules(t.Context(), s)
			askLock(t.Context(), s)
			test.change(t, p, s)
			p.sim.Pod().ResetLogs()

			f := askLockToken(t.Context(), s)
			askUnlock(t.Context(), s)

			if f.verdict != untested {
				t.Errorf("got %s (%s), want %s", f.verdict, f.said, untested)
			}
			if sent := len(p.sim.Pod().BearerRequests(user)) > 0; sent != test.sent {
				t.Errorf("the pod has judged the token: %t, want %t", sent, test.sent)
			}
			state, err := p.sim.Pod().State(user)
			must(t, err)
			if state.Locked {
				t.Error("the user is still locked")
			}
		})
	}
}

// The lock comes last, because no password is set after a refused login.
func TestPasswordsAndLockInOneRun(t *testing.T) {
	t.Parallel()
	p := startSetting(t, oraclesim.Switches{PasswordPolicy: oraclesim.PolicyVeryComplex}, true)
	p.env["LOCK_AND_UNLOCK"] = user
	got := p.run(t)
	want := "own-scim refused-login domain-counts refused-secret"
	if left := strings.Join(got.marked("untested"), " "); got.err != nil || left != want {
		t.Errorf("error %v, untested are %q", got.err, left)
	}
}

func TestRefusedTokenPreventsLock(t *testing.T) {
	t.Parallel()
	p := start(t, oraclesim.Switches{})
	s := p.session(t)
	askSurvey(t.Context(), s)
	askToken(t.Context(), s)
	s.noLoginReason = "a token of the user was refused"
	if f := askLock(t.Context(), s); f.verdict != untested || p.refusedLogins() > 0 || s.mayBeLocked {
		t.Errorf("%d logins were refused: %+v", p.refusedLogins(), f)
	}
}

// The simulator clears everything at an unlock, but a real domain may not.
func TestTracesOfLockAreDescribed(t *testing.T) {
	t.Parallel()
	var before, after lockState
	state := `"` + userState + `":{"locked":{"on":false,"lockDate":"a","reason":0},"loginAttempts":5}`
	must(t, json.Unmarshal([]byte(`{"meta":{"lastModified":"a"},`+state+`}`), &before))
	must(t, json.Unmarshal([]byte(`{"meta":{"lastModified":"b"},`+state+`}`), &after))
	want := "locked.on false, lockDate kept, reason 0, loginAttempts 5, lastFailedLoginDate absent, lastModified new"
	if got := after.describeSince(before); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
