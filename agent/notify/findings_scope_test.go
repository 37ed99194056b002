package notify_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/estate/estatetest"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

func startingAt(after time.Duration) func(*estate.Status) {
	return func(s *estate.Status) { s.StateSince = new(start.Add(after)) }
}

func loggedInAt(after time.Duration) func(*estate.Status) {
	return func(s *estate.Status) { s.LastSuccess = new(start.Add(after)) }
}

func failedCheckAt(after time.Duration) func(*estate.Status) {
	return func(s *estate.Status) {
		s.InconclusiveCheckCount = 1
		s.LastCheck = new(start.Add(after))
	}
}

func TestTeamHearsOfItsDirectoriesSignersAndRoles(t *testing.T) {
	t.Parallel()
	o := newOffice(t, team("tax"))
	seeWith := func(directory, signer string, after time.Duration) {
		statuses := []estate.Status{integration("gl", ok, 1), integration("vat", ok, 1, ofTeam("tax"))}
		statuses[0].RolesChange = &estate.RolesChange{Time: start, Username: "GL"}
		statuses[1].RolesChange = &estate.RolesChange{Time: start, Username: "VAT"}
		statuses[1].Directory = directory
		statuses[1].Token = &estate.TokenAccessStatus{Signer: signer}

		o.snapshot = snapshotOf(statuses...)
		mount := &o.snapshot.Mounts[0]
		for _, name := range []string{"a", "b"} {
			mount.Directories = append(mount.Directories, estate.Directory{Mount: "m", Name: name, State: account.DirectoryHeld})
			mount.Signers = append(mount.Signers, estate.Signer{Mount: "m", Name: name, State: account.SignerRefused})
		}
		*mount = estatetest.Judged(*mount, start)
		o.QueueNewMessages(start.Add(after))
	}

	seeWith("a", "b", 0)
	seeWith("", "b", time.Minute)
	seeWith("", "a", 2*time.Minute)

	wantSubjects(t, o.Take("tax"),
		"03-02 11:00 warning directories/a: held",
		"03-02 11:00 critical signers/b: refused",
		"03-02 11:00 warning vat: roles of VAT changed",
		"03-02 11:01 closed directories/a: held",
		"03-02 11:02 critical signers/a: refused",
		"03-02 11:02 closed signers/b: refused",
	)
}

func TestTroubleOfMountGoesToAll(t *testing.T) {
	t.Parallel()
	o := newOffice(t, team("tax"), team("idle"))
	o.see(0, integration("vat", locked, 1, ofTeam("tax")))
	o.Take("tax")

	// After a restart, the mount has no integrations until it is read. That must not close the team's alert.
	o.snapshot = estate.Snapshot{Mounts: []estate.Mount{{Path: "m"}}}
	o.QueueNewMessages(start.Add(time.Minute))
	o.QueueNewMessages(start.Add(7 * time.Minute))

	wantSubjects(t, o.Take("tax"), "03-02 11:07 critical m: cannot be read")
	wantSubjects(t, o.Take("idle"), "03-02 11:07 critical m: cannot be read")
}

func TestFailingStorageNamesNoOtherTeam(t *testing.T) {
	t.Parallel()
	o := newOffice(t, team("tax"))
	other := integration("payroll", account.StateUnchecked, 1)
	other.Reason = account.ReasonStorageFailing
	other.Severity = account.SeverityWarning
	other.RepairCommand = "vault write -f m/check/payroll"

	o.see(0, other)

	told := o.Take("tax")
	wantSubjects(t, told, "03-02 11:00 warning m: results cannot be stored")
	if got := fmt.Sprint(told); strings.Contains(got, other.Name) {
		t.Errorf("the team gets %s, want no mention of %s", got, other.Name)
	}
}

func TestWhoHearsOfFailingReceiver(t *testing.T) {
	t.Parallel()
	for broken, want := range map[string][]string{"admins": {"tax", "idle"}, "tax": {"admins"}} {
		synctest.Test(t, func(t *testing.T) {
			from := &source{}
			from.set(integration("vat", locked, 1, ofTeam("tax")))
			inboxes := map[string]*fakeReceiver{"admins": {}, "tax": {}, "idle": {}}
			inboxes[broken].answer = func(int) error { return errNoAnswer }

			s := run(t, &fakeDisk{}, from,
				to("admins", inboxes["admins"]),
				notify.Destination{Settings: team("tax"), Receiver: inboxes["tax"]},
				notify.Destination{Settings: team("idle"), Receiver: inboxes["idle"]},
			)
			advance(10 * time.Minute)
			s.stop()

			for name, inbox := range inboxes {
				got := strings.Contains(fmt.Sprint(inbox.messages()), "receiver/"+broken)
				if got != slices.Contains(want, name) {
					t.Errorf("%s is told that %s fails: %t, want only %v", name, broken, got, want)
				}
			}
		})
	}
}

func TestHandoverClosesEveryKindOfAlert(t *testing.T) {
	t.Parallel()
	foreignFailures := func(s *estate.Status) {
		s.Reason = account.ReasonForeignFailedLogins
		s.Severity = account.SeverityWarning
	}

	for name, statuses := range map[string][]estate.Status{
		"a lock":               many(1, locked, 1),
		"a group":              many(4, rejected, 1),
		"an outage":            many(2, unreachable, 1),
		"an expiry":            many(1, expiring, 1, expires(start.Add(40*day))),
		"a reminder":           many(1, ok, 1, expires(start.Add(20*day))),
		"a group of reminders": many(11, expiring, 1, expires(start.Add(3*time.Hour))),
		"failed logins":        many(1, ok, 1, foreignFailures),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := newOffice(t, team("a"), team("b"))

			// The integrations go back and forth, faster than any cooldown.
			owners := []string{"a", "b"}
			for turn := range 7 {
				for i := range statuses {
					statuses[i].Owner = owners[0]
				}
				o.see(time.Duration(turn)*time.Minute, statuses...)

				if got := namesIn(o.Take(owners[0])...); len(got) != len(statuses) {
					t.Errorf("turn %d: the new team is told of %v, want %d integrations", turn, got, len(statuses))
				}
				if turn > 0 {
					o.wantClosed(t, owners[1])
				}
				slices.Reverse(owners)
			}
		})
	}
}

// wantClosed checks that the receiver's only new message closes an alert, and that Alertmanager would be sent no open one.
func (o *office) wantClosed(t *testing.T, name string) {
	t.Helper()
	if got := o.Take(name); len(got) != 1 || got[0].CloseReason != receiver.Closed {
		t.Errorf("%s gets %+v, want one closed alert", name, got)
	}
	for _, m := range o.Refreshed(name) {
		if m.Kind != receiver.Resolved {
			t.Errorf("%q is still sent to %s, want only ends", m.Title, name)
		}
	}
}

func TestGroupDoesNotCallHandedOverMemberResolved(t *testing.T) {
	t.Parallel()
	o := newOffice(t, team("tax"))
	soon := expires(start.Add(20 * day))
	o.see(0, many(11, ok, 1, ofTeam("tax"), soon)...)
	o.Take("tax")

	o.see(time.Hour, append(many(10, ok, 2, ofTeam("tax"), expires(start.Add(90*day))), integration("i010", ok, 1, soon))...)

	wantSubjects(t, o.Take("tax"), "03-02 12:00 partly resolved pod.example.com: 11 passwords expire within 30 days")
}

func TestHandoverNamesMembersOfOpenGroupsAtOnce(t *testing.T) {
	t.Parallel()
	for _, state := range []account.State{rejected, unreachable} {
		o := newOffice(t, team("old"), team("new"))
		statuses := many(4, state, 1)
		statuses[0].Owner = "old"
		statuses[1].Owner = "new"
		statuses[3].Owner = "old"
		o.see(0, append(statuses[:3:3], integration("i003", ok, 1, ofTeam("old")))...)
		o.Take("old")
		o.Take("new")

		o.see(time.Minute, statuses...)
		wantSubjects(t, o.Take("old")) // a member that joins is named an hour later

		statuses[0].Owner = "new"
		o.see(2*time.Minute, statuses...)

		for name, want := range map[string][]string{"old": {"i003"}, "new": {"i000", "i001"}} {
			if got := namesIn(o.Take(name)...); !slices.Equal(got, want) {
				t.Errorf("%s: the %s team is told of %v, want %v", state, name, got, want)
			}
		}
	}
}

func TestHandoverClosesOutageWithoutAnotherCheck(t *testing.T) {
	t.Parallel()
	o := newOffice(t, team("tax"))
	statuses := []estate.Status{integration("a", unreachable, 1, ofTeam("tax")), integration("b", ok, 1, ofTeam("tax"))}
	startingAt(-day)(&statuses[1])
	failedCheckAt(-20 * time.Minute)(&statuses[1])
	o.see(0, statuses...)
	o.Take("tax")

	statuses[0].Owner = ""
	statuses[1].Owner = ""
	o.see(time.Minute, statuses...)

	o.wantClosed(t, "tax")
}

func TestTeamGetsPodAdviceOnlyForOneCause(t *testing.T) {
	t.Parallel()
	hoursApart := many(10, rejected, 1)
	for i := range hoursApart {
		startingAt(-time.Duration(i+1) * 2 * time.Hour)(&hoursApart[i])
	}
	checkedDaily := slices.Clone(hoursApart[:2])
	checkedDaily[0].LastSuccess = new(start.Add(-day))

	for name, test := range map[string]struct {
		others []estate.Status
		want   bool
	}{
		"one other":            {many(1, rejected, 1), false},
		"two others":           {many(2, rejected, 1), true},
		"ten, hours apart":     {hoursApart, false},
		"two, checked daily":   {checkedDaily, true},
		"others of yesterday":  {many(12, rejected, 1, startingAt(-day)), false},
		"others on a test pod": {many(5, rejected, 1, on("https://test.example.com")), false},
	} {
		o := newOffice(t, team("tax"))
		own := integration("vat", rejected, 1, ofTeam("tax"), loggedInAt(-3*time.Hour))

		o.see(0, own)
		o.see(time.Minute, append(test.others, own)...)

		told := o.Take("tax")
		if action := told[len(told)-1].RepairCommand; strings.Contains(action, "m/release") != test.want {
			t.Errorf("%s: the last command is %q, want the pod's release: %t", name, action, test.want)
		}
	}
}

func TestOtherTeamsLinkMembersThatBeginHoursApart(t *testing.T) {
	t.Parallel()
	for _, state := range []account.State{rejected, unreachable} {
		o := newOffice(t, team("tax"))
		statuses := many(8, state, 1)
		statuses[2].Owner = "tax"
		statuses[7].Owner = "tax"

		for i := range statuses {
			after := time.Duration(i) * 35 * time.Minute
			startingAt(after)(&statuses[i])
			o.see(after, statuses[:i+1]...)
		}

		if open := o.Refreshed("tax"); len(open) != 1 || open[0].MemberCount != 2 {
			t.Errorf("%s: the open alerts are %+v, want one with two members", state, open)
		}
	}
}

func TestRejectedReleaseCountsTheWholePod(t *testing.T) {
	t.Parallel()
	o := newOffice(t, team("tax"))
	statuses := many(5, rejected, 1)
	statuses[0].Owner = "tax"
	o.see(0, statuses...)
	o.Take("tax")

	// The polls fall between the logins of the release, and between those an hour later.
	for hour, reason := range []account.Reason{account.ReasonUnlockedWaiting, account.ReasonLoginRefused} {
		for i := range statuses {
			statuses[i].RefusedAfterRelease = true
			statuses[i].Reason = reason
			o.see(time.Duration(hour*60+10+i)*time.Minute, statuses...)
		}
	}
	wantSubjects(t, o.Take("tax"), "03-02 11:12 critical pod.example.com: several integrations rejected")

	copy(statuses[2:], many(5, ok, 2)[2:])
	o.see(3*time.Hour, statuses...)
	o.see(4*time.Hour, statuses...)
	wantSubjects(t, o.Take("tax"), "03-02 14:00 changed pod.example.com: several integrations rejected", "03-02 14:00 critical i000: rejected")
}

func TestFailedCheckJoinsOnlyRecentOutageOfOtherTeam(t *testing.T) {
	t.Parallel()
	for since, want := range map[time.Duration][]string{
		-20 * time.Minute: {"03-02 11:00 warning pod.example.com: unreachable"},
		-9 * day:          nil,
	} {
		o := newOffice(t, team("tax"), team("healthy"))

		o.see(0,
			integration("ap", ok, 1, ofTeam("healthy")),
			integration("gl", unreachable, 1, startingAt(since)),
			integration("vat", ok, 1, ofTeam("tax"), failedCheckAt(0)),
		)

		wantSubjects(t, o.Take("tax"), want...)
		wantSubjects(t, o.Take("healthy"))
	}
}

func TestAlertEndsOnItsLastServer(t *testing.T) {
	t.Parallel()
	const moved = "https://new.example.com"
	o := newOffice(t)

	o.see(0, integration("gl", locked, 1))
	o.see(time.Minute, integration("gl", locked, 1, on(moved)))
	o.see(time.Hour, integration("gl", ok, 2, on(moved)))

	if got := o.Take("admins")[1].ServerURL; got != moved {
		t.Errorf("the end has the server %s, want %s", got, moved)
	}
}
