package store_test

import (
	"errors"
	"fmt"
	"reflect"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Tests of failures while events are flushed from a full record into the history.

// flushers lists operations that flush a full record, with the number of events that each adds.
var flushers = map[string]struct {
	events int
	do     func(*mounttest.Mount) error
}{
	"a write": {1, func(m *mounttest.Mount) error {
		answer, err := m.Do(logical.PatchOperation, "integrations/gl", map[string]any{"timeout": 9})
		if err == nil && len(answer.Warnings) > 0 {
			err = errors.New(answer.Warnings[0])
		}
		return err
	}},
	"a check that is refused": {1, func(m *mounttest.Mount) error {
		mounttest.Must(m.T, m.Sim.Pod().SetPassword(mounttest.User, "Second-Horse-9"))
		_, err := m.Do(logical.UpdateOperation, "check/gl", nil)
		return err
	}},
	"a check that finds no change": {0, func(m *mounttest.Mount) error {
		_, err := m.Do(logical.UpdateOperation, "check/gl", nil)
		return err
	}},
}

// The process survives, and a write fails before or after it takes effect.
func TestNoEventIsLostWhenWriteFails(t *testing.T) {
	t.Parallel()
	for name, flusher := range flushers {
		for _, key := range []string{"history/", "record/"} {
			for _, made := range []bool{false, true} {
				m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "")
				m.Write()
				m.AddEvents(account.MaxRecentEvents - 1)

				disk := m.WrapStorage(nil)
				failed := 0
				disk.SetHook(mounttest.On(mounttest.Put, key, func(op *mounttest.Op) error {
					failed++
					if made {
						mounttest.Must(t, op.Do())
					}
					return mounttest.ErrStorage
				}))

				point := fmt.Sprintf("%s, %s, made %v", name, key, made)
				if err := flusher.do(m); err == nil || failed == 0 {
					t.Errorf("%s: %d writes failed, and it said %v", point, failed, err)
				}

				disk.SetHook(nil)
				before := m.Events()
				m.AssertEventsKept(point, before, false, flusher.events)

				m.Check()
				m.AddEvents(2)
				events := m.ConsistentEvents(point)
				m.Restart()

				if after := m.ConsistentEvents(point); !reflect.DeepEqual(after, events) {
					t.Errorf("%s: in memory are %v, in storage %v", point, events, after)
				}
			}
		}
	}
}

func TestHistoryOfNewerVersionIsNotOverwritten(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	m.AddEvents(2*account.MaxRecentEvents - 1)
	history := m.Entry("history/gl")
	history["storage_version"] = 6
	m.PutEntry("history/gl", history)

	before := m.Stored()["history/gl"]
	if err := flushers["a write"].do(m); err == nil {
		t.Error("the write did not fail")
	}
	if after := m.Stored()["history/gl"]; after != before {
		t.Errorf("it is %s by now", after)
	}

	history["storage_version"] = 1
	m.PutEntry("history/gl", history)
	m.AddEvents(1)
	if events := m.ConsistentEvents("once it can be read"); len(events) != 2*account.MaxRecentEvents+1 {
		t.Errorf("the events are %v", events)
	}
}
