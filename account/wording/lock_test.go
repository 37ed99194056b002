package wording_test

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestAdviceDoesNotNameLockThatHasEnded(t *testing.T) {
	t.Parallel()
	s, now := accounttest.EndedLock(lockout.Ledger{})
	accounttest.WithToken()(&s)
	s.Usage.TokenReads = accounttest.OneRead(now)
	if v := wording.Explain(s, now); v.Reason != account.ReasonPasswordTrouble || strings.Contains(v.Message, "is locked") {
		t.Errorf("got %s: %s", v.Reason, v.Message)
	}
}

func TestVerdictChangesWhenLockExpires(t *testing.T) {
	t.Parallel()
	end := accounttest.Start.Add(2 * time.Hour)
	s := accounttest.Snapshot()
	accounttest.WithView(accounttest.LockEndingAfter(2 * time.Hour))(&s)

	v := wording.Explain(s.WithMount("erp"), end.Add(-time.Hour))
	if v.State != account.StateLocked || !v.ChangesAt.Equal(end) || !strings.Contains(adviceText(t, v), "the lock ends on 2026-03-02T08:00:00Z") {
		t.Errorf("before the end: %+v", v)
	}

	v = wording.Explain(s, end)
	if v.Reason != account.ReasonUnlockedWaiting || !strings.Contains(v.Message, "next login is on 2026-03-02T09:00:00Z") {
		t.Errorf("at the end: %+v", v)
	}
}

func TestAssumedEndOfLockIsNotPromised(t *testing.T) {
	t.Parallel()
	view, s := accounttest.LockEndingAfter(time.Hour), accounttest.Snapshot()
	view.Rules = oracle.PasswordAndLockRules{}
	accounttest.WithView(view)(&s)
	for _, after := range []time.Duration{3 * time.Hour, 25 * time.Hour} {
		v := wording.Explain(s, accounttest.Start.Add(after))
		if advice := v.Message + strings.Join(v.Warnings, " "); strings.Contains(advice, "ends on") || strings.Contains(advice, "ended on") {
			t.Errorf("after %s: %s", after, advice)
		}
	}
}
