package rotation_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// withDomainPod runs body in fake time, on a mount with the verified directory d and the verified integration gl, which uses it.
func withDomainPod(t *testing.T, body func(*testing.T, *mounttest.Mount)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRunningMount(t, oraclesim.Switches{LockDuration: 200 * time.Hour}, mounttest.NewStorage(nil, nil))
		m.Put("directories/d", m.DomainFields(nil))
		m.Write(map[string]any{"directory": "d"})
		m.Sim.Pod().ResetLogs()
		body(t, m)
	})
}

func TestConcurrentDirectoryWritesConflict(t *testing.T) {
	withDomainPod(t, func(t *testing.T, m *mounttest.Mount) {
		mounttest.Must(t, m.Sim.Pod().Domain.SetClientSecret(mounttest.ClientID, "Second-Horse-9"))
		m.Client.BeforeNext(mounttest.CallLookUp, func() { m.Patch("directories/d", map[string]any{"timeout": 7}) })
		m.RefusedAs(usererror.Conflict, logical.PatchOperation, "directories/d", map[string]any{"client_secret": "Second-Horse-9"})
		mounttest.AssertFields(t, "kept", m.Read("directories/d"), map[string]any{"timeout": 7, "state": "ok"})
	})
}

func TestHostRemovedDuringDirectoryVerification(t *testing.T) {
	withDomainPod(t, func(t *testing.T, m *mounttest.Mount) {
		mounttest.Must(t, m.Sim.Pod().Domain.SetClientSecret(mounttest.ClientID, "Second-Horse-9"))
		m.Client.BeforeNext(mounttest.CallLookUp, func() { m.Put("config", map[string]any{"allowed_hosts": "elsewhere.example", "force": true}) })
		m.RefusedAs(usererror.HostNotAllowed, logical.PatchOperation, "directories/d", map[string]any{"client_secret": "Second-Horse-9"})
	})
}

func TestDirectoryChangedDuringIntegrationVerification(t *testing.T) {
	for code, change := range map[usererror.Code]func(*mounttest.Mount){
		usererror.MissingReference: func(m *mounttest.Mount) { m.Delete("directories/e") },
		usererror.NotPermitted: func(m *mounttest.Mount) {
			m.Patch("directories/e", map[string]any{"allowed_usernames": "INT_*"})
		},
	} {
		t.Run(string(code), func(t *testing.T) {
			withDomainPod(t, func(t *testing.T, m *mounttest.Mount) {
				mounttest.Must(t, m.Sim.Pod().Domain.AddClient(oraclesim.Client{ID: "other", Secret: mounttest.ClientKey}))
				m.Put("directories/e", m.DomainFields(map[string]any{"client_id": "other"}))
				m.ChangePassword("Second-Horse-9")
				m.Client.BeforeNext(mounttest.CallLogin, func() { change(m) })
				m.RefusedAs(code, logical.PatchOperation, "integrations/gl", map[string]any{"directory": "e", "password": "Second-Horse-9"}, "directory")
				mounttest.AssertFields(t, "kept", m.Read("creds/gl"), map[string]any{"password": mounttest.Password})
				mounttest.AssertFields(t, "kept", m.Read("integrations/gl"), map[string]any{"directory": "d"})
			})
		})
	}
}

// The sweep sees the lock and the unlock, and logs in once after unlock_delay.
func TestSweepRecoversAfterUnlock(t *testing.T) {
	withDomainPod(t, func(t *testing.T, m *mounttest.Mount) {
		mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
		time.Sleep(2 * time.Hour)
		mounttest.AssertFields(t, "locked", m.Read("status/gl"), map[string]any{"state": "locked", "held": true})

		lookUpCount := m.Client.Count(mounttest.CallLookUpByToken)
		time.Sleep(10 * time.Hour)
		if m.Logins() != 0 || m.Client.Count(mounttest.CallLookUpByToken) < lookUpCount+10 {
			t.Errorf("while it was locked: %d logins, %d look-ups", m.Logins(), m.Client.Count(mounttest.CallLookUpByToken)-lookUpCount)
		}

		mounttest.Must(t, m.Sim.Pod().Unlock(mounttest.User))
		time.Sleep(6 * time.Minute)
		status := m.Read("status/gl")
		mounttest.AssertFields(t, "unlocked", status, map[string]any{"state": "rejected", "reason": "unlocked_waiting"})

		due, err := time.Parse(time.RFC3339, fmt.Sprint(status["next_check_time"]))
		mounttest.Must(t, err)
		if m.Logins() != 0 || time.Until(due) > time.Hour {
			t.Errorf("after %d logins the next check is due at %v", m.Logins(), due)
		}

		time.Sleep(time.Hour)
		mounttest.AssertFields(t, "recovered", m.Read("status/gl"), map[string]any{"state": "ok", "held": false})
		if m.Logins() != 1 {
			t.Errorf("the recovery took %d logins", m.Logins())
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

// A directory cannot be deleted between the last check that it exists and the write of an integration that names it.
func TestDirectoryIsNotDeletedDuringWriteThatUsesIt(t *testing.T) {
	withDomainPod(t, func(t *testing.T, m *mounttest.Mount) {
		m.Patch("integrations/gl", map[string]any{"directory": nil})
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

		m.Patch("integrations/gl", map[string]any{"directory": "d"})
		disk.SetHook(nil)
		text := m.RefusedAs(usererror.InUse, logical.DeleteOperation, "directories/d", nil, "gl")
		if !tried {
			t.Errorf("afterwards it says %q", text)
		}
	})
}

// The sweep decides to rotate before it has the account's lock. An operator may rotate meanwhile, or postpone the rotation.
func TestDirectoryRotationThatIsNoLongerDueDoesNotBegin(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		disk := mounttest.NewStorage(nil, nil)
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, disk)
		m.Put("policies/own", map[string]any{"rotation_period": "4d"})
		m.Put("directories/d", m.FusionFields(map[string]any{"policy": "own"}))

		var postponed atomic.Bool
		disk.SetHook(mounttest.On(mounttest.Get, "directory/d", func(op *mounttest.Op) error {
			if postponed.CompareAndSwap(false, true) {
				m.Patch("policies/own", map[string]any{"rotation_period": "30d"})
			}
			return op.Do()
		}))
		time.Sleep(5 * account.Day)

		if got := m.Client.Count(mounttest.CallSet); got != 0 || !postponed.Load() {
			t.Errorf("got %d password changes and postponed = %t, want 0 and true", got, postponed.Load())
		}

		time.Sleep(26 * account.Day)
		if got := m.Client.Count(mounttest.CallSet); got != 1 {
			t.Errorf("got %d password changes after the longer period, want 1", got)
		}
	})
}
