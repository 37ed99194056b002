package rotations_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// credential is of an owner whose rotation may begin.
func credential(way account.Method) account.Credential {
	return account.Credential{
		Method: way, Policy: account.DefaultPolicy(),
		Current: account.Passwords{Username: gl, Stored: secret.New("old"), LoggedIn: true, KnownUser: true, LoginRevision: 1},
	}
}

func paired(h account.Credential) account.Credential {
	h.Standby = &account.Passwords{Username: standby, Stored: secret.New("old-2"), LoggedIn: true, KnownUser: true, LoginRevision: 2}
	return h
}

func altered(h account.Credential, alter func(*account.Credential)) account.Credential {
	alter(&h)
	return h
}

func keeps(n int, sent time.Time) func(*account.Credential) {
	return func(h *account.Credential) {
		for range n {
			h.Current.Candidates = append(h.Current.Candidates, account.Candidate{Password: secret.New("kept"), Deadline: sent})
		}
	}
}

// Why a rotation may not begin, for the engine and for a person.
func TestMayBegin(t *testing.T) {
	t.Parallel()
	const fine = account.NoFailure
	now := accounttest.Start.Add(time.Hour)
	directory, self := credential(account.MethodDirectory), credential(account.MethodSelf)
	shown := func(attempts int) account.Ledger {
		return accounttest.See(account.Ledger{DirectorySeesLogins: true}, accounttest.Counted(attempts), now)
	}
	withPending := account.Ledger{}.Charged(account.Charge{ID: "x", By: account.ByEngine, Time: now, Deadline: now.Add(30 * time.Second)})
	longAgo := account.Ledger{}.Charged(account.Charge{ID: "x", By: account.ByEngine, Time: accounttest.Start, Deadline: accounttest.Start.Add(30 * time.Second)})
	tests := map[string]struct {
		credential       account.Credential
		ledger           account.Ledger
		engine, byPerson account.Failure
	}{
		"over a directory":                  {directory, account.Ledger{}, fine, fine},
		"by itself":                         {self, account.Ledger{}, fine, fine},
		"nobody can set it":                 {credential(account.MethodNone), account.Ledger{}, account.NoWay, account.NoWay},
		"somebody else logs in as the user": {altered(directory, func(h *account.Credential) { h.Shared = true }), account.Ledger{}, account.SharedAccount, account.SharedAccount},
		"nobody has logged in as the user": {
			altered(directory, func(h *account.Credential) { h.Current.KnownUser, h.Current.LoggedIn = false, false }),
			account.Ledger{},
			account.NeverLoggedIn, account.NeverLoggedIn,
		},
		"this password has not logged in, and another had": {
			altered(directory, func(h *account.Credential) { h.Current.LoggedIn = false }), account.Ledger{}, fine, fine,
		},
		"a pair":                                 {paired(directory), account.Ledger{}, fine, fine},
		"a pair whose standby has not logged in": {altered(paired(directory), func(h *account.Credential) { h.Standby.KnownUser = false }), account.Ledger{}, account.NeverLoggedIn, account.NeverLoggedIn},
		"a pair whose current account has not":   {altered(paired(directory), func(h *account.Credential) { h.Current.KnownUser = false }), account.Ledger{}, fine, fine},
		"four are kept":                          {altered(directory, keeps(4, now)), account.Ledger{}, fine, fine},
		"five are kept":                          {altered(directory, keeps(5, now)), account.Ledger{}, account.TooManyCandidates, account.TooManyCandidates},
		"five are kept for a day":                {altered(directory, keeps(5, now.Add(-24*time.Hour))), account.Ledger{}, account.TooManyCandidates, account.TooManyCandidates},
		"five are kept for longer than that":     {altered(directory, keeps(5, now.Add(-24*time.Hour-1))), account.Ledger{}, fine, fine},
		"a pair whose current account keeps five": {
			altered(paired(directory), keeps(5, now)), account.Ledger{}, fine, fine,
		},
		"a login may still arrive":               {directory, withPending, account.LoginHeldBack, account.LoginHeldBack},
		"a login may still arrive, by itself":    {self, withPending, account.LoginHeldBack, account.LoginHeldBack},
		"a login whose process died":             {directory, longAgo, account.LoginsCharged, fine},
		"a login was refused":                    {directory, accounttest.Spent(accounttest.EngineRefused), account.LoginsCharged, fine},
		"a login was refused, by itself":         {self, accounttest.Spent(accounttest.EngineRefused), account.LoginsCharged, account.LoginsCharged},
		"a login was not answered":               {directory, accounttest.Spent(accounttest.EngineUnanswered), account.LoginsCharged, fine},
		"a person's login was refused":           {directory, accounttest.Spent(account.Charge{By: account.ByPerson, State: account.ChargeRefused}), account.LoginsCharged, fine},
		"the directory shows nothing":            {directory, shown(0), fine, fine},
		"the directory shows a lock":             {directory, accounttest.See(account.Ledger{}, accounttest.LockedView(), now), account.LoginHeldBack, fine},
		"the directory shows a lock, and itself": {self, accounttest.See(account.Ledger{}, accounttest.LockedView(), now), account.LoginHeldBack, account.LoginHeldBack},
		"one more refusal would lock":            {directory, shown(4), account.LoginHeldBack, fine},
		"two more would":                         {directory, shown(3), fine, fine},
	}
	for name, tt := range tests {
		if got := tt.credential.MayBegin(tt.ledger, account.ByEngine, now); got != tt.engine {
			t.Errorf("%s: the engine: %q, want %q", name, got, tt.engine)
		}
		if got := tt.credential.MayBegin(tt.ledger, account.ByPerson, now); got != tt.byPerson {
			t.Errorf("%s: a person: %q, want %q", name, got, tt.byPerson)
		}
	}
}
