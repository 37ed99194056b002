package notify_test

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

func TestFlappingGroupIsDampedAsOneIncident(t *testing.T) {
	t.Parallel()
	var told notify.SentLog
	n, keys := 0, map[string]bool{}
	for i := range 48 { // every half hour for a day
		now := start.Add(time.Duration(i) * 30 * time.Minute)
		state := []account.State{limited, ok}[i%2]
		var messages []receiver.Message
		messages, told = notify.NextMessages(told, findingsOf(snapshotOf(many(12, state, int64(i+1))...), nil, now), defaultReceiver(), now)
		for _, m := range messages {
			n++
			keys[m.ProblemKey] = true
		}
	}

	if n > 8 || len(keys) != 1 {
		t.Errorf("%d messages in a day, of %d keys", n, len(keys))
	}
}

// A reminder is sent alongside a less severe incident, and after a message that did not show the date.
func TestExpiryReminderYieldsToMoreSevereIncident(t *testing.T) {
	t.Parallel()
	soon := expires(start.Add(8 * day))
	for name, row := range map[string]struct {
		now  []estate.Status
		want int // expiry reminders
	}{
		"a module cannot be used": {[]estate.Status{integration("gl", limited, 1, soon)}, 1},
		"it expires so soon that it is critical": {
			[]estate.Status{integration("gl", expiring, 1, soon, func(s *estate.Status) { s.Severity = account.SeverityCritical })},
			1,
		},
		"it is locked":                        {[]estate.Status{integration("gl", locked, 1, soon)}, 0},
		"many expire, as the first look says": {many(12, expiring, 1, soon), 2},
		"the pod is down":                     {[]estate.Status{integration("gl", unreachable, 1, soon)}, 0},
		"the pod is down, and it is close":    {[]estate.Status{integration("gl", unreachable, 1, expires(start.Add(20*time.Hour)))}, 1},
	} {
		reminders, told := 0, notify.SentLog{}
		for i := range 3 { // the incident comes first, and the reminder a day later
			now := start.Add(time.Duration(i) * 25 * time.Hour / 2)
			var messages []receiver.Message
			messages, told = notify.NextMessages(told, findingsOf(snapshotOf(row.now...), nil, now), defaultReceiver(), now)
			for _, m := range messages {
				if m.Kind == receiver.Expiry {
					reminders++
					if m.Expiry == nil || !strings.Contains(m.Text, m.Expiry.UTC().Format(time.DateOnly)) && row.now[0].State != expiring {
						t.Errorf("%s: a reminder without its date: %q", name, m.Text)
					}
				}
			}
		}

		if reminders != row.want {
			t.Errorf("%s: %d reminders, want %d", name, reminders, row.want)
		}
	}
}

// Its sequence numbers start again, so the ID must also contain the incident's start time.
func TestRecreatedIntegrationGetsNewMessageIDs(t *testing.T) {
	t.Parallel()
	id := func(since time.Time) string {
		status := integration("gl", locked, 2)
		status.StateSince = &since
		messages, _ := notify.NextMessages(notify.SentLog{}, findingsOf(snapshotOf(status), nil, start), defaultReceiver(), start)
		return messages[0].ID
	}
	if first, again := id(start), id(start.Add(time.Hour)); first == again || first != id(start) || !strings.Contains(first, "m/gl/2/") {
		t.Errorf("the ids are %s and %s", first, again)
	}
}

func TestResolutionDescribesCurrentState(t *testing.T) {
	t.Parallel()
	held := warnsOf(account.ReasonLoginsHeld)
	renewed := func(s *estate.Status) {
		s.PasswordSet = new(start.Add(6 * day))
		s.Expiry = new(start.Add(97 * day))
	}

	soon := expires(start.Add(7 * day))
	gone := estate.Snapshot{Mounts: []estate.Mount{{Path: "other", Up: true, Revision: "r"}}}
	for name, row := range map[string]struct {
		before, after estate.Snapshot
		at            time.Duration
		want          string
	}{
		"ok again": {
			snapshotOf(integration("gl", locked, 1)), snapshotOf(integration("gl", ok, 2)), day,
			"Applications can log in. The problem (locked user) is over.",
		},
		"below min_severity": {
			snapshotOf(integration("gl", locked, 1)), snapshotOf(integration("gl", account.StateUnchecked, 2)), day,
			"It is not known whether the problem (locked user) is over. The state of gl is now unchecked, and its status shows what to do next.",
		},
		"deleted":                  {snapshotOf(integration("gl", locked, 1)), snapshotOf(), day, "The entry was deleted"},
		"its mount is not watched": {snapshotOf(integration("gl", locked, 1)), gone, day, "does not monitor this mount any more"},
		"a problem in the state ok": {
			snapshotOf(integration("gl", ok, 1, held)), snapshotOf(integration("gl", ok, 2)), day,
			"The problem (logins held) is over.",
		},
		"a group": {
			snapshotOf(many(12, ok, 1, held)...), snapshotOf(many(12, ok, 2)...), day,
			"The problem (logins held) is over for all 12 integrations.",
		},
		"a group of expiries that have passed": {
			snapshotOf(many(12, ok, 1, soon)...), snapshotOf(many(12, account.StateExpired, 2, soon)...), 7*day + time.Hour,
			"The expiry date has been reached",
		},
		"an expiry date that changed": {
			snapshotOf(integration("gl", ok, 1, soon)), snapshotOf(integration("gl", ok, 2, expires(start.Add(90*day)))), day,
			"The password expires on 2026-05-31T11:00:00Z.",
		},
		"a new password on the day of the expiry": {
			snapshotOf(integration("gl", ok, 1, soon)), snapshotOf(integration("gl", ok, 2, renewed)), 7*day - time.Hour,
			"The new password expires on 2026-06-07T11:00:00Z.",
		},
	} {
		_, told := notify.NextMessages(notify.SentLog{}, findingsOf(row.before, nil, start), defaultReceiver(), start)
		now := start.Add(row.at)
		messages, told := notify.NextMessages(told, findingsOf(row.after, nil, now), defaultReceiver(), now)
		if strings.Contains(row.want, "unchecked") { // the agent waits for a check
			now = now.Add(3 * time.Hour)
			messages, _ = notify.NextMessages(told, findingsOf(row.after, nil, now), defaultReceiver(), now)
		}

		said := ""
		for _, m := range messages {
			if m.Kind == receiver.Resolved {
				said = m.Text
			}
		}

		if !strings.Contains(said, row.want) {
			t.Errorf("%s: it says %q, want %q", name, said, row.want)
		}
	}
}

// Only incidents are resent while they are open.
func TestOpenOmitsExpiryReminders(t *testing.T) {
	t.Parallel()
	seen := findingsOf(snapshotOf(integration("gl", ok, 1, expires(start.Add(7*day))), integration("ap", locked, 1)), nil, start)
	_, told := notify.NextMessages(notify.SentLog{}, seen, defaultReceiver(), start)
	if open := notify.RebuildAlertMessages(told, seen, start); len(open) != 1 || open[0].Name != "ap" {
		t.Errorf("%d stand: %v", len(open), open)
	}
}
