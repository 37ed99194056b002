//go:build sim

package tokens_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A domainMode says how a scriptedDomain answers requests for tokens.
type domainMode string

const (
	issues    domainMode = "issues"
	refuses   domainMode = "refuses"
	fails     domainMode = "answers 503"
	hangs     domainMode = "hangs"
	throttles domainMode = "throttles"
)

// A scriptedDomain answers for an identity domain and its pod without HTTP, so that 1,000 integrations are cheap. Its tokens live for
// eight hours, and the pod accepts them all.
type scriptedDomain struct {
	mu   sync.Mutex
	mode domainMode
	sent []time.Time
}

func (d *scriptedDomain) setMode(mode domainMode) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.mode = mode
	d.sent = nil
}

// requests returns the times of the token requests since the mode was set.
func (d *scriptedDomain) requests() []time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.sent)
}

func (d *scriptedDomain) answer(call *mounttest.Call) {
	switch {
	case call.Is(mounttest.CallToken):
		d.answerToken(call)
	case call.Is(mounttest.CallSurveyByToken):
		time.Sleep(200 * time.Millisecond)
		call.Findings = oracle.SurveyResult{
			Login:   oracle.LoginAccepted,
			Modules: []oracle.Finding{{Module: oracle.GeneralLedger, Result: oracle.Accessible}},
		}
	default:
		call.Do()
	}
}

func (d *scriptedDomain) answerToken(call *mounttest.Call) {
	const life = 8 * time.Hour

	d.mu.Lock()
	mode := d.mode
	d.sent = append(d.sent, time.Now())
	d.mu.Unlock()

	time.Sleep(100 * time.Millisecond)
	switch mode {
	case issues:
		call.Token = oracle.UserToken{Token: secret.New(call.Username), Life: life, Expires: time.Now().Add(life)}
		call.Answer = oracle.Answer{Outcome: oracle.OK}
	case refuses:
		call.Refusal = oracle.ClientRefused
		call.Answer = oracle.Answer{Outcome: oracle.Refused}
	case fails:
		call.Answer = oracle.Answer{Outcome: oracle.Unavailable}
	case throttles:
		call.Answer = oracle.Answer{Outcome: oracle.Throttled}
	case hangs:
		limited, cancel := context.WithTimeout(call.Ctx, 30*time.Second)
		defer cancel()
		<-limited.Done()
		call.Answer = oracle.Answer{Outcome: oracle.Timeout, Delivery: oracle.Unanswered}
	}
}

// newMountWithSecrets returns a mount with the integrations i0, i1 and so on, each with a verified client secret and a cached token.
func newMountWithSecrets(t *testing.T, count int) (*mounttest.Mount, *scriptedDomain) {
	t.Helper()
	m := mounttest.NewRunningMount(t, oraclesim.Switches{}, &logical.InmemStorage{})
	domain := &scriptedDomain{mode: issues}
	m.Client.SetHook(domain.answer)

	for n := range count {
		m.Put(fmt.Sprint("integrations/i", n), m.OAuthFields(map[string]any{"client_id": fmt.Sprint("client", n)}))
	}
	return m, domain
}

// checkAll requests a check of each integration, and returns how many passed: they had a result, and the state ok.
func checkAll(m *mounttest.Mount, count, workers int) int {
	var passed atomic.Int64
	var checks sync.WaitGroup
	for worker := range workers {
		checks.Go(func() {
			for n := worker; n < count; n += workers {
				if status := m.Put(fmt.Sprint("check/i", n), nil).Data; status["state"] == "ok" && status["no_result"] != true {
					passed.Add(1)
				}
			}
		})
	}
	checks.Wait()
	return int(passed.Load())
}

func TestCheckPassesNoRegeneratedSecret(t *testing.T) {
	t.Parallel()
	const secrets = 1000

	synctest.Test(t, func(t *testing.T) {
		m, domain := newMountWithSecrets(t, secrets)
		m.Put("config", map[string]any{"disable_automated_sweep": true})

		// Each round begins with a token that is a minute old.
		for _, round := range []struct {
			mode    domainMode
			workers int
		}{{refuses, 8}, {refuses, secrets}, {fails, 8}, {hangs, 64}, {throttles, 64}} {
			m.Advance(time.Minute)
			domain.setMode(issues)
			if passed := checkAll(m, secrets, 8); passed != secrets {
				t.Fatalf("before the domain %s: %d checks passed, want all %d", round.mode, passed, secrets)
			}
			m.Advance(time.Minute)

			domain.setMode(round.mode)
			passed := checkAll(m, secrets, round.workers)

			if passed != 0 {
				t.Errorf("the domain %s: %d checks passed, want none", round.mode, passed)
			}
			perSecond := peak(domain.requests(), time.Second)
			perMinute := peak(domain.requests(), time.Minute)
			if perSecond > 40 || perMinute > 1000 {
				t.Errorf("the domain %s: got %d requests a second and %d a minute, want at most 40 and 1,000", round.mode, perSecond, perMinute)
			}

			began := time.Now()
			for n := range secrets {
				m.Read(fmt.Sprint("token/i", n))
			}
			if waited := time.Since(began); waited > 0 {
				t.Errorf("the domain %s: readers waited %v for their cached tokens, want no wait", round.mode, waited)
			}
		}
	})
}

func TestCheckOfSecretHasNoResultWithoutNewToken(t *testing.T) {
	t.Parallel()
	gateway := oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 403, Domain: true}
	slow := func(delay time.Duration) oraclesim.Fault {
		return oraclesim.Fault{Kind: oraclesim.FaultSlow, Delay: delay, Domain: true}
	}

	for name, tt := range map[string]struct {
		fault    oraclesim.Fault
		noResult any
	}{
		"down":              {domainDown, true},
		"hangs":             {oraclesim.Fault{Kind: oraclesim.FaultHang, Domain: true}, true},
		"throttles":         {oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 429, RetryAfter: "60", Domain: true}, true},
		"a gateway's 403":   {gateway, true},
		"needs 18 seconds":  {slow(18 * time.Second), true},
		"needs ten seconds": {slow(10 * time.Second), nil}, // longer than a reader with a cached token waits
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, longTokens, func(m *mounttest.Mount) {
				m.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)
				m.Put("integrations/ap", m.OAuthFields(nil))
				m.Advance(time.Minute)
				mounttest.Must(t, m.Sim.Pod().Inject(tt.fault))

				check := m.Put("check/ap", nil)

				mounttest.AssertFields(t, "the check", check.Data, map[string]any{"state": "ok", "no_result": tt.noResult})
				if tt.noResult != nil && !strings.Contains(fmt.Sprint(check.Warnings), "identity domain") {
					t.Errorf("got the warnings %q, want one that names the identity domain", check.Warnings)
				}
				if !m.OracleAccepts(m.Read("token/ap")) {
					t.Error("the pod refuses the reader's token, want the cached one")
				}
			})
		})
	}
}

func TestReadersDoNotWaitBehindChecksOfSecrets(t *testing.T) {
	t.Parallel()
	const secrets = 1000
	const readers = 100

	synctest.Test(t, func(t *testing.T) {
		m, _ := newMountWithSecrets(t, secrets)
		m.Put("config", map[string]any{"disable_automated_sweep": true})
		for n := range readers { // these have no token yet
			m.Put(fmt.Sprint("integrations/r", n), m.OAuthFields(map[string]any{"client_id": fmt.Sprint("reader", n), "verify_connection": false}))
		}
		m.Advance(time.Minute)

		var checks sync.WaitGroup
		checks.Go(func() { checkAll(m, secrets, 16) })
		var longest time.Duration
		for n := range readers {
			time.Sleep(time.Second / 2)
			began := time.Now()
			m.Read(fmt.Sprint("token/r", n))
			longest = max(longest, time.Since(began))
		}
		checks.Wait()

		if longest > time.Second {
			t.Errorf("the longest read took %s, want at most a second", longest)
		}
	})
}

// TestClientSecretOutageShowsInTime measures the table in docs/contributors/benchmarks.md. Only make soak includes its last row.
func TestClientSecretOutageShowsInTime(t *testing.T) {
	t.Parallel()
	type row struct {
		secrets    int
		errors     time.Duration // the longest time if the domain answers with errors
		noResponse time.Duration // the longest time if it hangs or throttles
	}
	rows := []row{{1, 70 * time.Minute, 75 * time.Minute}, {20, time.Hour, 65 * time.Minute}, {200, time.Hour, 150 * time.Minute}}
	if mounttest.Soaking() {
		rows = append(rows, row{1000, time.Hour, 9 * time.Hour})
	}

	for _, r := range rows {
		for mode, limit := range map[domainMode]time.Duration{fails: r.errors, hangs: r.noResponse, throttles: r.noResponse} {
			t.Run(fmt.Sprintf("%d secrets, the domain %s", r.secrets, mode), func(t *testing.T) {
				t.Parallel()
				var times []time.Duration
				for start := time.Duration(0); start < time.Hour; start += 10 * time.Minute {
					synctest.Test(t, func(t *testing.T) { times = append(times, timeUntilUnreachable(t, r.secrets, mode, start)) })
				}

				t.Logf("the first integration is unreachable after %v to %v", slices.Min(times), slices.Max(times))
				if slices.Max(times) > limit {
					t.Errorf("got %v, want at most %v", times, limit)
				}
			})
		}
	}
}

// timeUntilUnreachable returns how long a domain has to fail until an integration is unreachable. The outage begins at start within an hour.
func timeUntilUnreachable(t *testing.T, secrets int, mode domainMode, start time.Duration) time.Duration {
	t.Helper()
	m, domain := newMountWithSecrets(t, secrets)
	m.Advance(time.Hour + start)

	domain.setMode(mode)
	began := time.Now()
	for time.Since(began) < day {
		m.Advance(time.Minute)
		counts, _ := m.ReadWith("report", map[string]any{"limit": 1})["counts"].(map[string]any)
		if unreachable, found := counts["unreachable"]; found && fmt.Sprint(unreachable) != "0" {
			break
		}
	}
	return time.Since(began)
}
