package rotations_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// candidates gives what is kept of the account that a rotation changes, the stored one included.
func (w *world) candidates() string {
	var all []string
	for _, c := range w.target().Candidates {
		word := c.Password.Reveal()
		if !c.Own {
			word += " of a person"
		}
		if c.Acknowledged {
			word += " acknowledged"
		}
		all = append(all, word)
	}
	return strings.Join(all, ", ")
}

// A request whose answer was lost may still be carried out when the password that it carries has long been promoted,
// and another one after it: then it is live again, and has to be found.
func TestALateRequestIsKeptBesideItsOwnPassword(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		kind  kind
		alter []func(*world)
		kept  string
	}{
		"lost, and sent again":                  {overFusion, []func(*world){answering(setsLater(20*time.Hour), setsIt)}, "new-1 of a person"},
		"lost, and found by its date":           {overDomain, []func(*world){answering(lostButSet)}, "new-1 of a person"},
		"lost, and served on Oracle's word":     {overFusion, []func(*world){verifiedOnce, answering(lost, lags)}, "new-1 of a person"},
		"answered":                              {overFusion, nil, ""},
		"answered, and served on Oracle's word": {overFusion, []func(*world){verifiedOnce, answering(lags)}, ""},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, tt.kind, tt.alter...)
			p := w.process()
			p.story(account.ByEngine)
			if !w.isRight() || w.candidates() != tt.kept {
				t.Fatalf("%s: %s; %s", name, w.inStore(), w.candidates())
			}
			if _, err := p.rotate(account.ByEngine); err != nil || w.credential().Current.Stored.Reveal() != "new-2" {
				t.Fatalf("%s: %v, %s", name, err, w.inStore())
			}
			if w.candidates() != tt.kept {
				t.Errorf("%s: after another rotation %q is kept", name, w.candidates())
			}
			p.runs(25 * time.Hour)
			w.livePasswordIsStored()
			if tt.kept != "" && !w.isRight() && len(w.queue) > 0 {
				t.Errorf("%s: at the end %s", name, w.inStore())
			}
		})
	}
}

// A late request that is carried out after two rotations is found when the stored password is refused.
func TestALateRequestComesBack(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, overFusion, answering(setsLater(20*time.Hour), setsIt))
		p := w.process()
		p.story(account.ByEngine)
		for range 2 {
			if _, err := p.rotate(account.ByEngine); err != nil {
				t.Fatal(err)
			}
		}
		p.runs(23 * time.Hour)
		if w.user().Password != "new-1" || w.credential().Current.Stored.Reveal() != "new-1" {
			t.Errorf("%q is live; %s", w.user().Password, w.inStore())
		}
		w.livePasswordIsStored()
	})
}

// So is the late first request for a kept password that was then sent again, by another rotation.
func TestALateRequestOfAnEarlierRotationComesBack(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, overDomain, answering(setsLater(20*time.Hour)))
		p := w.process()
		p.story(account.ByEngine) // not applied, and kept
		for _, want := range []string{"new-1", "new-2", "new-3"} {
			if _, err := p.rotate(account.ByEngine); err != nil || w.credential().Current.Stored.Reveal() != want {
				t.Fatalf("%v, %s", err, w.inStore())
			}
		}
		p.runs(23 * time.Hour)
		if w.user().Password != "new-1" || w.credential().Current.Stored.Reveal() != "new-1" {
			t.Errorf("%q is live; %s", w.user().Password, w.inStore())
		}
		w.livePasswordIsStored()
	})
}

// What a person wrote is never sent to Oracle: whoever may write an integration must not choose a user's password.
func TestAPersonsPasswordIsNeverSent(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, overFusion, keeping("of the engine", "of a person"))
		w.edit(func(c *account.Credential) { targetOf(c).Candidates[1].Own = false })
		if _, err := w.process().rotate(account.ByEngine); err != nil {
			t.Fatal(err)
		}
		if line := w.took(); strings.Contains(line, "set of a person") || !strings.Contains(line, "set of the engine") {
			t.Error(line)
		}
		w = newWorld(t, overFusion, keeping("of a person"))
		w.edit(func(c *account.Credential) { targetOf(c).Candidates[0].Own = false })
		if _, err := w.process().rotate(account.ByEngine); err != nil || !strings.HasPrefix(w.took(), "draw") {
			t.Errorf("%v, %s", err, w.inStore())
		}
	})
}

// A stored password that never logged in is no previous one, and is kept all the same.
func TestAnUnverifiedPasswordIsKept(t *testing.T) {
	t.Parallel()
	own := func(w *world) { w.EditIntegration("gl", func(e *store.IntegrationEntry) { e.Own = true }) }
	tests := map[string]struct {
		alter       []func(*world)
		store, kept string
	}{
		"a person wrote it":          {nil, "idle | API_GL new-1 was older or old", "old of a person"},
		"the engine set it":          {[]func(*world){own}, "idle | API_GL new-1 was older or old", "old"},
		"another unverified comes":   {[]func(*world){verifiedOnce, own, answering(saysSo)}, "unverified served refusals=1 | API_GL new-1? was older or old", "old acknowledged"},
		"a person's, and unverified": {[]func(*world){verifiedOnce, answering(saysSo)}, "unverified served refusals=1 | API_GL new-1? was older or old", "old of a person"},
		"the one before is refused":  {[]func(*world){answering(denies)}, "idle | API_GL old? was older | directory_refused tries=1", ""},
	}
	for name, tt := range tests {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, overFusion, tt.alter...)
			w.EditIntegration("gl", func(e *store.IntegrationEntry) { e.LoggedIn, e.Previous = false, "older" })
			if _, err := w.process().rotate(account.ByEngine); err != nil {
				t.Fatal(err)
			}
			if w.inStore() != tt.store || w.candidates() != tt.kept {
				t.Errorf("%s: %s; %s", name, w.inStore(), w.candidates())
			}
		})
	}
}

// Two rotations in a row that Oracle only said it made: all of them are kept, and the last that logged in.
func TestUnverifiedTwiceInARow(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, overFusion, verifiedOnce, answering(saysSo, saysSo))
		p := w.process()
		p.story(account.ByEngine)
		if _, err := p.rotate(account.ByPerson); err != nil {
			t.Fatal(err)
		}
		if got, want := w.inStore()+"; "+w.candidates(), "unverified served refusals=1 | API_GL new-2? was old or new-1 | not_proved tries=1; new-1 acknowledged"; got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
		w.livePasswordIsStored()
	})
}

// What the new password leaves with the account.
func TestWhatAPromotionStores(t *testing.T) {
	t.Parallel()
	for k := range kinds {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, k)
			w.edit(func(c *account.Credential) {
				c.Retry, c.LastError, c.LastErrorDetail = account.Retry{Failures: 10, Stopped: true}, account.NotDone, "HTTP 404"
			})
			before, first := w.target(), w.credential().Current
			if _, err := w.process().rotate(account.ByPerson); err != nil {
				t.Fatal(err)
			}
			h := w.credential()
			now, passwords := time.Now().UTC(), h.Current
			if k == ofDirectory { // its entry has the date in a field of its own, and does not say who set the password
				passwords.Set, passwords.SetByUs = w.snapshot(account.SideCurrent).Integration.PasswordSet, true
			}
			if passwords.Username != before.Username || !passwords.LoggedIn || !passwords.KnownUser || !passwords.SetByUs || !passwords.Own || passwords.LoginRevision <= max(before.LoginRevision, first.LoginRevision) {
				t.Errorf("%s: %+v", k, passwords)
			}
			if passwords.Previous.Reveal() != before.Stored.Reveal() || !passwords.PreviousSet.Equal(before.Set) || now.Sub(passwords.Set) > 2*time.Second || len(passwords.Candidates) != 0 {
				t.Errorf("%s: %+v", k, passwords)
			}
			if h.Standby != nil && (h.Standby.Username != first.Username || h.Standby.Stored.Reveal() != first.Stored.Reveal() || h.Standby.LoginRevision != first.LoginRevision) {
				t.Errorf("%s: the account before: %+v", k, *h.Standby)
			}
			if h.Progress != (account.Progress{}) || h.Retry != (account.Retry{}) || h.LastError != account.NoFailure || h.LastErrorDetail != "" || !h.LastRotation.Equal(passwords.Set) || h.VerifiedBy != h.SetBy {
				t.Errorf("%s: %+v", k, h)
			}
			wantOneResult(t, w.took(), "(rotation done)")
			if !w.lastSuccess().Equal(passwords.Set) {
				t.Errorf("%s: the last recorded login was at %v, want %v", k, w.lastSuccess(), passwords.Set)
			}
			if e := w.events(account.EventRotation); k != ofDirectory && (len(e) != 1 || e[0].Actor != "person" || !e[0].Time.Equal(passwords.Set)) {
				t.Errorf("%s: events %+v", k, e)
			}
		})
	}
}

// What a rotation that came to nothing leaves, and tells.
func TestWhatAFailureStores(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, overFusion, answering(denies))
		if _, err := w.process().rotate(account.ByEngine); err != nil {
			t.Fatal(err)
		}
		h := w.credential()
		if h.LastError != account.DirectoryRefused || h.LastErrorDetail != "HTTP 401" || h.Retry.Failures != 1 || !h.LastRotation.IsZero() {
			t.Errorf("%+v", h)
		}
		if at := time.Until(h.Retry.NotBefore); at != time.Minute {
			t.Errorf("tried again in %v", at)
		}
		wantOneResult(t, w.took(), "(rotation failed)")
		if e := w.events(account.EventRotation); len(e) != 1 || e[0].Actor != "engine" || !w.lastSuccess().Before(e[0].Time) {
			t.Errorf("events %+v, last login at %v", e, w.lastSuccess())
		}
	})
}

// Oracle's word is believed of who gave it once and was right: another directory, or another address, has to be
// verified anew.
func TestAnotherDirectoryIsNotBelieved(t *testing.T) {
	t.Parallel()
	for by, served := range map[string]bool{"dir " + podURL: true, "another " + podURL: false, "": false} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, overFusion, answering(saysSo))
			w.edit(func(c *account.Credential) { c.VerifiedBy = by })
			if _, err := w.process().rotate(account.ByEngine); err != nil || w.credential().Progress.Served != served {
				t.Errorf("verified by %q: %s, %v", by, w.inStore(), err)
			}
		})
	}
}

// An outage of the directory is no fault of the rotation: however long it lasts, it is tried again.
func TestAnOutageDoesNotStopRotations(t *testing.T) {
	t.Parallel()
	for why, alter := range map[account.Failure]func(*world){
		account.DirectorySilent: func(w *world) { w.directoryDown = true },
		account.NoSuchUser:      func(w *world) { w.unknown = true },
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, overDomain, alter)
			p := w.process()
			for range 3 * account.MaxRotationRetries {
				time.Sleep(8 * time.Hour)
				if _, err := p.rotate(account.ByEngine); err != nil || w.credential().LastError != why {
					t.Fatalf("%s, %v", w.inStore(), err)
				}
			}
			if stopped := w.credential().Retry.Stopped; stopped != (why != account.DirectorySilent) {
				t.Errorf("%s: stopped %v", why, stopped)
			}
		})
	}
}
