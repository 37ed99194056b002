package rotation_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const allModules = "GL,AP,AR,FA,CM,PA"

// slowDown makes the pod take this long for each request, and lets the engine check it every hour.
func slowDown(m *mounttest.Mount, delay time.Duration) {
	m.T.Helper()
	m.Put("policies/default", map[string]any{"check_period": "1h"})
	mounttest.Must(m.T, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultSlow, Delay: delay}))
}

// moveToSecret replaces the password of gl with a client secret.
func moveToSecret(m *mounttest.Mount) {
	m.T.Helper()
	m.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)
	fields := m.OAuthFields(map[string]any{"password": nil, "replace_user": true})
	delete(fields, "modules")
	m.Patch("integrations/gl", fields)
}

func TestPasswordMovesToTokensOnSlowPod(t *testing.T) {
	t.Parallel()
	pods := map[string]struct {
		modules string
		delay   time.Duration
	}{
		"one resource of 18 seconds":  {"GL", 18 * time.Second},
		"six resources of 3 seconds":  {allModules, 3 * time.Second},
		"six resources of 5½ seconds": {allModules, 5500 * time.Millisecond},
	}
	moves := map[string]func(*mounttest.Mount){
		"secret": moveToSecret,
		"signer": func(m *mounttest.Mount) {
			m.AddSigner(nil)
			m.Patch("integrations/gl", map[string]any{"signer": "fin"})
			m.Advance(2 * time.Hour) // scheduled checks test both
			assertAllModulesWork(m, "with both", m.Read("status/gl")["token"].(map[string]any))
			m.Put("retire/gl", map[string]any{"force": true})
		},
	}

	for podName, pod := range pods {
		for moveName, move := range moves {
			t.Run(podName+", to a "+moveName, func(t *testing.T) {
				t.Parallel()
				mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
					slowDown(m, pod.delay)
					m.Patch("integrations/gl", map[string]any{"modules": pod.modules})

					move(m)

					assertAllModulesWork(m, "after the move", m.Read("status/gl"))
					m.Advance(time.Minute)
					assertAllModulesWork(m, "a requested check", m.Check())
					m.Advance(4 * time.Hour)
					assertAllModulesWork(m, "scheduled checks", m.Read("status/gl"))
					mounttest.AssertFields(t, "at the end", m.Read("status/gl"), map[string]any{"access": "token"})
				})
			})
		}
	}
}

// assertAllModulesWork checks that a status is ok, by a check of the last hour.
func assertAllModulesWork(m *mounttest.Mount, what string, status map[string]any) {
	m.T.Helper()
	if success, _ := time.Parse(time.RFC3339, fmt.Sprint(status["last_success_time"])); time.Since(success) > time.Hour+2*time.Minute {
		m.T.Errorf("%s: the last success was at %v, want one in the last hour", what, success)
	}
	mounttest.AssertFields(m.T, what, status, map[string]any{"state": "ok", "severity": "ok", "no_result": nil})
}

// The agent waits 55 seconds for a request, and the engine can store nothing after 44.
func TestWriteWithTokensEndsInTime(t *testing.T) {
	t.Parallel()
	slowDomain := oraclesim.Fault{Kind: oraclesim.FaultSlow, Delay: 14 * time.Second, Domain: true, Path: "/oauth2"}
	hangingLookups := oraclesim.Fault{Kind: oraclesim.FaultHang, Domain: true, Path: "/admin"}
	pair := map[string]any{"directory": "idm", "standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword}

	for name, tt := range map[string]struct {
		fields map[string]any
		delay  time.Duration
		fault  *oraclesim.Fault
		stored bool
	}{
		"both, 18 seconds":                  {delay: 18 * time.Second, stored: true},
		"both, 29 seconds":                  {delay: 29 * time.Second},
		"both, 18 seconds, a slow domain":   {delay: 18 * time.Second, fault: &slowDomain},
		"both, six modules of 6 seconds":    {fields: map[string]any{"modules": allModules}, delay: 5900 * time.Millisecond, stored: true},
		"a pair, 9 seconds":                 {fields: pair, delay: 9 * time.Second, stored: true},
		"a pair, 14 seconds":                {fields: pair, delay: 14 * time.Second},
		"a pair, six modules of 2½ seconds": {fields: mounttest.Merge(map[string]any{"modules": allModules}, pair), delay: 2500 * time.Millisecond},
		"a token, and a directory that hangs": {
			fields: map[string]any{"password": nil, "replace_user": true, "directory": "idm", "modules": allModules},
			delay:  7 * time.Second,
			fault:  &hangingLookups,
			stored: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				m.Put("directories/idm", m.DomainFields(nil))
				m.AddSigner(nil)
				m.Delete("integrations/gl")
				slowDown(m, tt.delay)
				if tt.fault != nil {
					mounttest.Must(t, m.Sim.Pod().Inject(*tt.fault))
				}
				fields := m.Fields(map[string]any{"signer": "fin", "modules": "GL"}, tt.fields)
				if fields["password"] == nil {
					delete(fields, "password")
				}

				began := time.Now()
				if tt.stored {
					m.Put("integrations/gl", fields)
				} else {
					m.RefusedAs(usererror.Unreachable, logical.CreateOperation, "integrations/gl", fields, "40 seconds", "verify_connection=false")
					m.Refused(http.StatusNotFound, logical.ReadOperation, "status/gl", nil)
				}

				if took := time.Since(began); took >= 44*time.Second {
					t.Errorf("the write took %v, want less than 44 seconds", took)
				}
			})
		})
	}
}

func TestRequestedCheckOfBothLeavesSlowTokenToRetry(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		modules string
		delay   time.Duration
		warns   bool
	}{
		"one resource of 14 seconds": {"GL", 14 * time.Second, false},
		"one resource of 18 seconds": {"GL", 18 * time.Second, true},
		"six resources of 3 seconds": {allModules, 3100 * time.Millisecond, true},
		"a pod that does not answer": {"GL", time.Hour, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				m.AddSigner(nil)
				m.Patch("integrations/gl", map[string]any{"signer": "fin", "modules": tt.modules})
				slowDown(m, tt.delay)

				m.Advance(time.Second)

				for range 3 { // as many as failure_threshold
					began := time.Now()
					warnings := strings.Join(m.Put("check/gl", nil).Warnings, "\n")

					if took := time.Since(began); took > 55*time.Second {
						t.Errorf("the check took %v, want at most the 55 seconds that the agent waits", took)
					}
					if got := strings.Contains(warnings, "15 seconds"); got != tt.warns {
						t.Errorf("names the limit: got %t, want %t: %s", got, tt.warns, warnings)
					}
				}
				if tt.delay == time.Hour {
					return
				}

				// The short tests show no outage, and the engine's retry verifies every module.
				m.Read("token/gl")
				if status := m.Read("status/gl"); status["severity"] == "critical" {
					t.Errorf("got %v, want no critical problem: %v", status["state"], status["message"])
				}
				m.Advance(2 * time.Minute)
				token := m.Read("status/gl")["token"].(map[string]any)
				assertAllModulesWork(m, "after the retry", token)
				if success, _ := time.Parse(time.RFC3339, fmt.Sprint(token["last_success_time"])); time.Since(success) > 3*time.Minute {
					t.Errorf("the token last worked at %v, want a success in the last three minutes", success)
				}
				m.Put("retire/gl", map[string]any{"force": true})
			})
		})
	}
}

// On a pod that hangs, a token is in flight for much of the time.
func TestRunningTokenHidesNoHold(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddSigner(nil)
		m.Patch("integrations/gl", map[string]any{"signer": "fin"})
		mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultReset, User: mounttest.User}))
		for range 2 { // the engine's budget of logins
			m.Check()
			m.Advance(time.Minute)
		}
		m.Sim.Pod().ClearFaults()
		slowDown(m, time.Hour)
		m.Check() // the scheduler tests the token again

		tokens := m.Client.Count(mounttest.CallSurveyByToken)
		for end := time.Now().Add(3 * time.Minute); time.Now().Before(end) && !t.Failed(); m.Advance(5 * time.Second) {
			want := map[string]any{"severity": "critical", "reason": "login_unanswered", "held": true}
			mounttest.AssertFields(t, "while the pod hangs", m.Read("status/gl"), want)
		}
		if m.Client.Count(mounttest.CallSurveyByToken) == tokens {
			t.Error("got no test of the token in three minutes, want the retry")
		}
	})
}

func TestCheckThatSendsNothingKeepsRetryOfToken(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddSigner(nil)
		m.Patch("integrations/gl", map[string]any{"signer": "fin"})
		slowDown(m, time.Hour)
		m.Check()
		tokens := m.Client.Count(mounttest.CallSurveyByToken)

		m.Check() // the first check's login may still arrive, so the guard allows nothing
		m.Advance(2 * time.Minute)

		if got := m.Client.Count(mounttest.CallSurveyByToken) - tokens; got != 1 {
			t.Errorf("got %d tests of the token after the first check, want its one retry", got)
		}
	})
}
