package storage_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// A write that failed and was made later gives the user it replaced free for others, like one that succeeded.
func TestAUserReplacedByALateWriteIsFree(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		disk := mounttest.NewStorage(nil, nil)
		m := mounttest.NewFakePodMount(t, disk, &mounttest.FakePod{Login: oracle.LoginAccepted})
		defer m.Backend.Cleanup(t.Context())
		unverified := mounttest.FakePodFields(map[string]any{"verify_connection": false})
		m.Ok(logical.UpdateOperation, "integrations/gl", unverified)
		disk.SetHook(mounttest.On(mounttest.Put, "integration/", func(op *mounttest.Op) error {
			disk.SetHook(nil)
			return applyLate(op)
		}))
		other := mounttest.FakePodFields(map[string]any{"username": "ANOTHER", "verify_connection": false, "replace_user": true})
		if _, err := m.Do(logical.UpdateOperation, "integrations/gl", other); err == nil {
			t.Fatal("the write said nothing")
		}
		time.Sleep(2 * time.Minute)
		if now := m.Read("integrations/gl"); now["username"] != "ANOTHER" {
			t.Fatalf("the write was not made: %v", now)
		}
		m.Ok(logical.UpdateOperation, "integrations/second", unverified)
		m.Ok(logical.DeleteOperation, "integrations/gl", nil)
		m.Ok(logical.UpdateOperation, "integrations/third", other)
	})
}
