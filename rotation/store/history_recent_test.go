package store_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// The newest events are stored in the record, and the older ones in the history.

// takeEventOps counts the writes of records and the reads and writes of histories, and clears the log.
func (l *opLog) takeEventOps() map[string]int {
	counts := map[string]int{}
	for _, op := range l.take() {
		entryKind, _, _ := strings.Cut(op.Key, "/")
		name := string(op.Kind) + " " + entryKind
		if name == "put record" || name == "get history" || name == "put history" {
			counts[name]++
		}
	}
	return counts
}

func TestChangeWritesRecordOnce(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "")
	log := &opLog{}
	m.WrapStorage(log.record)
	m.Read("report")
	log.take()

	pod := m.Sim.Pod()
	change := func(password string) func() {
		return func() {
			mounttest.Must(t, pod.SetPassword(mounttest.User, password))
			m.Check()
		}
	}

	for _, step := range []struct {
		what string
		do   func()
		want map[string]int
	}{
		{"a create", func() { m.Write() }, map[string]int{"put record": 1}},
		{"a check that finds nothing new", func() { m.Check() }, map[string]int{"put record": 1}},
		{"a check that is refused", change("Second-Horse-9"), map[string]int{"put record": 1}},
		{"a write", func() { m.Patch("integrations/gl", map[string]any{"password": "Second-Horse-9"}) }, map[string]int{"put record": 1}},
		{"another read", func() { m.ConsistentEvents("read") }, map[string]int{"get history": 1}},
	} {
		step.do()
		if got := log.takeEventOps(); !maps.Equal(got, step.want) {
			t.Errorf("%s: %v, not %v", step.what, got, step.want)
		}
	}

	m.AddEvents(account.MaxRecentEvents - 3)
	if got := log.takeEventOps(); !maps.Equal(got, map[string]int{"put record": account.MaxRecentEvents - 3}) {
		t.Errorf("until the record is full: %v", got)
	}

	m.AddEvents(1)
	if got, want := log.takeEventOps(), map[string]int{"put record": 1, "get history": 1, "put history": 1}; !maps.Equal(got, want) {
		t.Errorf("once it is full: %v, not %v", got, want)
	}
	m.ConsistentEvents("after all of it")
}

func TestStateChangeByTimeWritesRecordOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		storage, log := newLoggedStorage()
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, storage)
		m.Put("policies/default", map[string]any{"check_period": "200d"})
		m.Write(map[string]any{"password_set_time": mounttest.FormatTime(time.Now())})
		synctest.Wait()
		log.take()
		time.Sleep(77 * 24 * time.Hour)

		if got := log.takeEventOps(); !maps.Equal(got, map[string]int{"put record": 1}) {
			t.Errorf("expiring: %v", got)
		}
		if events := m.ConsistentEvents("expiring"); len(events) != 2 {
			t.Errorf("the events are %v", events)
		}
	})
}

// The record's size is bounded, and neither a restart nor a check loses an event.
func TestRecordHoldsBoundedRecentEvents(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()

	for n := 2; n <= 30; n++ {
		m.AddEvents(1)
		switch n % 3 {
		case 0:
			m.Restart()
		case 1:
			m.Check()
		}

		if events := m.ConsistentEvents(fmt.Sprint(n)); len(events) != n || events[0]["seq"] != int64(1) {
			t.Fatalf("after %d events are told %v", n, events)
		}

		entry := m.Entry("record/gl")
		kept, _ := entry["events"].([]any)
		size, err := json.Marshal(kept)
		mounttest.Must(t, err)
		if len(kept) > account.MaxRecentEvents || len(size) > 200*account.MaxRecentEvents {
			t.Errorf("the record holds %d events in %d bytes", len(kept), len(size))
		}
	}
}

func TestUneventfulCheckFlushesFullRecord(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	m.AddEvents(account.MaxRecentEvents - 1)
	m.Check() // flushes the record, so that a later rotation does not have to
	if _, kept := m.Entry("record/gl")["events"]; kept {
		t.Errorf("the record is still full: %v", m.Entry("record/gl"))
	}

	m.Restart()
	if events := m.ConsistentEvents("moved"); len(events) != account.MaxRecentEvents {
		t.Errorf("the events are %v", events)
	}
}

func TestReadDuringFlushReturnsEachEventOnce(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	m.AddEvents(account.MaxRecentEvents - 1)
	storage := m.WrapStorage(nil)
	m.Read("report")

	moved := false
	storage.SetHook(mounttest.On(mounttest.Get, "history/gl", func(op *mounttest.Op) error {
		storage.SetHook(nil)
		err := op.Do()
		m.AddEvents(1)
		moved = true
		return err
	}))

	events := m.Events()
	for i, event := range events {
		if event["seq"] != int64(i+1) {
			t.Errorf("the events are %v", events)
		}
	}
	if len(events) < account.MaxRecentEvents || !moved {
		t.Errorf("the events are %v", events)
	}
	m.ConsistentEvents("after it")
}

// A process that was paused continues from the events that another one stored in the meantime.
func TestEventsOfAnotherProcessAreKept(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	m.AddEvents(2)
	asleep := m.Backend
	m.Restart()
	m.AddEvents(account.MaxRecentEvents + 1)
	m.Backend = asleep
	m.Check()
	m.AddEvents(1)

	if events := m.ConsistentEvents("awake"); len(events) != account.MaxRecentEvents+5 {
		t.Errorf("the events are %v", events)
	}
}

func TestRotationKeepsEarlierEvents(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "domain")
		for n := 2; n <= account.MaxRecentEvents+3; n++ {
			m.Put("rotate/gl", nil)
			if events := m.ConsistentEvents("rotated"); len(events) != n || events[n-1]["kind"] != "rotation" {
				t.Fatalf("after %d events are told %v", n, events)
			}
			if n%4 == 0 {
				m.Restart()
			}
		}
	})
}
