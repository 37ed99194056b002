package checks_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
)

func pending(l account.Ledger) int {
	n := 0
	for _, c := range l.Charges {
		if c.State == account.ChargePending {
			n++
		}
	}
	return n
}

// Storage that fails at any one operation of a check with a directory: no login of either leaves without a
// stored charge, and what Oracle counted is never forgotten.
func TestStorageFailsAtEveryOperationWithADirectory(t *testing.T) {
	t.Parallel()
	const most = 24
	for _, lookUp := range []oracle.LookUp{accounttest.LookUpOf(accounttest.Counted(0)), accounttest.LookUpRefused, accounttest.LookUpUnanswered} {
		reached := 0
		for n := 1; n <= most; n++ {
			t.Run(fmt.Sprint(lookUp.Login, n), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					one := recentBehind("gl")
					directory, pod := newDirectory(accounttest.Counted(0)), &fakePod{findings: []oracle.Findings{rotationtest.Refusal}}
					b := newBench(t, directory, pod, one)
					b.db.failAt = n
					directory.answers = []oracle.LookUp{lookUp}
					directory.onLogin = func() {
						if pending(b.ownLedger()) != 1 {
							t.Error("a login of the directory left without a stored charge")
						}
					}
					pod.onSurvey = func() {
						if pending(b.db.ledger(one)) != 1 {
							t.Error("a login left without a stored charge")
						}
						directory.sees(accounttest.Counted(pod.surveys))
					}
					_, err := b.check(t, "gl", account.ByEngine)
					if err != nil && !errors.Is(err, rotationtest.ErrStorage) {
						t.Fatal(err)
					}
					if b.db.ops >= n {
						reached = n
					}
					b.db.failAt = 0
					time.Sleep(time.Minute)
					own := b.ownLedger()
					if len(b.db.ledger(one).Charges) != pod.surveys {
						t.Errorf("%d refused, counted %+v", pod.surveys, b.db.ledger(one).Charges)
					}
					if lookUp.Login != oracle.LoginAccepted && len(own.Charges) < min(directory.logins, 1) {
						t.Errorf("%d of the directory's were refused, counted %+v", directory.logins, own.Charges)
					}
					time.Sleep(time.Hour)
					if _, err := b.check(t, "gl", account.ByEngine); err != nil {
						t.Error(err)
					}
					if pod.surveys > 2 || pod.surveys > len(b.db.ledger(one).Charges) {
						t.Errorf("%d logins, counted %+v", pod.surveys, b.db.ledger(one).Charges)
					}
				})
			})
		}
		if reached < 10 || reached == most {
			t.Errorf("a check makes %d operations, of which %d are tested", reached, most)
		}
	}
}

// A backend that may not write any more asks nobody anything.
func TestNoRequestWithoutAWriteJustBefore(t *testing.T) {
	t.Parallel()
	for _, byToken := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			directory, pod := newDirectory(accounttest.Counted(0)), &fakePod{}
			directory.byToken = byToken
			b := newBench(t, directory, pod, recentBehind("gl"))
			b.db.failAt = 3 // load when its turn has come, the ledger, and its write
			if _, err := b.check(t, "gl", account.ByEngine); !errors.Is(err, rotationtest.ErrStorage) {
				t.Fatal(err)
			}
			if directory.logins+directory.tokens+pod.surveys != 0 {
				t.Errorf("%d logins, %d look-ups, %d checks", directory.logins, directory.tokens, pod.surveys)
			}
		})
	}
}

// The first view is kept where the second look cannot be stored: what the login said holds on.
func TestALookAfterTheLoginThatFails(t *testing.T) {
	t.Parallel()
	for name, fails := range map[string]func(*bench){
		"the directory is gone":       func(b *bench) { b.db.fail(reads, "directory") },
		"its answer cannot be stored": func(b *bench) { b.db.failAt = b.db.ops + 8 },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				one := recentBehind("gl")
				pod := &fakePod{findings: []oracle.Findings{rotationtest.Refusal}}
				b := newBench(t, newDirectory(accounttest.Counted(0)), pod, one)
				pod.onSurvey = func() { fails(b) }
				decision, err := b.check(t, "gl", account.ByEngine)
				if err != nil || decision.Denial != account.Allowed {
					t.Fatalf("%+v, %v", decision, err)
				}
				if v := b.state("gl"); v.State != account.StateRejected || len(b.db.ledger(one).Charges) != 1 {
					t.Errorf("shown as %s %s, %+v", v.State, v.Reason, b.db.ledger(one))
				}
			})
		})
	}
}

// A directory is asked only by a process that may write: one that has just stored something, or stores something first.
func TestADirectoryIsAskedByWhoMayWrite(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		stored func(now time.Time) time.Time
		writes int // before the look
	}{
		"it has stored nothing":           {func(time.Time) time.Time { return time.Time{} }, 1},
		"it has just stored something":    {before(0), 0},
		"it has, five seconds ago":        {before(5 * time.Second), 0},
		"it has, more than that ago":      {before(5*time.Second + 1), 1},
		"it has, but was stopped an hour": {before(time.Hour), 1},
	} {
		for _, replaced := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				db, written := newStorage(t), 0
				db.before(func(_ context.Context, op rotationtest.Op) error {
					if op.Write && replaced {
						return rotationtest.ErrStorage
					}
					if op.Write && op.In("ledger") {
						written++
					}
					return nil
				})
				asked, writes := 0, 0
				ctx, cancel := context.WithTimeout(t.Context(), 36*time.Second)
				defer cancel()
				_, err := rotation.NewVerifier(&fakePod{}, db.node.Store).Verify(ctx, "user@pod.example", account.ByEngine, func(context.Context) (rotation.Attempt, error) {
					return rotation.Attempt{
						Policy: account.DefaultPolicy(), Directory: accounttest.DirectoryID, Stored: tt.stored(time.Now()),
						Look: func(context.Context) (rotation.Seen, bool) {
							asked, writes = asked+1, written
							return rotation.Seen{}, false
						},
						Login: func(context.Context) oracle.Findings { return rotationtest.Accepted },
					}, nil
				})
				if (err != nil) != replaced {
					t.Errorf("%s, replaced %t: it ended with %v", name, replaced, err)
				}
				if silent := replaced && tt.writes > 0; (asked == 0) != silent {
					t.Errorf("%s, replaced %t: the directory was asked %d times", name, replaced, asked)
				}
				if !replaced && writes != tt.writes {
					t.Errorf("%s: %d writes came before the look, want %d", name, writes, tt.writes)
				}
			})
		}
	}
}

func before(d time.Duration) func(time.Time) time.Time {
	return func(now time.Time) time.Time { return now.Add(-d) }
}
