package rotation_test

import (
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// storeRefused writes a wrong password, and stores it without a login after Oracle has refused it.
func storeRefused(m *mounttest.Mount) {
	m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", map[string]any{"password": "Wrong-Horse-9"})
	m.Patch("integrations/gl", map[string]any{"password": "Wrong-Horse-9", "verify_connection": false})
}

func TestHistoryAgreesWithStatusAfterRefusedPasswordIsStored(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "domain")
	storeRefused(m)
	m.ConsistentEvents("stored")
}

func TestAdoptedPasswordKeepsItsAgeAfterWrongWrite(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Write()
	m.SetPasswordAge(85)
	right := m.Read("creds/gl")["password"]
	storeRefused(m)
	status := m.Put("reconcile/gl", map[string]any{"action": "adopt", "password": right}).Data
	mounttest.AssertFields(t, "adopted", status, map[string]any{"reason": "password_expiring"})
}

func TestUnlockAfterResetAsksForNewPassword(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDirectoryMount(t, oraclesim.Switches{NoAPILockLag: true}, "domain")
	mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Second-Horse-9"))
	m.CheckAndAssert("reset", map[string]any{"reason": "password_set_elsewhere"})
	m.LockAndUnlock()
	released := m.Put("reconcile/gl", map[string]any{"action": "release"}).Data
	if action := mounttest.VaultAction(released); !strings.Contains(action, "password=-") {
		t.Errorf("the action is %q", action)
	}
	stored := m.Patch("integrations/gl", map[string]any{"password": "Second-Horse-9"}).Data
	mounttest.AssertFields(t, "stored", stored, map[string]any{"state": "ok"})
}
