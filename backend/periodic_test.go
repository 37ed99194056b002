package backend_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// Vault keeps a backend that it has not initialized if the caller of a reload gives up at the wrong moment.
func TestPeriodicCallStartsAnUninitializedEngine(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		pod := &mounttest.FakePod{Login: oracle.LoginAccepted}
		m := mounttest.NewFakePodMount(t, &logical.InmemStorage{}, pod)
		m.Ok(logical.UpdateOperation, "integrations/gl", mounttest.FakePodFields(nil))
		m.Backend.Cleanup(t.Context())

		reloaded, err := backend.New(backend.Options{Oracle: pod})(t.Context(), &logical.BackendConfig{
			StorageView: m.Storage, System: m.Config.System, Logger: hclog.NewNullLogger(),
		})
		mounttest.Must(t, err)
		defer reloaded.Cleanup(t.Context())
		before := pod.Count()
		for range 3 * 60 {
			time.Sleep(time.Minute)
			_, err := reloaded.HandleRequest(t.Context(), &logical.Request{Operation: logical.RollbackOperation, Storage: m.Storage})
			mounttest.Must(t, err)
		}
		if checks := pod.Count() - before; checks < 2 || checks > 3 {
			t.Errorf("%d hourly checks in three hours", checks)
		}
	})
}
