package account_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestForeignFailuresAreUnknownWithoutDirectoryAnswer(t *testing.T) {
	t.Parallel()
	s := accounttest.Snapshot()
	accounttest.WithForeign(2)(&s)
	accounttest.WithView(accounttest.Counted(2))(&s)
	if r := account.RecordAfterLookup(s, account.Verification{Ledger: s.Ledger.AfterFailedLookup(), DirectoryAsked: true},
		accounttest.Start.Add(accounttest.Shortly)); r.ForeignFailures != nil || !r.DirectoryAnswerMissing {
		t.Errorf("recorded as %+v", r)
	}
}

func TestRecordAfterNonCheckLogin(t *testing.T) {
	t.Parallel()
	s, now := accounttest.Snapshot(), accounttest.Start.Add(70*time.Minute)
	accounttest.WithLogin(account.LoginRefused)(&s)
	accounttest.WithFailures(3, account.ReasonTimeout)(&s)
	before := s.Record
	s.Record = account.RecordAfterNonCheckLogin(s, now)

	if !s.CheckDueAt(now).Equal(now) {
		t.Errorf("due at %v", s.CheckDueAt(now))
	}
	if v := account.Judge(s, now); v.State == account.StateRejected || v.State == account.StateUnreachable {
		t.Errorf("still %s", v.State)
	}
	if !s.Record.LastSuccess.Equal(now) || !s.Record.LastCheck.Equal(before.LastCheck) || s.Record.ReportedState != before.ReportedState {
		t.Errorf("recorded as %+v", s.Record)
	}
}

func TestLookupDropsOnlyContradictedSuccess(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		view  oracle.UserStatus
		login account.LastLoginResult
		want  account.LastLoginResult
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
		if r.LastLoginResult != tt.want || r.DirectoryAnswerMissing || !r.LastSuccess.Equal(s.Record.LastSuccess) {
			t.Errorf("%s: %+v", name, r)
		}
	}

	alone := accounttest.Snapshot()
	if r := account.RecordAfterCheck(alone, account.Verification{Findings: oracle.SurveyResult{Login: oracle.LoginAccepted}},
		false, accounttest.Start); r.DirectoryAnswerMissing {
		t.Error("an integration without a directory waits for one's answer")
	}

	accounttest.WithDirectory(&alone)
	if r := account.RecordAfterCheck(alone, account.Verification{Findings: oracle.SurveyResult{Login: oracle.LoginAccepted}},
		false, accounttest.Start); !r.DirectoryAnswerMissing {
		t.Error("nobody is told that the directory does not answer")
	}
}

func TestLookupMovesScheduleOnlyIfCheckWasDue(t *testing.T) {
	t.Parallel()
	s := accounttest.Snapshot()
	accounttest.WithView(accounttest.LockedView())(&s)
	lookup := account.Verification{Ledger: s.Ledger, DirectoryAnswered: true}

	now := accounttest.Start.Add(3 * time.Hour)
	r := account.RecordAfterLookup(s, lookup, now)
	if !r.SlotComputedAt.Equal(now) || !r.NextCheckSlot.After(now) || !r.LastCheck.Equal(s.Record.LastCheck) {
		t.Errorf("recorded as %+v", r)
	}

	s.Record = r
	if again := account.RecordAfterLookup(s, lookup, now.Add(time.Second)); !again.NextCheckSlot.Equal(r.NextCheckSlot) || !again.SlotComputedAt.Equal(now) {
		t.Errorf("a lookup between two checks is recorded as %+v", again)
	}
}
