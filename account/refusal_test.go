package account_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
)

func TestRefusal(t *testing.T) {
	t.Parallel()
	stored := accounttest.Start
	now := stored.Add(time.Hour)
	current, earlier := lockout.Subject{IntegrationID: "gl", LoginRevision: 2}, lockout.Subject{IntegrationID: "gl", LoginRevision: 1}

	refused := func(subject lockout.Subject, at time.Time) lockout.Ledger {
		return lockout.Ledger{}.AfterFailedLogin(lockout.Charge{Subject: subject, OtherPassword: subject == lockout.Subject{}}, lockout.ChargeRefused, at)
	}
	storedAnyway := refused(lockout.Subject{}, stored).WithRejectedPassword("wrong", stored).AfterPasswordWrite("wrong", account.DefaultPolicy().Limits, stored)
	for name, tt := range map[string]struct {
		recorded         account.LastLoginResult
		ledger           lockout.Ledger
		rotation         account.RotationStatus
		refused, charged bool
	}{
		"only in the ledger":      {recorded: account.LoginAccepted, ledger: refused(current, now), refused: true, charged: true},
		"only in the record":      {recorded: account.LoginRefused, refused: true},
		"before an edit":          {recorded: account.LoginRefused, ledger: refused(earlier, now), refused: true, charged: true},
		"charge of an older one":  {recorded: account.LoginRefused, ledger: refused(earlier, stored.Add(-time.Hour)), refused: true},
		"charge of another entry": {recorded: account.LoginRefused, ledger: refused(lockout.Subject{IntegrationID: "ap"}, now), refused: true},
		"late for an older one":   {ledger: refused(earlier, now)},
		"mistyped and not stored": {recorded: account.LoginAccepted, ledger: refused(lockout.Subject{}, now)},
		"stored anyway":           {ledger: storedAnyway, refused: true, charged: true},
		"stored, then rotated":    {ledger: storedAnyway, rotation: account.RotationStatus{Phase: account.PhaseUnverified, NewPasswordServed: true}},
		"stored by another entry": {recorded: account.LoginAccepted, ledger: storedAnyway, rotation: account.RotationStatus{StoredPasswordEverWorked: true}},
	} {
		s := account.Snapshot{
			Integration: account.Integration{ID: "gl", LoginRevision: 2, CredentialStoredAt: stored, Rotation: tt.rotation},
			Policy:      account.DefaultPolicy(), Record: account.Record{Subject: current, LastLoginResult: tt.recorded}, Ledger: tt.ledger, HostAllowed: true,
		}
		if got := s.Refusal(); got.StoredPasswordRefused != tt.refused || got.Charged != tt.charged {
			t.Errorf("%s: got %+v", name, got)
		}

		status, creds := account.Judge(s, now).State, s.PasswordState(now)
		if (status == account.StateRejected) != tt.refused || (creds == account.PasswordRefused) != tt.refused {
			t.Errorf("%s: the status is %s, and the password %s", name, status, creds)
		}
	}
}

// The entry has revision 3, and the record is still that of revision 2.
func TestRefusalWithRecordOfEarlierRevision(t *testing.T) {
	t.Parallel()
	stored := accounttest.Start
	now := stored.Add(time.Hour)
	recorded := lockout.Subject{IntegrationID: "gl", LoginRevision: 2}

	for name, tt := range map[string]struct {
		change  func(*account.Snapshot)
		refused bool
	}{
		"an edit":                {func(*account.Snapshot) {}, true},
		"a second edit":          {func(s *account.Snapshot) { s.Ledger.Charges[0].Subject.LoginRevision = 1 }, true},
		"only in the ledger":     {func(s *account.Snapshot) { s.Record.LastLoginResult = account.LoginAccepted }, true},
		"a verified edit":        {func(s *account.Snapshot) { s.Ledger = lockout.Ledger{} }, false},
		"a new password":         {func(s *account.Snapshot) { s.Integration.CredentialStoredAt = now }, false},
		"refused during a write": {func(s *account.Snapshot) { s.Ledger.MayTryNewPassword = true }, false},
		"a standby":              {func(s *account.Snapshot) { s.Integration.Rotation.IsStandbyAccount = true }, false},
		"a rotation":             {func(s *account.Snapshot) { s.Integration.Rotation.Phase = account.PhaseUnverified }, false},
		"a mistyped password":    {func(s *account.Snapshot) { s.Ledger.Charges[0].Subject = lockout.Subject{} }, false},
		"a deleted entry":        {func(s *account.Snapshot) { s.Integration.ID = "again" }, false},
		"late for an older one": {func(s *account.Snapshot) {
			s.Record.LastLoginResult = account.LoginNever
			s.Ledger.Charges[0].Subject.LoginRevision = 1
		}, false},
	} {
		s := account.Snapshot{
			Integration: account.Integration{ID: "gl", LoginRevision: 3, CredentialStoredAt: stored},
			Policy:      account.DefaultPolicy(),
			Record:      account.Record{Subject: recorded, LastLoginResult: account.LoginRefused},
			Ledger:      lockout.Ledger{}.AfterFailedLogin(lockout.Charge{Subject: recorded}, lockout.ChargeRefused, now),
		}
		tt.change(&s)

		if got := s.Refusal().StoredPasswordRefused; got != tt.refused {
			t.Errorf("%s: refused is %t, want %t", name, got, tt.refused)
		}

		s.Record = s.RecordWithAdvancedSlot(now)
		if got := s.Refusal().StoredPasswordRefused; got != tt.refused {
			t.Errorf("%s: after a token check has stored the record, refused is %t, want %t", name, got, tt.refused)
		}
	}
}

func TestRefusalOfServedPasswordLeavesRotationUnverified(t *testing.T) {
	t.Parallel()
	s, now := accounttest.Snapshot(), accounttest.Start.Add(time.Hour)
	s.Integration.Rotation = account.RotationStatus{Phase: account.PhaseUnverified, NewPasswordServed: true, NewPasswordRefusals: 1}
	refused, reason, creds := s.Refusal().StoredPasswordRefused, account.Judge(s, now).Reason, s.PasswordState(now)
	if !refused || reason != account.ReasonUnverified || creds != account.PasswordRefused {
		t.Errorf("refused is %t, the reason %s, and the password %s", refused, reason, creds)
	}
}
