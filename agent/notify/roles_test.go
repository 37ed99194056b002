package notify_test

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// newRestartingPlanner returns a function that expects n messages at a time after start. The sent log is stored and reloaded after
// each call.
func newRestartingPlanner(t *testing.T, to config.Receiver) func(n int, after time.Duration, statuses ...estate.Status) []receiver.Message {
	var state notify.State
	return func(n int, after time.Duration, statuses ...estate.Status) []receiver.Message {
		t.Helper()
		now := start.Add(after)
		messages, sentLog := notify.NextMessages(state.Receivers["a"].SentLog, notify.FindingsOf(snapshotOf(statuses...), nil, now), to, now)
		data, err := notify.State{Receivers: map[string]notify.Outbox{"a": {SentLog: sentLog}}}.Encode()
		if err == nil {
			state, err = notify.Decode(data)
		}
		if err != nil || len(messages) != n {
			t.Fatalf("after %s: want %d messages, got %+v, %v", after, n, messages, err)
		}
		return messages
	}
}

func gains(s *estate.Status) {
	s.RolesChange = &estate.RolesChange{Time: start, Username: "GL_B", Added: []string{"ADMIN"}}
}

func loses(s *estate.Status) {
	s.RolesChange = &estate.RolesChange{Time: start, Removed: []string{"ADMIN"}}
}

func TestRoleChangeIsSentOnce(t *testing.T) {
	t.Parallel()
	expect := newRestartingPlanner(t, defaultReceiver())
	status := integration("gl", account.StateOK, 2, gains)

	m := expect(1, 0, status)[0]
	if m.Kind != receiver.Roles {
		t.Errorf("kind = %s, want %s", m.Kind, receiver.Roles)
	}
	if m.Name != "gl" {
		t.Errorf("name = %q, want gl", m.Name)
	}
	if want := "GL_B"; !strings.Contains(m.Title, want) {
		t.Errorf("title = %q, want %q in it", m.Title, want)
	}
	if want := "Added: ADMIN"; !strings.Contains(m.Text, want) {
		t.Errorf("text = %q, want %q in it", m.Text, want)
	}

	expect(0, time.Minute) // the row is missing for a moment
	for days := range time.Duration(50) {
		expect(0, time.Hour+days*day, status)
	}
}

func TestRoleChangesSurviveQuietHoursAndLaterMessages(t *testing.T) {
	t.Parallel()
	to := defaultReceiver()
	to.QuietHours = []config.QuietHours{{From: 0, To: 13 * 60, TimeZone: "UTC"}}
	expect := newRestartingPlanner(t, to)
	expect(0, 0, integration("gl", account.StateOK, 2, gains))
	expect(0, time.Hour, integration("gl", account.StateOK, 3, loses))
	box, _, _ := notify.Outbox{}.With(expect(2, 3*time.Hour, integration("gl", account.StateOK, 3, loses))...)
	box, _, _ = box.With(expect(1, 4*time.Hour, integration("gl", account.StateLocked, 4, loses))...)
	if len(box.Pending) != 3 || box.Pending[0].ID == box.Pending[1].ID {
		t.Errorf("pending: %+v", box.Pending)
	}
}

func TestRoleChangesAreGroupedAndFiltered(t *testing.T) {
	t.Parallel()
	to := defaultReceiver()
	statuses := append(many(20, account.StateOK, 2, gains), integration("z", account.StateOK, 2, loses))
	if got := newRestartingPlanner(t, to)(2, 0, statuses...); got[0].MemberCount != 20 || got[1].Name != "z" {
		t.Errorf("got %+v", got)
	}
	to.MinSeverity = account.SeverityCritical
	newRestartingPlanner(t, to)(0, 0, statuses...)
}

// A failed rotation or a change of roles raises event_seq without changing the state.
func TestEventWithoutNewStateRepeatsNothing(t *testing.T) {
	t.Parallel()
	expect := newRestartingPlanner(t, defaultReceiver())
	expect(1, 0, integration("ap", account.StateOK, 1), integration("gl", account.StateLocked, 1))
	expect(0, time.Hour, integration("ap", account.StateOK, 2), integration("gl", account.StateLocked, 2))
}
