package tokens_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// limitedDomain issues 40 tokens in any second and 1,000 in any minute, without the cost of signatures.
type limitedDomain struct {
	mounttest.FakePod
	mu        sync.Mutex
	issued    []time.Time
	throttled int
}

func (d *limitedDomain) UserToken(_ context.Context, r oracle.TokenRequest) (oracle.UserToken, oracle.Refusal, oracle.Answer) {
	time.Sleep(100 * time.Millisecond)
	d.mu.Lock()
	defer d.mu.Unlock()
	if n := len(d.issued); n >= 40 && time.Since(d.issued[n-40]) <= time.Second || n >= 1000 && time.Since(d.issued[n-1000]) <= time.Minute {
		d.throttled++
		return oracle.UserToken{}, oracle.NotRefused, oracle.Answer{Outcome: oracle.Throttled, HTTPStatus: 429}
	}
	d.issued = append(d.issued, time.Now())
	return oracle.UserToken{Token: secret.New(r.Username), Expires: time.Now().Add(r.Life), Life: r.Life}, oracle.NotRefused, oracle.Answer{Outcome: oracle.OK}
}

// readAsAdvised reads a token within a deadline, and after each error waits as long as it says. It returns the number of reads.
func readAsAdvised(m *mounttest.Mount, path string, deadline time.Duration) int {
	for n := 1; ; n++ {
		ctx, cancel := context.WithTimeout(m.T.Context(), deadline)
		answer, err := m.Backend.HandleRequest(ctx, &logical.Request{Operation: logical.ReadOperation, Path: path, Storage: m.Storage})
		late := ctx.Err()
		cancel()
		if err == nil && !answer.IsError() {
			return n
		}
		_, advice, _ := strings.Cut(fmt.Sprint(err), "try again in ")
		wait, malformed := time.ParseDuration(advice)
		if malformed != nil || late != nil || n > 5 {
			m.T.Errorf("read %d of %s: %v (deadline: %v)", n, path, err, late)
			return n
		}
		time.Sleep(wait)
	}
}

func TestColdStartStaysBelowTheDomainsLimits(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		readers, reads int
		deadline       time.Duration
	}{{100, 1, 5 * time.Second}, {100, 2, time.Second}, {1000, 2, time.Minute}} {
		synctest.Test(t, func(t *testing.T) {
			domain := &limitedDomain{}
			m := mounttest.NewFakePodMount(t, &logical.InmemStorage{}, domain)
			defer m.Backend.Cleanup(t.Context())
			m.Ok(logical.UpdateOperation, "config", map[string]any{"disable_automated_sweep": true})
			signers := []string{"even", "odd"} // both share the domain's rate limit
			for _, name := range signers {
				m.Ok(logical.UpdateOperation, "signers/"+name, map[string]any{
					"url": "https://idcs.identity.oraclecloud.com", "client_id": name, "scope": "scope", "allowed_usernames": "API_0,API_*", "allowed_server_hosts": "pod.oraclecloud.com",
				})
				m.Ok(logical.UpdateOperation, "signers/"+name+"/check", nil)
			}
			for n := range tt.readers {
				m.Ok(logical.UpdateOperation, fmt.Sprint("integrations/i", n), map[string]any{
					"server_url": "https://pod.oraclecloud.com", "username": fmt.Sprint("API_", n), "signer": signers[n%2], "verify_connection": false,
				})
			}
			since := m.Read("signers/odd")["state_since"]
			var readers sync.WaitGroup
			for n := range tt.readers {
				readers.Go(func() {
					if got := readAsAdvised(m, fmt.Sprint("token/i", n), tt.deadline); got > tt.reads {
						t.Errorf("%+v: a reader needed %d reads", tt, got)
					}
				})
			}
			readers.Wait()
			if domain.throttled > 0 || len(domain.issued) > tt.readers*105/100 {
				t.Errorf("%+v: %d tokens and %d throttled requests", tt, len(domain.issued), domain.throttled)
			}
			mounttest.AssertFields(t, "afterwards", m.Read("signers/odd"), map[string]any{"state": "ok", "state_since": since})
		})
	}
}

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

func TestThrottlingIsAnOutageOnlyIfItLasts(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addManagedSigner(m)
		m.Advance(16 * time.Minute)
		failTokens(m, 429, 0, "300")
		made := countTokenRequests(m)
		for range 4 {
			m.Refused(503, logical.ReadOperation, "token/gl", nil)
			m.Ok(logical.UpdateOperation, "check/gl", map[string]any{"force": true})
			wantSigner(m, "throttled", "ok")
			m.Advance(time.Minute)
		}
		if n := made(); n != 1 {
			t.Errorf("%d requests before the end of Retry-After", n)
		}
		mounttest.AssertFields(t, "throttled", m.Read("status/gl"), map[string]any{"state": "ok"})
		m.Advance(2 * time.Minute)
		m.Refused(502, logical.ReadOperation, "token/gl", nil)
		wantSigner(m, "still throttled", "unreachable", "throttled")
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
		m.Ok(logical.PatchOperation, "signers/fin", map[string]any{"allowed_usernames": "OTHER"})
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
