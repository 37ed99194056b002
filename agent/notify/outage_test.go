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

// A site is 20 integrations of one pod, whose statuses a test changes one by one. Each has its own user.
type site struct {
	t        *testing.T
	statuses []estate.Status
	plan     func(n int, after time.Duration, statuses ...estate.Status) []receiver.Message
	minute   int
}

func newSite(t *testing.T) *site {
	statuses := many(20, ok, 1, func(s *estate.Status) { s.Username = "user of " + s.Name })
	return &site{t: t, statuses: statuses, plan: newRestartingPlanner(t, defaultReceiver())}
}

// at moves the clock to a minute after start.
func (s *site) at(minute int) *site {
	s.minute = minute
	return s
}

// set puts the integrations from first up to end into a state, which begins at the current minute.
func (s *site) set(first, end int, state account.State, changes ...func(*estate.Status)) *site {
	for i := first; i < end; i++ {
		before := s.statuses[i]
		next := integration(before.Name, state, before.LastEventSeq+1, changes...)
		next.Username = before.Username
		next.StateSince = new(start.Add(time.Duration(s.minute) * time.Minute))
		next.LastCheck = next.StateSince
		if state == unreachable {
			next.Severity = account.SeverityCritical
		}
		s.statuses[i] = next
	}
	return s
}

// sends returns the messages of the current minute, which must be n.
func (s *site) sends(n int) []receiver.Message {
	s.t.Helper()
	return s.plan(n, time.Duration(s.minute)*time.Minute, s.statuses...)
}

func failedOnce(s *estate.Status) { s.InconclusiveCheckCount = 1 }

func because(reason account.Reason) func(*estate.Status) {
	return func(s *estate.Status) { s.Reason = reason }
}

func TestOutageIncludesEveryFailedCheck(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.set(0, 20, ok, failedOnce).sends(0)
	first := s.at(60).set(0, 1, unreachable).sends(1)
	if len(first[0].GroupMembers) != 20 {
		t.Errorf("the message names %d integrations", len(first[0].GroupMembers))
	}

	s.at(90).set(1, 10, unreachable, because(account.ReasonUnavailable)).sends(0)
	s.at(180).set(0, 10, ok).sends(0) // the others have yet to be checked
	end := s.at(200).set(10, 20, ok).sends(1)
	wantThread(t, first, end)
}

func TestLaterMembersOfAnOutageAreAnnouncedAfterAnHour(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	first := s.set(0, 1, unreachable).sends(1)
	s.at(1).set(1, 2, unreachable).sends(0)
	s.at(59).set(2, 5, unreachable).sends(0)
	more := s.at(60).sends(1)
	if len(more[0].GroupMembers) != 5 || more[0].ID == first[0].ID {
		t.Errorf("got %+v", more[0])
	}

	s.at(61).set(1, 5, ok).sends(0)
	s.at(200).sends(0)
	end := s.at(201).set(0, 1, ok).sends(1)
	wantThread(t, first, more, end)
	if end[0].Title != first[0].Title || end[0].Username != first[0].Username {
		t.Errorf("%q about %q ends as %q about %q", first[0].Title, first[0].Username, end[0].Title, end[0].Username)
	}
}

func TestAnotherCauseIsAnotherOutage(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		minute int
		reason account.Reason
	}{
		"an hour later":  {60, account.ReasonTimeout},
		"another reason": {2, account.ReasonNoConnection},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSite(t)
			first := s.set(0, 1, unreachable).sends(1)[0]
			s.at(tt.minute-1).set(1, 3, ok, failedOnce).sends(0)
			second := s.at(tt.minute).set(1, 2, unreachable, because(tt.reason)).sends(1)[0]
			if second.ProblemKey == first.ProblemKey || second.Thread != "" || len(second.GroupMembers) != 2 {
				t.Errorf("got %+v", second)
			}

			if end := s.at(300).set(1, 3, ok).sends(1)[0]; end.ProblemKey != second.ProblemKey || end.CloseReason != "" {
				t.Errorf("got %+v", end)
			}
			if again := s.at(400).set(1, 3, unreachable).sends(1)[0]; again.ProblemKey == first.ProblemKey {
				t.Errorf("got %+v", again)
			}
		})
	}
}

func TestRecoveredMemberBeginsAnotherOutage(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	first := s.set(0, 3, unreachable).sends(1)[0]
	s.at(100).set(1, 3, ok).sends(0)
	if second := s.at(500).set(1, 3, unreachable).sends(1)[0]; second.ProblemKey == first.ProblemKey {
		t.Errorf("got %+v", second)
	}
}

func TestOutageThatAnEarlierAgentAnnouncedIsNotRepeated(t *testing.T) {
	t.Parallel()
	seen := findingsOf(snapshotOf(newSite(t).set(0, 3, unreachable).statuses...), nil, start)
	_, sentLog := notify.NextMessages(notify.SentLog{}, seen, onlyCritical(), start)
	for key, e := range sentLog.Entries {
		e.AnnouncedMembers = nil
		sentLog.Entries[key] = e
	}
	if sent, _ := notify.NextMessages(sentLog, seen, onlyCritical(), start.Add(time.Hour)); len(sent) > 0 {
		t.Errorf("got %+v", sent)
	}
}

// One user's advice after unanswered logins can be to change its password.
func TestThirdUnansweredUserBringsThePodsRelease(t *testing.T) {
	t.Parallel()
	unanswered := because(account.ReasonLoginUnanswered)
	releasesPod := func(m receiver.Message) bool { return strings.Contains(m.RepairCommand, "m/release server_url=") }

	s := newSite(t)
	for _, begin := range []int{0, 600} {
		s.at(begin).set(0, 20, ok, failedOnce).sends(0)
		first := s.at(begin+5).set(0, 1, unreachable, unanswered).sends(1)
		s.at(begin+6).set(1, 2, unreachable, unanswered).sends(0)
		third := s.at(begin+7).set(2, 3, unreachable, unanswered).sends(1)
		if releasesPod(first[0]) || !releasesPod(third[0]) {
			t.Errorf("got the actions %q and %q, want the pod's release only in the second", first[0].RepairCommand, third[0].RepairCommand)
		}

		s.at(begin+20).set(3, 20, unreachable, unanswered).sends(0)
		s.at(begin+90).set(1, 20, ok).sends(0)
		wantThread(t, first, s.at(begin+91).set(0, 1, ok).sends(1))
	}
}
