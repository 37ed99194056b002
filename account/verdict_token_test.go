package account_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// When Oracle has ended password logins, there are no more holds or rotations, and token access is still checked. The password is
// tried once more after a lock would have expired, unless the user's tokens are refused by then.
func TestEndedPasswordLoginsStopRotationButNotTokenChecks(t *testing.T) {
	t.Parallel()
	s, now := accounttest.Snapshot(), accounttest.Start.Add(account.Day)
	accounttest.WithDirectory(&s)
	s.Integration.Rotation.Method = account.MethodDirectory
	s.Integration.Rotation.AnyPasswordEverWorked = true
	s.Integration.CredentialStoredAt = accounttest.Start
	s.Policy = rotatingEvery(account.Day)
	if s.NextRotation(now).IsZero() {
		t.Fatal("before, nothing would be rotated")
	}

	accounttest.WithToken()(&s)
	accounttest.PasswordRefused(&s)
	if at, over := s.NextPasswordCheckAt(now), accounttest.Start.Add(25*time.Hour+5*time.Minute); !at.Equal(over) {
		t.Errorf("the password is tried again at %v, and a lock would be over at %v", at, over)
	}

	locked := s
	accounttest.WithToken(accounttest.TokenDenied, func(t *account.TokenAccess) { t.Record.LastSuccess = accounttest.Start.Add(time.Hour) })(&locked)
	if at := locked.NextPasswordCheckAt(now); !locked.PasswordLoginsEnded() || !at.IsZero() {
		t.Errorf("while a lock may go on, it is tried at %v", at)
	}

	seen := s
	accounttest.WithView(accounttest.LockedView())(&seen)
	if v := account.Judge(seen, now); seen.PasswordLoginsEnded() || v.Reason != account.ReasonLocked {
		t.Errorf("while a directory shows a lock, it is %s", v.Reason)
	}

	again := s
	again.Integration.Directory = ""
	again.Ledger.Charges = append(again.Ledger.Charges, again.Ledger.Charges...)
	if at := again.NextPasswordCheckAt(now); !at.IsZero() {
		t.Errorf("refused twice, it is tried again at %v", at)
	}
	if at := s.NextRotation(now); !at.IsZero() {
		t.Errorf("it is rotated at %v", at)
	}
	if due := s.CheckDueAt(now); !due.Equal(s.Record.NextCheckSlot) {
		t.Errorf("the token is checked at %v, and its slot is %v", due, s.Record.NextCheckSlot)
	}
}

// After a token is refused, the next check with a new token waits an hour, so that there is no loop.
func TestRefusedTokenIsRetriedAfterOneHour(t *testing.T) {
	t.Parallel()
	for name, trouble := range map[string]func(*account.TokenAccess){"refused": accounttest.TokenRefused, "denied": accounttest.TokenDenied} {
		s := accounttest.Snapshot()
		checked := s.Record.LastCheck
		s.Record.NextCheckSlot = checked.Add(account.Day)
		accounttest.TokenOnly(trouble, func(t *account.TokenAccess) { t.Record.LastCheck = checked })(&s)
		if due := s.CheckDueAt(checked.Add(time.Minute)); !due.Equal(checked.Add(time.Hour)) {
			t.Errorf("%s: due at %v", name, due)
		}
	}
}

// Refused tokens are charged like refused logins, because Oracle may count them: four in a row block both. They do not use the
// password's budget, and an accepted token clears only the token charges.
func TestRefusedTokensAreCharged(t *testing.T) {
	t.Parallel()
	p, now := account.DefaultPolicy(), accounttest.Start
	ledger := accounttest.Spent(accounttest.EngineRefused)
	for n := range 3 {
		now = now.Add(time.Hour)
		if got := lockout.AllowToken(ledger, now); got.Denial != lockout.Allowed {
			t.Fatalf("the %d. token: %s", n+1, got.Denial)
		}
		charge := lockout.Charge{
			ID: string(rune('t' + n)), OtherPassword: true, Token: true, By: lockout.ByEngine, Time: now, SendDeadline: now.Add(time.Minute),
		}
		ledger = ledger.WithCharge(charge).WithTokenOutcome(charge, oracle.LoginRefused, now)
	}

	now = now.Add(time.Hour)
	if got := lockout.AllowToken(ledger, now); got.Denial != lockout.DenyRefusedInARow {
		t.Errorf("after four refusals: %q", got.Denial)
	}

	last := lockout.Charge{ID: "last", Token: true, Time: now, SendDeadline: now}
	if kept := accounttest.ChargeIDs(ledger.WithCharge(last).WithTokenOutcome(last, oracle.LoginAccepted, now)); kept != "a" {
		t.Errorf("after an accepted token %q is charged", kept)
	}

	two := accounttest.Spent()
	for range 2 {
		two.Charges = append(two.Charges, lockout.Charge{
			Token: true, OtherPassword: true, By: lockout.ByEngine, State: lockout.ChargeRefused, Time: accounttest.Start,
			SendDeadline: accounttest.Start,
		})
	}

	if got := lockout.Allow(two, p.Limits, lockout.ByEngine, now); got.Denial != lockout.Allowed {
		t.Errorf("two refused tokens keep the password from being checked: %s", got.Denial)
	}
}

// Refusals before an accepted token do not block further tokens, but they still block passwords.
func TestAcceptedTokenUnblocksOnlyTokens(t *testing.T) {
	t.Parallel()
	now := accounttest.Start.Add(time.Hour)
	four := accounttest.Spent()
	for range 4 {
		four.Charges = append(four.Charges, lockout.Charge{
			By: lockout.ByOperator, State: lockout.ChargeRefused, Time: accounttest.Start, SendDeadline: accounttest.Start,
		})
	}

	if got := lockout.AllowToken(four, now); got.Denial != lockout.DenyRefusedInARow {
		t.Errorf("before a token was accepted: %q", got.Denial)
	}

	accepted := four.WithTokenOutcome(lockout.Charge{ID: "t", Token: true}, oracle.LoginAccepted, now)
	if got := lockout.AllowToken(accepted, now); got.Denial != lockout.Allowed {
		t.Errorf("after it: %q", got.Denial)
	}
	if got := lockout.Allow(accepted, account.DefaultPolicy().Limits, lockout.ByOperator, now); got.Denial != lockout.DenyRefusedInARow {
		t.Errorf("a password after it: %q", got.Denial)
	}
}

// When the domain issues tokens again, the pod is retried early, but at least an hour after the last refusal.
func TestRecoveredSignerAdvancesTokenCheck(t *testing.T) {
	t.Parallel()
	s := accounttest.Snapshot()
	checked := s.Record.LastCheck
	accounttest.TokenOnly(accounttest.TokenRefused, func(t *account.TokenAccess) { t.Record.LastCheck = checked })(&s)
	refused := lockout.Charge{Token: true, OtherPassword: true, State: lockout.ChargeRefused, Time: checked, SendDeadline: checked}
	s.Ledger.Charges = []lockout.Charge{refused, refused, refused}
	if due := s.NextTokenCheckAt(checked.Add(time.Minute)); !due.Equal(checked.Add(25 * time.Hour)) {
		t.Errorf("after three refusals it is due at %v", due)
	}

	s.Token.Signer.Health = account.SignerHealth{State: account.SignerOK, Since: checked.Add(2 * time.Minute)}
	if due := s.NextTokenCheckAt(checked.Add(3 * time.Minute)); !due.Equal(checked.Add(time.Hour)) {
		t.Errorf("with a signer that is well again it is due at %v", due)
	}
}

func TestRefusedTokenIsCheckedAfterClockIsSetBack(t *testing.T) {
	t.Parallel()
	s := accounttest.Snapshot()
	ahead := s.Record.LastCheck
	accounttest.TokenOnly(accounttest.TokenRefused, func(t *account.TokenAccess) { t.Record.LastCheck = ahead })(&s)
	s.Record.SlotComputedAt = ahead
	s.Ledger.Charges = []lockout.Charge{{Token: true, OtherPassword: true, State: lockout.ChargeRefused, Time: ahead, SendDeadline: ahead}}
	now := ahead.Add(-30 * account.Day)

	if due := s.NextTokenCheckAt(now); !due.Equal(now) {
		t.Errorf("got a check at %v, want one at once, at %v", due, now)
	}
}

func TestDirectorysClientIsCheckedAfterClockIsSetBack(t *testing.T) {
	t.Parallel()
	now := accounttest.Start
	ahead := now.Add(30 * account.Day)
	policy := account.DefaultPolicy()

	if due := account.NextOAuthClientCheckAt(account.DirectoryHealth{Checked: ahead}, lockout.Ledger{}, policy, ahead, now); due.IsZero() || due.After(now) {
		t.Errorf("got a check at %v, want one at once", due)
	}
	if due := account.NextOAuthClientCheckAt(account.DirectoryHealth{Checked: now}, lockout.Ledger{}, policy, ahead, now); !due.Equal(now.Add(account.Day)) {
		t.Errorf("after that check: got the next at %v, want it a day later", due)
	}
}

// Oracle rejects the right password for an hour after an unlock, while it accepts tokens.
func TestRetryAfterReleaseIsNotPostponedByDeadline(t *testing.T) {
	t.Parallel()
	s := accounttest.Snapshot()
	accounttest.WithToken()(&s)
	accounttest.PasswordRefused(&s)
	s.PasswordLoginsEndAt = accounttest.Start.Add(-account.Day)
	s.Usage.PasswordReadAt = accounttest.Start
	s.Ledger.UnblockedAt = accounttest.Start
	now := accounttest.Start.Add(accounttest.Shortly)

	if v := account.Judge(s, now); v.Reason != account.ReasonUnlockedWaiting {
		t.Errorf("got the reason %s, want %s", v.Reason, account.ReasonUnlockedWaiting)
	}
	if due, latest := s.NextPasswordCheckAt(now), now.Add(s.Policy.UnlockDelay); due.IsZero() || due.After(latest) {
		t.Errorf("the password is due at %v, want it by %v", due, latest)
	}
}
