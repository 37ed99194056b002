package notify_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

func onlyCritical() config.Receiver {
	to := defaultReceiver()
	to.MinSeverity = account.SeverityCritical
	return to
}

// countDown returns a receiver's messages during the last 31 days of n passwords, which the engine calls expiring for 14 days.
func countDown(to config.Receiver, n int, change func(s *estate.Status, left time.Duration)) (all []receiver.Message) {
	expiry := start.Add(31 * day)
	var sentLog notify.SentLog
	for now := start; now.Before(expiry); now = now.Add(time.Hour) {
		state, seq := ok, int64(1)
		if expiry.Sub(now) <= 14*day {
			state, seq = expiring, 2
		}
		statuses := many(n, state, seq, expires(expiry), func(s *estate.Status) { change(s, expiry.Sub(now)) })
		var messages []receiver.Message
		messages, sentLog = notify.NextMessages(sentLog, notify.FindingsOf(snapshotOf(statuses...), nil, now), to, now)
		all = append(all, messages...)
	}

	return all
}

// timeline describes each message of countDown by the days that were left, its kind and its severity.
func timeline(messages []receiver.Message) string {
	var all []string
	for _, m := range messages {
		all = append(all, fmt.Sprintf("%d %s %s", start.Add(31*day).Sub(m.Time)/day, m.Kind, m.Severity))
	}
	return strings.Join(all, ", ")
}

func rotatesAt(left time.Duration) func(*estate.Status, time.Duration) {
	return func(s *estate.Status, _ time.Duration) { s.NextRotation = new(s.Expiry.Add(-left)) }
}

func TestRemindersOfAnExpiry(t *testing.T) {
	t.Parallel()
	const critical = "3 expiry critical, 1 expiry critical"

	for name, row := range map[string]struct {
		change     func(s *estate.Status, left time.Duration)
		all, pager string
	}{
		"nothing prevents it": {
			func(*estate.Status, time.Duration) {}, "30 expiry warning, 14 trouble warning, 7 expiry warning, " + critical, critical,
		},
		"checks are paused": {
			func(s *estate.Status, _ time.Duration) {
				s.State, s.Reason, s.Severity = paused, account.ReasonPaused, account.SeverityOK
			},
			"30 expiry warning, 14 expiry warning, 7 expiry warning, " + critical, critical,
		},
		"Oracle sets no expiry": {
			func(s *estate.Status, _ time.Duration) { s.Rules.MaxAgeEnforced = new(false) },
			"30 expiry warning, 14 trouble warning, 7 expiry warning, 3 expiry warning, 1 expiry warning", "",
		},
		"a rotation on the last day":  {rotatesAt(time.Hour), "1 expiry critical", "1 expiry critical"},
		"a rotation after the expiry": {rotatesAt(-time.Hour), "30 expiry warning, 14 trouble warning, 7 expiry warning, " + critical, critical},
		"the rotation does not run":   {rotatesAt(5*day + time.Hour), "5 trouble warning, " + critical, critical},
		"the rotation fails": {
			func(s *estate.Status, left time.Duration) {
				rotatesAt(time.Hour)(s, left)
				if left <= 2*day {
					s.RotationError = "throttled: later"
				}
			}, "2 expiry critical, 1 expiry critical", "2 expiry critical, 1 expiry critical",
		},
		"a schedule is added": {
			func(s *estate.Status, left time.Duration) {
				if left < 10*day {
					rotatesAt(time.Hour)(s, left)
				}
			}, "30 expiry warning, 14 trouble warning, 1 expiry critical", "1 expiry critical",
		},
		"the password is out of use": {
			func(s *estate.Status, _ time.Duration) {
				s.State, s.Reason, s.Severity = ok, account.ReasonPasswordTrouble, account.SeverityOK
			}, "", "",
		},
	} {
		got := []string{timeline(countDown(defaultReceiver(), 1, row.change)), timeline(countDown(onlyCritical(), 1, row.change))}
		if diff := cmp.Diff([]string{row.all, row.pager}, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}

		if got := timeline(countDown(onlyCritical(), 12, row.change)); got != row.pager {
			t.Errorf("%s, 12 passwords: the pager got %q", name, got)
		}
	}
}

func TestCriticalRemindersIgnoreQuietHours(t *testing.T) {
	t.Parallel()
	to := defaultReceiver()
	to.QuietHours = []config.QuietHours{{From: 0, To: 24 * 60, TimeZone: "UTC"}}
	if got := timeline(countDown(to, 1, func(*estate.Status, time.Duration) {})); got != "3 expiry critical, 1 expiry critical" {
		t.Errorf("got %q", got)
	}
}

func TestMaximumAgeIsNotCalledAnExpiry(t *testing.T) {
	t.Parallel()
	for _, n := range []int{1, 12} {
		for _, m := range countDown(defaultReceiver(), n, func(s *estate.Status, _ time.Duration) { s.Rules.MaxAgeEnforced = new(false) }) {
			if m.Kind == receiver.Expiry && !strings.Contains(m.Title, "maximum age") {
				t.Errorf("%d passwords: title of %s = %q, want it to name the maximum age", n, m.ID, m.Title)
			}
			if m.Expiry != nil && !m.HideExpiry {
				t.Errorf("%d passwords: %s has an expiry and HideExpiry = false, want true", n, m.ID)
			}
		}
	}
}

func TestCriticalReminderReplacesWarningUntilRenewal(t *testing.T) {
	t.Parallel()
	soon := expires(start.Add(3*day + time.Hour))
	expect := newRestartingPlanner(t, defaultReceiver())
	warning := expect(1, 0, integration("gl", limited, 2, soon))
	reminder := expect(1, time.Hour, integration("gl", limited, 2, soon))
	expect(0, 2*time.Hour, integration("gl", limited, 2, soon))
	again := expect(1, 3*time.Hour, integration("gl", limited, 2, expires(start.Add(90*day))))
	if reminder[0].Severity != account.SeverityCritical || again[0].Severity != account.SeverityWarning || again[0].ID == warning[0].ID {
		t.Errorf("got %+v", slices.Concat(warning, reminder, again))
	}
}

func TestCriticalReminderReturnsAfterAnotherProblem(t *testing.T) {
	t.Parallel()
	soon := expires(start.Add(2 * day))
	expect := newRestartingPlanner(t, defaultReceiver())
	first := expect(1, 0, integration("gl", expiring, 1, soon))[0]
	expect(1, time.Minute, integration("gl", locked, 2, soon))

	afterLock := expect(2, 2*time.Minute, integration("gl", expiring, 3, soon))[1]
	afterWarning := expect(2, 3*time.Minute, integration("gl", limited, 4, soon))[1]
	expect(0, 4*time.Minute, integration("gl", limited, 4, soon))

	for _, m := range []receiver.Message{afterLock, afterWarning} {
		if m.Kind != receiver.Expiry {
			t.Errorf("kind of %s = %s, want %s", m.ID, m.Kind, receiver.Expiry)
		}
		if m.Severity != account.SeverityCritical {
			t.Errorf("severity of %s = %s, want critical", m.ID, m.Severity)
		}
		if m.ID == first.ID {
			t.Errorf("ID = %s as in the first reminder, want a new one", m.ID)
		}
	}
	if afterLock.ID == afterWarning.ID {
		t.Errorf("both later reminders have the ID %s, want different IDs", afterLock.ID)
	}
}

func TestExpiryItselfSendsOneMessageWhicheverClockIsAhead(t *testing.T) {
	t.Parallel()
	soon := expires(start.Add(time.Hour))
	past := func(s *estate.Status) { s.Reason, s.Severity = account.ReasonPastExpiry, account.SeverityCritical }
	for _, skew := range []time.Duration{-time.Minute, time.Minute} {
		expect := newRestartingPlanner(t, defaultReceiver())
		reminder := expect(1, 0, integration("gl", expiring, 1, soon))
		expect(0, time.Hour+skew, integration("gl", expiring, 1, soon))
		wantThread(t, reminder, expect(1, time.Hour+skew+time.Second, integration("gl", expiring, 2, soon, past)))
		expect(0, time.Hour+skew+2*time.Second, integration("gl", expiring, 2, soon, past))
	}
}

func TestGroupsThatExpireOnOneDayKeepTheirOwnAlerts(t *testing.T) {
	t.Parallel()
	morning, evening := many(24, ok, 1, expires(start.Add(3*day)))[:12], many(24, ok, 1, expires(start.Add(3*day+8*time.Hour)))[12:]
	expect := newRestartingPlanner(t, onlyCritical())
	first := expect(1, 0, slices.Concat(morning, evening)...)[0]
	second := expect(1, 8*time.Hour, slices.Concat(morning, evening)...)[0]
	end := expect(1, 9*time.Hour, slices.Concat(morning, many(24, ok, 2)[12:])...)[0]
	if first.ProblemKey == second.ProblemKey || end.ProblemKey != second.ProblemKey {
		t.Errorf("the keys are %s, %s and %s", first.ProblemKey, second.ProblemKey, end.ProblemKey)
	}
}

func TestCertificateIsCriticalInItsLastDays(t *testing.T) {
	t.Parallel()
	for left, want := range map[time.Duration]int{3*day + time.Minute: 0, 3 * day: 1} {
		if got, _ := notify.NextMessages(notify.SentLog{}, notify.FindingsOf(withSigner(account.SignerOK, left), nil, start),
			onlyCritical(), start); len(got) != want {
			t.Errorf("with %s left, the pager got %+v", left, got)
		}
	}
}

func TestAlertmanagerKeepsCriticalReminderFiring(t *testing.T) {
	t.Parallel()
	for _, n := range []int{1, 12} {
		seen := notify.FindingsOf(snapshotOf(many(n, expiring, 2, expires(start.Add(2*day)))...), nil, start)
		sent, sentLog := notify.NextMessages(notify.SentLog{}, seen, defaultReceiver(), start)
		if diff := cmp.Diff(sent, notify.RebuildAlertMessages(sentLog, seen, start.Add(5*time.Hour)),
			cmp.FilterPath(isSince, cmp.Ignore())); diff != "" || len(sent) != 1 {
			t.Errorf("%d passwords (-sent +resent):\n%s", n, diff)
		}
	}
}

func isSince(path cmp.Path) bool { return path.Last().String() == ".Since" }

func TestCriticalRemindersJoinACriticalProblem(t *testing.T) {
	t.Parallel()
	soon := expires(start.Add(4 * day))
	to := onlyCritical()
	to.RepeatInterval = 0

	expect := newRestartingPlanner(t, to)
	refusal := expect(1, 0, integration("gl", rejected, 2, soon))
	for _, left := range []time.Duration{3 * day, day} {
		reminder := expect(1, 4*day-left, integration("gl", rejected, 2, soon))
		wantThread(t, refusal, reminder)
		if m := reminder[0]; m.Kind != receiver.Expiry || m.ReplacedAlert != (receiver.AlertKindAndSeverity{}) {
			t.Errorf("with %s left: got %+v, want a reminder that ends no alert", left, m)
		}
		expect(0, 4*day-left+time.Hour, integration("gl", rejected, 2, soon))
	}

	if after := expect(2, 3*day+2*time.Hour, integration("gl", expiring, 3, soon)); after[1].Kind != receiver.Expiry {
		t.Errorf("the refusal's end leaves no alert open: %+v", after)
	}
}

func TestCriticalReminderReturnsWithItsDate(t *testing.T) {
	t.Parallel()
	for _, count := range []int{1, estate.MaxUngroupedProblems + 1} {
		expiringOn := func(at time.Time) (all []estate.Status) {
			for n := range count {
				all = append(all, integration(fmt.Sprint("gl", n), expiring, 2, expires(at)))
			}
			return all
		}

		soon := expiringOn(start.Add(2 * day))
		expect := newRestartingPlanner(t, onlyCritical())
		first := expect(1, 0, soon...)
		expect(1, time.Minute, expiringOn(start.Add(10*day))...)
		if again := expect(1, 2*time.Minute, soon...); again[0].Kind != receiver.Expiry || again[0].ID == first[0].ID {
			t.Errorf("%d passwords: got %+v, want a reminder with a new ID", count, again[0])
		}
		expect(0, time.Hour, soon...)
	}
}
