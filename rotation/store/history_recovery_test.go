package store_test

import (
	"reflect"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// Tests of entries that lack the newest events: those of an earlier release, corrupt ones, and those of a deleted integration.

func TestOldHistoryLayoutIsRead(t *testing.T) {
	t.Parallel()
	for _, count := range []int{1, 5, account.MaxRecentEvents + 2, 2*account.MaxRecentEvents + 3} {
		m := mounttest.NewMount(t)
		m.Write()
		m.AddEvents(count - 1)
		before := m.ConsistentEvents("as stored now")
		m.UseOldHistoryLayout()
		if events := m.ConsistentEvents("as an earlier engine stored it"); !reflect.DeepEqual(events, before) {
			t.Errorf("%d: the events are %v, not %v", count, events, before)
		}

		for more := 1; more <= account.MaxRecentEvents+2; more++ {
			m.AddEvents(1)
			if events := m.ConsistentEvents("and more"); len(events) != count+more || !reflect.DeepEqual(events[:count], before) {
				t.Fatalf("%d and %d more: the events are %v", count, more, events)
			}
		}
	}
}

// Earlier releases stored an event before its record. After a crash between the two, the history has an event that never happened.
func TestUnfinishedEventOfOldLayoutIsReplaced(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	m.AddEvents(3)
	before := m.Stored()["record/gl"]
	m.AddEvents(1)
	m.UseOldHistoryLayout()
	mounttest.Must(t, m.Storage.Put(t.Context(), &logical.StorageEntry{Key: "record/gl", Value: []byte(before)}))
	record := m.Entry("record/gl")
	delete(record, "events")
	m.PutEntry("record/gl", record)
	m.Restart()
	mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Second-Horse-9"))
	m.Check()
	if events := m.ConsistentEvents("replaced"); len(events) != 5 || events[4]["to_state"] != "rejected" {
		t.Errorf("the events are %v", events)
	}

	m.Restart()
	m.Patch("integrations/gl", map[string]any{"password": "Second-Horse-9"})
	m.AddEvents(account.MaxRecentEvents) // moves the events into the history, which still holds the unfinished one
	if events := m.ConsistentEvents("moved"); len(events) != 6+account.MaxRecentEvents || events[4]["to_state"] != "rejected" {
		t.Errorf("the events are %v", events)
	}
}

func TestCorruptRecordRestartsHistory(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	m.AddEvents(account.MaxRecentEvents + 1)
	m.Corrupt("record/gl")
	m.Check()
	if events := m.ConsistentEvents("made anew"); len(events) != 2 || events[0]["from_state"] != nil || events[1]["to_state"] != "ok" {
		t.Errorf("the events are %v", events)
	}

	m.AddEvents(account.MaxRecentEvents)
	if events := m.ConsistentEvents("moved"); len(events) != 2+account.MaxRecentEvents {
		t.Errorf("the events are %v", events)
	}
}

func TestCorruptHistoryKeepsRecentEvents(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	m.AddEvents(account.MaxRecentEvents + 1)
	m.PutEntry("history/gl", map[string]any{"history": 7})
	m.Restart()
	if events := m.Events(); len(events) != 2 || events[0]["seq"] != int64(account.MaxRecentEvents+1) {
		t.Errorf("the events are %v", events)
	}

	m.AddEvents(account.MaxRecentEvents)
	if events := m.Events(); len(events) != account.MaxRecentEvents+2 || events[0]["seq"] != int64(account.MaxRecentEvents+1) {
		t.Errorf("the events are %v", events)
	}
}

func TestCreateAfterInterruptedDeleteHasNoOldEvents(t *testing.T) {
	t.Parallel()
	for n := 4; n <= 5; n++ { // the writes are: the password's age, audit event, integration, record, history
		m := mounttest.NewMount(t)
		m.Write()
		m.AddEvents(account.MaxRecentEvents + 2)
		healthy := m.Storage
		m.WrapStorage((&mounttest.FailNth{N: n}).Hook)
		if _, err := m.Do(logical.DeleteOperation, "integrations/gl", nil); err == nil {
			t.Fatal("the delete did not fail")
		}

		m.Write()
		if events := m.ConsistentEvents("created anew"); len(events) != 1 || events[0]["from_state"] != nil {
			t.Errorf("created anew the events are %v", events)
		}

		m.Storage = healthy
		m.Restart()
		m.AddEvents(account.MaxRecentEvents)
		if events := m.ConsistentEvents("moved"); len(events) != 1+account.MaxRecentEvents {
			t.Errorf("the events are %v", events)
		}
	}
}
