package notify_test

import (
	"fmt"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
)

const (
	ok          = account.StateOK
	locked      = account.StateLocked
	rejected    = account.StateRejected
	limited     = account.StateLimited
	unreachable = account.StateUnreachable
	expiring    = account.StateExpiring
	paused      = account.StatePaused
)

func TestNextPlansMessages(t *testing.T) {
	t.Parallel()
	night := []config.QuietHours{{From: 22 * 60, To: 7 * 60, TimeZone: "Europe/Berlin"}}
	gl := func(state account.State, seq int64, change ...func(*estate.Status)) estate.Snapshot {
		return snapshotOf(integration("gl", state, seq, change...))
	}
	warning := func(s *estate.Status) { s.Severity = account.SeverityWarning }

	readErr := estate.Snapshot{Mounts: []estate.Mount{{Path: "m"}}}
	const minute = time.Minute
	for name, row := range map[string]struct {
		change func(*config.Receiver)
		steps  []step
	}{
		"an incident is sent once, and then its resolution": {steps: []step{
			{0, gl(ok, 1), nil},
			{minute, gl(locked, 2), []string{"trouble m/gl/2"}},
			{2 * minute, gl(locked, 2), nil},
			{3 * minute, gl(locked, 3), nil}, // an unrelated event was added to the history
			{4 * minute, gl(ok, 4), []string{"resolved m/gl/2/resolved"}},
			{5 * minute, gl(ok, 4), nil},
			{9 * time.Hour, gl(ok, 4), nil},
		}},
		"a new state, reason or severity is sent": {steps: []step{
			{0, gl(locked, 2), []string{"trouble m/gl/2"}},
			{minute, gl(rejected, 3), []string{"trouble m/gl/3"}},
			{2 * minute, gl(rejected, 4, func(s *estate.Status) { s.Reason = account.ReasonNoSuchUser }), []string{"trouble m/gl/4"}},
			{3 * minute, gl(limited, 5), []string{"trouble m/gl/5"}},
			{4 * minute, gl(ok, 6), []string{"resolved m/gl/5/resolved"}},
		}},
		"a severity that rises with time gets its own ID": {steps: []step{
			{0, gl(expiring, 2), []string{"trouble m/gl/2"}},
			{minute, gl(expiring, 2, func(s *estate.Status) { s.Severity = account.SeverityCritical }), []string{"trouble m/gl/2/t1"}},
		}},
		"reminders follow the repeat interval": {steps: []step{
			{0, gl(locked, 2), []string{"trouble m/gl/2"}},
			{day - minute, gl(locked, 2), nil},
			{day, gl(locked, 2), []string{"reminder m/gl/2/r03-03"}},
			{day + minute, gl(locked, 2), nil},
			{2 * day, gl(locked, 2), []string{"reminder m/gl/2/r03-04"}},
			{2*day + minute, gl(rejected, 3), []string{"trouble m/gl/3"}},
			{3*day + minute, gl(rejected, 3), []string{"reminder m/gl/3/r03-05"}},
		}},
		"a lock and its end are sent at once, even just after the warning that follows": {steps: []step{
			{0, gl(limited, 2), []string{"trouble m/gl/2"}},
			{minute, gl(locked, 3), []string{"trouble m/gl/3"}},
			{2 * minute, gl(limited, 4), []string{"trouble m/gl/4"}},
			{3 * minute, gl(locked, 5), []string{"trouble m/gl/5"}},
			{4 * minute, gl(limited, 6), nil},
			{4*time.Hour + 2*minute, gl(limited, 6), []string{"trouble m/gl/6"}},
		}},
		"an interval of zero repeats nothing": {change: func(r *config.Receiver) { r.RepeatInterval = 0 }, steps: []step{
			{0, gl(locked, 2), []string{"trouble m/gl/2"}},
			{90 * day, gl(locked, 2), nil},
		}},
		"send_resolved=false sends no resolution": {change: func(r *config.Receiver) { r.SendResolved = false }, steps: []step{
			{0, gl(locked, 2), []string{"trouble m/gl/2"}},
			{minute, gl(ok, 3), nil},
			{day, gl(locked, 4), []string{"trouble m/gl/4"}},
		}},
		"a deleted integration is resolved": {steps: []step{
			{0, gl(locked, 2), []string{"trouble m/gl/2"}},
			{minute, snapshotOf(), []string{"resolved m/gl/2/resolved"}},
		}},
		"an incident of a removed mount is resolved": {steps: []step{
			{0, gl(locked, 2), []string{"trouble m/gl/2"}},
			{minute, estate.Snapshot{}, []string{"resolved m/gl/2/resolved"}},
		}},
		"a mount that was not read yet resolves nothing": {steps: []step{
			{0, gl(locked, 2), []string{"trouble m/gl/2"}},
			{minute, readErr, nil},
			{2 * minute, gl(ok, 3), []string{"resolved m/gl/2/resolved"}},
		}},
		"a pause resolves an incident unless it is critical": {steps: []step{
			{0, snapshotOf(integration("a", limited, 2), integration("b", locked, 2)), []string{"trouble m/a/2", "trouble m/b/2"}},
			{minute, snapshotOf(integration("a", paused, 3), integration("b", locked, 3)), []string{"resolved m/a/2/resolved"}},
		}},
		"an incident below min_severity is not sent, or is resolved": {
			change: func(r *config.Receiver) { r.MinSeverity = account.SeverityCritical }, steps: []step{
				{0, gl(limited, 2), nil},
				{minute, gl(locked, 3), []string{"trouble m/gl/3"}},
				{2 * minute, gl(limited, 4), []string{"resolved m/gl/3/resolved"}},
				{3 * minute, gl(ok, 5), nil},
			},
		},
		"a severity of a newer engine counts as unknown": {steps: []step{
			{0, gl(limited, 2, func(s *estate.Status) { s.Severity = "dire" }), nil},
		}},
		"a critical problem returns at once, and ends at most every 15 minutes": {steps: []step{
			{0, gl(locked, 2), []string{"trouble m/gl/2"}},
			{minute, gl(ok, 3), []string{"resolved m/gl/2/resolved"}},
			{2 * minute, gl(locked, 4), []string{"trouble m/gl/4"}},
			{3 * minute, gl(ok, 5), nil},
			{4 * minute, gl(locked, 6), nil},
			{15 * minute, gl(locked, 6), nil},
			{15*minute + 1, gl(ok, 7), nil},
			{16 * minute, gl(ok, 7), []string{"resolved m/gl/4/resolved"}},
		}},
		"a warning returns at most every 15 minutes": {steps: []step{
			{0, gl(limited, 2), []string{"trouble m/gl/2"}},
			{minute, gl(ok, 3), []string{"resolved m/gl/2/resolved"}},
			{2 * minute, gl(limited, 4), nil},
			{3 * minute, gl(ok, 5), nil},
			{4 * minute, gl(limited, 6), nil},
			{14 * minute, gl(limited, 6), nil},
			{15 * minute, gl(limited, 6), []string{"trouble m/gl/6"}},
			{15*minute + 1, gl(ok, 7), nil},
			{16 * minute, gl(ok, 7), []string{"resolved m/gl/6/resolved"}},
		}},
		"hourly flapping stays open until it has stopped for hours": {steps: []step{
			{0, gl(limited, 2), []string{"trouble m/gl/2"}},
			{time.Hour, gl(ok, 3), []string{"resolved m/gl/2/resolved"}},
			{2 * time.Hour, gl(limited, 4), []string{"trouble m/gl/4"}},
			{3 * time.Hour, gl(ok, 5), []string{"resolved m/gl/4/resolved"}},
			{4 * time.Hour, gl(limited, 6), []string{"trouble m/gl/6"}},
			{5 * time.Hour, gl(ok, 7), nil},
			{6 * time.Hour, gl(limited, 8), nil},
			{7 * time.Hour, gl(ok, 9), nil},
			{8 * time.Hour, gl(limited, 10), nil},
			{9 * time.Hour, gl(ok, 11), nil},
			{30 * time.Hour, gl(limited, 12), []string{"reminder m/gl/6/r03-03"}},
			{31 * time.Hour, gl(ok, 13), nil},
			{35*time.Hour - 1, gl(ok, 13), nil},
			{35 * time.Hour, gl(ok, 13), []string{"resolved m/gl/6/resolved"}},
		}},
		"a brief return to the previous critical state is not sent": {steps: []step{
			{0, gl(account.StateExpired, 2), []string{"trouble m/gl/2"}},
			{minute, gl(rejected, 3), []string{"trouble m/gl/3"}},
			{2 * minute, gl(account.StateExpired, 4), nil},
			{3 * minute, gl(rejected, 5), nil},
			{60 * minute, gl(rejected, 5), nil},
		}},
		"a new lock is sent at once, but only after another message": {steps: []step{
			{0, gl(locked, 2), []string{"trouble m/gl/2"}},
			{minute, gl(rejected, 3), []string{"trouble m/gl/3"}},
			{2 * minute, gl(locked, 4), []string{"trouble m/gl/4"}},
			{3 * minute, gl(rejected, 5), nil},
			{4 * minute, gl(locked, 6), nil},
		}},
		"quiet hours postpone incidents that are not critical": {
			change: func(r *config.Receiver) { r.QuietHours = night }, steps: []step{
				{
					11 * time.Hour,
					snapshotOf(integration("a", limited, 2), integration("b", limited, 2), integration("c", locked, 2)),
					[]string{"trouble m/c/2"},
				},
				{
					12 * time.Hour, snapshotOf(integration("a", limited, 2), integration("b", ok, 3), integration("c", ok, 3)),
					[]string{"resolved m/c/2/resolved"},
				},
				{18*time.Hour - minute, snapshotOf(integration("a", limited, 2), integration("b", ok, 3), integration("c", ok, 3)), nil},
				{19 * time.Hour, snapshotOf(integration("a", limited, 2), integration("b", ok, 3), integration("c", ok, 3)), []string{"trouble m/a/2"}},
			},
		},
		"quiet hours postpone reminders and resolved warnings": {
			change: func(r *config.Receiver) { r.QuietHours, r.RepeatInterval = night, 11*time.Hour }, steps: []step{
				{0, snapshotOf(integration("a", limited, 2), integration("c", locked, 2)), []string{"trouble m/a/2", "trouble m/c/2"}},
				{12 * time.Hour, snapshotOf(integration("a", ok, 3), integration("c", locked, 2)), nil},
				{
					20 * time.Hour, snapshotOf(integration("a", ok, 3), integration("c", locked, 2)),
					[]string{"reminder m/c/2/r03-03", "resolved m/a/2/resolved"},
				},
			},
		},
		"expiry reminders follow the date, not the repeat interval": {steps: []step{
			{0, gl(expiring, 2, expires(start.Add(6*day))), []string{"trouble m/gl/2"}},
			{day, gl(expiring, 2, expires(start.Add(6*day))), nil},
			{3*day - minute, gl(expiring, 2, expires(start.Add(6*day))), nil},
			{3 * day, gl(expiring, 2, expires(start.Add(6*day))), []string{"expiry m/gl/expiry/2026-03-08/3"}},
			{4 * day, gl(expiring, 2, expires(start.Add(6*day))), nil},
			{5 * day, gl(expiring, 2, expires(start.Add(6*day))), []string{"expiry m/gl/expiry/2026-03-08/1"}},
			{6 * day, gl(expiring, 3, expires(start.Add(6*day)), func(s *estate.Status) { s.Severity = account.SeverityCritical }), []string{"trouble m/gl/3"}},
			{
				7 * day,
				gl(expiring, 3, expires(start.Add(6*day)), func(s *estate.Status) { s.Severity = account.SeverityCritical }),
				[]string{"reminder m/gl/3/r03-09"},
			},
			{7*day + minute, gl(ok, 4, expires(start.Add(90*day))), []string{"resolved m/gl/3/resolved"}},
		}},
		"several missed thresholds cause one reminder": {steps: []step{
			{0, gl(ok, 2, expires(start.Add(40*day))), nil},
			{10 * day, gl(ok, 2, expires(start.Add(40*day))), []string{"expiry m/gl/expiry/2026-04-11/30"}},
			{38 * day, gl(ok, 2, expires(start.Add(40*day))), []string{"expiry m/gl/expiry/2026-04-11/3"}},
			{38*day + minute, gl(ok, 2, expires(start.Add(40*day))), nil},
		}},
		"a new expiry date resolves the reminder and starts again": {steps: []step{
			{0, gl(ok, 2, expires(start.Add(5*day))), []string{"expiry m/gl/expiry/2026-03-07/7"}},
			{minute, gl(ok, 2, expires(start.Add(5*day+time.Second))), nil},
			{2 * minute, gl(ok, 3, expires(start.Add(95*day))), []string{"resolved m/gl/expiry/2026-03-07/7/resolved"}},
			{90 * day, gl(ok, 3, expires(start.Add(95*day))), []string{"expiry m/gl/expiry/2026-06-05/7"}},
		}},
		"a more severe incident postpones the expiry reminder": {steps: []step{
			{0, gl(locked, 2, expires(start.Add(5*day))), []string{"trouble m/gl/2"}},
			{minute, gl(ok, 3, expires(start.Add(5*day))), []string{"resolved m/gl/2/resolved", "expiry m/gl/expiry/2026-03-07/7"}},
		}},
		"a pause neither ends nor stops the reminders of an expiry": {steps: []step{
			{0, gl(ok, 2, expires(start.Add(5*day))), []string{"expiry m/gl/expiry/2026-03-07/7"}},
			{minute, gl(paused, 3, expires(start.Add(5*day))), nil},
			{2 * day, gl(paused, 3, expires(start.Add(5*day))), []string{"expiry m/gl/expiry/2026-03-07/3"}},
			{2*day + time.Hour, gl(ok, 4, expires(start.Add(5*day))), nil},
		}},
		"a pod's outage is one incident from the start": {steps: []step{
			{
				0, snapshotOf(integration("a", unreachable, 2), integration("b", ok, 1)),
				[]string{fmt.Sprintf("trouble host/m/pod.example.com/%d", start.Unix())},
			},
			{minute, snapshotOf(integration("a", unreachable, 2), integration("b", unreachable, 2)), nil},
			{
				2 * minute,
				snapshotOf(integration("a", unreachable, 3, func(s *estate.Status) { s.Reason = account.ReasonUnavailable }),
					integration("b", unreachable, 2)),
				nil,
			},
			{3 * minute, snapshotOf(integration("a", ok, 4), integration("b", unreachable, 2)), nil},
			{
				time.Hour, snapshotOf(integration("a", ok, 4), integration("b", unreachable, 2)),
				[]string{fmt.Sprintf("trouble host/m/pod.example.com/%d/t1", start.Unix())},
			},
			{
				day + time.Hour, snapshotOf(integration("a", ok, 4), integration("b", unreachable, 2)),
				[]string{fmt.Sprintf("reminder host/m/pod.example.com/%d/t1/r03-03", start.Unix())},
			},
			{
				day + 2*time.Hour, snapshotOf(integration("a", ok, 4), integration("b", ok, 3)),
				[]string{fmt.Sprintf("resolved host/m/pod.example.com/%d/t1/resolved", start.Unix())},
			},
		}},
		"an integration's own incident is sent during the pod's outage": {steps: []step{
			{
				0, snapshotOf(integration("a", unreachable, 2), integration("b", unreachable, 2)),
				[]string{fmt.Sprintf("trouble host/m/pod.example.com/%d", start.Unix())},
			},
			{minute, snapshotOf(integration("a", locked, 3), integration("b", unreachable, 2)), []string{"trouble m/a/3"}},
		}},
		"an outage does not resolve an earlier incident": {steps: []step{
			{0, gl(limited, 2), []string{"trouble m/gl/2"}},
			{minute, gl(unreachable, 3), []string{fmt.Sprintf("trouble host/m/pod.example.com/%d", start.Add(minute).Unix())}},
			{2 * minute, gl(limited, 4), []string{fmt.Sprintf("resolved host/m/pod.example.com/%d/resolved", start.Add(minute).Unix())}},
			{3 * minute, gl(ok, 5), []string{"resolved m/gl/2/resolved"}},
		}},
		"failed logins of other clients are sent although the state is ok": {steps: []step{
			{0, gl(ok, 2, warning, func(s *estate.Status) { s.Reason = account.ReasonForeignFailedLogins }), []string{"trouble m/gl/2"}},
			{minute, gl(locked, 3), []string{"trouble m/gl/3"}},
		}},
		"a clock that was years ahead suppresses nothing": {steps: []step{
			{900 * day, gl(locked, 2), []string{"trouble m/gl/2"}},
			{0, gl(locked, 2), []string{"reminder m/gl/2/r03-02"}},
			{minute, gl(ok, 3), []string{"resolved m/gl/2/resolved"}},
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			to := defaultReceiver()
			if row.change != nil {
				row.change(&to)
			}
			runSteps(t, to, row.steps)
		})
	}
}

func TestSimilarIncidentsOfOneServerAreGrouped(t *testing.T) {
	t.Parallel()
	id := func(state string) string {
		return fmt.Sprintf("together/m/pod.example.com/%s/%d", state, start.Unix())
	}
	mixed := append(many(200, locked, 3), many(2, rejected, 4)...)[2:] // i000 and i001 at the end

	messages, told := runSteps(t, defaultReceiver(), []step{
		{0, snapshotOf(many(200, locked, 3)...), []string{"trouble " + id("locked/account_locked/critical")}},
		{time.Minute, snapshotOf(mixed...), []string{"trouble m/i000/4", "trouble m/i001/4"}},
		{day, snapshotOf(mixed...), []string{"reminder " + id("locked/account_locked/critical") + "/r03-03"}},
		{
			day + 2*time.Minute, snapshotOf(many(200, ok, 5)...),
			[]string{
				"resolved m/i000/4/resolved", "resolved m/i001/4/resolved",
				"resolved " + id("locked/account_locked/critical") + "/resolved",
			},
		},
		{3 * day, snapshotOf(many(200, ok, 5)...), nil},
	})

	group := messages[0]
	if len(group.GroupMembers) != 50 || group.MemberCount != 200 {
		t.Errorf("the group lists %d of %d members, want 50 of 200", len(group.GroupMembers), group.MemberCount)
	}
	if want := "m/pod.example.com: 200 locked"; group.Title != want {
		t.Errorf("title = %q, want %q", group.Title, want)
	}
	if group.Name != "" {
		t.Errorf("name = %q, want none", group.Name)
	}

	if m := messages[3]; m.MemberCount != 198 || m.Text == "" {
		t.Errorf("the reminder has %d members and the text %q", m.MemberCount, m.Text)
	}
	if len(told.Entries) != 0 {
		t.Errorf("%d entries are left of what is long over", len(told.Entries))
	}
}

func TestUpToTenIncidentsAreNotGrouped(t *testing.T) {
	t.Parallel()
	for _, row := range []struct{ alike, want int }{{10, 10}, {11, 1}} {
		messages, _ := notify.NextMessages(notify.SentLog{}, notify.FindingsOf(snapshotOf(many(row.alike, locked, 1)...), nil, start), defaultReceiver(), start)
		if len(messages) != row.want {
			t.Errorf("%d alike: %d messages, want %d", row.alike, len(messages), row.want)
		}
	}

	apart := append(many(6, locked, 1), many(6, account.StateExpired, 1)...)
	for i := range apart {
		apart[i].Name = fmt.Sprintf("n%d", i)
	}

	if messages, _ := notify.NextMessages(notify.SentLog{}, notify.FindingsOf(snapshotOf(apart...), nil, start),
		defaultReceiver(), start); len(messages) != 12 {
		t.Errorf("six of one kind and six of another: %d messages", len(messages))
	}
}

func TestExpiriesOnSameDateAreGrouped(t *testing.T) {
	t.Parallel()
	soon, later := expires(start.Add(7*day)), expires(start.Add(97*day))
	id := func(days int, at time.Duration) string {
		return fmt.Sprintf("expiry/m/pod.example.com/2026-03-09/%d/%d", days, start.Add(at).Unix())
	}
	rotated := append(many(50, ok, 2, later)[:49], integration("i049", ok, 1, soon))

	runSteps(t, defaultReceiver(), []step{
		{0, snapshotOf(many(50, ok, 1, soon)...), []string{"expiry " + id(7, 0)}},
		{time.Hour, snapshotOf(many(50, ok, 1, soon)...), nil},
		{4 * day, snapshotOf(many(50, ok, 1, soon)...), []string{"expiry " + id(3, 4*day)}},
		{5 * day, snapshotOf(rotated...), nil},
		{6 * day, snapshotOf(rotated...), []string{"expiry m/i049/expiry/2026-03-09/1"}},
		{
			6*day + time.Hour, snapshotOf(many(50, ok, 2, later)...),
			[]string{"resolved m/i049/expiry/2026-03-09/1/resolved", "resolved " + id(3, 4*day) + "/resolved"},
		},
	})
}

func TestNextDoesNotModifySentLog(t *testing.T) {
	t.Parallel()
	_, told := runSteps(t, defaultReceiver(), []step{{0, snapshotOf(integration("gl", locked, 2)), []string{"trouble m/gl/2"}}})
	seen := notify.FindingsOf(snapshotOf(), nil, start.Add(time.Hour))
	for range 2 { // the second result would differ if the first call had changed the sent log
		messages, _ := notify.NextMessages(told, seen, defaultReceiver(), start.Add(time.Hour))
		if len(messages) != 1 || short(messages[0].ID) != "m/gl/2/resolved" {
			t.Errorf("got %v", messages)
		}
	}
}
