package tokens_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func failTokens(m *mounttest.Mount, status, count int, retryAfter string) {
	m.T.Helper()
	mounttest.Must(m.T, m.Sim.Pod().Inject(oraclesim.Fault{
		Kind: oraclesim.FaultStatus, Domain: true, Path: "/oauth2/v1/token", Status: status, Count: count, RetryAfter: retryAfter,
	}))
}

func TestTransientFailuresAreRetriedWithinTheRead(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addSigner(m, nil)
		since := m.Read("signers/fin")["state_since"]

		for _, status := range []int{429, 500, 503} {
			for header, least := range map[string]time.Duration{"": 0, "0": 0, "soon": 0, "4": 8 * time.Second} {
				m.Advance(16 * time.Minute)
				failTokens(m, status, 2, header)
				began := time.Now()
				if _, said := readToken(m.T.Context(), m); said != "" || time.Since(began) < least {
					t.Errorf("%d with Retry-After %q: after %v: %q", status, header, time.Since(began), said)
				}
			}
		}

		mounttest.AssertFields(t, "afterwards", m.Read("signers/fin"), map[string]any{"state": "ok", "state_since": since})
	})
}

// A running read delays Vault's handover to another node.
func TestReadGivesUpOnSilentDomain(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		throttled string        // the Retry-After of the first request, or ""
		delay     time.Duration // of each later answer
		waits     time.Duration
		served    bool
	}{
		"slow":                    {"", 9 * time.Second, 9 * time.Second, true},
		"too slow":                {"", 20 * time.Second, 10 * time.Second, false},
		"slow after the pace":     {"15", 9 * time.Second, 24 * time.Second, true},
		"too slow after the pace": {"15", 15 * time.Second, 25 * time.Second, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				addSigner(m, nil)
				m.Advance(16 * time.Minute)
				throttled := tt.throttled != ""
				if throttled {
					failTokens(m, 429, 1, tt.throttled)
				}

				m.Client.Before(func(call *mounttest.Call) {
					if call.Is(mounttest.CallToken) && !throttled {
						time.Sleep(tt.delay)
					}
					throttled = false
				})

				began := time.Now()
				_, said := readToken(m.T.Context(), m)
				if waited := time.Since(began); (said == "") != tt.served || (waited-tt.waits).Abs() > time.Second {
					t.Errorf("after %v: %q", waited, said)
				}

				m.Advance(11 * time.Second)
				began = time.Now()
				if _, said := readToken(m.T.Context(), m); said != "" || time.Since(began) > 0 {
					t.Errorf("the request did not go on: %q after %v", said, time.Since(began))
				}
			})
		})
	}
}

func TestThrottlingIsAnOutageOnlyIfItLasts(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addManagedSigner(m)
		m.Advance(16 * time.Minute)
		failTokens(m, 429, 0, "300")
		made := countTokenRequests(m)

		for range 4 {
			m.Refused(503, logical.ReadOperation, "token/gl", nil)
			m.Put("check/gl", map[string]any{"force": true})
			wantSigner(m, "throttled", "ok")
			m.Advance(time.Minute)
		}

		if n := made(); n != 1 {
			t.Errorf("%d requests before the end of Retry-After", n)
		}
		mounttest.AssertFields(t, "throttled", m.Read("status/gl"), map[string]any{"state": "ok"})

		m.Advance(2 * time.Minute)
		m.Refused(502, logical.ReadOperation, "token/gl", nil)
		wantSigner(m, "still throttled", "unreachable", "throttles")

		m.Sim.Pod().ClearFaults()
		m.Advance(5 * time.Minute)
		m.Read("token/gl")
	})
}

func TestAccessWithdrawnDuringAWaitServesNoToken(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addSigner(m, nil)
		m.Advance(16 * time.Minute)
		failTokens(m, 429, 1, "10")
		var reader sync.WaitGroup
		reader.Go(func() { m.RefusedAs(usererror.NotPermitted, logical.ReadOperation, "token/gl", nil) })
		m.Advance(time.Second)
		m.Patch("signers/fin", map[string]any{"allowed_usernames": "OTHER", "force": true})
		reader.Wait()
	})
}

func TestUnexpectedLifetimesGetAWarning(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addSigner(m, nil)
		read := func(minTTL string, warns bool, period int64) {
			m.Advance(time.Hour)
			answer := m.Ok(logical.ReadOperation, "token/gl", map[string]any{"min_ttl": minTTL})
			if strings.Contains(fmt.Sprint(answer.Warnings), "token_ttl") != warns || answer.Data["rotation_period"] != period {
				t.Errorf("min_ttl=%s: rotation_period %v, warnings %q", minTTL, answer.Data["rotation_period"], answer.Warnings)
			}
		}

		read("5m", false, 900)
		read("1h", true, 900)
		mounttest.Must(t, m.Sim.Pod().SetSwitches(oraclesim.Switches{DomainTokenLife: time.Hour}))
		read("5m", true, 3600)
	})
}
