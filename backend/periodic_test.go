package backend_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Vault keeps a backend that it has not initialized if the caller of a reload gives up at the wrong moment.
func TestPeriodicCallStartsAnUninitializedEngine(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, &logical.InmemStorage{})
		m.Write()
		m.Stop()

		m.Sweeps = false // the next engine is not initialized
		m.Restart()
		before := m.Logins()
		for range 45 {
			time.Sleep(time.Minute)
			_, err := m.Backend.HandleRequest(t.Context(), &logical.Request{Operation: logical.RollbackOperation, Storage: m.Storage})
			mounttest.Must(t, err)
		}
		if checks := m.Logins() - before; checks < 3 || checks > 4 {
			t.Errorf("got %d checks in 45 minutes, want 3 or 4", checks)
		}
	})
}
