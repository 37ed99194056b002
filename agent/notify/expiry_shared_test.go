package notify_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// afternoon returns integrations whose passwords expire ten minutes apart, in the states that they have at the given time.
func afternoon(prefix string, n int, first, now time.Time) []estate.Status {
	all := many(n, ok, 1)
	for i, s := range all {
		expiry := first.Add(time.Duration(i) * 10 * time.Minute)
		state := ok
		if expiry.Sub(now) <= 14*day {
			state = expiring
		}
		all[i] = integration(prefix+s.Name, state, 1, expires(expiry))
	}
	return all
}

// A subscriber is a receiver of some type with default settings.
type subscriber struct {
	kind    config.ReceiverType
	sentLog notify.SentLog
	now     time.Time
}

// follow returns the messages of a period, in which it looks every ten minutes.
func (s *subscriber) follow(period time.Duration, snapshot func(now time.Time) estate.Snapshot) (all []receiver.Message) {
	settings := defaultReceiver()
	settings.Type = s.kind
	for end := s.now.Add(period); s.now.Before(end); s.now = s.now.Add(10 * time.Minute) {
		var sent []receiver.Message
		sent, s.sentLog = notify.NextMessages(s.sentLog, findingsOf(snapshot(s.now), nil, s.now), settings, s.now)
		all = append(all, sent...)
	}
	return all
}

// wantSubjects compares the time, the severity or outcome, and the title of each message.
func wantSubjects(t *testing.T, messages []receiver.Message, want ...string) {
	t.Helper()
	var got []string
	for _, m := range messages {
		tag := string(m.Severity)
		if m.CloseReason != "" {
			tag = string(m.CloseReason)
		}
		got = append(got, m.Time.Format("01-02 15:04 ")+tag+" "+shortTitle(m.Title))
	}

	if !slices.Equal(got, want) {
		t.Errorf("got:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func threeOfOneDate(now time.Time) estate.Snapshot {
	return snapshotOf(afternoon("", 3, start.Add(31*day), now)...)
}

func TestPeopleGetOneThreadForOneDate(t *testing.T) {
	t.Parallel()
	for _, kind := range []config.ReceiverType{config.ReceiverEmail, config.ReceiverSlack, config.ReceiverTeams} {
		to := subscriber{kind: kind, now: start}
		sent := to.follow(31*day, threeOfOneDate)

		wantSubjects(t, sent,
			"03-03 11:00 warning pod.example.com: 3 passwords expire within 30 days",
			"03-19 11:00 warning pod.example.com: 3 passwords expire within 14 days",
			"03-26 11:00 warning pod.example.com: 3 passwords expire within 7 days",
			"03-30 11:00 critical pod.example.com: 3 passwords expire within 3 days",
			"04-01 11:00 critical pod.example.com: 3 passwords expire within a day",
		)
		for _, m := range sent[1:] {
			if m.Thread != sent[0].ID {
				t.Errorf("%s: %q is in the thread %q, want %q", kind, m.Title, m.Thread, sent[0].ID)
			}
		}
	}
}

func TestProgramsGetTheEventsOfEachPassword(t *testing.T) {
	t.Parallel()
	for _, kind := range []config.ReceiverType{config.ReceiverWebhook, config.ReceiverPagerDuty, config.ReceiverAlertmanager} {
		to := subscriber{kind: kind, now: start}
		wantSubjects(t, to.follow(18*day, threeOfOneDate),
			"03-03 11:00 warning i000: password expires within 30 days",
			"03-03 11:10 warning i001: password expires within 30 days",
			"03-03 11:20 warning i002: password expires within 30 days",
			"03-19 11:00 warning i000: expiring",
			"03-19 11:10 warning i001: expiring",
			"03-19 11:20 warning i002: expiring",
		)
	}
}

func TestWhatSharesNoReminder(t *testing.T) {
	t.Parallel()
	expiry := start.Add(30 * day)
	snapshot := snapshotOf(append(afternoon("", 2, expiry, start),
		integration("next-day", ok, 1, expires(expiry.Add(13*time.Hour))),
		integration("other-pod", ok, 1, expires(expiry.Add(time.Hour)), on("https://other.example.com")),
		integration("rotated", ok, 1, expires(expiry), func(s *estate.Status) { s.NextRotation = new(expiry.Add(-30 * time.Hour)) }),
		integration("warned-early", expiring, 1, expires(start.Add(45*day))),
	)...)
	snapshot.Mounts[0].Directories = []estate.Directory{
		{Mount: "m", Name: "fusion", URL: pod, State: account.DirectoryOK, Expiry: new(expiry.Add(2 * time.Hour))},
	}

	to := subscriber{kind: config.ReceiverEmail, now: start}
	wantSubjects(t, to.follow(day, func(time.Time) estate.Snapshot { return snapshot }),
		"03-02 11:00 warning warned-early: expiring",
		"03-02 11:00 warning pod.example.com: 2 passwords expire within 30 days",
		"03-02 12:00 warning other-pod: password expires within 30 days",
		"03-02 13:00 warning directories/fusion: password expires within 30 days",
		"03-03 00:00 warning next-day: password expires within 30 days",
	)
}

func TestProblemOfAnExpiringPasswordEndsAsResolved(t *testing.T) {
	t.Parallel()
	to := subscriber{kind: config.ReceiverEmail, now: start}
	sent := to.follow(day, func(now time.Time) estate.Snapshot {
		statuses := afternoon("", 2, start.Add(10*day), now)
		if now.Hour() == 15 {
			statuses[1] = integration("i001", limited, 2, expires(*statuses[1].Expiry))
		}
		return snapshotOf(statuses...)
	})

	wantSubjects(t, sent,
		"03-02 11:00 warning pod.example.com: 2 passwords expire within 14 days",
		"03-02 15:00 warning i001: limited",
		"03-02 16:00 ok i001: limited",
	)
}

func TestLaterPasswordDoesNotReplaceAnUnsentReminder(t *testing.T) {
	t.Parallel()
	to := subscriber{kind: config.ReceiverEmail, now: start}
	var box notify.Outbox
	for _, stored := range []int{3, 4} {
		box, _, _ = box.With(to.follow(time.Hour, func(now time.Time) estate.Snapshot {
			return snapshotOf(afternoon("", stored, start.Add(20*day), now)...)
		})...)
	}

	wantSubjects(t, box.Pending,
		"03-02 11:00 warning pod.example.com: 3 passwords expire within 30 days",
		"03-02 12:00 warning i003: password expires within 30 days",
	)
}
