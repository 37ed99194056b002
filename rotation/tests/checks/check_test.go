package checks_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
)

var noAPI = oracle.Findings{Login: oracle.LoginUnproved, Cause: oracle.Answer{Outcome: oracle.NotFound, Delivery: oracle.Answered, HTTPStatus: 404}, Modules: accounttest.Findings(oracle.Missing, oracle.Missing)}

// recent is the snapshot moved to the bubble's clock, due now.
func recent(name string) account.Snapshot {
	s := accounttest.Snapshot()
	now := time.Now()
	s.Integration.Name, s.Integration.Username = name, "API_"+name
	s.Integration.PasswordSet, s.Integration.Modified = now, now
	s.Record.Slot, s.Record.SlotBase = now, now.Add(-time.Hour)
	s.Record.LastCheck, s.Record.LastSuccess = now.Add(-time.Hour), now.Add(-time.Hour)
	s.Record.Reported = account.FirstState(s, now)
	return s
}

func checkOnce(t *testing.T, db *faultyStorage, pod *fakePod, name string, by account.Initiator) (account.Decision, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	checker := rotation.NewChecker(db.node.Store, rotation.NewVerifier(pod, db.node.Store), pod, nil)
	return checker.Check(ctx, name, rotation.CheckOptions{By: by})
}

func TestCheckSettlesTheCharge(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		found oracle.Findings
		state account.ChargeState // "" for no charge left
		login account.LoginKnown
		ping  bool
	}{
		"accepted clears":            {rotationtest.Accepted, "", account.LoginAccepted, false},
		"refused is kept":            {rotationtest.Refusal, account.ChargeRefused, account.LoginRefused, false},
		"unanswered is kept":         {rotationtest.Unanswered, account.ChargeUnanswered, account.LoginAccepted, true},
		"nothing sent is refunded":   {rotationtest.NotSent, "", account.LoginAccepted, false},
		"404 everywhere is refunded": {noAPI, "", account.LoginAccepted, false},
		"accepted, then a later request unanswered": {
			oracle.Findings{Login: oracle.LoginAccepted, LastUnanswered: true, Modules: accounttest.Findings(oracle.Accessible, oracle.ModuleInError)},
			account.ChargeUnanswered, account.LoginAccepted, true,
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				one := recent("gl")
				db := newStorage(t, one)
				if _, err := checkOnce(t, db, &fakePod{findings: []oracle.Findings{tt.found}}, "gl", account.ByEngine); err != nil {
					t.Fatal(err)
				}
				l := db.ledger(one)
				switch {
				case tt.state == "" && len(l.Charges) != 0:
					t.Errorf("left %+v", l.Charges)
				case tt.state != "" && (len(l.Charges) != 1 || l.Charges[0].State != tt.state):
					t.Errorf("left %+v, want one %s", l.Charges, tt.state)
				}
				if l.Ping != tt.ping {
					t.Errorf("ping is %v", l.Ping)
				}
				if got := db.Snapshot("gl").Record.Login; got != tt.login {
					t.Errorf("the login is known as %q", got)
				}
			})
		})
	}
}

// Storage that fails at any one operation never lets a login go uncounted, and never a second one go.
func TestStorageFailsAtEveryOperation(t *testing.T) {
	t.Parallel()
	const operations = 6 // load when its turn has come, ledger, charge, ledger, settle, save
	for n := 1; n <= operations; n++ {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				one := recent("gl")
				db, pod := newStorage(t, one), &fakePod{findings: []oracle.Findings{rotationtest.Refusal}}
				db.failAt = n
				_, err := checkOnce(t, db, pod, "gl", account.ByEngine)
				if !errors.Is(err, rotationtest.ErrStorage) {
					t.Fatalf("got %v", err)
				}
				if n <= 3 && pod.surveys != 0 {
					t.Error("a login left without a stored charge")
				}
				if n > 3 && len(db.ledger(one).Charges) != 1 {
					t.Errorf("the refused login is not counted: %+v", db.ledger(one))
				}
				time.Sleep(time.Hour) // fake time: past the charge's deadline, within the hold
				decision, err := checkOnce(t, db, pod, "gl", account.ByEngine)
				if err != nil || (n == operations && decision.Denial != account.DenyHeld) {
					t.Errorf("afterwards: %+v, %v", decision, err)
				}
			})
		})
	}
}

func TestParallelChecksSpendOneRefusedLogin(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		db, pod := newStorage(t, recent("gl")), &fakePod{findings: []oracle.Findings{rotationtest.Refusal}, takes: 200 * time.Millisecond}
		checker := rotation.NewChecker(db.node.Store, rotation.NewVerifier(pod, db.node.Store), pod, nil)
		var all sync.WaitGroup
		for range 50 {
			all.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
				defer cancel()
				if _, err := checker.Check(ctx, "gl", rotation.CheckOptions{By: account.ByEngine}); err != nil {
					t.Error(err)
				}
			})
		}
		all.Wait()
		if pod.surveys != 1 {
			t.Errorf("50 checks spent %d logins", pod.surveys)
		}
	})
}

// A pod that is down for any time costs one unanswered login, and is ok again at the first check after it.
func TestAnOutageCostsOneLogin(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		one := recent("gl")
		silence := oracle.Answer{Outcome: oracle.Timeout, Delivery: oracle.Unanswered}
		db := newStorage(t, one)
		pod := &fakePod{findings: []oracle.Findings{rotationtest.Unanswered, rotationtest.Accepted}, pings: []oracle.Answer{silence, silence, silence}}
		for range 4 {
			if _, err := checkOnce(t, db, pod, "gl", account.ByEngine); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Hour)
		}
		down := account.Judge(db.Snapshot("gl"), time.Now())
		if down.State != account.StateUnreachable || pod.surveys != 1 || len(db.ledger(one).Charges) != 1 {
			t.Errorf("while down: %s after %d logins, %+v", down.State, pod.surveys, db.ledger(one))
		}
		if _, err := checkOnce(t, db, pod, "gl", account.ByEngine); err != nil {
			t.Fatal(err)
		}
		if up := account.Judge(db.Snapshot("gl"), time.Now()); up.State != account.StateOK || len(db.ledger(one).Charges) != 0 {
			t.Errorf("after it: %s, %+v", up.State, db.ledger(one))
		}
	})
}

func TestAResultOfAnOlderPasswordIsDropped(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		db := newStorage(t, recent("gl"))
		pod := &fakePod{findings: []oracle.Findings{rotationtest.Refusal}, onSurvey: func() {
			newer := db.Snapshot("gl")
			newer.Integration.LoginRevision, newer.Record.Of.LoginRevision = 2, 2
			db.put(newer, "newer")
		}}
		if _, err := checkOnce(t, db, pod, "gl", account.ByEngine); err != nil {
			t.Fatal(err)
		}
		if got := db.Snapshot("gl").Record.Login; got != account.LoginAccepted {
			t.Errorf("the newer password is shown as %q", got)
		}
	})
}

// A process that was stopped while its login was accepted goes on after another one has logged in: the charges of the
// other one are those of later logins.
func TestAnAcceptedLoginClearsNoLaterOne(t *testing.T) {
	t.Parallel()
	later := account.Charge{ID: "later", By: account.ByEngine, State: account.ChargeRefused, Time: accounttest.Start, Deadline: accounttest.Start}
	for name, meanwhile := range map[string]func(account.Ledger) account.Ledger{
		"refused after ours was taken for unanswered": func(l account.Ledger) account.Ledger {
			return l.Charged(later).Kept(later, account.ChargeRefused, accounttest.Start).Rejected("later", accounttest.Start)
		},
		"accepted, then refused": func(l account.Ledger) account.Ledger {
			return l.Accepted().Charged(later).Kept(later, account.ChargeRefused, accounttest.Start).Rejected("later", accounttest.Start)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				one := recent("gl")
				db := newStorage(t, one)
				pod := &fakePod{findings: []oracle.Findings{rotationtest.Accepted}, onSurvey: func() {
					db.SetLedger(one.Integration.Account(), meanwhile(db.Ledger(one.Integration.Account())))
				}}
				if _, err := checkOnce(t, db, pod, "gl", account.ByEngine); err != nil {
					t.Fatal(err)
				}
				if l := db.ledger(one); accounttest.Kept(l) != "later" || len(l.Rejections) != 1 {
					t.Errorf("left is %+v", l)
				}
			})
		})
	}
}

func TestACheckThatRunsOutOfTimeIsNotARefusal(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		one := recent("gl")
		db, pod := newStorage(t, one), &fakePod{takes: time.Hour}
		began := time.Now()
		if _, err := checkOnce(t, db, pod, "gl", account.ByEngine); err != nil {
			t.Fatal(err)
		}
		if took := time.Since(began); took != 30*time.Second {
			t.Errorf("the check took %v", took)
		}
		r := db.Snapshot("gl").Record
		if r.Login != account.LoginAccepted || r.Failures != 1 || r.Cause != account.ReasonTimeout {
			t.Errorf("recorded as %+v", r)
		}
	})
}
