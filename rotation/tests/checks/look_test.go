package checks_test

import (
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
)

var acceptedAnswered = func() oracle.Findings {
	f := rotationtest.Accepted
	f.Cause = oracle.Answer{Outcome: oracle.OK, Delivery: oracle.Answered, HTTPStatus: 200}
	return f
}()

// What others did is told from what the engine did: before an accepted login, which clears Oracle's count, and
// after any other.
func TestForeignFailures(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		before oracle.UserStatus // the login changes it to after
		after  oracle.UserStatus
		login  oracle.Findings
		ledger account.Ledger
		want   *int
	}{
		"nobody's":                               {accounttest.Counted(0), accounttest.Counted(0), acceptedAnswered, account.Ledger{}, new(0)},
		"others', and it logs in":                {accounttest.Counted(2), accounttest.Counted(0), acceptedAnswered, account.Ledger{}, new(2)},
		"only ours":                              {accounttest.Counted(0), accounttest.Counted(1), rotationtest.Refusal, account.Ledger{}, new(0)},
		"others' and ours":                       {accounttest.Counted(1), accounttest.Counted(2), rotationtest.Refusal, account.Ledger{}, new(1)},
		"others' while ours was on the way":      {accounttest.Counted(0), accounttest.Counted(3), rotationtest.Refusal, account.Ledger{}, new(2)},
		"it does not count":                      {accounttest.Uncounted(oracle.Yes), accounttest.Uncounted(oracle.Yes), rotationtest.Refusal, account.Ledger{}, nil},
		"others', and nothing was learned":       {accounttest.Counted(2), accounttest.Counted(2), rotationtest.NotSent, account.Ledger{}, new(2)},
		"others', and one more would lock":       {accounttest.Counted(4), accounttest.Counted(4), rotationtest.Refusal, account.Ledger{}, new(4)},
		"others' on top of ours from before":     {accounttest.Counted(3), accounttest.Counted(3), rotationtest.Refusal, account.Ledger{Charges: []account.Charge{oldRefusal("a"), oldRefusal("b")}}, new(1)},
		"ours from before, and others logged in": {accounttest.Counted(1), accounttest.Counted(1), rotationtest.Refusal, account.Ledger{Charges: []account.Charge{oldRefusal("a"), oldRefusal("b")}}, new(0)},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				one := recentBehind("gl")
				one.Ledger = tt.ledger
				directory, pod := newDirectory(tt.before), &fakePod{findings: []oracle.Findings{tt.login}}
				directory.byToken = true
				pod.onSurvey = func() { directory.sees(tt.after) }
				b := newBench(t, directory, pod, one)
				if _, err := b.check(t, "gl", account.ByEngine); err != nil {
					t.Fatal(err)
				}
				got := b.db.Snapshot("gl").Record.ForeignFailures
				if (got == nil) != (tt.want == nil) || got != nil && *got != *tt.want {
					t.Errorf("got %v, want %v", got, tt.want)
				}
			})
		})
	}
}

func oldRefusal(id string) account.Charge {
	return account.Charge{ID: id, By: account.ByEngine, State: account.ChargeRefused}
}

// A check that only looks moves the schedule on; where it sees trouble, what the last login said is not the case
// any more.
func TestACheckThatOnlyLooks(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		one := recentBehind("gl")
		b := newBench(t, newDirectory(accounttest.LockedView()), &fakePod{}, one)
		if _, err := b.check(t, "gl", account.ByEngine); err != nil {
			t.Fatal(err)
		}
		r := b.db.Snapshot("gl").Record
		if r.Login != account.LoginNever || !r.LastSuccess.Equal(one.Record.LastSuccess) || !r.LastCheck.Equal(one.Record.LastCheck) || !r.SlotBase.Equal(time.Now()) || !r.Slot.After(time.Now()) {
			t.Errorf("recorded as %+v", r)
		}
		if r.Reported.State != account.StateLocked || r.Reported.Seq != one.Record.Reported.Seq+1 {
			t.Errorf("shown as %+v", r.Reported)
		}
		slot := r.Slot
		time.Sleep(time.Minute)
		if _, err := b.check(t, "gl", account.ByPerson); err != nil {
			t.Fatal(err)
		}
		if r := b.db.Snapshot("gl").Record; !r.Slot.Equal(slot) {
			t.Error("a look between two slots moves the next one")
		}
	})
}

// What others did is not known where the directory does not answer, whatever it said before.
func TestForeignFailuresOfASilentDirectory(t *testing.T) {
	t.Parallel()
	s := accounttest.Snapshot()
	accounttest.WithForeign(2)(&s)
	accounttest.WithView(accounttest.Counted(2))(&s)
	if r := account.RecordAfterLookup(s, account.Verification{Ledger: s.Ledger.NotAnswered(), Asked: true}, accounttest.Start.Add(accounttest.Shortly)); r.ForeignFailures != nil || !r.DirectorySilent {
		t.Errorf("recorded as %+v", r)
	}
}

func TestAcceptedElsewhere(t *testing.T) {
	t.Parallel()
	s, now := accounttest.Snapshot(), accounttest.Start.Add(70*time.Minute)
	accounttest.WithLogin(account.LoginRefused)(&s)
	accounttest.WithFailures(3, account.ReasonTimeout)(&s)
	before := s.Record
	if s.Record = account.AcceptedElsewhere(s, now); !s.DueAt(now).Equal(now) {
		t.Errorf("due at %v", s.DueAt(now))
	}
	if v := account.Judge(s, now); v.State == account.StateRejected || v.State == account.StateUnreachable {
		t.Errorf("still %s", v.State)
	}
	if !s.Record.LastSuccess.Equal(now) || !s.Record.LastCheck.Equal(before.LastCheck) || s.Record.Reported != before.Reported {
		t.Errorf("recorded as %+v", s.Record)
	}
}

// A process that died before it stored a record leaves the date of the write alone, which may be ahead.
func TestAWriteByAClockThatWasAheadIsCheckedAtOnce(t *testing.T) {
	t.Parallel()
	s := accounttest.Snapshot()
	s.Integration.ID, s.Integration.Modified = "another", accounttest.Start.Add(30*account.Day)
	if due := s.DueAt(accounttest.Start); !due.Equal(accounttest.Start) {
		t.Errorf("due at %v", due)
	}
}

// A pod that cannot be asked after an unlock is asked by schedule, and not over and over.
func TestAPodThatIsDownAfterAnUnlock(t *testing.T) {
	t.Parallel()
	for name, answer := range map[string]rotationtest.Network{"503": rotationtest.Unavailable, "no connection": rotationtest.RefusesLink} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				m := newModel(t, &rotationtest.ModelAccount{LockAfter: 5}, rotationtest.CountsLogins, true)
				m.account.Locked, m.account.Count = true, 5
				m.check(account.ByEngine)
				m.account.Unlock()
				m.next = answer
				m.runs(10 * time.Hour) // fails when it loops
				if m.logins != 14 {    // one login, six retries after 1 to 32 minutes, and seven hourly checks
					t.Errorf("%d logins in ten hours", m.logins)
				}
				m.next = rotationtest.Arrives
				if m.runs(2 * time.Hour); m.state() != account.StateOK {
					m.fail("the engine does not come back")
				}
			})
		})
	}
}

// What a person writes without verifying it is noted on the account, so that what is known is older than it.
func TestAPasswordWrittenUnverified(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		user, p := accounttest.Snapshot().Integration.Account(), account.DefaultPolicy()
		db := newStorage(t)
		verifier := rotation.NewVerifier(&fakePod{}, db.node.Store)
		written := func(password account.Fingerprint) bool {
			t.Helper()
			tried, err := verifier.PasswordWritten(t.Context(), user, password, p)
			if err != nil {
				t.Fatal(err)
			}
			return tried
		}
		if !written("p") || len(db.List("ledger/")) != 0 {
			t.Errorf("an account of which nothing is known: %+v", db.Ledger(user))
		}
		db.SetLedger(user, accounttest.See(account.Ledger{}, accounttest.LockedView(), time.Now()))
		if !written("p") || account.Allow(db.Ledger(user), p, account.ByEngine, time.Now()).Denial != account.Allowed {
			t.Errorf("seen locked before: %+v", db.Ledger(user))
		}
		db.SetLedger(user, account.Ledger{}.Rejected("bad", time.Now()))
		if written("bad") || !written("good") {
			t.Error("the refused password is not told from another")
		}
	})
}

func TestForgetKeepsWhatProtects(t *testing.T) {
	t.Parallel()
	user := accounttest.Snapshot().Integration.Account()
	for name, tt := range map[string]struct {
		ledger account.Ledger
		gone   bool
	}{
		"a charge":   {accounttest.Spent(accounttest.EngineRefused), false},
		"a password": {account.Ledger{}.Rejected("p", accounttest.Start), false},
		"a ping":     {account.Ledger{Ping: true}, false},
		"a view":     {accounttest.See(account.Ledger{}, accounttest.Counted(0), accounttest.Start), true},
	} {
		db := newStorage(t)
		db.SetLedger(user, tt.ledger)
		if err := rotation.NewVerifier(&fakePod{}, db.node.Store).Forget(t.Context(), user); err != nil {
			t.Fatal(err)
		}
		if found := len(db.List("ledger/")) > 0; found == tt.gone {
			t.Errorf("%s: kept is %v", name, found)
		}
	}
}
