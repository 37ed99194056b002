package checks_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// A permission that was withdrawn, a directory that is another one by now: nothing is asked, and the check
// goes on without.
func TestADirectoryThatMayNotBeAskedIsNot(t *testing.T) {
	t.Parallel()
	edit := func(change func(*store.DirectoryEntry)) func(*bench) {
		return func(b *bench) { b.db.EditDirectory("idm", change) }
	}
	for name, alter := range map[string]func(*bench){
		"the user is not permitted any more": edit(func(d *store.DirectoryEntry) { d.AllowedUsernames = []string{"OTHER_*"} }),
		"nobody is":                          edit(func(d *store.DirectoryEntry) { d.AllowedUsernames = nil }),
		"the user is the directory's own":    edit(func(d *store.DirectoryEntry) { d.User = " api_gl" }),
		"the host is not served any more":    edit(func(d *store.DirectoryEntry) { d.URL = "https://other.example" }),
		"created anew under the same name":   edit(func(d *store.DirectoryEntry) { d.ID = "another" }),
		"it cannot be loaded":                func(b *bench) { b.db.fail(reads, "directory") },
	} {
		for _, byToken := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, token %v", name, byToken), func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					directory := newDirectory(accounttest.LockedView())
					directory.byToken = byToken
					b := newBench(t, directory, &fakePod{}, recentBehind("gl"))
					alter(b)
					if _, err := b.check(t, "gl", account.ByEngine); err != nil {
						t.Fatal(err)
					}
					logins, complaints := directory.asked()
					if logins+directory.tokens != 0 || !b.health().Checked.IsZero() || len(complaints) != 1 || b.pod.surveys != 1 {
						t.Errorf("%d logins, %d by token, noted %v, complaints %v, %d checks", logins, directory.tokens, b.health(), complaints, b.pod.surveys)
					}
					if v := b.state("gl"); v.State != account.StateOK {
						t.Errorf("shown as %s", v.State)
					}
				})
			})
		}
	}
}

// What a directory said counts although storage hangs when its health is noted: no login leaves to a locked account.
func TestAnAnswerCountsHoweverLongItTakesToNoteIt(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		directory := newDirectory(accounttest.LockedView())
		b := newBench(t, directory, &fakePod{}, recentBehind("gl"))
		b.db.delay(writes, "health", time.Minute)
		decision, err := b.check(t, "gl", account.ByEngine)
		if err != nil || decision.Denial != account.DenyLocked || b.pod.surveys != 0 {
			t.Errorf("%+v %v, %d logins", decision, err, b.pod.surveys)
		}
		time.Sleep(time.Minute)
	})
}

func TestADirectoryIsAskedBeforeTheLogin(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		view    oracle.UserStatus
		by      account.Initiator
		denial  account.Denial
		surveys int
		asked   int
		state   account.State
	}{
		"nothing wrong": {accounttest.Uncounted(oracle.Yes), account.ByEngine, "", 1, 1, account.StateOK},
		"nothing wrong, whether it sees logins is not known": {accounttest.Counted(0), account.ByEngine, "", 1, 2, account.StateOK},
		"locked":                                {accounttest.LockedView(), account.ByEngine, account.DenyLocked, 0, 1, account.StateLocked},
		"locked, whoever asks":                  {accounttest.LockedView(), account.ByPerson, account.DenyLocked, 0, 1, account.StateLocked},
		"one more refusal would lock":           {accounttest.Counted(4), account.ByPerson, account.DenyLastAttempt, 0, 1, account.StateOK},
		"inactive":                              {accounttest.Uncounted(oracle.No), account.ByEngine, account.DenyUnable, 0, 1, account.StateDisabled},
		"inactive, and a person wants it":       {accounttest.Uncounted(oracle.No), account.ByPerson, "", 1, 2, account.StateDisabled},
		"refused logins, and it is asked again": {accounttest.Counted(2), account.ByEngine, "", 1, 2, account.StateOK},
		"expired, and it logs in":               {accounttest.ExpiredView, account.ByEngine, "", 1, 2, account.StateExpired},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				f := rotationtest.Accepted
				f.Cause = oracle.Answer{Outcome: oracle.OK, Delivery: oracle.Answered, HTTPStatus: 200}
				b := newBench(t, newDirectory(tt.view), &fakePod{findings: []oracle.Findings{f}}, recentBehind("gl"))
				decision, err := b.check(t, "gl", tt.by)
				if err != nil || decision.Denial != tt.denial {
					t.Fatalf("%+v, %v", decision, err)
				}
				if logins, _ := b.directory.asked(); logins != tt.asked || b.pod.surveys != tt.surveys {
					t.Errorf("asked %d times, %d logins", logins, b.pod.surveys)
				}
				if v := b.state("gl"); v.State != tt.state {
					t.Errorf("shown as %s", v.State)
				}
				if own := b.ownLedger(); len(own.Charges) != 0 || own.Revision == 0 {
					t.Errorf("the directory's own account: %+v", own)
				}
			})
		})
	}
}

// The directory's own logins are charged before they leave, and settled.
func TestADirectorysLoginsAreCharged(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		answer oracle.LookUp
		left   account.ChargeState
		noted  bool
	}{
		"accepted":      {accounttest.LookUpOf(accounttest.Counted(0)), "", true},
		"forbidden":     {accounttest.LookUpForbidden, "", true},
		"refused":       {accounttest.LookUpRefused, account.ChargeRefused, true},
		"no answer":     {accounttest.LookUpUnanswered, account.ChargeUnanswered, true},
		"nothing known": {oracle.LookUp{Login: oracle.LoginUnproved, Answer: oracle.Answer{Outcome: oracle.Unavailable, Delivery: oracle.Answered, HTTPStatus: 503}}, "", true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				directory := newDirectory(accounttest.Counted(0))
				b := newBench(t, directory, &fakePod{}, recentBehind("gl"))
				directory.answers, directory.onLogin = []oracle.LookUp{tt.answer}, func() {
					own := b.ownLedger()
					if len(own.Charges) != 1 || own.Charges[0].State != account.ChargePending || own.Charges[0].By != account.ByEngine {
						t.Errorf("its login leaves with %+v", own.Charges)
					}
				}
				if _, err := b.check(t, "gl", account.ByEngine); err != nil {
					t.Fatal(err)
				}
				own := b.ownLedger()
				if tt.left == "" && len(own.Charges) != 0 || tt.left != "" && (len(own.Charges) != 1 || own.Charges[0].State != tt.left) {
					t.Errorf("left %+v", own.Charges)
				}
				want, _ := account.Health{}.After(b.stored, tt.answer, time.Now())
				if got := b.health(); got.State != want.State || got.Detail != want.Detail {
					t.Errorf("noted %+v, want %+v", got, want)
				}
			})
		})
	}
}

// A directory that the guard holds spends no login: what it would say is not known.
func TestAHeldDirectoryIsNotAsked(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		directory := newDirectory(accounttest.LockedView())
		directory.answers = []oracle.LookUp{accounttest.LookUpRefused}
		b := newBench(t, directory, &fakePod{}, recentBehind("gl"))
		for range 5 {
			if _, err := b.check(t, "gl", account.ByEngine); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Hour)
		}
		logins, _ := directory.asked()
		if logins != 1 || time.Since(b.health().Checked) != 5*time.Hour || b.pod.surveys != 5 || b.db.Snapshot("gl").Ledger.Observation != nil {
			t.Errorf("%d logins, noted %v, %d checks", logins, b.health(), b.pod.surveys)
		}
		if d, _ := b.stored, 0; account.DirectoryStatusOf(d, account.Health{}, b.ownLedger(), account.DefaultPolicy(), time.Now()).State != account.DirectoryHeld {
			t.Error("the directory is not shown as held")
		}
	})
}

func TestATokenNeedsNoCharge(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		directory := newDirectory(accounttest.Counted(0))
		directory.byToken = true
		b := newBench(t, directory, &fakePod{}, recentBehind("gl"))
		b.db.SetLedger(b.stored.Account(), accounttest.Spent(accounttest.EngineRefused, accounttest.EngineRefused)) // held, which bars logins only
		if _, err := b.check(t, "gl", account.ByEngine); err != nil {
			t.Fatal(err)
		}
		logins, _ := directory.asked()
		if logins != 0 || b.health().State != account.DirectoryOK || len(b.ownLedger().Charges) != 2 || b.db.Snapshot("gl").Ledger.Observation == nil {
			t.Errorf("%d logins, noted %+v, %+v", logins, b.health(), b.ownLedger())
		}
	})
}

// A note that cannot be stored takes nothing from what the directory said.
func TestANoteThatIsNotStored(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		directory := newDirectory(accounttest.LockedView())
		b := newBench(t, directory, &fakePod{}, recentBehind("gl"))
		b.db.fail(writes, "health")
		if decision, err := b.check(t, "gl", account.ByEngine); err != nil || decision.Denial != account.DenyLocked {
			t.Errorf("%+v, %v", decision, err)
		}
		if _, complaints := directory.asked(); len(complaints) != 1 {
			t.Errorf("complaints: %v", complaints)
		}
	})
}

func TestNoDirectoryNoLook(t *testing.T) {
	t.Parallel()
	if look := (*rotation.DirectoryClient)(nil).Looker(account.Integration{}); look != nil {
		t.Error("an integration without a directory is looked at")
	}
}
