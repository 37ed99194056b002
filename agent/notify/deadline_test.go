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
)

// unusedPassword describes an integration whose applications have read only tokens for 35 days.
func unusedPassword(s *estate.Status) {
	s.PasswordUnused = true
	s.TokenMoveProved = true
}

func onlyTokens(s *estate.Status) { s.Access = account.AccessToken }

// seeDeadline is like see, for a mount whose deadline is the given time after start.
func (o *office) seeDeadline(after, deadline time.Duration, statuses ...estate.Status) {
	o.snapshot = snapshotOf(statuses...)
	o.snapshot.Mounts[0].PasswordLoginDeadline = new(start.Add(deadline))
	o.QueueNewMessages(start.Add(after))
}

func TestDeadlineIsAnnouncedSixTimesToEveryTypeOfReceiver(t *testing.T) {
	t.Parallel()
	for _, kind := range config.ReceiverTypes() {
		to := matching("to", config.Match{})
		to.Type = kind
		pager := matching("pager", config.Match{})
		pager.MinSeverity = account.SeverityCritical
		o := newOffice(t, to, pager)

		// Another integration is added each day.
		var daysLeft []int
		all := []estate.Status{integration("moved", ok, 1, unusedPassword), integration("tokens", ok, 1, onlyTokens)}
		for n := range 80 {
			all = append(all, integration("z"+strings.Repeat("z", n), ok, 1))
			o.seeDeadline(time.Duration(n)*day, 70*day, all...)

			for _, m := range o.Take("to") {
				daysLeft = append(daysLeft, 70-n)
				if m.Kind != receiver.Resolved && (m.State != notify.StatePasswordsEnding || m.MemberCount != n+1) {
					t.Errorf("%s: got the state %s with %d members, want passwords_ending with %d", kind, m.State, m.MemberCount, n+1)
				}
			}
		}

		if diff := cmp.Diff([]int{60, 46, 32, 18, 4, 0}, daysLeft); diff != "" {
			t.Errorf("%s: days before the deadline (-want +got):\n%s", kind, diff)
		}
		if got := o.Take("pager"); len(got) > 0 {
			t.Errorf("a receiver of critical messages got %d, want none", len(got))
		}
	}
}

func TestEndOfDeadlineSaysWhatIsTrue(t *testing.T) {
	t.Parallel()
	gl := integration("gl", ok, 1)
	for name, tt := range map[string]struct {
		next    func(*office)
		outcome receiver.CloseReason
		says    string
		reopens bool
	}{
		"tokens are read": {
			next: func(o *office) { o.seeDeadline(day, 20*day, integration("gl", ok, 1, unusedPassword)) },
			says: "needs a password any more",
		},
		"the password is removed": {
			next: func(o *office) { o.seeDeadline(day, 20*day, integration("gl", ok, 1, onlyTokens)) },
			says: "needs a password any more",
		},
		"the date is cleared": {next: func(o *office) { o.see(day, gl) }, outcome: receiver.Closed, says: "has cleared"},
		"the date is far":     {next: func(o *office) { o.seeDeadline(day, 200*day, gl) }, outcome: receiver.Closed, says: "was changed"},
		"the date is past":    {next: func(o *office) { o.seeDeadline(day, -day, gl) }, outcome: receiver.Closed, says: "was changed"},
		"the date has come":   {next: func(o *office) { o.seeDeadline(20*day, 20*day, gl) }, outcome: receiver.Closed, says: "has arrived"},
		"the date is still near": {
			next:    func(o *office) { o.seeDeadline(day, 40*day, gl) },
			outcome: receiver.Closed,
			says:    "was changed",
			reopens: true,
		},
	} {
		o := newOffice(t)
		o.seeDeadline(0, 20*day, gl)
		first := o.Take("admins")[0]

		tt.next(o)

		got := o.Take("admins")
		at := slices.IndexFunc(got, func(m receiver.Message) bool { return m.ProblemKey == first.ProblemKey })
		if at < 0 || (len(got) > 1) != tt.reopens {
			t.Fatalf("%s: got %+v, want the end, and a new announcement: %t", name, got, tt.reopens)
		}
		if end := got[at]; end.Kind != receiver.Resolved || end.CloseReason != tt.outcome || !strings.Contains(end.Text, tt.says) {
			t.Errorf("%s: got %s with the outcome %q and %q, want an end with %q and %q", name, end.Kind, end.CloseReason, end.Text, tt.outcome, tt.says)
		}
	}
}

func TestDeadlineIsAnnouncedAgainIfAPasswordIsNeededAgain(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.seeDeadline(0, 3*day, integration("gl", ok, 1))
	o.seeDeadline(time.Minute, 3*day, integration("gl", ok, 1, unusedPassword))
	if got := o.Take("admins"); len(got) != 2 || got[1].Kind != receiver.Resolved {
		t.Fatalf("got %+v, want the warning and its end", got)
	}

	o.seeDeadline(2*time.Minute, 3*day, integration("gl", ok, 1))
	o.seeDeadline(notify.Cooldown, 3*day, integration("gl", ok, 1))
	if got := o.Take("admins"); len(got) != 1 || got[0].Kind == receiver.Resolved {
		t.Errorf("got %+v, want the warning again", got)
	}
}

// An agent that starts while Vault is down knows no date, which does not show that the date was cleared.
func TestDeadlineStaysOpenWhileMountIsUnread(t *testing.T) {
	t.Parallel()
	o := newOffice(t, team("payables"))
	ap := integration("ap", ok, 1, ofTeam("payables"))
	o.seeDeadline(0, 20*day, ap)

	receivers := []string{"admins", "payables"}
	for _, to := range receivers {
		if got := o.Take(to); len(got) != 1 {
			t.Fatalf("%s got %+v, want the announcement", to, got)
		}
	}

	o.snapshot = estate.Snapshot{Mounts: []estate.Mount{{Path: "m"}}}
	o.QueueNewMessages(start.Add(day))

	for _, to := range receivers {
		if got := o.Take(to); len(got) > 0 {
			t.Errorf("%s got %+v, want nothing", to, got)
		}
	}
}

func TestTeamHearsOnlyOfItsOwnNeededPasswords(t *testing.T) {
	t.Parallel()
	o := newOffice(t, team("payables"), team("treasury"))
	ap := integration("ap", ok, 1, ofTeam("payables"))
	gl := integration("gl", ok, 1)

	o.seeDeadline(0, 20*day, ap, integration("cm", ok, 1, ofTeam("treasury"), unusedPassword), gl)

	for to, want := range map[string][]string{"admins": {"ap", "gl"}, "payables": {"ap"}, "treasury": nil} {
		if diff := cmp.Diff(want, namesIn(o.Take(to)...)); diff != "" {
			t.Errorf("%s hears of (-want +got):\n%s", to, diff)
		}
	}

	// The integration moves to the other team.
	ap.Owner = "treasury"
	o.seeDeadline(day, 20*day, ap, gl)

	if got := o.Take("payables"); len(got) != 1 || got[0].CloseReason != receiver.Closed {
		t.Errorf("payables got %+v, want a closed alert", got)
	}
	if diff := cmp.Diff([]string{"ap"}, namesIn(o.Take("treasury")...)); diff != "" {
		t.Errorf("treasury hears of (-want +got):\n%s", diff)
	}
	if got := o.Take("admins"); len(got) > 0 {
		t.Errorf("admins got %+v, want nothing", got)
	}
}

func TestReminderAdvisesNoNewPasswordIfLoginsMayHaveEnded(t *testing.T) {
	t.Parallel()
	const action = "vault write m/reconcile/gl action=release"
	gl := integration("gl", rejected, 1, func(s *estate.Status) {
		s.PasswordLoginsMaybeEnded = true
		s.RepairCommand = action
		s.Expiry = new(start.Add(day / 2))
		s.Directory = "domain"
		s.Standby = &estate.Status{Username: "API_B"}
		s.AutoRotate = new(false)
	})

	reminders := notify.FindingsOf(snapshotOf(gl), nil, start).Expiries

	if len(reminders) != 1 || reminders[0].RepairCommand != action {
		t.Errorf("got the reminders %+v, want one with the action of the status", reminders)
	}
}
