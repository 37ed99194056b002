package account_test

import (
	"slices"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

func TestRotationBlocker(t *testing.T) {
	t.Parallel()
	const (
		allowed  = account.NoFailure
		unknown  = account.NeverLoggedIn
		full     = account.TooManyCandidates
		heldBack = account.LoginHeldBack
		charged  = account.LoginsCharged
	)

	now := accounttest.Start.Add(time.Hour)
	known := account.Passwords{Stored: secret.New("old"), StoredPasswordEverWorked: true, AnyPasswordEverWorked: true}
	withCandidates := func(n int, age time.Duration) account.Passwords {
		p := known
		p.Candidates = slices.Repeat([]account.Candidate{{Password: secret.New("kept"), SendDeadline: now.Add(-age)}}, n)
		return p
	}

	single := func(p account.Passwords) account.Credential {
		return account.Credential{RotationMethod: account.MethodDirectory, Current: p}
	}
	pair := func(current, standby account.Passwords) account.Credential {
		return account.Credential{RotationMethod: account.MethodDirectory, Current: current, Standby: &standby}
	}
	counted := func(attempts int) lockout.Ledger {
		return accounttest.See(lockout.Ledger{DirectorySeesLogins: true}, accounttest.Counted(attempts), now)
	}

	var (
		directory = single(known)
		self      = account.Credential{RotationMethod: account.MethodSelf, Current: known}
		shared    = account.Credential{RotationMethod: account.MethodDirectory, Current: known, UserSharedWithOtherEntry: true}

		clean     lockout.Ledger
		inFlight  = clean.WithCharge(accounttest.Login("x", now))
		abandoned = clean.WithCharge(accounttest.Login("x", accounttest.Start))
		locked    = accounttest.See(clean, accounttest.LockedView(), now)
	)

	tests := map[string]struct {
		credential       account.Credential
		ledger           lockout.Ledger
		engine, operator account.RotationFailure
	}{
		"directory":                       {directory, clean, allowed, allowed},
		"self-managed":                    {self, clean, allowed, allowed},
		"no method":                       {account.Credential{Current: known}, clean, account.NoWay, account.NoWay},
		"shared user":                     {shared, clean, account.SharedAccount, account.SharedAccount},
		"user never logged in":            {single(account.Passwords{}), clean, unknown, unknown},
		"only an earlier password worked": {single(account.Passwords{AnyPasswordEverWorked: true}), clean, allowed, allowed},

		"pair":                              {pair(known, known), clean, allowed, allowed},
		"pair, standby never logged in":     {pair(known, account.Passwords{}), clean, unknown, unknown},
		"pair, current never logged in":     {pair(account.Passwords{}, known), clean, allowed, allowed},
		"pair, current has five candidates": {pair(withCandidates(5, 0), known), clean, allowed, allowed},

		"four candidates":            {single(withCandidates(4, 0)), clean, allowed, allowed},
		"five candidates":            {single(withCandidates(5, 0)), clean, full, full},
		"five candidates, a day old": {single(withCandidates(5, account.Day)), clean, full, full},
		"five expired candidates":    {single(withCandidates(5, account.Day+1)), clean, allowed, allowed},

		"login in flight":               {directory, inFlight, heldBack, heldBack},
		"login in flight, self-managed": {self, inFlight, heldBack, heldBack},
		"login of a dead process":       {directory, abandoned, charged, allowed},
		"refused login":                 {directory, accounttest.Spent(accounttest.EngineRefused), charged, allowed},
		"refused login, self-managed":   {self, accounttest.Spent(accounttest.EngineRefused), charged, charged},
		"unanswered login":              {directory, accounttest.Spent(accounttest.EngineUnanswered), charged, allowed},
		"refused login of an operator":  {directory, accounttest.Spent(accounttest.OperatorRefused), charged, allowed},

		"directory counts no failure": {directory, counted(0), allowed, allowed},
		"two attempts left":           {directory, counted(3), allowed, allowed},
		"one attempt left":            {directory, counted(4), heldBack, allowed},
		"locked":                      {directory, locked, heldBack, allowed},
		"locked, self-managed":        {self, locked, heldBack, heldBack},
	}

	for name, tt := range tests {
		if got := tt.credential.RotationBlocker(tt.ledger, lockout.ByEngine, now); got != tt.engine {
			t.Errorf("%s: the engine gets %q, want %q", name, got, tt.engine)
		}
		if got := tt.credential.RotationBlocker(tt.ledger, lockout.ByOperator, now); got != tt.operator {
			t.Errorf("%s: an operator gets %q, want %q", name, got, tt.operator)
		}
	}
}

func TestOutageDoesNotStopRotationRetries(t *testing.T) {
	t.Parallel()
	for failure, stops := range map[account.RotationFailure]bool{account.DirectoryUnanswered: false, account.NoSuchUser: true} {
		var c account.Credential
		for range 3 * account.MaxRotationRetries {
			c = c.AfterFailedRotation(failure, "", 1, accounttest.Start)
		}
		if c.Retry.Stopped != stops || c.LastError != failure {
			t.Errorf("%s: stopped %v, want %v; last error %q", failure, c.Retry.Stopped, stops, c.LastError)
		}
	}
}

// The wait between attempts to find the valid password doubles, but ends no later than the next scheduled check.
func TestWaitForValidPasswordBacksOff(t *testing.T) {
	t.Parallel()
	c := account.Credential{Policy: account.DefaultPolicy()}
	c.Policy.CheckPeriod = 6 * time.Minute

	now := accounttest.Start
	untilCheck := c.Policy.NextCheckSlot("", now).Sub(now)
	for _, want := range []time.Duration{time.Minute, 2 * time.Minute, 4 * time.Minute, untilCheck} {
		c = c.AfterUnverifiedChange(false, now).WithSettleBackoff(1, now).WithCandidateBackoff(1, now)
		if got := c.Progress.SettleBackoff.NotBefore.Sub(now); got != want {
			t.Errorf("the rotation waits %v, want %v", got, want)
		}
		if got := c.CandidateWait.NotBefore.Sub(now); got != want {
			t.Errorf("the candidates wait %v, want %v", got, want)
		}
	}
}

func TestPromotionClearsLastError(t *testing.T) {
	t.Parallel()
	now := accounttest.Start
	c := account.Credential{}.AfterFailedRotation(account.NotDone, "HTTP 404", 1, now).AfterRotation(secret.New("new"), now, now)
	if c.LastError != account.NoFailure || c.LastErrorDetail != "" {
		t.Errorf("the last error is %q, with the detail %q", c.LastError, c.LastErrorDetail)
	}
}
