package rotations_test

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// statementRow is a person's statement: of which kind of owner, how far its rotation got, what really is live, what is
// stated of which account, and with which password.
type statementRow struct {
	kind      kind
	stage     stage
	live      string
	statement account.Statement
	side      account.Side
	password  string
	want      string // what left and was stored; what is stored then
}

// run states it, of a owner with an older password that logged in once.
func (s statementRow) run(t *testing.T) string {
	w := newWorld(t, s.kind)
	w.edit(func(c *account.Credential) { targetOf(c).Previous = secret.New("older") })
	w.reaches(s.stage)
	if s.side == account.SideStandby || s.kind != pairOverFusion {
		user := w.user()
		user.Password, user.Count = s.live, 0
	} else if s.statement == account.Adopt {
		w.users[gl].Password = byHand
	}
	line := w.process().states(s.statement, s.side, s.password) + "; " + w.inStore()
	w.livePasswordIsStored()
	return line
}

var statements = []statementRow{
	{overFusion, atRest, "old", account.UseCurrent, account.SideCurrent, "", `look, login old: accepted, store idle (reconcile); idle | API_GL old was older`},
	{overFusion, atRest, "older", account.UseCurrent, account.SideCurrent, "", `look, login old: refused, look; idle | API_GL old was older`},
	{overFusion, atRest, "older", account.UsePending, account.SideCurrent, "", ` -> missing; idle | API_GL old was older`},
	{overFusion, atRest, "old", account.UsePrevious, account.SideCurrent, "", `look, login older: refused, look; idle | API_GL old was older`},
	{overFusion, atRest, "older", account.UsePrevious, account.SideCurrent, "", `look, login older: accepted, store idle (reconcile done); idle | API_GL older was old`},
	{overFusion, atRest, "older", account.Adopt, account.SideCurrent, "by hand", `look, login by hand: refused, look; idle | API_GL old was older`},
	{overFusion, atRest, "by hand", account.Adopt, account.SideCurrent, "by hand", `look, login by hand: accepted, store idle (reconcile done); idle | API_GL by hand was old`},

	{overFusion, isPrepared, "old", account.UseCurrent, account.SideCurrent, "", `look, login old: accepted, store idle (reconcile); idle | API_GL old was older`},
	{overFusion, isPrepared, "older", account.UseCurrent, account.SideCurrent, "", `look, login old: refused, look; prepared new=new-1 | API_GL old was older`},
	{overFusion, isPrepared, "older", account.UsePending, account.SideCurrent, "", ` -> missing; prepared new=new-1 | API_GL old was older`},
	{overFusion, isPrepared, "old", account.UsePrevious, account.SideCurrent, "", `look, login older: refused, look; prepared new=new-1 | API_GL old was older`},
	{overFusion, isPrepared, "older", account.UsePrevious, account.SideCurrent, "", `look, login older: accepted, store idle (reconcile done); idle | API_GL older was old`},
	{overFusion, isPrepared, "older", account.Adopt, account.SideCurrent, "by hand", `look, login by hand: refused, look; prepared new=new-1 | API_GL old was older`},
	{overFusion, isPrepared, "by hand", account.Adopt, account.SideCurrent, "by hand", `look, login by hand: accepted, store idle (reconcile done); idle | API_GL by hand was old`},

	{overFusion, isSent, "old", account.UseCurrent, account.SideCurrent, "", `ping, look, ping, login old: accepted, store idle (reconcile); idle | API_GL old was older or new-1 | stopped_by_person`},
	{overFusion, isSent, "older", account.UseCurrent, account.SideCurrent, "", `ping, look, ping, login old: refused, look; sent new=new-1 | API_GL old was older | answer_lost`},
	{overFusion, isSent, "new-1", account.UsePending, account.SideCurrent, "", `ping, look, ping, login new-1: accepted, store idle (reconcile done); idle | API_GL new-1 was old`},
	{overFusion, isSent, "older", account.UsePending, account.SideCurrent, "", `ping, look, ping, login new-1: refused, look; sent new=new-1 | API_GL old was older | answer_lost`},
	{overFusion, isSent, "old", account.UsePrevious, account.SideCurrent, "", `ping, look, ping, login older: refused, look; sent new=new-1 | API_GL old was older | answer_lost`},
	{overFusion, isSent, "older", account.UsePrevious, account.SideCurrent, "", `ping, look, ping, login older: accepted, store idle (reconcile done); idle | API_GL older was old or new-1 | stopped_by_person`},
	{overFusion, isSent, "older", account.Adopt, account.SideCurrent, "by hand", `ping, look, ping, login by hand: refused, look; sent new=new-1 | API_GL old was older | answer_lost`},
	{overFusion, isSent, "by hand", account.Adopt, account.SideCurrent, "by hand", `ping, look, ping, login by hand: accepted, store idle (reconcile done); idle | API_GL by hand was old or new-1 | stopped_by_person`},

	{overFusion, isPromised, "old", account.UseCurrent, account.SideCurrent, "", `look, login old: accepted, store idle (reconcile); idle | API_GL old was older or new-1 | stopped_by_person`},
	{overFusion, isPromised, "older", account.UseCurrent, account.SideCurrent, "", `look, login old: refused, look; unverified new=new-1 refusals=1 | API_GL old was older`},
	{overFusion, isPromised, "new-1", account.UsePending, account.SideCurrent, "", `look, login new-1: accepted, store idle (reconcile done); idle | API_GL new-1 was old`},
	{overFusion, isPromised, "older", account.UsePending, account.SideCurrent, "", `look, login new-1: refused, look; unverified new=new-1 refusals=1 | API_GL old was older`},
	{overFusion, isPromised, "old", account.UsePrevious, account.SideCurrent, "", `look, login older: refused, look; unverified new=new-1 refusals=1 | API_GL old was older`},
	{overFusion, isPromised, "older", account.UsePrevious, account.SideCurrent, "", `look, login older: accepted, store idle (reconcile done); idle | API_GL older was old or new-1 | stopped_by_person`},
	{overFusion, isPromised, "older", account.Adopt, account.SideCurrent, "by hand", `look, login by hand: refused, look; unverified new=new-1 refusals=1 | API_GL old was older`},
	{overFusion, isPromised, "by hand", account.Adopt, account.SideCurrent, "by hand", `look, login by hand: accepted, store idle (reconcile done); idle | API_GL by hand was old or new-1 | stopped_by_person`},

	{overFusion, isServed, "new-1", account.UseCurrent, account.SideCurrent, "", `look, login new-1: accepted, store idle (reconcile); idle | API_GL new-1 was old`},
	{overFusion, isServed, "by hand", account.UseCurrent, account.SideCurrent, "", `look, login new-1: refused, look; unverified served refusals=1 | API_GL new-1? was old`},
	{overFusion, isServed, "new-1", account.UsePending, account.SideCurrent, "", `look, login new-1: accepted, store idle (reconcile); idle | API_GL new-1 was old`},
	{overFusion, isServed, "by hand", account.UsePending, account.SideCurrent, "", `look, login new-1: refused, look; unverified served refusals=1 | API_GL new-1? was old`},
	{overFusion, isServed, "old", account.UsePrevious, account.SideCurrent, "", `look, login old: accepted, store idle (reconcile done); idle | API_GL old or new-1 | stopped_by_person`},
	{overFusion, isServed, "by hand", account.UsePrevious, account.SideCurrent, "", `look, login old: refused, look; unverified served refusals=1 | API_GL new-1? was old`},
	{overFusion, isServed, "by hand", account.Adopt, account.SideCurrent, "by hand", `look, login by hand: accepted, store idle (reconcile done); idle | API_GL by hand was old or new-1 | stopped_by_person`},

	{overFusion, isUnsettled, "old", account.UseCurrent, account.SideCurrent, "", `look, login old: accepted, store idle (reconcile); idle | API_GL old was older or new-1 | stopped_by_person`},
	{overFusion, isUnsettled, "older", account.UseCurrent, account.SideCurrent, "", `look, login old: refused, look; unresolved new=new-1 waits=1 | API_GL old was older | outcome_unknown`},
	{overFusion, isUnsettled, "new-1", account.UsePending, account.SideCurrent, "", `look, login new-1: accepted, store idle (reconcile done); idle | API_GL new-1 was old`},
	{overFusion, isUnsettled, "older", account.UsePending, account.SideCurrent, "", `look, login new-1: refused, look; unresolved new=new-1 waits=1 | API_GL old was older | outcome_unknown`},
	{overFusion, isUnsettled, "old", account.UsePrevious, account.SideCurrent, "", `look, login older: refused, look; unresolved new=new-1 waits=1 | API_GL old was older | outcome_unknown`},
	{overFusion, isUnsettled, "older", account.UsePrevious, account.SideCurrent, "", `look, login older: accepted, store idle (reconcile done); idle | API_GL older was old or new-1 | stopped_by_person`},
	{overFusion, isUnsettled, "older", account.Adopt, account.SideCurrent, "by hand", `look, login by hand: refused, look; unresolved new=new-1 waits=1 | API_GL old was older | outcome_unknown`},
	{overFusion, isUnsettled, "by hand", account.Adopt, account.SideCurrent, "by hand", `look, login by hand: accepted, store idle (reconcile done); idle | API_GL by hand was old or new-1 | stopped_by_person`},

	{overFusion, isPromised, "new-1", account.Adopt, account.SideCurrent, "new-1", `look -> password_refused; unverified new=new-1 refusals=1 | API_GL old was older`},
	{overFusion, isPromised, "old", account.Adopt, account.SideCurrent, "old", `look, login old: accepted, store idle (reconcile); idle | API_GL old was older or new-1 | stopped_by_person`},

	{overFusion, isServed, "new-1", account.Adopt, account.SideCurrent, "new-1", `look -> password_refused; unverified served refusals=1 | API_GL new-1? was old`},
	{overFusion, isServed, "old", account.Adopt, account.SideCurrent, "old", `look, login old: accepted, store idle (reconcile done); idle | API_GL old or new-1 | stopped_by_person`},

	{overFusion, isUnsettled, "new-1", account.Adopt, account.SideCurrent, "new-1", `look -> password_refused; unresolved new=new-1 waits=1 | API_GL old was older | outcome_unknown`},
	{overFusion, isUnsettled, "old", account.Adopt, account.SideCurrent, "old", `look -> password_refused; unresolved new=new-1 waits=1 | API_GL old was older | outcome_unknown`},

	{overFusion, isSent, "new-1", account.Adopt, account.SideCurrent, "new-1", `ping, look, ping, login new-1: accepted, store idle (reconcile done); idle | API_GL new-1 was old`},
	{overFusion, isSent, "old", account.Adopt, account.SideCurrent, "old", `ping, look, ping, login old: accepted, store idle (reconcile); idle | API_GL old was older or new-1 | stopped_by_person`},

	{overDomain, isUnsettled, "new-1", account.UsePending, account.SideCurrent, "", `look, login new-1: accepted, store idle (reconcile done); idle | API_GL new-1 was old`},
	{overDomain, isUnsettled, "old", account.UseCurrent, account.SideCurrent, "", `look, login old: accepted, store idle (reconcile); idle | API_GL old was older or new-1 | stopped_by_person`},

	{bySelf, isUnsettled, "new-1", account.UsePending, account.SideCurrent, "", `login new-1: accepted, store idle (reconcile done); idle | API_GL new-1 was old`},
	{bySelf, isUnsettled, "old", account.UseCurrent, account.SideCurrent, "", `login old: accepted, store idle (reconcile); idle | API_GL old was older or new-1 | stopped_by_person`},

	{ofDirectory, isUnsettled, "new-1", account.UsePending, account.SideCurrent, "", `login new-1: accepted, store idle (reconcile done); idle | API_GL new-1 was old`},
	{ofDirectory, isUnsettled, "old", account.UseCurrent, account.SideCurrent, "", `login old: accepted, store idle (reconcile); idle | API_GL old was older or new-1 | stopped_by_person`},

	{pairOverFusion, atRest, "old-2", account.UseCurrent, account.SideStandby, "", `look, login old-2: accepted, store idle (reconcile); idle | API_GL old | API_GL_2 old-2 was older`},
	{pairOverFusion, atRest, "old-2", account.UsePending, account.SideStandby, "", ` -> missing; idle | API_GL old | API_GL_2 old-2 was older`},
	{pairOverFusion, atRest, "older", account.UsePrevious, account.SideStandby, "", `look, login older: accepted, store idle (reconcile done); idle | API_GL old | API_GL_2 older was old-2`},
	{pairOverFusion, atRest, "by hand", account.Adopt, account.SideStandby, "by hand", `look, login by hand: accepted, store idle (reconcile done); idle | API_GL old | API_GL_2 by hand was old-2`},
	{pairOverFusion, atRest, "CURRENT", account.UseCurrent, account.SideCurrent, "", `look, login old: accepted, store idle (reconcile); idle | API_GL old | API_GL_2 old-2 was older`},
	{pairOverFusion, atRest, "CURRENT", account.UsePending, account.SideCurrent, "", ` -> missing; idle | API_GL old | API_GL_2 old-2 was older`},
	{pairOverFusion, atRest, "CURRENT", account.Adopt, account.SideCurrent, "by hand", `look, login by hand: accepted, store idle (reconcile done); idle | API_GL by hand was old | API_GL_2 old-2 was older`},

	{pairOverFusion, isSent, "old-2", account.UseCurrent, account.SideStandby, "", `ping, look, ping, login old-2: accepted, store idle (reconcile); idle | API_GL old | API_GL_2 old-2 was older or new-1 | stopped_by_person`},
	{pairOverFusion, isSent, "new-1", account.UsePending, account.SideStandby, "", `ping, look, ping, login new-1: accepted, store idle (reconcile done); idle | API_GL_2 new-1 was old-2 | API_GL old`},
	{pairOverFusion, isSent, "older", account.UsePrevious, account.SideStandby, "", `ping, look, ping, login older: accepted, store idle (reconcile done); idle | API_GL old | API_GL_2 older was old-2 or new-1 | stopped_by_person`},
	{pairOverFusion, isSent, "by hand", account.Adopt, account.SideStandby, "by hand", `ping, look, ping, login by hand: accepted, store idle (reconcile done); idle | API_GL old | API_GL_2 by hand was old-2 or new-1 | stopped_by_person`},
	{pairOverFusion, isSent, "CURRENT", account.UseCurrent, account.SideCurrent, "", `ping, look, login old: accepted, store sent (reconcile); sent new=new-1 | API_GL old | API_GL_2 old-2 was older | answer_lost`},
	{pairOverFusion, isSent, "CURRENT", account.UsePending, account.SideCurrent, "", ` -> missing; sent new=new-1 | API_GL old | API_GL_2 old-2 was older | answer_lost`},
	{pairOverFusion, isSent, "CURRENT", account.Adopt, account.SideCurrent, "by hand", `ping, look, login by hand: accepted, store sent (reconcile done); sent new=new-1 | API_GL by hand was old | API_GL_2 old-2 was older | answer_lost`},

	{pairOverFusion, isPromised, "old-2", account.UseCurrent, account.SideStandby, "", `look, login old-2: accepted, store idle (reconcile); idle | API_GL old | API_GL_2 old-2 was older or new-1 | stopped_by_person`},
	{pairOverFusion, isPromised, "new-1", account.UsePending, account.SideStandby, "", `look, login new-1: accepted, store idle (reconcile done); idle | API_GL_2 new-1 was old-2 | API_GL old`},
	{pairOverFusion, isPromised, "older", account.UsePrevious, account.SideStandby, "", `look, login older: accepted, store idle (reconcile done); idle | API_GL old | API_GL_2 older was old-2 or new-1 | stopped_by_person`},
	{pairOverFusion, isPromised, "by hand", account.Adopt, account.SideStandby, "by hand", `look, login by hand: accepted, store idle (reconcile done); idle | API_GL old | API_GL_2 by hand was old-2 or new-1 | stopped_by_person`},
	{pairOverFusion, isPromised, "CURRENT", account.UseCurrent, account.SideCurrent, "", `look, login old: accepted, store unverified (reconcile); unverified new=new-1 refusals=1 | API_GL old | API_GL_2 old-2 was older`},
	{pairOverFusion, isPromised, "CURRENT", account.UsePending, account.SideCurrent, "", ` -> missing; unverified new=new-1 refusals=1 | API_GL old | API_GL_2 old-2 was older`},
	{pairOverFusion, isPromised, "CURRENT", account.Adopt, account.SideCurrent, "by hand", `look, login by hand: accepted, store unverified (reconcile done); unverified new=new-1 refusals=1 | API_GL by hand was old | API_GL_2 old-2 was older`},

	{pairOverFusion, isUnsettled, "old-2", account.UseCurrent, account.SideStandby, "", `look, login old-2: accepted, store idle (reconcile); idle | API_GL old | API_GL_2 old-2 was older or new-1 | stopped_by_person`},
	{pairOverFusion, isUnsettled, "new-1", account.UsePending, account.SideStandby, "", `look, login new-1: accepted, store idle (reconcile done); idle | API_GL_2 new-1 was old-2 | API_GL old`},
	{pairOverFusion, isUnsettled, "older", account.UsePrevious, account.SideStandby, "", `look, login older: accepted, store idle (reconcile done); idle | API_GL old | API_GL_2 older was old-2 or new-1 | stopped_by_person`},
	{pairOverFusion, isUnsettled, "by hand", account.Adopt, account.SideStandby, "by hand", `look, login by hand: accepted, store idle (reconcile done); idle | API_GL old | API_GL_2 by hand was old-2 or new-1 | stopped_by_person`},
	{pairOverFusion, isUnsettled, "CURRENT", account.UseCurrent, account.SideCurrent, "", `look, login old: accepted, store unresolved (reconcile); unresolved new=new-1 waits=1 | API_GL old | API_GL_2 old-2 was older | outcome_unknown`},
	{pairOverFusion, isUnsettled, "CURRENT", account.UsePending, account.SideCurrent, "", ` -> missing; unresolved new=new-1 waits=1 | API_GL old | API_GL_2 old-2 was older | outcome_unknown`},
	{pairOverFusion, isUnsettled, "CURRENT", account.Adopt, account.SideCurrent, "by hand", `look, login by hand: accepted, store unresolved (reconcile done); unresolved new=new-1 waits=1 | API_GL by hand was old | API_GL_2 old-2 was older | outcome_unknown`},
}

func TestStatements(t *testing.T) {
	t.Parallel()
	for _, tt := range statements {
		synctest.Test(t, func(t *testing.T) {
			if got := tt.run(t); got != tt.want {
				t.Errorf("%s, %s, %q is live, %s %q of %s\ngot  %s\nwant %s", tt.kind, tt.stage, tt.live, tt.statement, tt.password, tt.side, got, tt.want)
			}
		})
	}
}

func TestEveryStatementAndPhaseIsReached(t *testing.T) {
	t.Parallel()
	for _, s := range account.Statements() {
		for _, at := range []stage{atRest, isPrepared, isSent, isPromised, isServed, isUnsettled} {
			if !slices.ContainsFunc(statements, func(r statementRow) bool { return r.statement == s && r.stage == at }) {
				t.Errorf("no row states %s in %s", s, at)
			}
		}
	}
}

// What a statement leaves with the stored password, and what it tells.
func TestWhatAStatementTells(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		stage     stage
		live      string
		statement account.Statement
		byUs      bool
		set       time.Duration // since the beginning
		done      bool
	}{
		"the stored one":                    {atRest, "old", account.UseCurrent, false, 0, false},
		"the new one, which was sent":       {isSent, "new-1", account.UsePending, true, 16 * time.Second, true},
		"the one before, as it was set":     {atRest, "older", account.UsePrevious, false, -30 * account.Day, true},
		"one that was set by hand":          {atRest, byHand, account.Adopt, false, 2 * time.Second, true},
		"the served one, which is verified": {isServed, "new-1", account.UseCurrent, true, 7 * time.Second, false},
		"a kept one, as it was sent":        {atRest, "kept", account.UsePending, true, -time.Hour, true},
	}
	for name, tt := range tests {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			w := newWorld(t, overDomain)
			w.edit(func(c *account.Credential) {
				c.Current.Previous, c.Current.PreviousSet = secret.New("older"), began.Add(-30*account.Day)
			})
			if tt.live == "kept" {
				keeping("kept")(w)
			}
			w.edit(func(c *account.Credential) {
				c.Retry = account.Retry{Failures: account.MaxRotationRetries, Stopped: true}
			})
			w.reaches(tt.stage)
			w.user().Password = tt.live
			revision, verifiedBy := w.credential().Current.LoginRevision, w.credential().VerifiedBy
			trace := w.process().states(tt.statement, account.SideCurrent, tt.live)
			h := w.credential()
			if h.Current.SetByUs != tt.byUs || h.Current.Set.Sub(began).Round(time.Second) != tt.set || !h.Current.LoggedIn || !h.Current.KnownUser {
				t.Errorf("%s: set %v after the beginning, %+v", name, h.Current.Set.Sub(began), h.Current)
			}
			if h.Retry != (account.Retry{}) || h.Progress != (account.Progress{}) {
				t.Errorf("%s: %+v, %+v", name, h.Retry, h.Progress)
			}
			if changed := h.Current.LoginRevision != revision; changed != tt.done && tt.done {
				t.Errorf("%s: the revision is %d, before %d", name, h.Current.LoginRevision, revision)
			}
			if tt.stage == atRest && h.VerifiedBy != verifiedBy {
				t.Errorf("%s: it counts as a verification of Oracle's word", name)
			}
			wantOneResult(t, trace, map[bool]string{true: "(reconcile done)", false: "(reconcile)"}[tt.done])
			if !w.lastSuccess().Equal(time.Now()) {
				t.Errorf("%s: the last recorded login was at %v", name, w.lastSuccess())
			}
			// Without a new password, only a change of state has an event.
			if e := w.events(account.EventReconcile); tt.done && len(e) != 1 || len(e) > 0 && e[0].Actor != "person" {
				t.Errorf("%s: events %+v", name, e)
			}
		})
	}
}

// Of the current account of a pair no password is pending, but one may be kept.
func TestAKeptPasswordOfThePairsCurrentAccountIsStated(t *testing.T) {
	t.Parallel()
	for _, at := range []stage{atRest, isSent, isPromised, isUnsettled} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, pairOverFusion)
			w.reaches(at)
			before := w.inStore()
			w.edit(func(c *account.Credential) {
				c.Current.Candidates = []account.Candidate{{Password: secret.New("kept"), Deadline: time.Now(), Own: true}}
			})
			w.users[gl].Password = "kept"
			w.process().states(account.UsePending, account.SideCurrent, "")
			if got, want := w.inStore(), strings.Replace(before, "API_GL old", "API_GL kept was old", 1); got != want {
				t.Errorf("in %s\ngot  %s\nwant %s", at, got, want)
			}
		})
	}
}

// The guard is asked for a statement, too.
func TestAStatementSpendsOneLoginOfAPerson(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, bySelf)
		w.edit(func(c *account.Credential) { c.Current.Previous = secret.New("older") })
		w.user().Password = byHand
		p := w.process()
		for range 2 {
			if line := p.states(account.UseCurrent, account.SideCurrent, ""); line != "login old: refused" {
				t.Error(line)
			}
		}
		if line := p.states(account.UsePrevious, account.SideCurrent, ""); line != " -> operator_budget" {
			t.Error(line)
		}
		for _, c := range w.Ledger(w.account()).Charges {
			if c.By != account.ByPerson || c.For != (account.Subject{IntegrationID: "id", LoginRevision: 1}) {
				t.Errorf("charged %+v", c)
			}
		}
	})
}
