package mounttest

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"

	log "github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend"
)

// Bus is Vault's event bus.
type Bus struct {
	mu   sync.Mutex
	Fail error
	sent []SentEvent
}

// SentEvent is one of them.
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

// Take gives what was sent since it was last asked.
func (b *Bus) Take() []SentEvent {
	b.mu.Lock()
	defer b.mu.Unlock()
	sent := b.sent
	b.sent = nil
	return sent
}

// Heard restarts the engine with a bus.
func (m *Mount) Heard() *Bus {
	m.T.Helper()
	b := &Bus{}
	m.restartWith(b)
	return b
}

func (m *Mount) restartWith(b *Bus) {
	m.T.Helper()
	m.Config = logical.TestBackendConfig()
	m.Config.StorageView, m.Config.Logger, m.Config.EventsSender = m.Storage, log.NewNullLogger(), b
	engine, err := backend.New(backend.Options{OnError: RecordCode})(m.T.Context(), m.Config)
	Must(m.T, err)
	m.T.Cleanup(func() { engine.Cleanup(context.Background()) })
	m.Backend = engine
}

// AsEarlier stores the events as the engine did before they were stored with the record: all of them in the history.
func (m *Mount) AsEarlier() {
	m.T.Helper()
	record := m.Entry("record/gl")
	var earlier []any
	if _, flushed := m.Stored()["history/gl"]; flushed {
		earlier = m.Entry("history/gl")["history"].(map[string]any)["events"].([]any)
	}
	events := append(earlier, record["events"].([]any)...)
	delete(record, "events")
	m.Puts("record/gl", record)
	id := record["record"].(map[string]any)["of"].(map[string]any)["integration_id"]
	m.Puts("history/gl", map[string]any{"storage_version": 1, "history": map[string]any{"integration_id": id, "events": events}})
	m.Restart()
}

// Puts stores an entry.
func (m *Mount) Puts(key string, content any) {
	m.T.Helper()
	entry, err := logical.StorageEntryJSON(key, content)
	Must(m.T, err)
	Must(m.T, m.Storage.Put(m.T.Context(), entry))
}

// Kept holds that the full record's events are told, each once, and what was done too if it was acknowledged.
func (m *Mount) Kept(what string, events []map[string]any, acknowledged bool, more int) {
	m.T.Helper()
	want := account.MaxRecent
	if acknowledged {
		want += more
	}
	if len(events) < want || len(events) > account.MaxRecent+more {
		m.T.Errorf("%s, acknowledged %v: told are %v", what, acknowledged, events)
	}
	for i, event := range events {
		if event["seq"] != int64(i+1) {
			m.T.Errorf("%s: told are %v", what, events)
		}
	}
}

// Seqs are the numbers and outcomes of events.
func (m *Mount) Seqs(events []map[string]any) string {
	var lines []string
	for _, event := range events {
		lines = append(lines, fmt.Sprint(event["seq"], event["kind"], event["to_state"], event["reason"]))
	}
	return strings.Join(lines, ", ")
}

// Happens makes a number of events.
func (m *Mount) Happens(events int) {
	m.T.Helper()
	for range events {
		m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"description": rand.Text()})
	}
}

// Entry is what storage holds under a key; the fields are those of every version.
func (m *Mount) Entry(key string) (content map[string]any) {
	m.T.Helper()
	Must(m.T, json.Unmarshal([]byte(m.Stored()[key]), &content))
	return content
}

// Told holds gl's history against itself: every number once and in turn, each event beginning where the one
// before it ended, and the last being the one that status counts.
func (m *Mount) Told(what string) []map[string]any {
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
	Shows(m.T, what, events[len(events)-1], map[string]any{"seq": status["event_seq"], "to_state": status["state"], "reason": status["reason"]})
	return events
}

// Stamped is a time as answers have it.
func Stamped(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// Reported is what a report says.
func (m *Mount) Reported(since any) (names, deleted []string, counts map[string]any, revision string) {
	m.T.Helper()
	fields := map[string]any{"limit": 1000}
	if since != nil {
		fields["since"] = since
	}
	data := m.Ok(logical.ReadOperation, "report", fields).Data
	for _, row := range data["integrations"].([]any) {
		names = append(names, row.(map[string]any)["name"].(string))
	}
	return names, data["deleted"].([]string), data["counts"].(map[string]any), data["revision"].(string)
}

// Counted counts the states that a full report shows.
func (m *Mount) Counted() map[string]any {
	m.T.Helper()
	counts := map[string]any{}
	for _, row := range m.Ok(logical.ReadOperation, "report", map[string]any{"limit": 1000}).Data["integrations"].([]any) {
		state := row.(map[string]any)["state"].(string)
		n, _ := counts[state].(int)
		counts[state] = n + 1
	}
	return counts
}
