package checks_test

import (
	"context"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
	"vault-plugin-secrets-oracle-financials/rotation/sweep"
)

// fakePermit is a permit to ask the pod, or none.
type fakePermit struct {
	none        error
	leaves      func()
	taken, left int
}

func (p *fakePermit) Take(context.Context) error {
	p.taken++
	return p.none
}

func (p *fakePermit) Leave() {
	p.left++
	p.leaves()
}

// Whoever gets no permit asks nothing, keeps nothing charged, and has learned nothing.
func TestACheckWithoutAPermitAsksNothing(t *testing.T) {
	t.Parallel()
	for name, one := range map[string]func(string) account.Snapshot{"a pod": recent, "behind a directory": recentBehind} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				one := one("gl")
				directory := newDirectory(loggedInAt(0, 0))
				directory.byToken = true
				b := newBench(t, directory, &fakePod{findings: []oracle.Findings{acceptedAnswered}}, one)
				before := b.db.Snapshot("gl").Record
				ctx, cancel := context.WithTimeout(t.Context(), 36*time.Second)
				defer cancel()
				permit := &fakePermit{none: sweep.ErrNoPermit}
				decision, err := b.checker.Check(ctx, "gl", rotation.CheckOptions{By: account.ByEngine, Permit: permit})
				if err != nil || decision.Denial != account.DenyInFlight || permit.taken != 1 {
					t.Errorf("%+v, %v, asked for a permit %d times", decision, err, permit.taken)
				}
				if b.pod.surveys != 0 || directory.tokens+directory.logins != 0 || len(b.db.ledger(one).Charges) != 0 {
					t.Errorf("%d logins, %d looks, left %+v", b.pod.surveys, directory.tokens+directory.logins, b.db.ledger(one))
				}
				if after := b.db.Snapshot("gl").Record; !reflect.DeepEqual(after, before) {
					t.Errorf("recorded %+v", after)
				}
			})
		})
	}
}

// A check leaves its permit to ask the pod as soon as nothing more is asked: before what it found is stored, and where its
// directory is asked after the login, not early at all.
func TestACheckLeavesItsPermitWhenNothingMoreIsAsked(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		one   func(string) account.Snapshot
		found oracle.Findings
		early int
	}{
		"accepted, and there is no directory": {recent, acceptedAnswered, 1},
		"refused":                             {recent, rotationtest.Refusal, 0},
		"not answered":                        {recent, rotationtest.Unanswered, 0},
		"accepted, and a directory is asked":  {recentBehind, acceptedAnswered, 0},
		"refused, and a directory is asked":   {recentBehind, rotationtest.Refusal, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				one := tt.one("gl")
				directory := newDirectory(loggedInAt(0, 0))
				directory.byToken = true
				b := newBench(t, directory, &fakePod{findings: []oracle.Findings{tt.found}}, one)
				permit := &fakePermit{leaves: func() {
					if len(b.db.ledger(one).Charges) != 1 {
						t.Error("its outcome was stored first")
					}
				}}
				ctx, cancel := context.WithTimeout(t.Context(), 36*time.Second)
				defer cancel()
				_, err := b.checker.Check(ctx, "gl", rotation.CheckOptions{By: account.ByEngine, Permit: permit})
				if err != nil || b.pod.surveys != 1 {
					t.Fatalf("after %d logins: %v", b.pod.surveys, err)
				}
				if permit.left != tt.early {
					t.Errorf("it left its permit early %d times, want %d", permit.left, tt.early)
				}
			})
		})
	}
}
