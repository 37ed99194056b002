package lockout_test

import (
	"slices"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

var tokenRefused = lockout.Charge{By: lockout.ByEngine, State: lockout.ChargeRefused, OtherPassword: true, Token: true}

// withTokenCheck returns l after a token with the ID x has had the given result at accounttest.Start.
func withTokenCheck(l lockout.Ledger, result oracle.LoginResult) lockout.Ledger {
	c := accounttest.Login("x", accounttest.Start)
	c.OtherPassword = true
	c.Token = true
	return l.WithCharge(c).WithTokenOutcome(c, result, accounttest.Start)
}

func TestAllowToken(t *testing.T) {
	t.Parallel()
	now := accounttest.Start.Add(10 * time.Second)
	refused := func(n int) lockout.Ledger {
		return accounttest.Spent(slices.Repeat([]lockout.Charge{tokenRefused}, n)...)
	}
	counted := func(l lockout.Ledger, failures int) lockout.Ledger {
		return accounttest.See(l, accounttest.Counted(failures), now)
	}
	passwords := accounttest.Spent(slices.Repeat([]lockout.Charge{accounttest.OperatorRefused}, 4)...)

	for name, tt := range map[string]struct {
		ledger lockout.Ledger
		want   lockout.Denial
	}{
		"during a hold":                {accounttest.HeldTwice, lockout.Allowed},
		"a login in flight":            {accounttest.Spent(accounttest.EnginePending), lockout.DenyInFlight},
		"one attempt left":             {counted(refused(0), 4), lockout.DenyLastAttempt},
		"three refused":                {refused(3), lockout.Allowed},
		"four refused":                 {refused(4), lockout.DenyRefusedInARow},
		"four refused, three left":     {counted(refused(4), 2), lockout.Allowed},
		"four refused, two left":       {counted(refused(4), 3), lockout.DenyRefusedInARow},
		"four refused, unproven count": {withUnprovenDirectory(counted(refused(4), 2)), lockout.DenyRefusedInARow},
		"four passwords refused":       {passwords, lockout.DenyRefusedInARow},
		"a token was accepted since":   {withTokenCheck(passwords, oracle.LoginAccepted), lockout.Allowed},
	} {
		if got := lockout.AllowToken(tt.ledger, now).Denial; got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestTokenOutcome(t *testing.T) {
	t.Parallel()
	mixed := accounttest.Spent(accounttest.EngineRefused, tokenRefused)
	full := accounttest.Spent(accounttest.EngineRefused, tokenRefused, tokenRefused, tokenRefused, tokenRefused)

	for name, tt := range map[string]struct {
		before lockout.Ledger
		result oracle.LoginResult
		want   string
	}{
		"refused":             {mixed, oracle.LoginRefused, "abx"},
		"refused, fifth time": {full, oracle.LoginRefused, "acdex"},
		"unanswered":          {mixed, oracle.LoginUnanswered, "ab"},
		"accepted":            {mixed, oracle.LoginAccepted, "a"},
	} {
		if got := accounttest.ChargeIDs(withTokenCheck(tt.before, tt.result)); got != tt.want {
			t.Errorf("%s: the charges are %q, want %q", name, got, tt.want)
		}
	}
}

func TestRefusedTokensUseNoBudgetAndStartNoHold(t *testing.T) {
	t.Parallel()
	l := accounttest.Spent(tokenRefused, tokenRefused, tokenRefused)
	if got := lockout.Allow(l, defaultLimits, lockout.ByEngine, accounttest.Start).Denial; got != lockout.Allowed {
		t.Errorf("after three refused tokens: got %q, want a login", got)
	}

	l = withTokenCheck(l, oracle.LoginRefused)
	if got := lockout.Allow(l, defaultLimits, lockout.ByEngine, accounttest.Start).Denial; got != lockout.DenyRefusedInARow {
		t.Errorf("after four: got %q, want %q", got, lockout.DenyRefusedInARow)
	}
}
