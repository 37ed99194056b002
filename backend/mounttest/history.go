package mounttest

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
)

// Bus is a fake of Vault's event bus, which records the events.
type Bus struct {
	mu   sync.Mutex
	Fail error
	sent []SentEvent
}

// SentEvent is an event that a Bus has received.
type SentEvent struct {
	Kind string
	Data map[string]any
	Text string
}

// SendEvent implements logical.EventSender.
func (b *Bus) SendEvent(_ context.Context, kind logical.EventType, event *logical.EventData) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.sent = append(b.sent, SentEvent{string(kind), event.GetMetadata().AsMap(), event.String()})
	return b.Fail
}

// Take returns the events that were sent since the last call.
func (b *Bus) Take() []SentEvent {
	b.mu.Lock()
	defer b.mu.Unlock()
	sent := b.sent
	b.sent = nil
	return sent
}

// RestartWithBus restarts the engine with a new Bus, and returns it.
func (m *Mount) RestartWithBus() *Bus {
	m.T.Helper()
	m.Bus = &Bus{}
	m.Restart()
	return m.Bus
}

// UseOldHistoryLayout rewrites gl's entries in the layout of earlier releases, with all events in the history and none in the record,
// and restarts the engine.
func (m *Mount) UseOldHistoryLayout() {
	m.T.Helper()
	record := m.Entry("record/gl")
	var earlier []any
	if _, flushed := m.Stored()["history/gl"]; flushed {
		earlier = m.Entry("history/gl")["history"].(map[string]any)["events"].([]any)
	}
	events := append(earlier, record["events"].([]any)...)
	delete(record, "events")
	m.PutEntry("record/gl", record)
	id := record["record"].(map[string]any)["of"].(map[string]any)["integration_id"]
	m.PutEntry("history/gl", map[string]any{"storage_version": 1, "history": map[string]any{"integration_id": id, "events": events}})
	m.Restart()
}

// PutEntry stores content as JSON under a key.
func (m *Mount) PutEntry(key string, content any) {
	m.T.Helper()
	entry, err := logical.StorageEntryJSON(key, content)
	Must(m.T, err)
	Must(m.T, m.Storage.Put(m.T.Context(), entry))
}

// AssertEventsKept checks the events after an operation that adds more of them to a full record. The earlier events must all be there,
// numbered from 1 without gaps, and so must the new ones if the operation was acknowledged.
func (m *Mount) AssertEventsKept(what string, events []map[string]any, acknowledged bool, more int) {
	m.T.Helper()
	want := account.MaxRecentEvents
	if acknowledged {
		want += more
	}

	if len(events) < want || len(events) > account.MaxRecentEvents+more {
		m.T.Errorf("%s, acknowledged %v: the events are %v", what, acknowledged, events)
	}
	for i, event := range events {
		if event["seq"] != int64(i+1) {
			m.T.Errorf("%s: the events are %v", what, events)
		}
	}
}

// FormatEvents returns the number, kind, state and reason of each event as text.
func (m *Mount) FormatEvents(events []map[string]any) string {
	var lines []string
	for _, event := range events {
		lines = append(lines, fmt.Sprint(event["seq"], event["kind"], event["to_state"], event["reason"]))
	}
	return strings.Join(lines, ", ")
}

// AddEvents causes the given number of events, by changing gl's description.
func (m *Mount) AddEvents(events int) {
	m.T.Helper()
	for range events {
		m.Patch("integrations/gl", map[string]any{"description": rand.Text()})
	}
}

// Entry returns the JSON object that is stored under a key.
func (m *Mount) Entry(key string) (content map[string]any) {
	m.T.Helper()
	Must(m.T, json.Unmarshal([]byte(m.Stored()[key]), &content))
	return content
}

// ConsistentEvents returns gl's events. It checks that their numbers are consecutive, that each starts in the state in which the
// previous one ended, and that the last one matches the status. what labels a failure.
func (m *Mount) ConsistentEvents(what string) []map[string]any {
	m.T.Helper()
	events, status := m.Events(), m.Read("status/gl")
	for i, event := range events {
		if i == 0 {
			if event["seq"] != int64(1) && len(events) < 100 {
				m.T.Errorf("%s: the first event is %v", what, event)
			}
			continue
		}

		before := events[i-1]
		if event["seq"] != before["seq"].(int64)+1 || event["from_state"] != before["to_state"] {
			m.T.Errorf("%s: %v is followed by %v", what, before, event)
		}
		if event["time"].(string) < before["time"].(string) {
			m.T.Errorf("%s: event %v lies before the one before it", what, event)
		}
	}

	if len(events) == 0 {
		m.T.Fatalf("%s: no events", what)
	}
	AssertFields(m.T, what, events[len(events)-1], map[string]any{"seq": status["event_seq"], "to_state": status["state"], "reason": status["reason"]})
	return events
}

// FormatTime formats a time as the engine's responses do.
func FormatTime(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// Report reads the report: in full if since is nil, and otherwise the changes since that revision.
func (m *Mount) Report(since any) (names, deleted []string, counts map[string]any, revision string) {
	m.T.Helper()
	fields := map[string]any{"limit": 1000}
	if since != nil {
		fields["since"] = since
	}
	data := m.ReadWith("report", fields)
	for _, row := range data["integrations"].([]any) {
		names = append(names, row.(map[string]any)["name"].(string))
	}
	return names, data["deleted"].([]string), data["counts"].(map[string]any), data["revision"].(string)
}

// CountStates counts the integrations of the full report by state.
func (m *Mount) CountStates() map[string]any {
	m.T.Helper()
	counts := map[string]any{}
	for _, row := range m.ReadWith("report", map[string]any{"limit": 1000})["integrations"].([]any) {
		state := row.(map[string]any)["state"].(string)
		n, _ := counts[state].(int)
		counts[state] = n + 1
	}
	return counts
}
