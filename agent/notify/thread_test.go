package notify_test

import (
	"slices"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// wantThread checks that the first message starts a thread, and that the others continue it.
func wantThread(t *testing.T, messages ...[]receiver.Message) {
	t.Helper()
	all := slices.Concat(messages...)
	if all[0].Thread != "" {
		t.Errorf("%s continues %s", all[0].ID, all[0].Thread)
	}
	for _, m := range all[1:] {
		if m.Thread != all[0].ID {
			t.Errorf("%s continues %q, want %s", m.ID, m.Thread, all[0].ID)
		}
	}
}

func TestProblemKeepsItsThreadAcrossRestarts(t *testing.T) {
	t.Parallel()
	expect := newRestartingPlanner(t, defaultReceiver())
	wantThread(t,
		expect(1, 0, integration("gl", rejected, 1)),
		expect(1, time.Hour, integration("gl", locked, 2)),
		expect(1, day+time.Hour, integration("gl", locked, 2)),
		expect(1, day+2*time.Hour, integration("gl", limited, 3)),
		expect(1, day+3*time.Hour, integration("gl", ok, 4)))
	wantThread(t, expect(1, day+4*time.Hour, integration("gl", locked, 5)), expect(1, day+5*time.Hour))
}

func TestGroupAndItsMembersShareAThread(t *testing.T) {
	t.Parallel()
	expect := newRestartingPlanner(t, defaultReceiver())
	changed := many(12, rejected, 1)
	changed[3] = integration("i003", locked, 2)
	wantThread(t, expect(1, 0, many(12, rejected, 1)...), expect(1, day, many(12, rejected, 1)...),
		expect(1, day+time.Hour, changed...), expect(2, day+2*time.Hour, many(12, ok, 3)...))
}

func TestExpiryRemindersShareAThread(t *testing.T) {
	t.Parallel()
	soon := expires(start.Add(30 * day))
	for _, n := range []int{1, 12} {
		expect := newRestartingPlanner(t, defaultReceiver())
		wantThread(t, expect(1, 0, many(n, ok, 1, soon)...), expect(1, 16*day, many(n, ok, 1, soon)...), expect(1, 17*day, many(n, ok, 2)...))
	}
	expect := newRestartingPlanner(t, defaultReceiver())
	wantThread(t, expect(1, 0, integration("gl", ok, 1, soon)), expect(1, 16*day, integration("gl", expiring, 2, soon)),
		expect(1, 23*day, integration("gl", expiring, 2, soon)), expect(1, 30*day, integration("gl", account.StateExpired, 3, soon)))
}

func TestLockoutAfterExpiryReminderStartsAThread(t *testing.T) {
	t.Parallel()
	soon := expires(start.Add(30 * day))
	expect := newRestartingPlanner(t, defaultReceiver())
	expect(1, 0, integration("gl", ok, 1, soon))
	wantThread(t, expect(1, day, integration("gl", locked, 2, soon)))
}

func waitsAfterUnlock(s *estate.Status) { s.Reason = account.ReasonUnlockedWaiting }

func TestWaitAfterUnlockBelongsToTheLock(t *testing.T) {
	t.Parallel()
	for _, n := range []int{1, 12} {
		expect := newRestartingPlanner(t, defaultReceiver())
		lock := expect(1, 0, many(n, locked, 1)...)
		expect(0, time.Hour, many(n, rejected, 2, waitsAfterUnlock)...)

		reminder := expect(1, day, many(n, rejected, 2, waitsAfterUnlock)...)
		end := expect(1, day+time.Hour, many(n, ok, 3)...)
		wantThread(t, lock, reminder, end)
		if end[0].Title != lock[0].Title || end[0].CloseReason != "" {
			t.Errorf("%q ended with %+v", lock[0].Title, end[0])
		}
	}
}

func TestLockDuringWaitAfterUnlockIsAnnounced(t *testing.T) {
	t.Parallel()
	expect := newRestartingPlanner(t, defaultReceiver())
	first := expect(1, 0, integration("gl", locked, 1))
	expect(0, time.Minute, integration("gl", rejected, 2, waitsAfterUnlock))
	wantThread(t, first, expect(1, 2*time.Minute, integration("gl", locked, 3)))
}

func TestWaitAfterUnlockIsAnnouncedIfTheLockWasNot(t *testing.T) {
	t.Parallel()
	expect := newRestartingPlanner(t, defaultReceiver())
	expect(1, 0, integration("gl", limited, 1))
	expect(1, time.Hour, integration("gl", rejected, 2, waitsAfterUnlock))
}

func TestRemindersHaveNewIDsAfterLossOfState(t *testing.T) {
	t.Parallel()
	seen := map[string]bool{}
	for _, began := range []time.Duration{0, 3 * day} {
		expect := newRestartingPlanner(t, defaultReceiver())
		expect(1, began, integration("gl", locked, 1))
		for _, after := range []time.Duration{day, 2 * day, 3 * day} {
			seen[expect(1, began+after, integration("gl", locked, 1))[0].ID] = true
		}
	}

	if len(seen) != 6 {
		t.Errorf("six reminders have the IDs %v", seen)
	}
}

func TestLocksByEndedPasswordAreOneIncident(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		between account.Reason
		ended   func(*estate.Status)
	}{
		{account.ReasonExpired, func(s *estate.Status) { s.DirectoryView.Expired = true }},
		{account.ReasonSetElsewhere, func(s *estate.Status) { s.DirectoryHasNewerPassword = true }},
	} {
		between := tt.between
		ended := tt.ended
		expect := newRestartingPlanner(t, defaultReceiver())
		first := expect(1, 0, integration("gl", rejected, 1, because(between), ended))
		lock := expect(1, time.Minute, integration("gl", locked, 2, because(account.ReasonLocked), ended))

		for at := time.Hour; at < 9*time.Hour; at += time.Hour {
			expect(0, at, integration("gl", rejected, 3, waitsAfterUnlock, ended))
			expect(0, at+time.Minute, integration("gl", rejected, 4, because(between), ended))
			expect(0, at+5*time.Minute, integration("gl", locked, 5, because(account.ReasonLocked), ended))
		}

		wantThread(t, first, lock, expect(1, 10*time.Hour, integration("gl", ok, 6)))
	}
}
