package store_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// applyLate is a mounttest.Hook that fails an operation and applies it three seconds later, after its caller has given up.
func applyLate(op *mounttest.Op) error {
	op.Ctx = context.WithoutCancel(op.Ctx)
	time.AfterFunc(3*time.Second, func() { _ = op.Do() })
	return mounttest.ErrStorage
}

// A create that failed but took effect is checked like any other, without a further request. That holds even if storage was unreadable
// when the engine looked for the result, or if the write took effect only later.
func TestFailedButAppliedCreateIsSwept(t *testing.T) {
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
				m := mounttest.NewRunningMount(t, oraclesim.Switches{}, disk)
				synctest.Wait() // the engine has loaded the empty mount

				disk.SetHook(mounttest.On(mounttest.Put, "integration/", func(op *mounttest.Op) error {
					disk.SetHook(nil)
					if c.unreadable > 0 {
						disk.SetHook(mounttest.On(mounttest.Get, "", mounttest.Fail))
						time.AfterFunc(c.unreadable, func() { disk.SetHook(nil) })
					}
					return c.put(op)
				}))

				if _, err := m.Do(logical.UpdateOperation, "integrations/gl", m.Fields(map[string]any{"verify_connection": false})); err == nil {
					t.Fatal("the write did not fail")
				}

				time.Sleep(3 * time.Hour)
				if n := m.Logins(); n < 11 || n > 14 {
					t.Errorf("in three hours it was checked %d times", n)
				}
				if status := m.Read("status/gl"); status["state"] != "ok" {
					t.Errorf("status answered %v", status)
				}
			})
		})
	}
}

// After a failed write that did not take effect, the engine reads the entry one more time, and then stops.
func TestFailedWriteIsReadBackOnlyOnceMore(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		storage, log := newLoggedStorage()
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, storage)
		synctest.Wait()
		storage.SetHook(mounttest.FailPuts("integration/"))
		if _, err := m.Do(logical.UpdateOperation, "integrations/gl", m.Fields(map[string]any{"verify_connection": false})); err == nil {
			t.Fatal("the write did not fail")
		}

		log.take()
		time.Sleep(24 * time.Hour)
		if n := len(log.takeReads("integration/")); n != 1 {
			t.Errorf("in a day storage was asked %d times", n)
		}
	})
}

// Writes that keep failing do not postpone the second read of an entry whose write failed earlier.
func TestLaterFailuresDoNotDelayReadBack(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		disk := mounttest.NewStorage(nil, nil)
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, disk)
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

			fields := m.Fields(map[string]any{"verify_connection": false, "username": "API_" + name})
			if _, err := m.Do(logical.UpdateOperation, "integrations/"+name, fields); err == nil {
				t.Fatal("the write did not fail")
			}
			time.Sleep(30 * time.Second)
		}

		if status := m.Read("status/gl"); status["state"] != "unchecked" {
			t.Errorf("after five minutes status answered %v", status)
		}
	})
}

// A write that failed and took effect later frees the user that it replaced, as a successful write does.
func TestUserReplacedByLateWriteIsFreed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		disk := mounttest.NewStorage(nil, nil)
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, disk)
		unverified := m.Fields(map[string]any{"verify_connection": false})
		m.Put("integrations/gl", unverified)
		disk.SetHook(mounttest.On(mounttest.Put, "integration/", func(op *mounttest.Op) error {
			disk.SetHook(nil)
			return applyLate(op)
		}))

		other := m.Fields(map[string]any{"username": "ANOTHER", "verify_connection": false, "replace_user": true})
		if _, err := m.Do(logical.UpdateOperation, "integrations/gl", other); err == nil {
			t.Fatal("the write did not fail")
		}

		time.Sleep(2 * time.Minute)
		if now := m.Read("integrations/gl"); now["username"] != "ANOTHER" {
			t.Fatalf("the write was not made: %v", now)
		}

		m.Put("integrations/second", unverified)
		m.Delete("integrations/gl")
		m.Put("integrations/third", other)
	})
}
