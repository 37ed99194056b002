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
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// A directory that hangs costs a check a few seconds, and its own login is not called off for that.
func TestADirectoryThatHangs(t *testing.T) {
	t.Parallel()
	for name, byToken := range map[string]bool{"at its login": false, "with a token": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				directory := newDirectory(accounttest.Counted(0))
				directory.takes, directory.byToken = 30*time.Second, byToken
				b := newBench(t, directory, &fakePod{}, recentBehind("gl"))
				began := time.Now()
				if _, err := b.check(t, "gl", account.ByEngine); err != nil {
					t.Fatal(err)
				}
				if took := time.Since(began); took != 8*time.Second || b.pod.surveys != 1 {
					t.Errorf("the check took %v and made %d logins", took, b.pod.surveys)
				}
				if v := b.state("gl"); v.State != account.StateOK {
					t.Errorf("shown as %s", v.State)
				}
				time.Sleep(30 * time.Second)
				if b.health().Checked.IsZero() {
					t.Error("nothing was noted") // that it hung, or what it said in the end
				}
				if own := b.ownLedger(); !byToken && (len(own.Charges) != 0 || own.Revision != 1) {
					t.Errorf("its login was not settled as accepted: %+v", own)
				}
			})
		})
	}
}

// Checks of many users share one login of their fusion directory at a time, and none waits for ever.
func TestParallelChecksAskOneAtATime(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const users = 20
		var snapshots []account.Snapshot
		for i := range users {
			snapshots = append(snapshots, recentBehind(fmt.Sprintf("u%02d", i)))
		}
		directory := newDirectory(accounttest.Counted(0))
		directory.takes = time.Second
		b := newBench(t, directory, &fakePod{}, snapshots...)
		began := time.Now()
		var all sync.WaitGroup
		for _, s := range snapshots {
			all.Go(func() {
				if _, err := b.check(t, s.Integration.Name, account.ByEngine); err != nil {
					t.Error(err)
				}
			})
		}
		all.Wait()
		took := time.Since(began)
		time.Sleep(time.Minute)
		logins, _ := directory.asked()
		if directory.most != 1 || b.pod.surveys != users || took > 10*time.Second {
			t.Errorf("%d at once, %d checks in %v", directory.most, b.pod.surveys, took)
		}
		if logins < 7 || logins > 9 {
			t.Errorf("%d logins for those who still waited", logins)
		}
		if own := b.ownLedger(); len(own.Charges) != 0 {
			t.Errorf("left %+v", own.Charges)
		}
	})
}

// After no answer the directory is pinged at first, and a ping that is not answered is noted.
func TestADirectoryIsPinged(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		directory := newDirectory(accounttest.Counted(0))
		directory.answers = []oracle.LookUp{accounttest.LookUpUnanswered, accounttest.LookUpOf(accounttest.Counted(0))}
		silence := oracle.Answer{Outcome: oracle.Timeout, Delivery: oracle.Unanswered}
		b := newBench(t, directory, &fakePod{pings: []oracle.Answer{silence}}, recentBehind("gl"))
		var notes []account.Health
		for range 3 {
			if _, err := b.check(t, "gl", account.ByEngine); err != nil {
				t.Fatal(err)
			}
			if health := b.health(); health.Checked.Equal(time.Now()) {
				notes = append(notes, health)
			}
			time.Sleep(time.Hour)
		}
		logins, _ := directory.asked()
		if logins != 2 || b.pod.pinged != 2 || len(notes) != 3 || notes[1].Detail != account.AnswerText(silence) || notes[2].State != account.DirectoryOK || len(b.ownLedger().Charges) != 0 {
			t.Errorf("%d logins, %d pings, noted %+v", logins, b.pod.pinged, notes)
		}
	})
}

// A directory that is about to be stored is verified on the budget of the person who writes it.
func TestProvingADirectory(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		directory := newDirectory(accounttest.Counted(0))
		directory.answers = []oracle.LookUp{accounttest.LookUpRefused}
		b := newBench(t, directory, &fakePod{}, recentBehind("gl"))
		for n, want := range []account.Denial{"", "", account.DenyPeopleBudget} {
			ctx, cancel := context.WithTimeout(t.Context(), 36*time.Second)
			look, decision, err := b.directories.Verify(ctx, b.stored, oracle.Directory{}, account.DefaultPolicy(), "ADMIN")
			cancel()
			if err != nil || decision.Denial != want || want == "" && look.Login != oracle.LoginRefused {
				t.Errorf("attempt %d: %+v, %+v, %v", n+1, look, decision, err)
			}
		}
		if directory.forgotten != 3 { // by a token in hand nothing would be verified
			t.Errorf("%d tokens were forgotten", directory.forgotten)
		}
		own := b.ownLedger()
		if len(own.Charges) != 2 || own.Charges[0].By != account.ByPerson || own.Charges[0].For != (account.Subject{IntegrationID: accounttest.DirectoryID, LoginRevision: 1}) {
			t.Errorf("charged as %+v", own.Charges)
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if _, _, err := b.directories.Verify(ctx, b.stored, oracle.Directory{}, account.DefaultPolicy(), "ADMIN"); err == nil || errors.Is(err, rotationtest.ErrStorage) {
			t.Errorf("for nobody: %v", err)
		}
	})
}

// A secret that was refused lately is not tried again for a person; by schedule the guard alone decides.
func TestARefusedSecretIsKnown(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		directory := newDirectory(accounttest.Counted(0))
		b := newBench(t, directory, &fakePod{}, recentBehind("gl"))
		b.stored.Fingerprint = b.db.Fingerprint(b.stored.Account(), "admin")
		b.db.SetLedger(b.stored.Account(), account.Ledger{}.Rejected(b.stored.Fingerprint, time.Now()))
		ctx, cancel := context.WithTimeout(t.Context(), 36*time.Second)
		defer cancel()
		if _, decision, err := b.directories.Verify(ctx, b.stored, oracle.Directory{}, account.DefaultPolicy(), "ADMIN"); err != nil || decision.Denial != account.DenyRejected {
			t.Errorf("a person's: %+v, %v", decision, err)
		}
		if _, err := b.check(t, "gl", account.ByEngine); err != nil || directory.logins == 0 {
			t.Errorf("by schedule: %d logins, %v", directory.logins, err)
		}
	})
}

// A directory whose own user is an integration's obeys what that one's directory said of it.
func TestADirectoryObeysWhatIsSaidOfItsUser(t *testing.T) {
	t.Parallel()
	for name, watched := range map[string]string{"watched": "another", "by nobody": ""} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				directory := newDirectory(accounttest.Counted(0))
				b := newBench(t, directory, &fakePod{}, recentBehind("gl"))
				if watched != "" {
					b.db.EditDirectory(watched, func(d *store.DirectoryEntry) { d.ID, d.Kind = watched, oracle.IdentityDomain })
					admin := recent("admin")
					admin.Integration.Username, admin.Integration.Directory = b.stored.User, watched
					b.db.put(admin, "admin")
				}
				b.db.SetLedger(b.stored.Account(), account.Ledger{}.Observed(account.Observation{
					Directory: "another", Status: accounttest.LockedView(), Observed: time.Now(),
				}, account.DefaultPolicy(), time.Now()))
				if _, err := b.check(t, "gl", account.ByEngine); err != nil {
					t.Fatal(err)
				}
				if logins, _ := directory.asked(); (logins > 0) != (watched == "") {
					t.Errorf("%d logins", logins)
				}
				if own := b.ownLedger(); watched != "" && !own.SeenLocked {
					t.Error("what was said is forgotten")
				}
			})
		})
	}
}
