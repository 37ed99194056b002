package podtest

import (
	"encoding/pem"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// session returns a session as the program creates it. It sends no request.
func (p pod) session(t *testing.T) *session {
	t.Helper()
	set, err := readSettings(sourceOf(p.env))
	must(t, err)
	s, err := newSession(set, time.Now)
	must(t, err)
	t.Cleanup(s.close)
	return s
}

// After the wrong password was sent, whatever the response, no check may send another password.
func TestNoLoginAfterWrongPassword(t *testing.T) {
	t.Parallel()
	for name, faults := range map[string][]oraclesim.Fault{
		"refused": nil,
		"500":     {{Kind: oraclesim.FaultStatus, Status: 500}},
		"a page":  {{Kind: oraclesim.FaultSSOPage}},
		"lost":    {{Kind: oraclesim.FaultLostReply}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := start(t, oraclesim.Switches{})
			for _, fault := range faults {
				must(t, p.sim.Pod().Inject(fault))
			}

			s := p.session(t)
			askRefusedLogin(t.Context(), s)
			p.sim.Pod().ClearFaults()

			for _, again := range []func() finding{
				func() finding { return askRefusedLogin(t.Context(), s) },
				func() finding { return askCatalogue(t.Context(), s) },
				func() finding { return askOwnSCIM(t.Context(), s) },
				func() finding { return askScimUser(t.Context(), s) },
				func() finding { return askScimEngine(t.Context(), s) },
				func() finding { return askSurvey(t.Context(), s) },
				func() finding { return askToken(t.Context(), s) },
				func() finding { return askDomainEngine(t.Context(), s) },
			} {
				if f := again(); f.verdict != untested || !strings.HasPrefix(f.said, "not asked: ") {
					t.Errorf("asked again: %+v", f)
				}
			}

			if n := len(p.sim.Pod().Requests()); n != 1 {
				t.Errorf("%d requests, want the one", n)
			}
		})
	}
}

// No second login is allowed while one is running, and the first one's result decides about the next.
func TestLoginIsCountedBeforeItIsSent(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		login  oracle.LoginResult
		answer oracle.Answer
		over   bool
	}{
		"accepted":    {oracle.LoginAccepted, oracle.Answer{Outcome: oracle.OK, Delivery: oracle.Answered}, false},
		"unproved":    {oracle.LoginUnproved, oracle.Answer{Outcome: oracle.NotFound, Delivery: oracle.Answered}, false},
		"refused":     {oracle.LoginRefused, oracle.Answer{Outcome: oracle.Refused, Delivery: oracle.Answered}, true},
		"unanswered":  {oracle.LoginUnanswered, oracle.Answer{Outcome: oracle.OK, Delivery: oracle.Answered}, true},
		"not sent":    {oracle.LoginUnproved, oracle.Answer{Outcome: oracle.NoConnection, Delivery: oracle.NotSent}, true},
		"throttled":   {oracle.LoginUnproved, oracle.Answer{Outcome: oracle.Throttled, Delivery: oracle.Answered}, true},
		"unavailable": {oracle.LoginUnproved, oracle.Answer{Outcome: oracle.Unavailable, Delivery: oracle.Answered}, true},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := start(t, oraclesim.Switches{}).session(t)
			must(t, s.byEngine(func() (oracle.LoginResult, oracle.Answer) {
				if err := s.mayAsk(true); because(err) != underWay {
					t.Errorf("a second login meanwhile: %v", err)
				}
				return test.login, test.answer
			}))

			if err := s.mayAsk(true); (err != nil) != test.over {
				t.Errorf("afterwards: %v", err)
			}
		})
	}
}

// Some servers refuse a client's secret with a 400.
func TestClientRefusedBy400(t *testing.T) {
	t.Parallel()
	domain := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusBadRequest)
		_, _ = io.WriteString(w, `{"error":"invalid_client"}`)
	}))
	t.Cleanup(domain.Close)
	p := start(t, oraclesim.Switches{})
	p.env["DIRECTORY_DOMAIN_URL"] = domain.URL
	p.env["CA_CERT"] = write(t, string(p.sim.CACertPEM())+trustOf(domain))

	got := p.run(t)
	if !got.ended() || !strings.Contains(got.message(), "was refused") || got.verdicts()["refused-login"] != "untested" {
		t.Errorf("error %v:\n%s", got.err, got.shown)
	}
	if n := p.refusedLogins(); n > 0 {
		t.Errorf("%d logins of the pod were refused besides", n)
	}
}

func TestRecordLoginAnswer(t *testing.T) {
	t.Parallel()
	s := start(t, oraclesim.Switches{}).session(t)
	s.recordLoginAnswer(true)
	if err := s.mayAsk(true); err == nil || s.refused != 1 {
		t.Errorf("after a refused login: %v, %d refused", err, s.refused)
	}
}

func TestBecause(t *testing.T) {
	t.Parallel()
	if got := because(errors.New("other")); got != "other" {
		t.Errorf("got %q", got)
	}
}

func TestWebFilterEndsTheRunBeforeAnyLogin(t *testing.T) {
	t.Parallel()
	filter := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "" {
			t.Error("a password was sent")
		}
		w.Header().Set("WWW-Authenticate", "NTLM")
		w.WriteHeader(http.StatusUnauthorized)
	}))
	defer filter.Close()

	roots := write(t, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: filter.Certificate().Raw})))
	got := runWith(t, map[string]string{"SERVER_URL": filter.URL, "USERNAME": user, "PASSWORD": password, "CA_CERT": roots})
	if !got.ended() || !strings.Contains(got.message(), "NTLM") || strings.Contains(got.message(), "login was refused") {
		t.Errorf("error %v", got.err)
	}
}
