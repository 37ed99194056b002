package account_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
)

func minute(n int) time.Time { return accounttest.Start.Add(time.Duration(n) * time.Minute) }

// rejectedAt returns an integration whose last accepted login and rejections are at the given minutes.
func rejectedAt(lastLogin int, refusals ...int) account.Snapshot {
	s := accounttest.Snapshot()
	s.Record.LastSuccess = minute(lastLogin)
	for _, at := range refusals {
		charge := accounttest.EngineRefused
		charge.Subject = s.Integration.Subject()
		charge.Time = minute(at)
		s.Ledger.Charges = append(s.Ledger.Charges, charge)
	}
	return s
}

func TestOutageEnded(t *testing.T) {
	t.Parallel()
	other := account.RefusalRecovery{RefusalOnset: account.RefusalOnset{LastLogin: minute(100), FirstRefusal: minute(160)}, Accepted: minute(300)}
	neverWorked := rejectedAt(90, 150)
	neverWorked.Record.LastSuccess = time.Time{}
	expired := rejectedAt(90, 150)
	expired.Integration.PasswordSetAt = minute(200).Add(-90 * account.Day)

	for name, tt := range map[string]struct {
		user  account.Snapshot
		other account.RefusalRecovery
		want  bool
	}{
		"both began together":           {rejectedAt(90, 150), other, true},
		"a release came too early":      {rejectedAt(90, 150, 290), other, true},
		"the user was rejected since":   {rejectedAt(90, 150, 310), other, false},
		"the user was rejected before":  {rejectedAt(30, 90), other, false},
		"the user still worked later":   {rejectedAt(170, 230), other, false},
		"the password has never worked": {neverWorked, other, false},
		"the password has expired":      {expired, other, false},
		"the other is still rejected":   {rejectedAt(90, 150), account.RefusalRecovery{RefusalOnset: other.RefusalOnset}, false},
	} {
		if got := tt.user.OutageEnded([]account.RefusalRecovery{tt.other}, minute(400)); got != tt.want {
			t.Errorf("%s: got %t, want %t", name, got, tt.want)
		}
	}
}

func TestFirstToResetIsNoUserWithAProblemOfItsOwn(t *testing.T) {
	t.Parallel()
	before := rejectedAt(0, 60)
	after := rejectedAt(400, 460)

	got, helps := account.PodAccountToRepairFirst([]account.Snapshot{before, after, rejectedAt(100, 160), rejectedAt(110, 170)}, minute(500))
	if want := minute(110); !helps || !got.Record.LastSuccess.Equal(want) {
		t.Errorf("got the user who logged in at %s and %t, want %s and true", got.Record.LastSuccess, helps, want)
	}

	if _, helps := account.PodAccountToRepairFirst([]account.Snapshot{before, after}, minute(500)); helps {
		t.Error("got a user to reset for two unrelated rejections, want none")
	}
}
