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

func guided(s *estate.Status) { s.RepairCommand = "oracle-financials-agent change-password " + s.Name }

func TestRefusalsAreOneIncidentFromTheThird(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.set(0, 1, rejected, guided).sends(1)
	s.at(50).set(1, 2, rejected, guided).sends(1)
	group := s.at(100).set(2, 3, rejected, guided).sends(1)
	s.at(150).set(3, 10, rejected, guided).sends(0)
	more := s.at(160).sends(1)
	if len(group[0].GroupMembers) != 3 || len(more[0].GroupMembers) != 10 {
		t.Errorf("the messages name %d and %d", len(group[0].GroupMembers), len(more[0].GroupMembers))
	}
	for _, m := range []receiver.Message{group[0], more[0]} {
		if !strings.Contains(m.RepairCommand, "/release ") || m.GroupMembers[0].RepairCommand != m.RepairCommand {
			t.Errorf("the commands are %q and %q", m.RepairCommand, m.GroupMembers[0].RepairCommand)
		}
	}

	// An hour after the last member, a refusal is a new incident.
	if alone := s.at(210).set(10, 11, rejected, guided).sends(1)[0]; alone.Name != "i010" || alone.Thread != "" {
		t.Errorf("got %+v", alone)
	}

	s.at(300).set(2, 9, ok).sends(0)
	s.at(301).set(0, 2, ok).sends(2) // their own alerts
	wantThread(t, group, more, s.at(302).set(9, 10, ok).sends(1))
}

func TestMemberThatReturnsAfterItsOwnEndIsNamedAgain(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.set(0, 1, rejected).sends(1)
	s.at(5).set(1, 4, rejected).sends(1)
	s.at(20).set(0, 1, ok).sends(1)
	s.at(30).set(0, 1, rejected).sends(0)
	if m := s.at(65).sends(1)[0]; m.GroupMembers[0].Name != "i000" {
		t.Errorf("got %+v", m)
	}
}

func TestMemberThatReturnsIsNamedAgainIfGroupIsCritical(t *testing.T) {
	t.Parallel()
	for state, want := range map[account.State]int{rejected: 1, limited: 0} {
		s := newSite(t)
		s.set(0, 3, state).sends(1)
		s.at(10).set(3, 4, state).sends(0)

		// The group then has no member left that was named.
		s.at(20).set(0, 3, ok).sends(0)
		s.at(30).set(0, 3, state).set(3, 4, ok).sends(0)

		s.at(60).sends(want)
		s.at(200).sends(0)
	}
}

func TestGroupOfWarningsIsNotOverWhileAnotherWarningMayHideIt(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.set(0, 3, limited).sends(1)
	s.at(10).set(0, 1, ok, warnsOf(account.ReasonForeignFailedLogins)).sends(1)

	if end := s.at(20).set(1, 3, ok).sends(1)[0]; end.CloseReason != receiver.PartlyResolved {
		t.Errorf("the group ends with the outcome %q, want partly resolved", end.CloseReason)
	}
}

func TestSharedReminderNamesWarningsOfEveryMember(t *testing.T) {
	t.Parallel()
	const standby = "The standby account has a problem too."
	const rotation = "The scheduled rotation has failed too."
	statuses := many(3, expiring, 1, expires(start.Add(10*day)), func(s *estate.Status) { s.Message = "Change it. " + rotation })
	statuses[2].Message += " " + standby
	settings := defaultReceiver()
	settings.Type = config.ReceiverEmail

	sent, _ := notify.NextMessages(notify.SentLog{}, notify.FindingsOf(snapshotOf(statuses...), nil, start), settings, start)

	want := "Change it. " + rotation + " For i002, the standby account has a problem too."
	if len(sent) != 1 || sent[0].Text != want {
		t.Errorf("got %+v, want one message with the text %q", sent, want)
	}
}

func TestReminderGivesPodAdviceToRejectionsThatWereAnnouncedAlone(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	for i := range 3 {
		s.at(300*i).set(i, i+1, rejected, guided).sends(1)
	}
	for i := range 3 { // an earlier agent did not read this
		loggedInAt(-time.Hour)(&s.statuses[i])
	}

	s.at(1439).sends(0)
	if m := s.at(1440).sends(1)[0]; m.MemberCount != 3 || !strings.Contains(m.RepairCommand, "/release ") {
		t.Errorf("got %+v, want the release for all three", m)
	}
	s.at(2500).sends(0)
}

func TestOwnAlertOfAMemberEndsWithItsSubject(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	start := s.set(0, 1, limited).sends(1)[0]
	s.at(30).set(0, 3, rejected).sends(1)
	if end := s.at(60).set(0, 1, ok).sends(1)[0]; end.Title != start.Title {
		t.Errorf("%q ends %q", end.Title, start.Title)
	}
}

func TestRefusalsAnHourApartStaySeparate(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	for i := range 5 {
		if m := s.at(60*i).set(i, i+1, rejected).sends(1)[0]; m.Name == "" {
			t.Errorf("got %+v", m)
		}
	}
}

func TestLastMemberOfAGroupHasItsOwnAdvice(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.set(0, 3, rejected, guided).sends(1)
	s.at(24*60).set(1, 3, ok).sends(0) // the reminder waits while the group shrinks
	if reminder := s.at(25 * 60).sends(1)[0]; reminder.RepairCommand != s.statuses[0].RepairCommand {
		t.Errorf("got %+v", reminder)
	}
}

func TestNewReasonInAnOldStateBeginsWhenItIsSeen(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	for i := range 4 {
		s.at(120*i).set(i, i+1, limited).sends(1)
	}
	for i, want := range []int{1, 1, 1, 0} {
		s.statuses[i].Reason = account.ReasonModuleError
		s.at(600 + i).sends(want)
	}
}

func TestKnownLockIsNeverHeldBack(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.set(0, 11, locked).sends(1)
	for i := 11; i < 16; i++ {
		if m := s.at(i).set(i, i+1, locked).sends(1)[0]; m.Name != s.statuses[i].Name {
			t.Errorf("got %+v", m)
		}
	}
}

func TestGroupDoesNotEndOrRepeatTheExpiryOfAMember(t *testing.T) {
	t.Parallel()
	soon := expires(start.Add(13 * day))
	later := expires(start.Add(29 * day))
	s := newSite(t)
	s.set(0, 1, expiring, soon).set(1, 2, ok, later).sends(2)
	s.at(60).set(0, 1, rejected, soon).set(1, 2, rejected, later).set(2, 3, rejected).sends(1)
	s.at(120).set(0, 1, expiring, soon).set(1, 2, ok, later).set(2, 3, ok).sends(1)

	for _, end := range s.at(180).set(0, 2, ok).sends(2) {
		if end.Kind != receiver.Resolved || !strings.Contains(end.Title, "expir") {
			t.Errorf("got %+v", end)
		}
	}
}

// Alertmanager would report an alert as resolved if the agent stopped resending it.
func TestAlertsBeforeAGroupStayOpen(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	var sentLog notify.SentLog
	var open []receiver.Message
	for i := range 4 {
		now := start.Add(time.Duration(i) * time.Minute)
		seen := notify.FindingsOf(snapshotOf(s.at(i).set(i, i+1, rejected).statuses...), nil, now)
		_, sentLog = notify.NextMessages(sentLog, seen, defaultReceiver(), now)
		open = notify.RebuildAlertMessages(sentLog, seen, now)
	}

	if len(open) != 3 {
		t.Errorf("got %+v, want two integrations and their group", open)
	}
}

// The second end of a group that flaps is held back. Until it is sent, the alert has no member left, and must stay open in Alertmanager.
func TestGroupWhoseEndIsHeldBackIsResent(t *testing.T) {
	t.Parallel()
	var sentLog notify.SentLog
	var announced, resent []receiver.Message
	for i, state := range []account.State{account.StateLocked, account.StateOK, account.StateLocked, account.StateOK} {
		now := start.Add(time.Duration(i) * time.Minute)
		findings := notify.FindingsOf(snapshotOf(many(12, state, int64(i+1))...), nil, now)
		var messages []receiver.Message
		messages, sentLog = notify.NextMessages(sentLog, findings, defaultReceiver(), now)
		announced = append(announced, messages...)
		resent = notify.RebuildAlertMessages(sentLog, findings, now)
	}

	last := announced[len(announced)-1]
	isLast := func(m receiver.Message) bool {
		return m.Kind == receiver.Trouble && m.ID == last.ID && m.Title == last.Title
	}
	if last.Kind != receiver.Trouble || !slices.ContainsFunc(resent, isLast) {
		t.Errorf("resent %+v, want the open alert %+v", resent, last)
	}
}

func releaseRefused(s *estate.Status) { s.RefusedAfterRelease = true }

func TestReleaseNamesThoseItLeavesRejected(t *testing.T) {
	t.Parallel()
	for left, want := range map[int]int{1: 2, 2: 3, 3: 1, 7: 1} { // one or two come with the group's end
		s := newSite(t)
		s.set(0, 9, rejected, guided).sends(1)

		s.at(20).set(0, left, rejected, guided, releaseRefused).set(left, 9, ok).sends(0) // the release may still be running
		last := s.at(21).sends(want)[want-1]

		if last.Kind != receiver.Trouble {
			t.Errorf("with %d left, the last message is of the kind %s, want trouble", left, last.Kind)
		}
		if strings.Contains(last.RepairCommand, "/release ") {
			t.Errorf("with %d left, the command is %q, want the next step", left, last.RepairCommand)
		}
		s.at(200).sends(0)
	}
}

func TestFailedRotationsAreGroupedByTheirCause(t *testing.T) {
	t.Parallel()
	stoppedBy := func(failure string) func(*estate.Status) {
		return func(s *estate.Status) {
			s.Severity = "warning"
			s.Reason = "rotation_stopped"
			s.RotationError = failure + ": text"
		}
	}

	messages := newSite(t).set(0, 4, ok, stoppedBy("policy_refused")).set(4, 5, ok, stoppedBy("no_such_user")).sends(2)

	if got := messages[0].MemberCount; got != 4 {
		t.Errorf("the group has %d members, want 4", got)
	}
}
