package notify_test

import (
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
	"vault-plugin-secrets-oracle-financials/oracle"
)

func watched(s *estate.Status) { s.Access = account.AccessNone }

// A conversation plans the messages of one receiver, snapshot by snapshot.
type conversation struct {
	to   config.Receiver
	told notify.SentLog
}

func (c *conversation) see(after time.Duration, statuses ...estate.Status) (messages []receiver.Message) {
	now := start.Add(after)
	messages, c.told = notify.NextMessages(c.told, findingsOf(snapshotOf(statuses...), nil, now), c.to, now)
	return messages
}

func wantTitles(t *testing.T, messages []receiver.Message, want ...string) {
	t.Helper()
	var got []string
	for _, m := range messages {
		got = append(got, shortTitle(m.Title))
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("titles (-want +got):\n%s", diff)
	}
}

func TestUnseenWatchedUserNeitherOpensNorEndsAnAlert(t *testing.T) {
	t.Parallel()
	c := conversation{to: defaultReceiver()}
	c.to.MinSeverity = account.SeverityUnknown
	unseen := func(name string) estate.Status { return integration(name, account.StateUnchecked, 2, watched) }

	wantTitles(t, c.see(0, integration("a", account.StateLocked, 1, watched), unseen("b")), "a: locked")
	wantTitles(t, c.see(time.Hour, unseen("a"), unseen("b")))
	wantTitles(t, c.see(9*time.Hour, unseen("a"), unseen("b")))

	ends := c.see(10*time.Hour, integration("a", ok, 3, watched), integration("b", ok, 3, watched))
	if len(ends) != 1 || ends[0].Kind != receiver.Resolved || ends[0].CloseReason != "" {
		t.Errorf("got %+v, want only the end of the lock", ends)
	}
}

func TestLocksOfWatchedUsersShareAMessageOnlyWithTheSameCause(t *testing.T) {
	t.Parallel()
	lockedBy := func(reason oracle.LockReason) func(*estate.Status) {
		return func(s *estate.Status) { s.DirectoryView.LockReason = reason }
	}
	all := append(many(11, account.StateLocked, 1, watched, lockedBy(oracle.LockedByAdministrator)),
		integration("stored", account.StateLocked, 1, lockedBy(oracle.LockedByAdministrator)),
		integration("vendor", account.StateLocked, 1, watched, lockedBy(oracle.LockedByPassword)))

	c := conversation{to: defaultReceiver()}
	wantTitles(t, c.see(0, all...), "pod.example.com: 11 watched users locked", "stored: locked", "vendor: locked")

	// A later lock does not wait for the group's next message.
	all = append(all, integration("late", account.StateLocked, 1, watched, lockedBy(oracle.LockedByAdministrator)))
	wantTitles(t, c.see(time.Minute, all...), "late: locked")
}

func TestWatchedUserIsNoPartOfAFaultOfItsPod(t *testing.T) {
	t.Parallel()
	for state, reason := range map[account.State]account.Reason{
		account.StateRejected:    account.ReasonNoSuchUser,
		account.StateUnreachable: account.ReasonHostNotAllowed,
	} {
		because := func(s *estate.Status) { s.Reason = reason }
		all := many(3, state, 1, because)
		for _, name := range []string{"vendor", "vendor-2", "vendor-3"} {
			all = append(all, integration(name, state, 1, because, watched))
		}

		c := conversation{to: defaultReceiver()}
		messages := c.see(0, all...)
		isOwn := func(m receiver.Message) bool { return m.Name == "vendor" }
		isGroupOfOthers := func(m receiver.Message) bool { return m.MemberCount == 3 }
		if len(messages) != 4 || !slices.ContainsFunc(messages, isOwn) || !slices.ContainsFunc(messages, isGroupOfOthers) {
			t.Errorf("%s: got %+v, want one message for each watched user and one for the three others", reason, messages)
		}
		if cause := estate.CausesIn(all).Of("m", "vendor"); cause != nil {
			t.Errorf("%s: the watched user has the cause %v, want none", reason, cause)
		}
	}
}

func TestFailedLoginsOfWatchedUserEndWithOraclesCount(t *testing.T) {
	t.Parallel()
	failing := integration("vendor", ok, 1, watched)
	failing.Reason, failing.Severity = account.ReasonForeignFailedLogins, account.SeverityWarning

	c := conversation{to: defaultReceiver()}
	wantTitles(t, c.see(0, failing), "vendor: foreign failed logins")

	ends := c.see(time.Hour, integration("vendor", ok, 2, watched))
	if len(ends) != 1 || ends[0].Kind != receiver.Resolved || strings.Contains(ends[0].Text, "for a day") {
		t.Errorf("got %+v, want an end that claims no quiet day", ends)
	}
}

func TestWatchedUsersHaveTheirOwnReminderForEveryTypeOfReceiver(t *testing.T) {
	t.Parallel()
	soon := expires(start.Add(20 * day))
	all := append(many(11, ok, 1, soon, watched), integration("a-stored", ok, 1, soon))
	for _, kind := range config.ReceiverTypes() {
		c := conversation{to: defaultReceiver()}
		c.to.Type = kind
		wantTitles(t, c.see(0, all...), "a-stored: password expires within 30 days", "pod.example.com: 11 passwords of watched users expire within 30 days")
	}
}

func TestDeadlineAdviceFitsTheMembersOfEachTeam(t *testing.T) {
	t.Parallel()
	ownedBy := func(owner string) func(*estate.Status) { return func(s *estate.Status) { s.Owner = owner } }
	o := newOffice(t, matching("vendors", config.Match{Owners: []string{"vendors"}}), matching("ledger", config.Match{Owners: []string{"ledger"}}))
	o.seeDeadline(0, 30*day, integration("gl", ok, 1, ownedBy("ledger")), integration("connector", ok, 1, ownedBy("vendors"), watched))

	for team, want := range map[string]struct{ signer, holder bool }{
		"admins":  {signer: true, holder: true},
		"vendors": {holder: true},
		"ledger":  {signer: true},
	} {
		got := o.Take(team)
		if len(got) != 1 {
			t.Fatalf("%s got %d messages, want 1", team, len(got))
		}
		if text := got[0].Text; strings.Contains(text, "signer") != want.signer || strings.Contains(text, estate.WatchedDeadlineAdvice) != want.holder {
			t.Errorf("%s got %q, want the advice %+v", team, text, want)
		}
	}
}
