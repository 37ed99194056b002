package notify_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// sentFor runs a notifier that sees each list of statuses for a minute, and returns what it sent.
func sentFor(t *testing.T, minutes ...[]estate.Status) (sent []receiver.Message) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		from, inbox := &source{}, &fakeReceiver{}
		from.set()
		agent := run(t, &fakeDisk{}, from, to("a", inbox))
		defer agent.stop()
		for _, statuses := range minutes {
			from.set(statuses...)
			advance(time.Minute)
		}
		sent = inbox.messages()
	})
	return sent
}

func untilMay(s *estate.Status) { s.Message = "Paused until 2026-05-01T00:00:00Z: upgrade." }

func TestOnlyEvidenceResolvesAProblem(t *testing.T) {
	t.Parallel()
	soon := expires(time.Date(2000, 1, 7, 0, 0, 0, 0, time.UTC)) // synctest begins on 2000-01-01
	for name, row := range map[string]struct {
		before, after []estate.Status
		outcome       receiver.CloseReason
		says          string
	}{
		"pod is back":       {many(1, unreachable, 1), many(1, ok, 2), "", "Applications can log in"},
		"pod paused":        {many(1, unreachable, 1), many(1, paused, 2, untilMay), receiver.Paused, "2026-05-01"},
		"pod all paused":    {many(3, unreachable, 1), many(3, paused, 2, untilMay), receiver.Paused, "2026-05-01"},
		"pod deleted":       {many(1, unreachable, 1), nil, receiver.Deleted, "deleted"},
		"pod unchecked":     {many(1, unreachable, 1), many(1, account.StateUnchecked, 2), receiver.Unchecked, "not known"},
		"pod partly paused": {many(3, unreachable, 1), append(many(2, ok, 2), many(3, paused, 2)[2]), receiver.PartlyResolved, "2 of 3"},
		"paused or deleted": {many(2, unreachable, 1), many(1, paused, 2), receiver.Closed, "1 deleted, 1 paused"},
		"paused":            {many(1, limited, 1), many(1, paused, 2, untilMay), receiver.Paused, "2026-05-01"},
		"deleted":           {many(1, locked, 1), nil, receiver.Deleted, "not known"},
		"group paused":      {many(12, limited, 1), many(12, paused, 2), receiver.Paused, "not known"},
		"group got worse":   {many(12, rejected, 1), many(12, locked, 2), receiver.Changed, "12 integrations now have another problem (locked"},
		"group logs in":     {many(12, rejected, 1), many(12, limited, 2), "", "for all"},
		"renewed, paused":   {many(1, ok, 1, soon), many(1, paused, 2, untilMay), "", "has changed"},
		"expiries deleted":  {many(12, ok, 1, soon), nil, receiver.Deleted, "12 deleted"},
		"expiry renewed":    {many(1, ok, 1, soon), many(1, ok, 2), "", "has changed"},
	} {
		minutes := [][]estate.Status{row.before, row.after}
		if row.outcome == receiver.Unchecked { // the agent waits for a check
			minutes = append(minutes, row.after, row.after)
		}

		sent := sentFor(t, minutes...)
		end := sent[len(sent)-1]
		if end.Kind != receiver.Resolved || end.CloseReason != row.outcome || !strings.Contains(end.Text, row.says) {
			t.Errorf("%s: got %s, outcome %q: %s", name, end.Kind, end.CloseReason, end.Text)
		}
		if strings.Contains(end.Text, "for all") && (row.outcome != "" || len(row.before) == 1) {
			t.Errorf("%s: %s", name, end.Text)
		}
	}
}

func TestEndOfProblemWaitsForCheck(t *testing.T) {
	t.Parallel()
	for problem, wait := range map[account.State]time.Duration{locked: 3 * time.Hour, account.StateLimited: 2 * time.Minute} {
		for _, n := range []int{1, 12} {
			for state, want := range map[account.State]receiver.CloseReason{ok: "", account.StateUnchecked: receiver.Unchecked} {
				expect := newRestartingPlanner(t, defaultReceiver())
				expect(1, 0, many(n, problem, 1)...)
				expect(0, time.Hour, many(n, account.StateUnchecked, 2)...)
				expect(0, time.Hour+wait-time.Minute, many(n, account.StateUnchecked, 2)...)
				end := expect(1, time.Hour+wait, many(n, state, 2)...)[0]
				if end.Kind != receiver.Resolved || end.CloseReason != want {
					t.Errorf("%d %s, then %s: got %s with outcome %q, want resolved with %q", n, problem, state, end.Kind, end.CloseReason, want)
				}
			}
		}
	}
}

func TestProblemIsAnnouncedAtOnceAfterAPause(t *testing.T) {
	t.Parallel()
	for _, trouble := range [][]estate.Status{many(1, unreachable, 1), many(1, limited, 1), many(12, limited, 1)} {
		sent := sentFor(t, trouble, many(len(trouble), paused, 2), trouble)
		if len(sent) != 3 || sent[2].Kind != receiver.Trouble || sent[2].ID == sent[0].ID {
			t.Errorf("%d %s: got %d messages, the last is %s", len(trouble), trouble[0].State, len(sent), sent[len(sent)-1].ID)
		}
	}
}

func TestLesserProblemSaysWhatBecameOfTheWorseOne(t *testing.T) {
	t.Parallel()
	foreign := func(s *estate.Status) {
		s.Severity, s.Reason, s.AttemptsBeforeLockout = account.SeverityWarning, account.ReasonForeignFailedLogins, new(5)
	}
	for _, row := range []struct {
		before, after []estate.Status
		ends          string
	}{
		{many(1, account.StateExpired, 1), many(1, ok, 2, foreign), " The earlier problem (expired) is over."},
		{many(12, rejected, 1), many(12, limited, 2), " The earlier problem (rejected logins) is over."},
		{
			many(1, locked, 1), many(1, account.StateUnverified, 2, warnsOf(account.ReasonUnverified)),
			" It is not known whether the earlier problem (locked user) is over.",
		},
		{many(1, limited, 1), many(1, locked, 2), ""},
	} {
		if got, want := sentFor(t, row.before, row.after)[1].Text, row.after[0].Message+row.ends; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestUnreadableMountDoesNotResolveLateChecks(t *testing.T) {
	t.Parallel()
	late, down := snapshotOf(), snapshotOf()
	late.Mounts[0].Sweep.LagSeconds, down.Mounts[0].Sweep.LagSeconds, down.Mounts[0].Up = 3600, 3600, false
	first, told := notify.NextMessages(notify.SentLog{}, notify.FindingsOf(late, nil, start), defaultReceiver(), start)
	if then, _ := notify.NextMessages(told, notify.FindingsOf(down, nil, start), defaultReceiver(), start); len(first) != 1 || len(then) != 0 {
		t.Errorf("got %v, and then %v", first, then)
	}
}

func TestEndOfALockClaimsNoLoginThatTheGuardHasStopped(t *testing.T) {
	t.Parallel()
	for _, reason := range []account.Reason{account.ReasonForeignFailedLogins, account.ReasonLoginsHeld} {
		onCall := defaultReceiver()
		onCall.MinSeverity = account.SeverityCritical
		stopped := func(s *estate.Status) { s.Severity, s.Reason = account.SeverityWarning, reason }

		expect := newRestartingPlanner(t, onCall)
		expect(1, 0, many(1, locked, 1)...)
		end := expect(1, time.Hour, many(1, ok, 2, stopped)...)[0]
		if end.Kind != receiver.Resolved || strings.Contains(end.Text, "can log in") {
			t.Errorf("%s: got %s: %s", reason, end.Kind, end.Text)
		}
	}
}
