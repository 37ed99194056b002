package directories_test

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
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// domainPod is a FakePod with an identity domain whose answers the test sets.
type domainPod struct {
	mounttest.FakePod

	lookUpMu     sync.Mutex
	view         oracle.UserStatus
	unreachable  bool
	lookUps      int
	duringLookUp func() // runs once, during the next lookup
}

func (p *domainPod) LookUp(context.Context, oracle.Directory, string) oracle.LookUp {
	p.lookUpMu.Lock()
	p.lookUps++
	view, unreachable, during := p.view, p.unreachable, p.duringLookUp
	p.duringLookUp = nil
	p.lookUpMu.Unlock()
	if during != nil {
		during()
	}
	if unreachable {
		return oracle.LookUp{Login: oracle.LoginUnproved, Answer: oracle.Answer{Outcome: oracle.NoConnection, Delivery: oracle.NotSent}}
	}
	return oracle.LookUp{Login: oracle.LoginAccepted, Status: view, Answer: oracle.Answer{Outcome: oracle.OK, Delivery: oracle.Answered, HTTPStatus: 200}}
}

func (p *domainPod) setDomain(change func(*domainPod)) {
	p.lookUpMu.Lock()
	defer p.lookUpMu.Unlock()
	change(p)
}

func (p *domainPod) lookUpCount() int {
	p.lookUpMu.Lock()
	defer p.lookUpMu.Unlock()
	return p.lookUps
}

func healthyUser() oracle.UserStatus {
	none, limit := 0, 5
	return oracle.UserStatus{
		Found: oracle.Yes, Active: oracle.Yes, Locked: oracle.No, Expired: oracle.No, MustChange: oracle.No,
		LoginAttempts: &none, Rules: oracle.Rules{LockAfter: &limit},
	}
}

// withDomainPod runs body in fake time, on a mount with the verified directory d and the verified integration gl, which uses it.
func withDomainPod(t *testing.T, body func(*testing.T, *mounttest.Mount, *domainPod)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		pod := &domainPod{FakePod: mounttest.FakePod{Login: oracle.LoginAccepted}, view: healthyUser()}
		m := mounttest.NewFakePodMount(t, mounttest.NewStorage(nil, nil), pod)
		m.Ok(logical.UpdateOperation, "directories/d", map[string]any{
			"type": "identity_domain", "url": "https://idcs.identity.oraclecloud.com", "client_id": mounttest.ClientID, "client_secret": mounttest.ClientKey,
			"allowed_usernames": "API_*", "allowed_server_hosts": "pod.oraclecloud.com",
		})
		m.Ok(logical.UpdateOperation, "integrations/gl", mounttest.FakePodFields(map[string]any{"directory": "d"}))
		pod.Set(func(p *mounttest.FakePod) { p.Logins = nil })
		body(t, m, pod)
		m.Backend.Cleanup(t.Context())
	})
}

func TestConcurrentDirectoryWritesConflict(t *testing.T) {
	withDomainPod(t, func(t *testing.T, m *mounttest.Mount, pod *domainPod) {
		pod.setDomain(func(p *domainPod) {
			p.duringLookUp = func() { m.Ok(logical.PatchOperation, "directories/d", map[string]any{"timeout": 7}) }
		})
		m.RefusedAs(usererror.Conflict, logical.PatchOperation, "directories/d", map[string]any{"client_secret": "Second-Horse-9"})
		mounttest.AssertFields(t, "kept", m.Read("directories/d"), map[string]any{"timeout": 7, "state": "ok"})
	})
}

func TestHostRemovedDuringDirectoryVerification(t *testing.T) {
	withDomainPod(t, func(t *testing.T, m *mounttest.Mount, pod *domainPod) {
		pod.setDomain(func(p *domainPod) {
			p.duringLookUp = func() { m.Ok(logical.UpdateOperation, "config", map[string]any{"allowed_hosts": "elsewhere.example"}) }
		})
		m.RefusedAs(usererror.HostNotAllowed, logical.PatchOperation, "directories/d", map[string]any{"client_secret": "Second-Horse-9"})
	})
}

func TestDirectoryChangedDuringIntegrationVerification(t *testing.T) {
	for code, change := range map[usererror.Code]func(*mounttest.Mount){
		usererror.MissingReference: func(m *mounttest.Mount) { m.Ok(logical.DeleteOperation, "directories/e", nil) },
		usererror.NotPermitted: func(m *mounttest.Mount) {
			m.Ok(logical.PatchOperation, "directories/e", map[string]any{"allowed_usernames": "INT_*"})
		},
	} {
		t.Run(string(code), func(t *testing.T) {
			withDomainPod(t, func(t *testing.T, m *mounttest.Mount, pod *domainPod) {
				m.Ok(logical.UpdateOperation, "directories/e", map[string]any{
					"type": "identity_domain", "url": "https://idcs.identity.oraclecloud.com", "client_id": "other", "client_secret": mounttest.ClientKey,
					"allowed_usernames": "API_*", "allowed_server_hosts": "pod.oraclecloud.com",
				})
				pod.Set(func(p *mounttest.FakePod) { p.During = func() { change(m) } })
				m.RefusedAs(code, logical.PatchOperation, "integrations/gl", map[string]any{"directory": "e", "password": "Second-Horse-9"}, "directory")
				mounttest.AssertFields(t, "kept", m.Read("creds/gl"), map[string]any{"password": mounttest.Password})
				mounttest.AssertFields(t, "kept", m.Read("integrations/gl"), map[string]any{"directory": "d"})
			})
		})
	}
}

// The sweep sees the lock and the unlock, and logs in once after unlock_delay.
func TestSweepRecoversAfterUnlock(t *testing.T) {
	withDomainPod(t, func(t *testing.T, m *mounttest.Mount, pod *domainPod) {
		locked := healthyUser()
		locked.Locked = oracle.Yes
		pod.setDomain(func(p *domainPod) { p.view = locked })
		time.Sleep(2 * time.Hour)
		mounttest.AssertFields(t, "locked", m.Read("status/gl"), map[string]any{"state": "locked", "held": true})
		lookUpCount := pod.lookUpCount()
		time.Sleep(10 * time.Hour)
		if pod.Count() != 0 || pod.lookUpCount() < lookUpCount+10 {
			t.Errorf("while it was locked: %d logins, %d look-ups", pod.Count(), pod.lookUpCount()-lookUpCount)
		}
		pod.setDomain(func(p *domainPod) { p.view = healthyUser() })
		time.Sleep(6 * time.Minute)
		status := m.Read("status/gl")
		mounttest.AssertFields(t, "unlocked", status, map[string]any{"state": "rejected", "reason": "unlocked_waiting"})
		due, err := time.Parse(time.RFC3339, fmt.Sprint(status["next_check_time"]))
		mounttest.Must(t, err)
		if pod.Count() != 0 || time.Until(due) > time.Hour {
			t.Errorf("after %d logins the next check is due at %v", pod.Count(), due)
		}
		time.Sleep(time.Hour)
		mounttest.AssertFields(t, "recovered", m.Read("status/gl"), map[string]any{"state": "ok", "held": false})
		if pod.Count() != 1 {
			t.Errorf("the recovery took %d logins", pod.Count())
		}
		var kinds []string
		for _, event := range m.ConsistentEvents("its end") {
			kinds = append(kinds, fmt.Sprint(event["kind"], " ", event["to_state"], " ", event["actor"]))
		}
		if text := strings.Join(kinds, ", "); text != "write ok unknown, check locked engine, check rejected engine, check ok engine" {
			t.Errorf("history tells %s", text)
		}
	})
}

func TestUnreachableDomainDoesNotStopChecks(t *testing.T) {
	withDomainPod(t, func(t *testing.T, m *mounttest.Mount, pod *domainPod) {
		pod.setDomain(func(p *domainPod) { p.unreachable = true })
		time.Sleep(48 * time.Hour)
		mounttest.AssertFields(t, "its user", m.Read("status/gl"), map[string]any{"state": "ok"})
		mounttest.AssertFields(t, "the directory", m.Read("directories/d"), map[string]any{"state": "unreachable"})
		if n := pod.Count(); n < 45 {
			t.Errorf("in two days the user logged in %d times", n)
		}
		pod.setDomain(func(p *domainPod) { p.unreachable = false })
		time.Sleep(2 * time.Hour)
		mounttest.AssertFields(t, "the directory", m.Read("directories/d"), map[string]any{"state": "ok"})
	})
}

// A directory cannot be deleted between the last check that it exists and the write of an integration that names it.
func TestDirectoryIsNotDeletedDuringWriteThatUsesIt(t *testing.T) {
	withDomainPod(t, func(t *testing.T, m *mounttest.Mount, _ *domainPod) {
		m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"directory": nil})
		disk := m.Storage.(*mounttest.Storage)
		tried := false
		disk.SetHook(mounttest.On(mounttest.Put, "integration/gl", func(op *mounttest.Op) error {
			tried = true
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			req := &logical.Request{Operation: logical.DeleteOperation, Path: "directories/d", Storage: m.Storage}
			if answer, err := m.Backend.HandleRequest(ctx, req); err == nil && !answer.IsError() {
				t.Error("it was deleted")
			}
			return op.Do()
		}))
		m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"directory": "d"})
		disk.SetHook(nil)
		text := m.RefusedAs(usererror.InUse, logical.DeleteOperation, "directories/d", nil, "gl")
		if !tried {
			t.Errorf("afterwards it says %q", text)
		}
	})
}
