//go:build sim

package storage_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestRefusedPasswordIsTriedOnlyTwiceInOneYear(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		pod := &mounttest.FakePod{Login: oracle.LoginAccepted}
		m := mounttest.NewFakePodMount(t, &logical.InmemStorage{}, pod)
		defer m.Backend.Cleanup(t.Context())
		m.Ok(logical.UpdateOperation, "integrations/gl", mounttest.FakePodFields(nil))
		pod.Set(func(p *mounttest.FakePod) { p.Login, p.Logins = oracle.LoginRefused, nil })
		time.Sleep(12 * time.Hour)
		if status := m.Read("status/gl"); status["state"] != "rejected" || status["held"] != true || status["held_until"] != status["next_check_time"] {
			t.Errorf("half a day later status answered %v", status)
		}
		time.Sleep(365 * 24 * time.Hour)
		if pod.Count() != 2 {
			t.Errorf("by itself the engine caused %d failed logins", pod.Count())
		}
		status := m.Read("status/gl")
		if status["state"] != "expired" || status["confidence"] != "inferred" || status["next_check_time"] != nil {
			t.Errorf("a year later status answered %v", status)
		}
		pod.Set(func(p *mounttest.FakePod) { p.Login = oracle.LoginAccepted })
		m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"password": "Second-Horse-9"})
		if status := m.Read("status/gl"); status["state"] != "ok" || status["held"] != false {
			t.Errorf("with a new password status answered %v", status)
		}
	})
}
