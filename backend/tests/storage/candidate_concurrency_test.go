//go:build sim

package storage_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// slowPod takes five seconds for a login. It accepts mounttest.User. For other users it refuses the stored password, and answers 503
// to a candidate.
type slowPod struct {
	mounttest.FakePod
	running, maxRunning, candidateLogins int
}

func (p *slowPod) Survey(ctx context.Context, _ oracle.Endpoint, login oracle.Login, _ []oracle.Plan) oracle.Findings {
	p.Mu.Lock()
	p.running++
	p.maxRunning = max(p.maxRunning, p.running)
	p.Mu.Unlock()
	select {
	case <-time.After(5 * time.Second):
	case <-ctx.Done():
	}
	p.Mu.Lock()
	defer p.Mu.Unlock()
	p.running--
	switch {
	case login.Username == mounttest.User:
		return oracle.Findings{Login: oracle.LoginAccepted}
	case login.Password.Reveal() == mounttest.Password:
		return oracle.Findings{Login: oracle.LoginRefused, Cause: oracle.Answer{Outcome: oracle.Refused, Delivery: oracle.Answered, HTTPStatus: 401}}
	}
	p.candidateLogins++
	return oracle.Findings{Login: oracle.LoginUnproved, Cause: oracle.Answer{Outcome: oracle.Unavailable, Delivery: oracle.Answered, HTTPStatus: 503}}
}

// A login with a candidate password counts against max_concurrent_checks, even if the guard allows the check before it no login.
func TestCandidateLoginObeysConcurrencyLimit(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const pods = 300
		pod := &slowPod{}
		m := mounttest.NewFakePodMount(t, &logical.InmemStorage{}, pod)
		defer m.Backend.Cleanup(t.Context())
		m.Ok(logical.UpdateOperation, "config", map[string]any{"max_concurrent_checks": 1})
		for i := range pods {
			name := fmt.Sprintf("gl%d", i)
			fields := map[string]any{"server_url": fmt.Sprintf("https://pod%d.oraclecloud.com", i), "verify_connection": false}
			if i%10 > 0 {
				m.Ok(logical.UpdateOperation, "integrations/"+name, mounttest.FakePodFields(fields))
				continue
			}
			fields["username"] = "KEPT"
			m.Ok(logical.UpdateOperation, "integrations/"+name, mounttest.FakePodFields(fields))
			m.StoreCandidate(name, "Set-Late-1")
		}
		time.Sleep(6 * time.Hour)
		pod.Mu.Lock()
		maxRunning, candidateLogins := pod.maxRunning, pod.candidateLogins
		pod.Mu.Unlock()
		if maxRunning != 1 || candidateLogins <= pods/10 {
			t.Errorf("%d logins ran at once, want 1, and candidates were tried %d times", maxRunning, candidateLogins)
		}
	})
}
