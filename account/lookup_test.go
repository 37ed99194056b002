package account_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestLockWithoutDateIsAChange(t *testing.T) {
	t.Parallel()
	s := accounttest.Snapshot()
	accounttest.WithView(accounttest.Counted(0))(&s)
	for locked, want := range map[oracle.Tristate]bool{oracle.Yes: true, oracle.No: false} {
		status := accounttest.With(accounttest.Counted(0), func(v *oracle.UserStatus) { v.Locked = locked })
		if _, changed := s.ChangeSinceCheck(status, false); changed != want {
			t.Errorf("locked %s: changed is %t", locked, changed)
		}
	}
}

// No check may ask about such an account, so each change of it would only cause a login of the other.
func TestRoundSkipsStandbyWhoseRotationIsUnfinished(t *testing.T) {
	t.Parallel()
	now := accounttest.Start.Add(time.Hour + time.Minute)
	s := accounttest.Snapshot()
	accounttest.BesideStandby()(&s)
	s.Integration.DirectoryKind = oracle.IdentityDomain
	if got := s.AccountsToLookUp(now, now); len(got) != 2 {
		t.Fatalf("%d accounts of a pair are looked up", len(got))
	}

	s.Standby.Integration.Rotation.Phase = account.PhaseUnverified
	if got := s.AccountsToLookUp(now, now); len(got) != 1 || got[0].Standby == nil {
		t.Errorf("%d accounts are looked up, want only the current one", len(got))
	}
}
