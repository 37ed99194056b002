package lockout_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestFailedLoginShortensDeadline(t *testing.T) {
	t.Parallel()
	c := accounttest.Login("x", accounttest.Start)
	tests := map[string]struct {
		settled time.Duration // after it was charged
		free    time.Duration // when another may begin
	}{
		"at once":              {0, 5 * time.Second},
		"within its time":      {10 * time.Second, 15 * time.Second},
		"at its end":           {30 * time.Second, 35 * time.Second},
		"by one that was late": {time.Minute, 35 * time.Second},
	}

	for name, tt := range tests {
		l := lockout.Ledger{}.WithCharge(c).AfterFailedLogin(c, lockout.ChargeUnanswered, accounttest.Start.Add(tt.settled))
		if got := l.Charges[0]; !got.Time.Equal(accounttest.Start.Add(tt.settled)) || got.ID != "x" || len(l.Charges) != 1 {
			t.Errorf("%s: kept as %+v", name, got)
		}

		free := accounttest.Start.Add(tt.free)
		if got := lockout.Allow(l, defaultLimits, lockout.ByOperator, free.Add(-1)); got.Denial != lockout.DenyInFlight || !got.Until.Equal(free) {
			t.Errorf("%s: before the margin has passed: %+v", name, got)
		}
		if got := lockout.Allow(l, defaultLimits, lockout.ByOperator, free); got.Denial != lockout.Allowed {
			t.Errorf("%s: afterwards: %+v", name, got)
		}
	}

	refused := lockout.Ledger{}.WithCharge(c).AfterFailedLogin(c, lockout.ChargeRefused, accounttest.Start)
	if lockout.Allow(refused, defaultLimits, lockout.ByOperator, accounttest.Start).Denial != lockout.Allowed {
		t.Error("a refused login, which was answered, bars the next")
	}
}

// The latest deadline applies, even if it belongs to an earlier charge.
func TestEveryLoginInFlightBlocksOthers(t *testing.T) {
	t.Parallel()
	long, short := accounttest.Login("x", accounttest.Start), accounttest.Login("y", accounttest.Start)
	short.SendDeadline = accounttest.Start.Add(time.Second)
	l := lockout.Ledger{}.WithCharge(long)

	l = l.WithCharge(short)
	got := lockout.Allow(l, defaultLimits, lockout.ByOperator, accounttest.Start.Add(10*time.Second))
	if got.Denial != lockout.DenyInFlight || !got.Until.Equal(accounttest.Start.Add(35*time.Second)) {
		t.Errorf("got %+v", got)
	}
	if l.Charges[0].State != lockout.ChargeUnanswered || l.Charges[1].State != lockout.ChargePending || !l.PingFirst {
		t.Errorf("the one whose process died is %+v", l)
	}
}

func TestRecentlyRejected(t *testing.T) {
	t.Parallel()
	short, long := defaultLimits, defaultLimits
	short.OperatorLoginWindow, long.OperatorLoginWindow = time.Minute, 3*time.Hour

	l := lockout.Ledger{}.WithRejectedPassword("p", accounttest.Start)
	tests := map[string]struct {
		ledger lockout.Ledger
		print  lockout.Fingerprint
		policy lockout.Limits
		after  time.Duration
		until  time.Duration // 0: not known
	}{
		"at once":                      {l, "p", defaultLimits, 0, time.Hour},
		"at least an hour":             {l, "p", short, time.Hour - 1, time.Hour},
		"no longer than an hour":       {l, "p", short, time.Hour, 0},
		"as long as a longer window":   {l, "p", long, 3*time.Hour - 1, 3 * time.Hour},
		"no longer than that":          {l, "p", long, 3 * time.Hour, 0},
		"another password":             {l, "q", long, time.Minute, 0},
		"no password":                  {l, "", long, time.Minute, 0},
		"no password, noted":           {lockout.Ledger{}.WithRejectedPassword("", accounttest.Start), "", long, time.Minute, 0},
		"cleared by an accepted login": {l.AfterAcceptedLogin(), "p", long, time.Minute, 0},
		"not by another password":      {l.AfterPasswordWrite("q", long, accounttest.Start), "p", long, time.Minute, 3 * time.Hour},
		"refused again":                {l.WithRejectedPassword("p", accounttest.Start.Add(time.Hour)), "p", long, 3 * time.Hour, 4 * time.Hour},
		"refused before another was":   {l.WithRejectedPassword("q", accounttest.Start.Add(time.Hour)), "p", long, time.Minute, 3 * time.Hour},
		"the one refused after it":     {l.WithRejectedPassword("q", accounttest.Start.Add(time.Hour)), "q", long, time.Minute, 4 * time.Hour},
		"refused before, and once again": {
			l.WithRejectedPassword("q", accounttest.Start).WithRejectedPassword("p", accounttest.Start.Add(time.Hour)), "q", long, time.Minute,
			3 * time.Hour,
		},
	}

	for name, tt := range tests {
		until, known := tt.ledger.RecentlyRejected(tt.print, tt.policy, accounttest.Start.Add(tt.after))
		if known != (tt.until > 0) || known && !until.Equal(accounttest.Start.Add(tt.until)) {
			t.Errorf("%s: known is %v, until %v", name, known, until)
		}
	}
}

func TestEmptyFingerprintIsNeverRejected(t *testing.T) {
	t.Parallel()
	if l := (lockout.Ledger{}).WithRejectedPassword("", accounttest.Start); len(l.RejectedPasswords) != 0 {
		t.Errorf("noted %+v", l.RejectedPasswords)
	}
	l := lockout.Ledger{RejectedPasswords: []lockout.RejectedPassword{{Time: accounttest.Start}}}
	if _, known := l.RecentlyRejected("", defaultLimits, accounttest.Start); known {
		t.Error("no password at all is known as refused")
	}
}

func TestRejectionsAreBounded(t *testing.T) {
	t.Parallel()
	var l lockout.Ledger
	for i := range 20 {
		l = l.WithRejectedPassword(lockout.Fingerprint(fmt.Sprint(i)), accounttest.Start)
		if i%2 == 0 {
			l = l.WithRejectedPassword(lockout.Fingerprint(fmt.Sprint(i)), accounttest.Start)
		}
	}

	if len(l.RejectedPasswords) != 8 || l.RejectedPasswords[0].Fingerprint != "12" || l.RejectedPasswords[7].Fingerprint != "19" {
		t.Errorf("kept %v", l.RejectedPasswords)
	}

	before := l
	_ = l.WithRejectedPassword("19", accounttest.Start.Add(time.Hour))
	if !before.RejectedPasswords[7].Time.Equal(accounttest.Start) {
		t.Error("the ledger before was changed")
	}
}

func TestWrittenPasswordIsTriedUnlessKnownRejected(t *testing.T) {
	t.Parallel()
	p, now := defaultLimits, accounttest.Start.Add(time.Minute)
	held := accounttest.Spent(accounttest.EngineRefused, accounttest.EngineRefused).WithRejectedPassword("bad", accounttest.Start)
	tests := map[string]struct {
		ledger lockout.Ledger
		print  lockout.Fingerprint
		at     time.Time
		want   lockout.Decision
	}{
		"another password":              {held, "new", now, lockout.Decision{ChargeTo: lockout.ByOperator}},
		"the refused one":               {held, "bad", now, lockout.Decision{Denial: lockout.DenyHeldForPerson}},
		"the refused one, hours later":  {held, "bad", accounttest.Start.Add(2 * time.Hour), lockout.Decision{ChargeTo: lockout.ByOperator}},
		"the refused one after another": {held.AfterPasswordWrite("new", p, now), "bad", now, lockout.Decision{Denial: lockout.DenyHeldForPerson}},
		"on a clean ledger":             {lockout.Ledger{}, "new", now, lockout.Decision{ChargeTo: lockout.ByEngine}},
	}

	for name, tt := range tests {
		l := tt.ledger.AfterPasswordWrite(tt.print, p, tt.at)
		if got := lockout.Allow(l, p, lockout.ByEngine, tt.at); got != tt.want {
			t.Errorf("%s: %+v", name, got)
		}
		if l.MayTryNewPassword && len(tt.ledger.Charges) == 0 {
			t.Errorf("%s: a person's login is kept ready although nothing is held", name)
		}
		if l.Revision != tt.ledger.Revision+1 {
			t.Errorf("%s: generation %d", name, l.Revision)
		}
	}
}

// If the operators' budget is spent, a new password is tried when that budget allows it or the hold ends, whichever is first.
func TestNewPasswordWaitsForHoldOrBudgetWindow(t *testing.T) {
	t.Parallel()
	p := defaultLimits
	p.OperatorLoginWindow, p.HoldPeriod = 48*time.Hour, 24*time.Hour

	l := accounttest.Spent(accounttest.OperatorRefused, accounttest.OperatorRefused).AfterPasswordWrite("new", p, accounttest.Start)
	got := lockout.Allow(l, p, lockout.ByEngine, accounttest.Start.Add(time.Minute))
	if got.Denial != lockout.DenyHeld || !got.Until.Equal(accounttest.Start.Add(24*time.Hour)) {
		t.Errorf("the hold ends first: %+v", got)
	}

	p.OperatorLoginWindow = 12 * time.Hour
	got = lockout.Allow(l, p, lockout.ByEngine, accounttest.Start.Add(time.Minute))
	if got.Denial != lockout.DenyOperatorBudget || !got.Until.Equal(accounttest.Start.Add(11*time.Hour)) {
		t.Errorf("the window moves first: %+v", got)
	}
}

func TestAcceptedLoginKeepsOnlyValidEvidence(t *testing.T) {
	t.Parallel()
	full := accounttest.Spent(accounttest.EngineRefused).WithRejectedPassword("p", accounttest.Start)
	full = accounttest.See(full, accounttest.LockedView(), accounttest.Start)
	full = accounttest.See(full, accounttest.Counted(1), accounttest.Start)
	full = accounttest.See(full, accounttest.Counted(1), accounttest.Start)

	// The unlock has cleared some evidence, so set it again.
	full = full.WithRejectedPassword("p", accounttest.Start)
	full.SeenLocked = true
	full.DirectoryCountedRefusal = true

	l := full.AfterPasswordWrite("new", defaultLimits, accounttest.Start).AfterAcceptedLogin()

	want := lockout.Ledger{Revision: 2, DirectorySeesLogins: true}
	if diff := cmp.Diff(want, l, cmpopts.IgnoreFields(lockout.Ledger{}, "Observation")); diff != "" {
		t.Errorf("ledger after an accepted login (-want +got):\n%s", diff)
	}

	clean := accounttest.See(lockout.Ledger{}, accounttest.Counted(0), accounttest.Start)
	if l := clean.AfterAcceptedLogin().AfterAcceptedLogin(); l.Observation == nil || l.Observation.LedgerRevision != 2 ||
		clean.Observation.LedgerRevision != 0 {
		t.Errorf("a view that an accepted login confirms: %+v", l.Observation)
	}
	if left, known := clean.AfterAcceptedLogin().AttemptsBeforeLockout(); !known || left != 5 {
		t.Errorf("%d left, known: %v", left, known)
	}

	for name, view := range map[string]func() lockout.Ledger{
		"one with failed logins": func() lockout.Ledger {
			return accounttest.See(lockout.Ledger{}, accounttest.Counted(1), accounttest.Start)
		},
		"one with trouble": func() lockout.Ledger {
			return accounttest.See(lockout.Ledger{}, accounttest.ExpiredView, accounttest.Start)
		},
		"one from before": func() lockout.Ledger {
			return accounttest.See(lockout.Ledger{}, accounttest.Counted(0), accounttest.Start).AfterPasswordWrite("new",
				defaultLimits, accounttest.Start)
		},
	} {
		if _, known := view().AfterAcceptedLogin().AttemptsBeforeLockout(); known {
			t.Errorf("%s is evidence after an accepted login", name)
		}
	}
}

func TestLedgerEmpty(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		ledger lockout.Ledger
		want   bool
	}{
		"nothing":                  {lockout.Ledger{}, true},
		"a view":                   {accounttest.See(lockout.Ledger{}, accounttest.Counted(0), accounttest.Start), true},
		"a charge":                 {accounttest.Spent(accounttest.EngineRefused), false},
		"a ping to be made":        {lockout.Ledger{PingFirst: true}, false},
		"a password that is known": {lockout.Ledger{}.WithRejectedPassword("p", accounttest.Start), false},
		"a lock that was seen":     {lockout.Ledger{SeenLocked: true}, false},
		"a user seen inactive":     {lockout.Ledger{SeenInactive: true}, false},
		"an unlock to wait after":  {lockout.Ledger{UnblockedAt: accounttest.Start}, false},
	} {
		if got := tt.ledger.Empty(); got != tt.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestWithOutcome(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		findings oracle.SurveyResult
		change   bool
		charges  string
		ping     bool
	}{
		"accepted":                  {oracle.SurveyResult{Login: oracle.LoginAccepted}, false, "", false},
		"accepted, then unanswered": {oracle.SurveyResult{Login: oracle.LoginAccepted, LastUnanswered: true}, false, "x", true},
		"refused":                   {oracle.SurveyResult{Login: oracle.LoginRefused}, false, "ax", false},
		"unanswered":                {oracle.SurveyResult{Login: oracle.LoginUnanswered}, false, "ax", true},
		"an unanswered change":      {oracle.SurveyResult{Login: oracle.LoginUnanswered}, true, "a", true},
		"not sent":                  {oracle.SurveyResult{Login: oracle.LoginUnproved}, false, "a", false},
	} {
		c := accounttest.Login("x", accounttest.Start)
		c.IsPasswordChange = tt.change
		before := accounttest.Spent(accounttest.EngineUnanswered).WithCharge(c)
		l := lockout.WithOutcome(before, c, tt.findings, true, accounttest.Start)
		if ids := accounttest.ChargeIDs(l); ids != tt.charges || l.PingFirst != tt.ping {
			t.Errorf("%s: got charges %q and ping %t, want %q and %t", name, ids, l.PingFirst, tt.charges, tt.ping)
		}
	}
}
