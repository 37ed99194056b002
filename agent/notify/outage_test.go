package notify_test

import (
	"slices"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// podWith returns 20 integrations of one pod, of which those from first up to end are unreachable. Each has its own user.
func podWith(first, end int) []estate.Status {
	all := many(20, ok, 1, func(s *estate.Status) { s.Username = "user of " + s.Name })
	for i := first; i < end; i++ {
		all[i].State = unreachable
		all[i].Reason = account.ReasonTimeout
		all[i].Severity = account.SeverityCritical
	}
	return all
}

func TestGrowingOutageIsAnnouncedAgain(t *testing.T) {
	t.Parallel()
	expect := newRestartingPlanner(t, onlyCritical())
	var thread []receiver.Message
	for _, step := range []struct {
		minute, down, messages int
	}{
		{0, 1, 1},
		{1, 2, 1},
		{2, 3, 0},
		{3, 4, 1},
		{4, 5, 0},
		{18, 5, 1},
		{60, 5, 0},
		{61, 1, 0}, // the outage ends, and one integration stays unreachable
		{62, 5, 1},
		{63, 0, 1},
	} {
		sent := expect(step.messages, time.Duration(step.minute)*time.Minute, podWith(0, step.down)...)
		if len(sent) > 0 && sent[0].MemberCount != step.down {
			t.Errorf("minute %d: the message counts %d, want %d", step.minute, sent[0].MemberCount, step.down)
		}
		if len(sent) > 0 && slices.ContainsFunc(thread, func(m receiver.Message) bool { return m.ID == sent[0].ID }) {
			t.Errorf("minute %d: the ID %s is used again", step.minute, sent[0].ID)
		}
		thread = append(thread, sent...)
	}
	wantThread(t, thread)
}

func TestEndOfAnOutageShowsTheUserOfItsTitle(t *testing.T) {
	t.Parallel()
	expect := newRestartingPlanner(t, onlyCritical())
	expect(1, 0, podWith(0, 1)...)
	other := expect(1, time.Minute, podWith(1, 2)...)[0]
	if end := expect(1, 2*time.Minute, podWith(0, 0)...)[0]; end.Title != other.Title || end.Username != "user of i001" {
		t.Errorf("got %q about %q", end.Title, end.Username)
	}
	both := expect(1, 2*day, podWith(0, 2)...)[0]
	expect(0, 2*day+time.Minute, podWith(1, 2)...)
	if end := expect(1, 2*day+2*time.Minute, podWith(0, 0)...)[0]; end.Title != both.Title || end.Username != "" {
		t.Errorf("got %q about %q", end.Title, end.Username)
	}
}

func TestOutageThatAnEarlierAgentAnnouncedIsNotRepeated(t *testing.T) {
	t.Parallel()
	seen := notify.Look(snapshotOf(podWith(0, 3)...), nil, start)
	_, ledger := notify.Next(notify.Ledger{}, seen, onlyCritical(), start)
	for key, e := range ledger.Entries {
		e.Told = nil
		ledger.Entries[key] = e
	}
	if sent, _ := notify.Next(ledger, seen, onlyCritical(), start.Add(time.Hour)); len(sent) > 0 {
		t.Errorf("got %+v", sent)
	}
}
