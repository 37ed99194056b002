package storage_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// applyLate is a mounttest.Hook that fails an operation and applies it three seconds later, after its caller has given up.
func applyLate(op *mounttest.Op) error {
	op.Ctx = context.WithoutCancel(op.Ctx)
	time.AfterFunc(3*time.Second, func() { _ = op.Do() })
	return mounttest.ErrStorage
}

// A create that failed and was made all the same is swept like any other, though nobody asks for anything: whether
// storage could not be read either when it was asked what became of it, or the write was made only after that.
func TestACreateThatFailedButWasMadeIsSwept(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		put        mounttest.Hook
		unreadable time.Duration // how long reads fail after the write
	}{
		"applied, then reads fail": {mounttest.ApplyAndFail, 90 * time.Second},
		"applied late":             {applyLate, 0},
		"applied":                  {mounttest.ApplyAndFail, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				disk := mounttest.NewStorage(nil, nil)
				pod := &mounttest.FakePod{Login: oracle.LoginAccepted}
				m := mounttest.NewFakePodMount(t, disk, pod)
				defer m.Backend.Cleanup(t.Context())
				synctest.Wait() // it has read the empty mount
				disk.SetHook(mounttest.On(mounttest.Put, "integration/", func(op *mounttest.Op) error {
					disk.SetHook(nil)
					if c.unreadable > 0 {
						disk.SetHook(mounttest.On(mounttest.Get, "", mounttest.Fail))
						time.AfterFunc(c.unreadable, func() { disk.SetHook(nil) })
					}
					return c.put(op)
				}))
				if _, err := m.Do(logical.UpdateOperation, "integrations/gl", mounttest.FakePodFields(map[string]any{"verify_connection": false})); err == nil {
					t.Fatal("the write said nothing")
				}
				time.Sleep(3 * time.Hour)
				if n := pod.Count(); n < 2 || n > 4 {
					t.Errorf("in three hours it was checked %d times", n)
				}
				if status := m.Read("status/gl"); status["state"] != "ok" {
					t.Errorf("status answered %v", status)
				}
			})
		})
	}
}

// A write that failed and was not made leaves storage alone after a second question.
func TestAfterAWriteThatFailedStorageIsAskedOnceMore(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		storage, log := newLoggedStorage()
		m := mounttest.NewFakePodMount(t, storage, &mounttest.FakePod{Login: oracle.LoginAccepted})
		defer m.Backend.Cleanup(t.Context())
		synctest.Wait()
		storage.SetHook(mounttest.FailPuts("integration/"))
		if _, err := m.Do(logical.UpdateOperation, "integrations/gl", mounttest.FakePodFields(map[string]any{"verify_connection": false})); err == nil {
			t.Fatal("the write said nothing")
		}
		log.take()
		time.Sleep(24 * time.Hour)
		if n := len(log.takeReads("integration/")); n != 1 {
			t.Errorf("in a day storage was asked %d times", n)
		}
	})
}

// Writes that go on failing do not put the question off about one that failed before them.
func TestOtherFailuresDoNotPutTheSecondQuestionOff(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		disk := mounttest.NewStorage(nil, nil)
		m := mounttest.NewFakePodMount(t, disk, &mounttest.FakePod{Login: oracle.LoginAccepted})
		defer m.Backend.Cleanup(t.Context())
		synctest.Wait()
		disk.SetHook(mounttest.On(mounttest.Put, "integration/", func(op *mounttest.Op) error {
			if op.Key == "integration/gl" {
				return applyLate(op)
			}
			return mounttest.ErrStorage
		}))
		for i := range 10 {
			name := "gl"
			if i > 0 {
				name = fmt.Sprint("other-", i)
			}
			fields := mounttest.FakePodFields(map[string]any{"verify_connection": false, "username": "API_" + name})
			if _, err := m.Do(logical.UpdateOperation, "integrations/"+name, fields); err == nil {
				t.Fatal("the write said nothing")
			}
			time.Sleep(30 * time.Second)
		}
		if status := m.Read("status/gl"); status["state"] != "unchecked" {
			t.Errorf("after five minutes status answered %v", status)
		}
	})
}
