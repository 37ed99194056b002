package store_test

import (
	"sync"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// If another process writes an entry that a load in progress has already read, the next request sees the new value.
func TestWriteDuringLoadIsSeen(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	disk := m.WrapStorage(nil)
	m.Write(map[string]any{"verify_connection": false})
	other := m.OtherProcess(disk)
	other.List("integrations")

	m.Backend.InvalidateKey(t.Context(), "integration/gl")
	var load sync.WaitGroup
	isRead, isWritten := make(chan struct{}), make(chan struct{})
	disk.SetHook(holdFirstRead(isRead, isWritten))
	load.Go(func() { _, _ = m.Do(logical.ListOperation, "integrations", nil) })
	<-isRead
	disk.SetHook(nil)
	other.Patch("integrations/gl", map[string]any{"paused_until": "2099-01-01T00:00:00Z", "pause_reason": "year end"})
	m.Backend.InvalidateKey(t.Context(), "integration/gl")
	close(isWritten)
	load.Wait()
	if now := m.Read("integrations/gl"); now["pause_reason"] != "year end" {
		t.Errorf("it is not paused: %v", now)
	}
}

// holdFirstRead returns a hook that closes isRead once an integration has been read, and holds back the result until resume is closed.
func holdFirstRead(isRead chan<- struct{}, resume <-chan struct{}) mounttest.Hook {
	var first sync.Once
	return mounttest.On(mounttest.Get, "integration/", func(op *mounttest.Op) error {
		err := op.Do()
		first.Do(func() {
			close(isRead)
			<-resume
		})
		return err
	})
}

// A load that read an integration before it was deleted does not bring it back, whether or not it was cached before.
func TestLoadDoesNotRestoreDeletedIntegration(t *testing.T) {
	t.Parallel()
	for name, known := range map[string]bool{"known": true, "written by another process": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewMount(t)
			disk := m.WrapStorage(nil)
			writer := m
			if !known {
				writer = m.OtherProcess(disk)
			}
			writer.Write(map[string]any{"verify_connection": false})

			var load sync.WaitGroup
			isRead, isDeleted := make(chan struct{}), make(chan struct{})
			// While the delete is under way, the mount is loaded again.
			disk.SetHook(mounttest.On(mounttest.Delete, "integration/", func(op *mounttest.Op) error {
				m.Backend.InvalidateKey(t.Context(), "integration/gl")
				disk.SetHook(holdFirstRead(isRead, isDeleted))
				load.Go(func() { _, _ = m.Do(logical.ListOperation, "integrations", nil) })
				<-isRead
				return op.Do()
			}))
			m.Delete("integrations/gl")
			close(isDeleted)
			load.Wait()
			if keys := m.List("integrations")["keys"]; keys != nil {
				t.Errorf("what was deleted is listed: %v", keys)
			}
			m.Refused(404, logical.ReadOperation, "status/gl", nil)
			m.Write(map[string]any{"verify_connection": false}) // nor does it hold its user
		})
	}
}
