package lockout_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// Only a directory whose data changes with a login is known to see the pod's logins.
func TestWithLoginTrackingEvidence(t *testing.T) {
	t.Parallel()
	count := accounttest.Counted
	noCount := accounttest.Uncounted(oracle.Yes)
	lastLogin := func(d time.Duration) oracle.UserStatus {
		return accounttest.With(count(0), func(v *oracle.UserStatus) { v.LastLogin = accounttest.Start.Add(d) })
	}

	for name, tt := range map[string]struct {
		login         oracle.LoginResult
		before, after oracle.UserStatus
		sees, counted bool
	}{
		"accepted, last login moved": {oracle.LoginAccepted, lastLogin(0), lastLogin(time.Hour), true, false},
		"accepted, last login stays": {oracle.LoginAccepted, lastLogin(0), lastLogin(0), false, false},
		"accepted, first login":      {oracle.LoginAccepted, count(0), lastLogin(0), true, false},
		"accepted, count dropped":    {oracle.LoginAccepted, count(2), count(0), true, false},
		"accepted, count stays 0":    {oracle.LoginAccepted, count(0), count(0), false, false},
		"accepted, count stays":      {oracle.LoginAccepted, count(2), count(2), false, false},
		"accepted, no count":         {oracle.LoginAccepted, noCount, noCount, false, false},
		"refused, count rose":        {oracle.LoginRefused, count(0), count(1), true, true},
		"refused, count stays":       {oracle.LoginRefused, count(2), count(2), false, false},
		"refused, count dropped":     {oracle.LoginRefused, count(2), count(0), false, false},
		"refused, no count":          {oracle.LoginRefused, noCount, noCount, false, false},
		"unanswered":                 {oracle.LoginUnanswered, count(0), count(1), false, false},
		"not sent":                   {oracle.LoginUnproved, count(0), count(1), false, false},
	} {
		for _, known := range []bool{false, true} {
			l := lockout.Ledger{DirectorySeesLogins: known}.WithLoginTrackingEvidence(tt.before, tt.after, tt.login)
			if l.DirectorySeesLogins != (known || tt.sees) || l.DirectoryCountedRefusal != tt.counted {
				t.Errorf("%s, known before %t: got %+v", name, known, l)
			}
		}
	}
}

// A process is suspended after its login was accepted, and settles it only after another process has failed a login.
func TestLateAcceptedLoginClearsNoLaterFailure(t *testing.T) {
	t.Parallel()
	ours, later := accounttest.Login("ours", accounttest.Start), accounttest.Login("later", accounttest.Start)
	for name, l := range map[string]lockout.Ledger{
		"ours is still charged": lockout.Ledger{}.WithCharge(ours),
		"ours was cleared":      lockout.Ledger{}.WithCharge(ours).AfterAcceptedLogin(),
	} {
		l = l.WithCharge(later).AfterFailedLogin(later, lockout.ChargeRefused, accounttest.Start).WithRejectedPassword("wrong", accounttest.Start)
		l = lockout.WithOutcome(l, ours, oracle.SurveyResult{Login: oracle.LoginAccepted}, false, accounttest.Start)
		if accounttest.ChargeIDs(l) != "later" || len(l.RejectedPasswords) != 1 {
			t.Errorf("%s: got %+v", name, l)
		}
	}
}

func TestForeignFailuresExcludeEnginesOwn(t *testing.T) {
	t.Parallel()
	for count, want := range map[int]int{3: 1, 2: 0, 1: 0} {
		l := accounttest.See(accounttest.HeldTwice, accounttest.Counted(count), accounttest.Start.Add(time.Minute))
		if got := l.ForeignFailures(); got != want {
			t.Errorf("two refused logins of the engine and a count of %d: got %d, want %d", count, got, want)
		}
	}
}

func TestForeignFailuresExcludeReportedOnes(t *testing.T) {
	t.Parallel()
	for count, want := range map[int]int{5: 1, 4: 0, 3: 0} {
		l := accounttest.See(accounttest.HeldTwice, accounttest.Counted(count), accounttest.Start.Add(time.Minute))
		l.ReaderFailures = 2

		if got := l.ForeignFailures(); got != want {
			t.Errorf("two refused logins each of the engine and a proxy, and a count of %d: got %d, want %d", count, got, want)
		}
	}
}

func TestWrittenPasswordKeepsLockInDirectory(t *testing.T) {
	t.Parallel()
	p := defaultLimits
	l := accounttest.See(lockout.Ledger{}, accounttest.LockedView(), accounttest.Start).AfterPasswordWrite("p", p, accounttest.Start)
	if decision := lockout.Allow(l, p, lockout.ByEngine, accounttest.Start); decision.Denial != lockout.DenyLocked {
		t.Errorf("got %+v", decision)
	}
}
