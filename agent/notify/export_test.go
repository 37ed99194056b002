package notify

import (
	"os"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// Queue is what waits for one receiver.
type Queue = queue

// Next gives queue.next to tests.
func (q queue) Next(pending []receiver.Message, now time.Time) (receiver.Message, bool, time.Duration) {
	return q.next(pending, now)
}

// After gives queue.after to tests.
func (q queue) After(id string, err error, now time.Time, draw float64) (queue, bool) {
	return q.after(id, err, now, draw)
}

// With gives Box.with to tests.
func (b Outbox) With(messages ...receiver.Message) (next Outbox, replaced, lost int) {
	return b.with(messages)
}

// Decode gives decode to tests.
func Decode(data []byte) (State, error) { return decode(data) }

// Encode gives State.encode to tests.
func (s State) Encode() ([]byte, error) { return s.encode() }

// Load gives load to tests.
func Load(disk Disk) (State, string) {
	state, said, _ := load(disk)
	return state, said
}

// WriteSynced gives writeSynced to tests.
func WriteSynced(file *os.File, data []byte) error { return writeSynced(file, data) }
