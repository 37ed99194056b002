package store_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/helper/consts"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// newActiveMount returns a mount on the active node with the integration gl and the sweep disabled, its storage, and the log of that
// storage.
func newActiveMount(t *testing.T) (*mounttest.Mount, *mounttest.Storage, *opLog) {
	t.Helper()
	m := mounttest.NewMount(t)
	storage, log := newLoggedStorage()
	m.Storage = storage
	m.Restart()
	m.Put("config", map[string]any{"allowed_hosts": "localhost", "disable_automated_sweep": true})
	mounttest.Must(t, m.Backend.Initialize(t.Context(), &logical.InitializationRequest{Storage: storage}))
	m.Write()
	return m, storage, log
}

func TestCredentialIsReadFromStorageOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) { // in real time, a pause of the process would clear the cache
		m, _, log := newActiveMount(t)
		m.Read("creds/gl")
		synctest.Wait()
		log.take()

		for range 5 {
			if got := m.Read("creds/gl")["password"]; got != mounttest.Password {
				t.Errorf("creds has the password %v", got)
			}
			m.Read("connector/gl")
		}

		if n := len(log.takeReads("integration/")); n != 0 {
			t.Errorf("ten more reads asked storage %d times", n)
		}
	})
}

func TestCachedCredentialIsNeverStale(t *testing.T) {
	t.Parallel()
	m, storage, _ := newActiveMount(t)
	m.Read("creds/gl")

	mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Another-Horse-1"))
	m.Write(map[string]any{"password": "Another-Horse-1"})
	if got := m.Read("creds/gl"); got["password"] != "Another-Horse-1" || got["credential_version"] != 2 {
		t.Errorf("after a write, creds is %v", got)
	}
	if got := m.Read("connector/gl")["oracle-financials-password"]; got != "Another-Horse-1" {
		t.Errorf("after a write, connector has %v", got)
	}

	m.Delete("integrations/gl")
	m.Refused(404, logical.ReadOperation, "creds/gl", nil)

	m.Write(map[string]any{"password": "Another-Horse-1"})
	m.Read("creds/gl")
	// Another node writes, and Vault invalidates the key.
	other := m.OtherProcess(storage)
	other.Write(map[string]any{"password": "Another-Horse-1", "timeout": 17})
	m.Backend.InvalidateKey(t.Context(), "integration/gl")
	if got := m.Read("creds/gl")["timeout"]; got != int64(17) {
		t.Errorf("after another node wrote, the timeout is %v", got)
	}
}

// A read that reached storage before a write, and returns after it, must not be cached.
func TestReadBeforeWriteIsNotCached(t *testing.T) {
	t.Parallel()
	m, storage, _ := newActiveMount(t)
	mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Another-Horse-1"))
	var first atomic.Bool
	var slow sync.WaitGroup

	asked, written := make(chan struct{}), make(chan struct{})
	storage.SetHook(mounttest.On(mounttest.Get, "integration/", func(op *mounttest.Op) error {
		err := op.Do()
		if first.CompareAndSwap(false, true) { // the reader below
			close(asked)
			<-written
		}
		return err
	}))

	slow.Go(func() { m.Read("creds/gl") })
	<-asked
	m.Write(map[string]any{"password": "Another-Horse-1"})
	close(written)
	slow.Wait()

	if got := m.Read("creds/gl")["password"]; got != "Another-Horse-1" {
		t.Errorf("after the write, creds has the password %v", got)
	}
}

// A read during a write may return either value, and must not be cached.
func TestReadDuringWriteIsNotCached(t *testing.T) {
	t.Parallel()
	m, storage, _ := newActiveMount(t)
	m.Read("creds/gl")

	storage.SetHook(mounttest.On(mounttest.Put, "integration/", func(op *mounttest.Op) error {
		if got := m.Read("creds/gl")["timeout"]; got != int64(30) {
			t.Errorf("before the write was made, the timeout is %v", got)
		}
		return op.Do()
	}))

	m.Put("integrations/gl", map[string]any{"timeout": 17})
	storage.SetHook(nil)
	if got := m.Read("creds/gl")["timeout"]; got != int64(17) {
		t.Errorf("after the write, the timeout is %v", got)
	}
}

// A failed write may have taken effect, or may do so later. Nothing is cached until another write succeeds.
func TestNothingIsCachedAfterFailedWrite(t *testing.T) {
	t.Parallel()
	for late, fail := range map[bool]mounttest.Hook{false: mounttest.Fail, true: mounttest.ApplyAndFail} {
		synctest.Test(t, func(t *testing.T) {
			m, storage, log := newActiveMount(t)
			m.Read("creds/gl")
			synctest.Wait()
			storage.SetHook(mounttest.On(mounttest.Put, "integration/", fail))
			if _, err := m.Do(logical.UpdateOperation, "integrations/gl", map[string]any{"timeout": 17}); err == nil {
				t.Fatal("the write succeeded")
			}

			storage.SetHook(nil)
			m.Read("creds/gl")
			log.take()

			got := m.Read("creds/gl")["timeout"]
			if want := map[bool]int64{false: 30, true: 17}[late]; got != want {
				t.Errorf("carried out %t: the timeout is %v, want %d", late, got, want)
			}
			if len(log.takeReads("integration/")) == 0 {
				t.Error("after a write whose outcome is not known, storage was not asked")
			}

			m.Put("integrations/gl", map[string]any{"timeout": 18})
			m.Read("creds/gl")
			log.take()

			got = m.Read("creds/gl")["timeout"]
			if n := len(log.takeReads("integration/")); got != int64(18) || n != 0 {
				t.Errorf("after a good write, the timeout is %v, and storage was asked %d times", got, n)
			}
		})
	}
}

func TestOnlyActiveNodeCachesCredentials(t *testing.T) {
	t.Parallel()
	m, storage, log := newActiveMount(t)
	asks := func(m *mounttest.Mount) int {
		m.Read("creds/gl")
		log.take()
		m.Read("creds/gl")
		return len(log.takeReads("integration/"))
	}

	standby := m.OtherProcess(storage)
	view, _ := standby.Config.System.(*logical.StaticSystemView)
	view.ReplicationStateVal = consts.ReplicationPerformanceStandby
	mounttest.Must(t, standby.Backend.Initialize(t.Context(), &logical.InitializationRequest{Storage: storage}))

	if _, err := standby.Do(logical.ReadOperation, "creds/gl", nil); !errors.Is(err, logical.ErrReadOnly) {
		t.Errorf("a reader's first read was not forwarded: %v", err)
	}
	if asks(standby) == 0 {
		t.Error("a performance standby, which does not see writes, served from memory")
	}
	m.Backend.Cleanup(context.Background())
	if asks(m) == 0 {
		t.Error("a mount that was taken down served from memory")
	}
}

// A process that was paused may have been replaced by another without knowing it yet.
func TestCacheIsBypassedAfterPause(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		storage, log := newLoggedStorage()
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, storage)
		m.Put("config", map[string]any{"disable_automated_sweep": true})
		m.Write()
		log.take()
		for range 30 { // no gap is long enough to count as a pause
			m.Read("creds/gl")
			time.Sleep(900 * time.Millisecond)
		}
		if n := len(log.takeReads("integration/")); n > 1 {
			t.Errorf("reads that follow each other asked storage %d times", n)
		}

		m.Read("creds/gl")
		time.Sleep(time.Second)
		m.OtherProcess(storage).Put("integrations/gl", map[string]any{"password": "Another-Horse-1", "verify_connection": false})
		if got := m.Read("creds/gl")["password"]; got != "Another-Horse-1" {
			t.Errorf("after the pause, creds has the password %v", got)
		}
	})
}

// Another process writes, Vault does not invalidate the key, and a check discovers the change.
func TestCheckDropsStaleCredential(t *testing.T) {
	t.Parallel()
	m, storage, _ := newActiveMount(t)
	m.Read("creds/gl")
	mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Another-Horse-1"))
	other := m.OtherProcess(storage)
	other.Write(map[string]any{"password": "Another-Horse-1"})
	m.Put("check/gl", nil)
	if got := m.Read("creds/gl")["password"]; got != "Another-Horse-1" {
		t.Errorf("after the check, creds has the password %v", got)
	}
}

// Applications read these paths constantly, and a call to Vault would take as long as the rest of the response.
func TestCredentialReadsDoNotCallVault(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	m.Patch("integrations/gl", map[string]any{"signer": "fin"})
	view, _ := m.Config.System.(*logical.StaticSystemView)
	asked := &countedView{StaticSystemView: view}
	m.System = asked
	m.Restart()

	for _, path := range []string{"creds/gl", "connector/gl", "token/gl"} {
		m.Read(path)
		before := asked.times.Load()
		m.Read(path)
		if n := asked.times.Load() - before; n > 0 {
			t.Errorf("a read of %s asked Vault for its state %d times", path, n)
		}
	}

	view.ReplicationStateVal = consts.ReplicationPerformanceStandby // requests that a standby forwards must still ask
	for operation, path := range map[logical.Operation]string{logical.UpdateOperation: "check/gl", logical.ReadOperation: "status/gl"} {
		if _, err := m.Do(operation, path, nil); !errors.Is(err, logical.ErrReadOnly) {
			t.Errorf("a standby answered %s of %s with %v, and did not forward it", operation, path, err)
		}
	}
}

// countedView counts how often the engine asks whether its node is a standby.
type countedView struct {
	*logical.StaticSystemView
	times atomic.Int64
}

func (v *countedView) ReplicationState() consts.ReplicationState {
	v.times.Add(1)
	return v.StaticSystemView.ReplicationState()
}
