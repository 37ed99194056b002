package storage_test

import (
	"sync"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// What another process writes while the mount is being read is seen by the next question, though the one that reads has
// read the old of it already.
func TestALoadDoesNotHideWhatWasWrittenMeanwhile(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	disk := m.WrapStorage(nil)
	m.Write(map[string]any{"verify_connection": false})
	other := &mounttest.Mount{T: t, Sim: m.Sim, Storage: disk}
	other.Restart()
	other.Ok(logical.ListOperation, "integrations", nil)

	m.Backend.InvalidateKey(t.Context(), "integration/gl")
	var load sync.WaitGroup
	isRead, isWritten := make(chan struct{}), make(chan struct{})
	disk.SetHook(holdFirstRead(isRead, isWritten))
	load.Go(func() { _, _ = m.Do(logical.ListOperation, "integrations", nil) })
	<-isRead
	disk.SetHook(nil)
	other.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"paused_until": "2099-01-01T00:00:00Z", "pause_reason": "year end"})
	m.Backend.InvalidateKey(t.Context(), "integration/gl")
	close(isWritten)
	load.Wait()
	if now := m.Read("integrations/gl"); now["pause_reason"] != "year end" {
		t.Errorf("it is not paused: %v", now)
	}
}
