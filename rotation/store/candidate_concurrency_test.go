//go:build sim

package store_test

import (
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// slowPod takes five seconds for a login. It accepts mounttest.User. For other users it refuses the stored password, and answers 503
// to a candidate.
type slowPod struct {
	mu                                   sync.Mutex
	running, maxRunning, candidateLogins int
}

// answer is a mounttest.CallHook that answers logins and pings for any number of pods.
func (p *slowPod) answer(call *mounttest.Call) {
	refused := oracle.Answer{Outcome: oracle.Refused, Delivery: oracle.Answered, HTTPStatus: 401}
	if !call.Is(mounttest.CallLogin) {
		call.Answer = refused
		return
	}
	p.mu.Lock()
	p.running++
	p.maxRunning = max(p.maxRunning, p.running)
	p.mu.Unlock()
	select {
	case <-time.After(5 * time.Second):
	case <-call.Ctx.Done():
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.running--

	switch {
	case call.Username == mounttest.User:
		call.Findings = oracle.SurveyResult{Login: oracle.LoginAccepted}
	case call.Password.Reveal() == mounttest.Password:
		call.Findings = oracle.SurveyResult{Login: oracle.LoginRefused, Cause: refused}
	default:
		p.candidateLogins++
		call.Findings.Cause = oracle.Answer{Outcome: oracle.Unavailable, Delivery: oracle.Answered, HTTPStatus: 503}
	}
}

// A login with a candidate password counts against max_concurrent_checks, even if the guard allows the check before it no login.
func TestCandidateLoginObeysConcurrencyLimit(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const pods = 300
		pod := &slowPod{}
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, &logical.InmemStorage{})
		m.Client.SetHook(pod.answer)
		m.Put("config", map[string]any{"allowed_hosts": "*.oraclecloud.com", "max_concurrent_checks": 1})

		for i := range pods {
			name := fmt.Sprintf("gl%d", i)
			fields := map[string]any{"server_url": fmt.Sprintf("https://pod%d.oraclecloud.com", i), "verify_connection": false}
			if i%10 > 0 {
				m.Put("integrations/"+name, m.Fields(fields))
				continue
			}
			fields["username"] = "KEPT"
			m.Put("integrations/"+name, m.Fields(fields))
			m.StoreCandidate(name, "Set-Late-1")
		}

		time.Sleep(6 * time.Hour)
		m.Stop()
		if pod.maxRunning != 1 || pod.candidateLogins <= pods/10 {
			t.Errorf("%d logins ran at once, want 1, and candidates were tried %d times", pod.maxRunning, pod.candidateLogins)
		}
	})
}
