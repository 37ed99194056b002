package notify

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// schema identifies the file format. Files with another schema are not read.
const schema = "oracle-financials.notify/v1"

// MaxPending limits the pending messages of one receiver. Over the limit, the oldest non-critical messages are dropped first, then
// critical ones. Messages that resolve an alert are never dropped, because the alert would stay open forever.
const MaxPending = 20_000

// State is the stored data of all receivers. Its maps and slices are never modified once they are shared.
type State struct {
	Receivers map[string]Outbox `json:"receivers"` // by receiver name
}

// Outbox holds the sent log and the pending messages of one receiver.
type Outbox struct {
	SentLog SentLog            `json:"told"`
	Pending []receiver.Message `json:"pending,omitempty"` // the oldest first
}

// withMessages returns the outbox with messages appended. It also returns how many pending messages were replaced by newer ones, and how
// many were lost because of MaxPending.
func (b Outbox) withMessages(messages []receiver.Message) (next Outbox, replaced, lost int) {
	if len(messages) == 0 {
		return b, 0, 0
	}

	// Each new message can replace the messages with its key that come before it, including new ones.
	pending := slices.Concat(b.Pending, messages)
	dropped := make([]bool, len(pending))
	indexesByKey := map[string][]int{}
	for i, m := range pending {
		if isNew := i >= len(b.Pending); isNew {
			for _, earlier := range indexesByKey[m.ProblemKey] {
				if !dropped[earlier] && replaces(m, pending[earlier]) {
					dropped[earlier] = true
					replaced++
				}
			}
		}
		indexesByKey[m.ProblemKey] = append(indexesByKey[m.ProblemKey], i)
	}
	pending = withoutDropped(pending, dropped)

	b.Pending = trimPending(pending)
	return b, replaced, len(pending) - len(b.Pending)
}

// trimPending drops messages until at most MaxPending remain, but never drops a message that resolves an alert.
func trimPending(pending []receiver.Message) []receiver.Message {
	excess := len(pending) - MaxPending
	if excess <= 0 {
		return pending
	}

	resolved := map[string]bool{}
	for _, m := range pending {
		if m.Kind == receiver.Resolved {
			resolved[m.ProblemKey] = true
		}
	}

	// Each pass drops the oldest messages that it matches, and the next pass matches more important ones.
	passes := []func(receiver.Message) bool{
		func(m receiver.Message) bool { return m.Severity != account.SeverityCritical },
		func(m receiver.Message) bool { return resolved[m.ProblemKey] },
		func(receiver.Message) bool { return true },
	}
	dropped := make([]bool, len(pending))
	for _, matches := range passes {
		for i, m := range pending {
			if excess > 0 && !dropped[i] && m.Kind != receiver.Resolved && matches(m) {
				dropped[i] = true
				excess--
			}
		}
	}
	return withoutDropped(pending, dropped)
}

// withoutDropped returns a new slice with the messages whose index is false in dropped.
func withoutDropped(pending []receiver.Message, dropped []bool) []receiver.Message {
	remaining := make([]receiver.Message, 0, len(pending))
	for i, m := range pending {
		if !dropped[i] {
			remaining = append(remaining, m)
		}
	}
	return remaining
}

// replaces reports whether m makes an older pending message with the same key obsolete. The end of a problem does not replace the
// problem's unsent announcement, because the receiver should still learn that there was a problem.
func replaces(m, older receiver.Message) bool {
	switch m.Kind {
	case receiver.Trouble:
		return true
	case receiver.Reminder, receiver.Expiry:
		return older.Kind == receiver.Reminder || (older.Kind == receiver.Expiry && !listsOnlyNewMembers(m, older))
	case receiver.Resolved:
		return older.Kind == receiver.Reminder
	case receiver.Roles, receiver.Test:
	}
	return false
}

// listsOnlyNewMembers reports whether m names only members that the older message does not, as for a password that has joined a date's thread.
func listsOnlyNewMembers(m, older receiver.Message) bool {
	isNamed := func(member receiver.GroupMember) bool {
		return slices.ContainsFunc(older.GroupMembers, func(named receiver.GroupMember) bool { return named.Name == member.Name })
	}
	return len(m.GroupMembers) > 0 && !slices.ContainsFunc(m.GroupMembers, isNamed)
}

func (b Outbox) without(id string) Outbox {
	b.Pending = slices.DeleteFunc(slices.Clone(b.Pending), func(m receiver.Message) bool { return m.ID == id })
	return b
}

// withOnlyReceivers returns a copy of the state that contains only the named receivers.
func (s State) withOnlyReceivers(names []string) State {
	next := State{Receivers: maps.Clone(s.Receivers)}
	if next.Receivers == nil {
		next.Receivers = map[string]Outbox{}
	}
	maps.DeleteFunc(next.Receivers, func(name string, _ Outbox) bool { return !slices.Contains(names, name) })
	return next
}

func (s State) encode() ([]byte, error) {
	data, err := json.Marshal(struct {
		Schema string `json:"schema"`
		State
	}{schema, s})
	if err != nil {
		return nil, fmt.Errorf("encode the record of sent notifications: %w", err)
	}
	return data, nil
}

func decode(data []byte) (State, error) {
	var stored struct {
		Schema string `json:"schema"`
		State
	}
	if err := json.Unmarshal(data, &stored); err != nil {
		return State{}, fmt.Errorf("its format is unknown: %w", err)
	}
	if stored.Schema != schema {
		return State{}, errors.New("another version of the agent, or another program, wrote the file")
	}

	return stored.State, nil
}
