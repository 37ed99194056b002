package account_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/propertytest"
)

// brief formats an event as one line.
func brief(e account.Event) string {
	return fmt.Sprintf("%d day %d %s %s>%s %s v%d %s",
		e.Seq, e.Time.Sub(accounttest.Start)/account.Day, e.Kind, e.From, e.To, e.Reason, e.CredentialVersion, e.Actor)
}

type eventCase struct {
	before, after []accounttest.Change // after is applied on top of before
	day           int
	kind          account.EventKind
	act           bool // an event is forced even if the state does not change
	want          []string
}

// refusedNow adds a refused login on the given day.
func refusedNow(day int) accounttest.Change {
	return func(s *account.Snapshot) {
		at := accounttest.Start.Add(time.Duration(day) * account.Day)
		c := lockout.Charge{ID: "x", By: lockout.ByEngine, Subject: s.Integration.Subject(), Time: at, SendDeadline: at}
		s.Ledger = s.Ledger.WithCharge(c).AfterFailedLogin(c, lockout.ChargeRefused, at)
		s.Record.LastLoginResult, s.Record.LastCheck = account.LoginRefused, at
	}
}

func newPassword(s *account.Snapshot) { s.Integration.CredentialVersion = 2 }

var eventCases = map[string]eventCase{
	"a check finds nothing new": {nil, nil, 1, account.EventCheck, false, nil},
	"a check finds a module gone": {
		nil,
		[]accounttest.Change{accounttest.WithModules("forbidden", "accessible")},
		1, account.EventCheck, false,
		[]string{"2 day 1 check ok>limited module_forbidden v1 someone"},
	},
	"only the reason changes": {
		nil,
		[]accounttest.Change{accounttest.WithModules("empty", "empty")},
		1, account.EventCheck, false,
		[]string{"2 day 1 check ok>ok no_rows v1 someone"},
	},
	"a check begins a hold": {
		nil,
		[]accounttest.Change{refusedNow(1)},
		1, account.EventCheck, false,
		[]string{"2 day 1 hold ok>rejected login_refused v1 someone"},
	},
	"a release": {[]accounttest.Change{refusedNow(1)}, []accounttest.Change{accounttest.WithLogin(account.LoginAccepted), func(s *account.Snapshot) {
		s.Ledger, s.Record.LastCheck = s.Ledger.AfterAcceptedLogin(), accounttest.Start.Add(2*account.Day)
	}}, 2, account.EventRelease, true, []string{"3 day 2 release rejected>ok logged_in v1 someone"}},
	"a release that is refused": {
		[]accounttest.Change{refusedNow(1)},
		[]accounttest.Change{refusedNow(2)},
		2, account.EventRelease, true,
		[]string{"3 day 2 release rejected>rejected login_refused v1 someone"},
	},
	"a check of a refused password": {[]accounttest.Change{refusedNow(1)}, []accounttest.Change{refusedNow(2)}, 2, account.EventCheck, false, nil},
	"a check while the hold runs": {
		[]accounttest.Change{func(s *account.Snapshot) { s.Policy.HoldPeriod = 3 * account.Day }, refusedNow(1)},
		[]accounttest.Change{refusedNow(2), accounttest.WithView(accounttest.Counted(2))},
		2, account.EventCheck, false,
		[]string{"3 day 2 check rejected>rejected wrong_password v1 someone"},
	},
	"a write": {nil, []accounttest.Change{newPassword}, 1, account.EventWrite, true, []string{"2 day 1 write ok>ok logged_in v2 someone"}},
	"a write that changes what is shown": {
		nil,
		[]accounttest.Change{newPassword, accounttest.WithLogin(account.LoginNever)},
		1, account.EventWrite, true,
		[]string{"2 day 1 write ok>unchecked never_checked v2 someone"},
	},
	"a write that pauses": {
		nil,
		[]accounttest.Change{accounttest.WithPause(3 * account.Day)},
		1, account.EventWrite, true,
		[]string{"2 day 1 pause ok>paused paused v1 someone"},
	},
	"a write that ends a pause": {
		[]accounttest.Change{accounttest.WithPause(3 * account.Day)},
		[]accounttest.Change{func(s *account.Snapshot) { s.Integration.PausedUntil = time.Time{} }},
		1, account.EventWrite, true,
		[]string{"3 day 1 pause paused>ok logged_in v1 someone"},
	},
	"a pause ends by time, and a write comes": {
		[]accounttest.Change{accounttest.WithPause(account.Day)},
		[]accounttest.Change{newPassword},
		2, account.EventWrite, true,
		[]string{"3 day 1 pause paused>ok logged_in v1 engine", "4 day 2 write ok>ok logged_in v2 someone"},
	},
	"several changes by time, and a refusal": {
		[]accounttest.Change{accounttest.WithPause(3 * account.Day)},
		[]accounttest.Change{refusedNow(120)},
		120, account.EventCheck, false,
		[]string{
			"3 day 3 pause paused>ok logged_in v1 engine", "4 day 76 check ok>expiring password_expiring v1 engine",
			"5 day 90 check expiring>expiring password_past_expiry v1 engine", "6 day 120 hold expiring>expired login_refused_past_age v1 someone",
		},
	},
	"a rotation was promoted": {
		nil,
		[]accounttest.Change{newPassword},
		1, account.EventRotation, true,
		[]string{"2 day 1 rotation ok>ok logged_in v2 someone"},
	},
	"a rotation changed nothing":      {nil, nil, 1, account.EventRotation, true, []string{"2 day 1 rotation ok>ok logged_in v1 someone"}},
	"a step of a rotation on the way": {nil, nil, 1, account.EventRotation, false, nil},
	"a rotation is not settled": {
		nil,
		[]accounttest.Change{accounttest.InPhase(account.PhaseUnresolved)},
		1, account.EventRotation, true,
		[]string{"2 day 1 rotation ok>unresolved rotation_unresolved v1 someone"},
	},
	"a rotation is refused in its verification": {
		nil,
		[]accounttest.Change{accounttest.InPhase(account.PhaseUnverified), refusedNow(1)},
		1, account.EventRotation, true,
		[]string{"2 day 1 rotation ok>rejected login_refused v1 someone"},
	},
	"a person settles a rotation": {
		[]accounttest.Change{accounttest.InPhase(account.PhaseUnresolved)},
		[]accounttest.Change{accounttest.InPhase(account.PhaseIdle), newPassword},
		1, account.EventReconcile, true,
		[]string{"3 day 1 reconcile unresolved>ok logged_in v2 someone"},
	},
	"a person states what is stored already": {nil, nil, 1, account.EventReconcile, true, []string{"2 day 1 reconcile ok>ok logged_in v1 someone"}},
	"the previous password expired before a write": {
		nil,
		[]accounttest.Change{newPassword, func(s *account.Snapshot) { s.Integration.PasswordSetAt = accounttest.Start.Add(91 * account.Day) }},
		91, account.EventWrite, true,
		[]string{
			"2 day 76 check ok>expiring password_expiring v1 engine",
			"3 day 90 check expiring>expiring password_past_expiry v1 engine", "4 day 91 write expiring>ok logged_in v2 someone",
		},
	},
	"a policy was changed, and a check comes": {
		[]accounttest.Change{func(s *account.Snapshot) {
			s.Policy.ExpiryWarning, s.Policy.Modified = 88*account.Day, accounttest.Start.Add(4*account.Day)
		}},
		[]accounttest.Change{refusedNow(5)},
		5, account.EventCheck, false,
		[]string{"2 day 4 check ok>expiring password_expiring v1 engine", "3 day 5 hold expiring>rejected login_refused v1 someone"},
	},
	"a policy was changed after time changed something": {
		[]accounttest.Change{func(s *account.Snapshot) {
			s.HostAllowed, s.MountConfigModifiedAt = false, accounttest.Start.Add(80*account.Day)
		}},
		[]accounttest.Change{newPassword},
		81, account.EventWrite, true,
		[]string{"2 day 76 check ok>unreachable host_not_allowed v1 engine", "3 day 81 write unreachable>unreachable host_not_allowed v2 someone"},
	},
	"a policy that was changed before time changed something": {
		[]accounttest.Change{accounttest.WithPause(3 * account.Day), func(s *account.Snapshot) {
			s.Policy.ExpiryWarning, s.Policy.Modified = 88*account.Day, accounttest.Start.Add(account.Day)
		}},
		nil, 5, account.EventCheck, false,
		[]string{"3 day 3 pause paused>expiring password_expiring v1 engine"},
	},
}

func TestEventsOf(t *testing.T) {
	t.Parallel()
	for name, tt := range eventCases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			before := accounttest.Snapshot()
			for _, alter := range tt.before {
				alter(&before)
			}

			if len(tt.before) > 0 && before.Policy.Modified.IsZero() && before.MountConfigModifiedAt.IsZero() || !before.Integration.PausedUntil.IsZero() {
				// The state stored at that time.
				before.Record.ReportedState = account.StateAfter(accounttest.Snapshot(), before, accounttest.Start.Add(time.Hour))
				if before.Record.LastLoginResult == account.LoginRefused {
					before.Record.ReportedState = account.StateAfter(accounttest.Snapshot(), before, accounttest.Start.Add(account.Day))
				}
			}

			after := before
			for _, alter := range tt.after {
				alter(&after)
			}

			at := accounttest.Start.Add(time.Duration(tt.day) * account.Day)
			shown := account.StateAfter(before, after, at)
			if tt.act {
				shown = shown.WithForcedEvent(before, at)
			}

			events := account.EventsOf(before, after, shown, account.RecordUpdate{At: at, Kind: tt.kind, Actor: "someone"})
			var got []string
			for i, e := range events {
				got = append(got, brief(e))
				if e.Seq != before.Record.ReportedState.Seq+int64(i)+1 {
					t.Errorf("number %d after %d", e.Seq, before.Record.ReportedState.Seq)
				}
			}

			if !slices.Equal(got, tt.want) {
				t.Errorf("got  %q\nwant %q", got, tt.want)
			}
			if last := before.Record.ReportedState.Seq + int64(len(events)); last != shown.Seq {
				t.Errorf("the last event is %d, event_seq %d", last, shown.Seq)
			}
		})
	}
}

func TestEveryEventKindIsReached(t *testing.T) {
	t.Parallel()
	for _, kind := range account.EventKinds() {
		reached := slices.ContainsFunc(slices.Collect(wanted()), func(line string) bool {
			var seq, day int
			var got string
			_, err := fmt.Sscanf(line, "%d day %d %s", &seq, &day, &got)
			return err == nil && got == string(kind)
		})
		if !reached && kind != account.EventRoles { // the store adds these: see test/sim/fleet
			t.Errorf("no row reaches %s", kind)
		}
	}
}

func wanted() func(yield func(string) bool) {
	return func(yield func(string) bool) {
		for _, tt := range eventCases {
			for _, line := range tt.want {
				if !yield(line) {
					return
				}
			}
		}
	}
}

func TestCreationEmitsOneEvent(t *testing.T) {
	t.Parallel()
	created, at := accounttest.Snapshot(), accounttest.Start.Add(time.Hour)
	change := account.RecordUpdate{At: at, Kind: account.EventWrite, Actor: "someone"}
	predecessor := accounttest.Snapshot()
	predecessor.Integration.ID = "older"
	predecessor.Record.Subject.IntegrationID = "older"
	predecessor.Record.ReportedState.Seq = 40

	for name, before := range map[string]account.Snapshot{"none before": {}, "one of the same name": predecessor} {
		events := account.EventsOf(before, created, account.FirstState(created, at), change)
		if len(events) != 1 || brief(events[0]) != "1 day 0 write >ok logged_in v1 someone" {
			t.Errorf("%s: %+v", name, events)
		}
	}
}

func numbered(from, to int64) []account.Event {
	var events []account.Event
	for n := from; n <= to; n++ {
		events = append(events, account.Event{Seq: n})
	}
	return events
}

func TestHistoryWith(t *testing.T) {
	t.Parallel()
	five := account.History{}.With("id", numbered(1, 5)...)
	full := account.History{}.With("id", numbered(1, 100)...)
	tests := map[string]struct {
		history  account.History
		id       string
		add      []account.Event
		from, to int64
	}{
		"the next":                    {five, "id", numbered(6, 7), 1, 7},
		"none":                        {five, "id", nil, 1, 5},
		"one that never happened":     {five, "id", numbered(5, 5), 1, 5},
		"several that never happened": {five, "id", numbered(3, 4), 1, 4},
		"another integration's":       {five, "other", numbered(1, 2), 1, 2},
		"another integration's, none": {five, "other", nil, 1, 0},
		"a hundred are kept":          {full, "id", numbered(101, 103), 4, 103},
		"a hundred at once":           {five, "id", numbered(6, 300), 201, 300},
	}

	for name, tt := range tests {
		got := tt.history.With(tt.id, tt.add...)
		if !slices.Equal(got.Events, numbered(tt.from, tt.to)) || got.IntegrationID != tt.id {
			t.Errorf("%s: %d events of %s: %+v", name, len(got.Events), got.IntegrationID, got.Events)
		}
	}

	if changed := five.With("id", account.Event{Seq: 5, Actor: "other"}); changed.Events[4].Actor != "other" || five.Events[4].Actor != "" {
		t.Error("an event that never happened stays, or the history before was changed")
	}
}

func TestAppendAndSplitRecent(t *testing.T) {
	t.Parallel()
	recent := func(from, to int64) account.History {
		return account.History{IntegrationID: "id", Events: numbered(from, to)}
	}

	none := account.History{}
	const full = account.MaxRecentEvents
	tests := map[string]struct {
		recent        account.History
		id            string
		added         []account.Event
		kept, leaving []account.Event
	}{
		"the first":                            {none, "id", numbered(1, 1), numbered(1, 1), nil},
		"the next":                             {recent(4, 6), "id", numbered(7, 8), numbered(4, 8), nil},
		"nothing new":                          {recent(4, 6), "id", nil, numbered(4, 6), nil},
		"the last for which there is room":     {recent(1, full-1), "id", numbered(full, full), numbered(1, full), nil},
		"one too many":                         {recent(1, full), "id", numbered(full+1, full+1), numbered(full+1, full+1), numbered(1, full)},
		"two, and room for one":                {recent(1, full-1), "id", numbered(full, full+1), numbered(full, full+1), numbered(1, full-1)},
		"nothing new, and no room for another": {recent(1, full), "id", nil, nil, numbered(1, full)},
		"nothing new, and room for one":        {recent(1, full-1), "id", nil, numbered(1, full-1), nil},
		"many at once, and none before":        {none, "id", numbered(1, full+3), numbered(1, full+3), nil},
		"many at once":                         {recent(1, 2), "id", numbered(3, full+4), numbered(3, full+4), numbered(1, 2)},
		"more than are kept at all":            {recent(1, 8), "id", numbered(9, 106), numbered(9, 106), numbered(7, 8)},
		"far more than are kept at all":        {recent(1, 8), "id", numbered(9, 300), numbered(201, 300), nil},
		"a number that is taken again":         {recent(4, 6), "id", numbered(6, 7), numbered(4, 7), nil},
		"a number that is taken again, full":   {recent(1, full), "id", numbered(full, full+1), numbered(full, full+1), numbered(1, full-1)},
		"of another integration":               {recent(4, 6), "new", numbered(1, 1), numbered(1, 1), nil},
		"of another integration, full":         {recent(1, full), "new", nil, nil, nil},
	}

	for name, tt := range tests {
		before := slices.Clone(tt.recent.Events)
		kept, leaving := tt.recent.AppendAndSplitRecent(tt.id, tt.added...)
		if !slices.Equal(kept.Events, tt.kept) || !slices.Equal(leaving, tt.leaving) || kept.IntegrationID != tt.id {
			t.Errorf("%s: kept are %+v, and %+v leaves", name, kept, leaving)
		}
		if !slices.Equal(tt.recent.Events, before) {
			t.Errorf("%s: what was stored was changed", name)
		}
	}
}

func TestHistoryOf(t *testing.T) {
	t.Parallel()
	h := account.History{IntegrationID: "id", Events: numbered(1, 3)}
	if len(h.EventsFor("id")) != 3 || h.EventsFor("other") != nil || (account.History{}).EventsFor("id") != nil {
		t.Error("the events of one integration are told of another one")
	}
}

// Whichever writes are lost, the history and the record together hold the latest committed events, each exactly once.
func TestRecordAndHistoryKeepCommittedEvents(t *testing.T) {
	t.Parallel()
	propertytest.Check(t, func(t *rapid.T) {
		var history, record account.History // as stored
		var want []account.Event
		for attempt := range rapid.IntRange(1, 60).Draw(t, "attempts") {
			first := int64(len(want)) + 1
			added := numbered(first, first-1+int64(rapid.IntRange(0, 12).Draw(t, "events")))
			for i := range added {
				added[i].CredentialVersion = attempt // makes the events of different attempts distinct
			}

			kept, leaving := record.AppendAndSplitRecent("id", added...)
			if len(kept.Events) > max(account.MaxRecentEvents, len(added)) {
				t.Fatalf("%d events are stored with the record", len(kept.Events))
			}

			if len(leaving) > 0 {
				if rapid.Bool().Draw(t, "the history is written") {
					history = history.With("id", leaving...)
				}
				if rapid.Bool().Draw(t, "the process dies after the history") {
					continue
				}
				history = history.With("id", leaving...)
			}

			if rapid.Bool().Draw(t, "the record is written") {
				record, want = kept, append(want, added...)
			}

			told := history.With("id", record.EventsFor("id")...).Events
			if last := want[max(0, len(want)-account.MaxEvents):]; !slices.Equal(told, last) {
				t.Fatalf("told are %+v, not %+v", told, last)
			}
		}
	})
}
