package rotations_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
)

// seenLocked is an account that a directory showed locked when it was last asked.
func seenLocked(w *world) {
	w.SetLedger(w.account(), account.Ledger{SeenLocked: true, Revision: 1, Observation: &account.Observation{Directory: accounttest.DirectoryID}})
}

// foundLook is a directory's answer that shows only the user's ID.
var foundLook = accounttest.LookUpOf(oracle.UserStatus{Found: oracle.Yes, ID: "id-API_GL"})

// What the directory then shows of the lock.
var (
	unlockedLook    = accounttest.LookUpOf(oracle.UserStatus{Found: oracle.Yes, ID: "id-API_GL", Active: oracle.Yes, Locked: oracle.No, PasswordSet: worldStart})
	stillLockedLook = accounttest.LookUpOf(oracle.UserStatus{Found: oracle.Yes, ID: "id-API_GL", Active: oracle.Yes, Locked: oracle.Yes})
)

// unverified are passwords that Oracle said it set, and that the first login did not verify.
var unverified = map[string]tale{
	"the person's budget is spent": {
		kind: overFusion, by: account.ByPerson, alter: []func(*world){ledgerWith(refusedBy(account.ByPerson), refusedBy(account.ByPerson))},
		want: []string{
			`draw, store prepared, look, store sent, set new-1: accepted, look, store unverified (rotation) -> not_proved, operator_budget`,
			`1m0s later: look, login new-1: accepted, store idle (rotation done)`,
			`idle | API_GL new-1 was old`,
		},
	},
	"the person's budget is spent, after one was verified": {
		kind: overDomain, by: account.ByPerson, alter: []func(*world){verifiedOnce, ledgerWith(refusedBy(account.ByPerson), refusedBy(account.ByPerson))},
		want: []string{
			`draw, store prepared, look, store sent, set new-1: accepted, look, store unverified (rotation) -> not_proved, operator_budget`,
			`1m0s later: look, login new-1: accepted, store idle (rotation done)`,
			`idle | API_GL new-1 was old`,
		},
	},
	"the person's budget and the engine's are spent": {
		kind: overFusion, by: account.ByPerson, alter: []func(*world){ledgerWith(refusedBy(account.ByEngine), refusedBy(account.ByEngine), refusedBy(account.ByPerson), refusedBy(account.ByPerson))},
		want: []string{
			`draw, store prepared, look, store sent, set new-1: accepted, look, store unverified (rotation) -> not_proved, refused_in_a_row`,
			`57m8s later: look, store unverified -> not_proved, refused_in_a_row`,
			`2m0s later: look, store unverified -> not_proved, refused_in_a_row`,
			`4m0s later: look, store unverified -> not_proved, refused_in_a_row`,
			`8m0s later: look, store unverified -> not_proved, refused_in_a_row`,
			`unverified new=new-1 waits=5 | API_GL old`,
		},
	},
	"the directory shows that a lock is over, and is silent right before the login": {
		kind: overDomain, alter: []func(*world){seenLocked, looking(unlockedLook, accounttest.LookUpUnanswered)},
		want: []string{
			`draw, store prepared, look, store sent, set new-1: accepted, look, store unverified (rotation) -> not_proved, unlocked_waiting`,
			`59m53s later: look, login new-1: accepted, store idle (rotation done)`,
			`idle | API_GL new-1 was old`,
		},
	},
	"the directory shows that a lock is over, and is silent before the login that settles": {
		kind: overDomain, alter: []func(*world){answering(lostButSet), seenLocked, looking(stillLockedLook, unlockedLook, accounttest.LookUpUnanswered)}, by: account.ByPerson,
		want: []string{
			`draw, store prepared, look, store sent, set new-1: unknown, store sent -> answer_lost`,
			`5s later: look, look, store sent -> outcome_unknown, unlocked_waiting`,
			`59m59s later: look, look, ping, login new-1: accepted, store idle (rotation done)`,
			`idle | API_GL new-1 was old`,
		},
	},
	"the login that verifies is not answered": {
		kind: overFusion, alter: []func(*world){travelling(rotationtest.Arrives, rotationtest.LosesAnswer)},
		want: []string{
			`draw, store prepared, look, look, login old: accepted, store sent, set new-1: accepted, look, login new-1: unanswered, store unverified (rotation) -> not_proved`,
			`1m0s later: look, ping, login new-1: accepted, store idle (rotation done)`,
			`idle | API_GL new-1 was old`,
		},
	},
	"the login that verifies is lost, after one was verified": {
		kind: overDomain, alter: []func(*world){verifiedOnce, travelling(rotationtest.LosesRequest)},
		want: []string{
			`draw, store prepared, look, store sent, set new-1: accepted, look, login new-1: unanswered, store unverified (rotation) -> not_proved`,
			`1m0s later: look, ping, login new-1: accepted, store idle (rotation done)`,
			`idle | API_GL new-1 was old`,
		},
	},
	"the login that verifies finds the pod in maintenance": {
		kind: overFusion, alter: []func(*world){travelling(rotationtest.Arrives, rotationtest.Unavailable)},
		want: []string{
			`draw, store prepared, look, look, login old: accepted, store sent, set new-1: accepted, look, login new-1: unproved, store unverified (rotation) -> not_proved`,
			`1m0s later: look, login new-1: accepted, store idle (rotation done)`,
			`idle | API_GL new-1 was old`,
		},
	},
	"the login that verifies finds the pod in maintenance, of a pair": {
		kind: pairOverFusion, alter: []func(*world){verifiedOnce, travelling(rotationtest.Arrives, rotationtest.Unavailable)},
		want: []string{
			`draw, store prepared, look, look, login old-2: accepted, store sent, set new-1: accepted, look, login new-1: unproved, store unverified (rotation) -> not_proved`,
			`1m0s later: look, login new-1: accepted, store idle (rotation done)`,
			`idle | API_GL_2 new-1 was old-2 | API_GL old`,
		},
	},
	"the API lags": {
		kind: overFusion, alter: []func(*world){answering(lags)},
		want: []string{
			`draw, store prepared, look, look, login old: accepted, store sent, set new-1: accepted, look, login new-1: refused, look, store unverified (rotation failed) -> not_proved`,
			`1h0m0s later: look, login new-1: accepted, store idle (rotation done)`,
			`idle | API_GL new-1 was old`,
		},
	},
	"the API lags, after one was verified": {
		kind: overDomain, alter: []func(*world){verifiedOnce, answering(lags)},
		want: []string{
			`draw, store prepared, look, store sent, set new-1: accepted, look, login new-1: refused, look, store unverified (rotation failed) -> not_proved`,
			`1h0m0s later: look, login new-1: accepted, store idle (rotation done)`,
			`idle | API_GL new-1 was old`,
		},
	},
	"the API lags, of a pair": {
		kind: pairOverFusion, alter: []func(*world){verifiedOnce, answering(lags)},
		want: []string{
			`draw, store prepared, look, look, login old-2: accepted, store sent, set new-1: accepted, look, login new-1: refused, look, store unverified (rotation failed) -> not_proved`,
			`57m4s later: look, login old: accepted`,
			`2m54s later: look, login new-1: accepted, store idle (rotation done)`,
			`idle | API_GL_2 new-1 was old-2 | API_GL old`,
		},
	},
	"the API lags, by itself": {
		kind: bySelf, alter: []func(*world){answering(lags)},
		want: []string{
			`draw, store prepared, login old: accepted, store sent, set new-1: accepted, login new-1: refused, store unverified (rotation failed) -> not_proved`,
			`1h0m0s later: login new-1: accepted, store idle (rotation done)`,
			`idle | API_GL new-1 was old`,
		},
	},
	"the API lags, and a person asked": {
		kind: overDomain, by: account.ByPerson, alter: []func(*world){answering(lags)},
		want: []string{
			`draw, store prepared, look, store sent, set new-1: accepted, look, login new-1: refused, look, look, login new-1: refused, look, store unverified (rotation failed) -> not_proved`,
			`1h0m0s later: look, login new-1: accepted, store idle (rotation done)`,
			`idle | API_GL new-1 was old`,
		},
	},
	"the directory is not where the pod checks passwords": {
		kind: overDomain, alter: []func(*world){answering(saysSo)},
		want: []string{
			`draw, store prepared, look, store sent, set new-1: accepted, look, login new-1: refused, look, store unverified (rotation failed) -> not_proved`,
			`1h0m0s later: look, login new-1: refused, look, store idle (rotation failed) -> not_proved`,
			`idle | API_GL old or new-1 | not_proved tries=1`,
		},
	},
	"a rotation was verified, and then Oracle's word is wrong": {
		kind: overDomain, alter: []func(*world){verifiedOnce, answering(saysSo)},
		want: []string{
			`draw, store prepared, look, store sent, set new-1: accepted, look, login new-1: refused, look, store unverified (rotation failed) -> not_proved`,
			`1h0m0s later: look, login new-1: refused, look, store idle (rotation failed) -> not_proved`,
			`idle | API_GL new-1? was old | not_proved tries=1`,
		},
	},
	"Oracle's word is wrong, of a pair": {
		kind: pairOverDomain, alter: []func(*world){verifiedOnce, answering(saysSo)},
		want: []string{
			`draw, store prepared, look, store sent, set new-1: accepted, look, login new-1: refused, look, store unverified (rotation failed) -> not_proved`,
			`57m6s later: look, login old: accepted`,
			`2m52s later: look, login new-1: refused, look, store idle (rotation failed) -> not_proved`,
			`idle | API_GL old | API_GL_2 old-2 or new-1 | not_proved tries=1`,
		},
	},
	"Oracle's word is wrong, by itself": {
		kind: bySelf, alter: []func(*world){verifiedOnce, answering(saysSo)},
		want: []string{
			`draw, store prepared, login old: accepted, store sent, set new-1: accepted, login new-1: refused, store unverified (rotation failed) -> not_proved`,
			`1h0m0s later: login new-1: refused, store idle (rotation failed) -> not_proved`,
			`idle | API_GL new-1? was old | not_proved tries=1`,
		},
	},
	"the second verification is not answered": {
		kind: overFusion, alter: []func(*world){verifiedOnce, answering(saysSo), travelling(rotationtest.Arrives, rotationtest.Arrives, rotationtest.LosesRequest)},
		want: []string{
			`draw, store prepared, look, look, login old: accepted, store sent, set new-1: accepted, look, login new-1: refused, look, store unverified (rotation failed) -> not_proved`,
			`1h0m0s later: look, login new-1: unanswered, store unverified -> not_proved`,
			`1m0s later: look, store unverified -> not_proved, unanswered_too_often`,
			`2m0s later: look, store unverified -> not_proved, unanswered_too_often`,
			`4m0s later: look, store unverified -> not_proved, unanswered_too_often`,
			`unverified served refusals=1 waits=4 | API_GL new-1? was old`,
		},
	},
	"the second verification finds the pod in maintenance": {
		kind: bySelf, alter: []func(*world){answering(lags), travelling(rotationtest.Arrives, rotationtest.Arrives, rotationtest.Unavailable)},
		want: []string{
			`draw, store prepared, login old: accepted, store sent, set new-1: accepted, login new-1: refused, store unverified (rotation failed) -> not_proved`,
			`1h0m0s later: login new-1: unproved, store unverified -> not_proved`,
			`1m0s later: login new-1: accepted, store idle (rotation done)`,
			`idle | API_GL new-1 was old`,
		},
	},
	"a budget of one": {
		kind: overDomain, alter: []func(*world){answering(saysSo), budget(1)},
		want: []string{
			`draw, store prepared, look, store sent, set new-1: accepted, look, login new-1: refused, look, store unverified (rotation failed) -> not_proved`,
			`1h0m0s later: look, store unverified -> not_proved, held_for_person`,
			`1m0s later: look, store unverified -> not_proved, held_for_person`,
			`2m0s later: look, store unverified -> not_proved, held_for_person`,
			`4m0s later: look, store unverified -> not_proved, held_for_person`,
			`unverified new=new-1 refusals=1 waits=4 | API_GL old`,
		},
	},
	"a budget of one, after one was verified": {
		kind: overFusion, alter: []func(*world){verifiedOnce, answering(saysSo), budget(1)},
		want: []string{
			`draw, store prepared, look, look, login old: accepted, store sent, set new-1: accepted, look, login new-1: refused, look, store unverified (rotation failed) -> not_proved`,
			`1h0m0s later: look, store unverified -> not_proved, held_for_person`,
			`1m0s later: look, store unverified -> not_proved, held_for_person`,
			`2m0s later: look, store unverified -> not_proved, held_for_person`,
			`4m0s later: look, store unverified -> not_proved, held_for_person`,
			`unverified served refusals=1 waits=4 | API_GL new-1? was old`,
		},
	},
	"a budget of one, by itself": {
		kind: bySelf, alter: []func(*world){answering(saysSo), budget(1)},
		want: []string{
			`draw, store prepared, login old: accepted, store sent, set new-1: accepted, login new-1: refused, store unverified (rotation failed) -> not_proved`,
			`unverified new=new-1 refusals=1 | API_GL old`,
		},
	},
}

func TestUnverified(t *testing.T) {
	t.Parallel()
	tellAll(t, unverified)
}
