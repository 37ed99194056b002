package checks_test

import (
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
)

// loggedInAt is a view of a user who last logged in so long after start.
func loggedInAt(d time.Duration, attempts int) oracle.UserStatus {
	return accounttest.With(accounttest.Counted(attempts), func(v *oracle.UserStatus) { v.LastLogin = accounttest.Start.Add(d) })
}

// Two looks around a login show whether the directory sees the pod's logins at all: only then is its count
// evidence. Asked a second time is only what can tell more.
func TestTwoLooksAroundALogin(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		counts        bool // known before
		before, after oracle.UserStatus
		login         oracle.Findings
		sees          bool
		looks         int
	}{
		"the last login moved":                  {false, loggedInAt(0, 0), loggedInAt(time.Hour, 0), acceptedAnswered, true, 2},
		"the last login stays":                  {false, loggedInAt(0, 0), loggedInAt(0, 0), acceptedAnswered, false, 2},
		"a first login is shown":                {false, accounttest.Counted(0), loggedInAt(0, 0), acceptedAnswered, true, 2},
		"the count dropped":                     {false, accounttest.Counted(2), accounttest.Counted(0), acceptedAnswered, true, 2},
		"the count was 0 and stays":             {false, accounttest.Counted(0), accounttest.Counted(0), acceptedAnswered, false, 2},
		"accepted, and the count stays":         {false, accounttest.Counted(2), accounttest.Counted(2), acceptedAnswered, false, 2},
		"refused, and the count rose":           {false, accounttest.Counted(0), accounttest.Counted(1), rotationtest.Refusal, true, 2},
		"refused, and the count stays":          {false, accounttest.Counted(2), accounttest.Counted(2), rotationtest.Refusal, false, 2},
		"refused, and the count dropped":        {false, accounttest.Counted(2), accounttest.Counted(0), rotationtest.Refusal, false, 2},
		"refused, and it does not count":        {false, accounttest.Uncounted(oracle.Yes), accounttest.Uncounted(oracle.Yes), rotationtest.Refusal, false, 2},
		"accepted, and it does not count":       {false, accounttest.Uncounted(oracle.Yes), accounttest.Uncounted(oracle.Yes), acceptedAnswered, false, 1},
		"known, accepted, nothing to learn":     {true, accounttest.Counted(0), accounttest.Counted(0), acceptedAnswered, true, 1},
		"known, accepted, others had failed":    {true, accounttest.Counted(2), accounttest.Counted(0), acceptedAnswered, true, 2},
		"known, accepted, others fail on":       {true, accounttest.Counted(2), accounttest.Counted(2), acceptedAnswered, true, 2},
		"known, and refused":                    {true, accounttest.Counted(0), accounttest.Counted(1), rotationtest.Refusal, true, 2},
		"known, and refused without being seen": {true, accounttest.Counted(0), accounttest.Counted(0), rotationtest.Refusal, true, 2},
		"not answered":                          {false, accounttest.Counted(0), accounttest.Counted(1), rotationtest.Unanswered, false, 1},
		"nothing sent":                          {false, accounttest.Counted(0), accounttest.Counted(1), rotationtest.NotSent, false, 1},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				one := recentBehind("gl")
				one.Ledger.DirectorySeesLogins = tt.counts
				directory, pod := newDirectory(tt.before), &fakePod{findings: []oracle.Findings{tt.login}}
				directory.byToken = true
				pod.onSurvey = func() { directory.sees(tt.after) }
				b := newBench(t, directory, pod, one)
				if _, err := b.check(t, "gl", account.ByEngine); err != nil {
					t.Fatal(err)
				}
				if counted := b.db.ledger(one).DirectoryCountedRefusal; counted != (name == "refused, and the count rose" || name == "known, and refused") {
					t.Errorf("it counted the refused one: %v", counted)
				}
				if l := b.db.ledger(one); l.DirectorySeesLogins != tt.sees || directory.tokens != tt.looks {
					t.Errorf("it sees logins: %v, asked %d times", l.DirectorySeesLogins, directory.tokens)
				}
			})
		})
	}
}

// A view that was dropped, because another process logged in meanwhile, is compared with nothing.
func TestALookThatAnotherProcessOvertook(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		one := recentBehind("gl")
		directory := newDirectory(loggedInAt(0, 2))
		b := newBench(t, directory, &fakePod{findings: []oracle.Findings{acceptedAnswered}}, one)
		directory.onLogin = func() {
			if directory.onLogin = nil; b.pod.surveys == 0 {
				b.db.SetLedger(one.Integration.Account(), account.Ledger{Revision: 7})
				directory.view = loggedInAt(time.Hour, 0)
			}
		}
		if _, err := b.check(t, "gl", account.ByEngine); err != nil {
			t.Fatal(err)
		}
		if l := b.db.ledger(one); l.DirectorySeesLogins || l.Revision != 8 || b.pod.surveys != 1 {
			t.Errorf("after %d logins %+v", b.pod.surveys, l)
		}
	})
}

// Without an answer to the second look, the record is judged by what storage takes for evidence.
func TestASecondLookWithoutAnAnswer(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		one := recentBehind("gl")
		pod := &fakePod{findings: []oracle.Findings{rotationtest.Refusal}}
		b := newBench(t, newDirectory(accounttest.Counted(3)), pod, one)
		pod.onSurvey = func() { b.db.fail(reads, "directory") }
		if _, err := b.check(t, "gl", account.ByEngine); err != nil {
			t.Fatal(err)
		}
		after := b.db.Snapshot("gl")
		if shown, v := account.StateAt(after, time.Now()); shown != after.Record.Reported || v.Reason != account.ReasonRefused {
			t.Errorf("stored as %+v, shown as %+v", after.Record.Reported, shown)
		}
	})
}

// While a login may still arrive, the directory's count is not read.
func TestNoLookWhileALoginIsUnderWay(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		one := recentBehind("gl")
		one.Ledger = account.Ledger{}.Charged(accounttest.Login("x", time.Now()))
		b := newBench(t, newDirectory(accounttest.Counted(1)), &fakePod{}, one)
		if decision, err := b.check(t, "gl", account.ByPerson); err != nil || decision.Denial != account.DenyInFlight {
			t.Errorf("%+v, %v", decision, err)
		}
		if logins, _ := b.directory.asked(); logins != 0 {
			t.Error("the directory was asked")
		}
		time.Sleep(35 * time.Second)
		if decision, err := b.check(t, "gl", account.ByPerson); err != nil || decision.Denial != account.Allowed {
			t.Errorf("%+v, %v", decision, err)
		}
	})
}

func TestLookedKeepsARefusal(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		view  oracle.UserStatus
		login account.LoginKnown
		want  account.LoginKnown
	}{
		"accepted, and locked since":   {accounttest.LockedView(), account.LoginAccepted, account.LoginNever},
		"accepted, and inactive since": {accounttest.Uncounted(oracle.No), account.LoginAccepted, account.LoginNever},
		"accepted, nothing wrong":      {accounttest.Counted(4), account.LoginAccepted, account.LoginAccepted},
		"refused, and locked":          {accounttest.LockedView(), account.LoginRefused, account.LoginRefused},
	} {
		s := accounttest.Snapshot()
		accounttest.WithLogin(tt.login)(&s)
		accounttest.WithView(tt.view)(&s)
		r := account.RecordAfterLookup(s, account.Verification{Ledger: s.Ledger, DirectoryAnswered: true}, accounttest.Start.Add(3*time.Hour))
		if r.Login != tt.want || r.DirectorySilent || !r.LastSuccess.Equal(s.Record.LastSuccess) {
			t.Errorf("%s: %+v", name, r)
		}
	}
	alone := accounttest.Snapshot()
	if r := account.Checked(alone, account.Verification{Findings: rotationtest.Accepted}, false, accounttest.Start); r.DirectorySilent {
		t.Error("an integration without a directory waits for one's answer")
	}
	accounttest.WithDirectory(&alone)
	if r := account.Checked(alone, account.Verification{Findings: rotationtest.Accepted}, false, accounttest.Start); !r.DirectorySilent {
		t.Error("nobody is told that the directory does not answer")
	}
}

// A look is dated when its answer came, however long the process took to store it.
func TestALookIsDatedByItsAnswer(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		one := recentBehind("gl")
		directory := newDirectory(accounttest.LockedView())
		b := newBench(t, directory, &fakePod{}, one)
		answered := time.Time{}
		directory.onLogin = func() {
			answered = time.Now()
			b.db.delay(reads, "ledger", 3*time.Second)
		}
		if _, err := b.check(t, "gl", account.ByEngine); err != nil {
			t.Fatal(err)
		}
		if seen := b.db.Snapshot("gl").Ledger.Observation; seen == nil || !seen.Observed.Equal(answered) {
			t.Errorf("answered at %v, and dated %+v", answered, seen)
		}
	})
}
