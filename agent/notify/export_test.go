package notify

import (
	"os"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// MaxFileBytes is the size limit of the state file.
const MaxFileBytes = maxFileBytes

// ErrTooLarge exports errTooLarge.
var ErrTooLarge = errTooLarge

// Queue is the retry state of one receiver.
type Queue = retryState

// Next exports retryState.next.
func (s retryState) Next(pending []receiver.Message, now time.Time) (receiver.Message, bool, time.Duration) {
	return s.next(pending, now)
}

// After exports retryState.afterAttempt.
func (s retryState) After(id string, err error, now time.Time, draw float64) (retryState, bool) {
	return s.afterAttempt(id, err, now, draw)
}

// With exports Outbox.withMessages.
func (b Outbox) With(messages ...receiver.Message) (next Outbox, replaced, lost int) {
	return b.withMessages(messages)
}

// Decode exports decode.
func Decode(data []byte) (State, error) { return decode(data) }

// Encode exports State.encode.
func (s State) Encode() ([]byte, error) { return s.encode() }

// Load exports load.
func Load(disk Disk) (State, string) {
	state, warning, _ := load(disk)
	return state, warning
}

// WriteSynced exports writeSyncAndClose.
func WriteSynced(file *os.File, data []byte) error { return writeSyncAndClose(file, data) }

// AllIncidents returns the incidents that a receiver without a sent log is told of, sorted by key.
func (f Findings) AllIncidents() []Incident {
	return slices.SortedFunc(slices.Values((&planner{findings: f}).incidents()), byKey)
}

// Take removes and returns the pending messages of a receiver. The notifier must not be running.
func (n *Notifier) Take(name string) []receiver.Message {
	box := n.state.Receivers[name]
	n.state.Receivers[name] = Outbox{SentLog: box.SentLog}
	return box.Pending
}

// Refreshed returns the messages that a receiver.Refresher is sent regularly.
func (n *Notifier) Refreshed(name string) []receiver.Message { return n.messagesToResend[name] }
