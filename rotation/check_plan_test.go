package rotation

import (
	"slices"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
)

func TestPlanCheck(t *testing.T) {
	t.Parallel()
	var (
		requested      = CheckRequest{Trigger: TriggerRequest}
		scheduled      = CheckRequest{Trigger: TriggerSchedule}
		forced         = CheckRequest{Trigger: TriggerForce}
		releaseCurrent = CheckRequest{Trigger: TriggerRelease, SideToRelease: account.SideCurrent}
		releaseStandby = CheckRequest{Trigger: TriggerRelease, SideToRelease: account.SideStandby}

		current = []account.Side{account.SideCurrent}
		standby = []account.Side{account.SideStandby}
		both    = []account.Side{account.SideCurrent, account.SideStandby}
	)

	type state = []accounttest.Change
	pair := accounttest.BesideStandby()
	token := accounttest.WithToken()
	untestedToken := accounttest.WithToken(func(access *account.TokenAccess) { access.Record = account.Record{} })
	notDue := func(s *account.Snapshot) { s.Record.NextCheckSlot = accounttest.Start.Add(account.Day) }
	loginsEnded := func(s *account.Snapshot) {
		s.Record.LastSuccess = time.Time{}
		s.Ledger = accounttest.Spent(lockout.Charge{By: lockout.ByEngine, State: lockout.ChargeRefused, Subject: s.Integration.Subject()})
	}

	for name, tt := range map[string]struct {
		req       CheckRequest
		state     state
		token     bool
		passwords []account.Side
	}{
		"a password":                   {scheduled, nil, false, current},
		"a pair":                       {requested, state{pair}, false, both},
		"a release of the standby":     {releaseStandby, state{pair}, false, standby},
		"only tokens":                  {forced, state{accounttest.TokenOnly()}, true, nil},
		"only tokens, released":        {releaseCurrent, state{accounttest.TokenOnly()}, true, nil},
		"a release":                    {releaseCurrent, state{token, pair}, false, current},
		"a release, token untested":    {releaseCurrent, state{untestedToken}, true, current},
		"the standby, token untested":  {releaseStandby, state{untestedToken, pair}, false, standby},
		"the password is due":          {scheduled, state{token, pair}, true, both},
		"only the token is due":        {scheduled, state{token, notDue}, true, nil},
		"a request before the slot":    {requested, state{token, notDue}, true, current},
		"a request after logins ended": {requested, state{token, loginsEnded}, true, nil},
		"force after logins ended":     {forced, state{token, loginsEnded}, true, current},
	} {
		s := accounttest.Snapshot()
		for _, change := range tt.state {
			change(&s)
		}

		got := planCheck(tt.req, s, accounttest.Start.Add(accounttest.Shortly))

		if got.testsToken != tt.token || !slices.Equal(got.passwordSides, tt.passwords) {
			t.Errorf("%s: got %+v, want the token %t and the passwords %v", name, got, tt.token, tt.passwords)
		}
	}
}
