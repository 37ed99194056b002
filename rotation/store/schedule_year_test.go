//go:build sim

package store_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestRefusedPasswordIsTriedOnlyTwiceInOneYear(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, &logical.InmemStorage{})
		m.Write()
		m.ChangePassword("Second-Horse-9")
		m.Sim.Pod().ResetLogs()
		time.Sleep(12 * time.Hour)
		if status := m.Read("status/gl"); status["state"] != "rejected" || status["held"] != true || status["held_until"] != status["next_check_time"] {
			t.Errorf("half a day later status answered %v", status)
		}

		time.Sleep(365 * 24 * time.Hour)
		if m.Logins() != 2 {
			t.Errorf("by itself the engine caused %d failed logins", m.Logins())
		}

		status := m.Read("status/gl")
		if status["state"] != "expired" || status["confidence"] != "inferred" || status["next_check_time"] != nil {
			t.Errorf("a year later status answered %v", status)
		}

		m.ChangePassword("Third-Horse-9")
		m.Patch("integrations/gl", map[string]any{"password": "Third-Horse-9"})
		if status := m.Read("status/gl"); status["state"] != "ok" || status["held"] != false {
			t.Errorf("with a new password status answered %v", status)
		}
	})
}
