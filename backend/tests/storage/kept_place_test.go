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

// slowPod takes five seconds for a login. Of users with a kept password it refuses the stored one, and has no answer to the
// other.
type slowPod struct {
	mounttest.FakePod
	asked, most, kept int
}

func (p *slowPod) Survey(ctx context.Context, _ oracle.Endpoint, login oracle.Login, _ []oracle.Plan) oracle.Findings {
	p.Mu.Lock()
	p.asked++
	p.most = max(p.most, p.asked)
	p.Mu.Unlock()
	select {
	case <-time.After(5 * time.Second):
	case <-ctx.Done():
	}
	p.Mu.Lock()
	defer p.Mu.Unlock()
	p.asked--
	switch {
	case login.Username == mounttest.User:
		return oracle.Findings{Login: oracle.LoginAccepted}
	case login.Password.Reveal() == mounttest.Password:
		return oracle.Findings{Login: oracle.LoginRefused, Cause: oracle.Answer{Outcome: oracle.Refused, Delivery: oracle.Answered, HTTPStatus: 401}}
	}
	p.kept++
	return oracle.Findings{Login: oracle.LoginUnproved, Cause: oracle.Answer{Outcome: oracle.Unavailable, Delivery: oracle.Answered, HTTPStatus: 503}}
}

// A kept password is tried with a place like any other login, also where the guard lets the check before it spend nothing.
func TestAKeptPasswordIsTriedInAPlace(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const pods = 300
		pod := &slowPod{}
		m := mounttest.NewFakePodMount(t, &logical.InmemStorage{}, pod)
		defer m.Backend.Cleanup(t.Context())
		m.Ok(logical.UpdateOperation, "config", map[string]any{"max_concurrent_checks": 1})
		for i := range pods {
			name, fields := fmt.Sprintf("gl%d", i), map[string]any{"server_url": fmt.Sprintf("https://pod%d.oraclecloud.com", i), "verify_connection": false}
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
		most, kept := pod.most, pod.kept
		pod.Mu.Unlock()
		if most != 1 || kept <= pods/10 {
			t.Errorf("%d asked at once where 1 may, and kept passwords were tried %d times", most, kept)
		}
	})
}
