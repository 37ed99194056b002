//go:build sim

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
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// limitedDomain issues 40 tokens in any second and 1,000 in any minute, without the cost of signatures.
type limitedDomain struct {
	mu        sync.Mutex
	issued    []time.Time
	throttled int
}

// answer is a mounttest.CallHook that answers requests for tokens, and drops all other calls.
func (d *limitedDomain) answer(call *mounttest.Call) {
	if !call.Is(mounttest.CallToken) {
		return
	}
	time.Sleep(100 * time.Millisecond)
	d.mu.Lock()
	defer d.mu.Unlock()

	if n := len(d.issued); (n >= 40 && time.Since(d.issued[n-40]) <= time.Second) || (n >= 1000 && time.Since(d.issued[n-1000]) <= time.Minute) {
		d.throttled++
		call.Answer = oracle.Answer{Outcome: oracle.Throttled, HTTPStatus: 429}
		return
	}

	d.issued = append(d.issued, time.Now())
	const life = 15 * time.Minute
	call.Token = oracle.UserToken{Token: secret.New(call.Username), Expires: time.Now().Add(life), Life: life}
	call.Answer = oracle.Answer{Outcome: oracle.OK}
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

// With 600 readers, the last requests wait 19 seconds for their turn. That is no wait for the domain, so no read fails.
func TestColdStartStaysBelowTheDomainsLimits(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		readers, reads int
		deadline       time.Duration
	}{{100, 1, 5 * time.Second}, {100, 2, time.Second}, {600, 1, time.Minute}, {1000, 2, time.Minute}} {
		synctest.Test(t, func(t *testing.T) {
			domain := &limitedDomain{}
			m := mounttest.NewRunningMount(t, oraclesim.Switches{}, &logical.InmemStorage{})
			m.Client.SetHook(domain.answer)
			m.Put("config", map[string]any{"disable_automated_sweep": true})
			signers := []string{"even", "odd"} // both share the domain's rate limit
			for _, name := range signers {
				m.Put("signers/"+name, m.SignerFields(map[string]any{"client_id": name, "allowed_usernames": "API_0,API_*"}))
				m.Put("signers/"+name+"/check", nil)
			}

			for n := range tt.readers {
				m.Put(fmt.Sprint("integrations/i", n), map[string]any{
					"server_url": m.Sim.URL(), "username": fmt.Sprint("API_", n), "signer": signers[n%2], "verify_connection": false,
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
