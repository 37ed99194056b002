//go:build sim

package installation_test

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// This file asserts that somebody is told (guarantee 9).

// quietLookups is the lookup_period while no lock is expected. The default would take most of the simulation's time.
const quietLookups = 31 * time.Hour

// withDefaultLookups plays an event with the default lookup_period.
func (w *world) withDefaultLookups(event func()) {
	w.configure(write, "config", fields{"lookup_period": store.DefaultLookupPeriod.String()})
	event()
	w.configure(write, "config", fields{"lookup_period": quietLookups.String()})
}

// wantLockTold locks a user of an integration at some point between two rounds of lookups, and returns when. If an identity domain shows
// the lock, the pager must hear of it within two minutes.
func (w *world) wantLockTold(name string, lock func()) (began time.Time) {
	if w.directory != "domain" {
		lock()
		return time.Now()
	}

	w.withDefaultLookups(func() {
		w.advance(time.Duration(w.rand.IntN(15*60)) * time.Second)
		began = time.Now()
		lock()
		w.advance(2 * time.Minute)
	})

	if !slices.ContainsFunc(w.pager.since(began), func(m receiver.Message) bool { return isAbout(m, name) && m.State == "locked" }) {
		w.fail("guarantee 9: two minutes after the lock of %s, the pager has got %v", name, titles(w.pager.since(began)))
	}
	return began
}

// shortLock lets another program lock a user between two checks. The lock ends by itself or by an administrator who knows nothing of Vault.
func (w *world) shortLock() {
	if w.mail.tellsOf("gl") || w.pod.Switches().PasswordLoginsEnded || !w.readsPasswords() {
		return
	}

	user := w.readStatus("integrations/gl").Username
	began := w.wantLockTold("gl", func() {
		w.note("another program locks %s", user)
		for range oraclesim.DefaultLockThreshold {
			_ = w.logIn(credential{Username: user, Password: "Old-Horse-1"}) // the pod refuses it
		}
	})

	w.withDefaultLookups(func() {
		w.advance(5 * time.Minute)
		if pick(w, true, false) {
			w.note("%s is unlocked", user)
			w.must(w.pod.Unlock(user))
		}
		w.advance(time.Hour)
	})

	w.advance(6 * time.Hour)
	w.wantAccess(5, "")

	for _, b := range []*inbox{&w.mail, &w.pager} {
		thread := slices.DeleteFunc(b.since(began), func(m receiver.Message) bool { return !isAbout(m, "gl") || m.Kind == receiver.Expiry })
		if len(thread) != 2 {
			w.fail("guarantee 9: one lock caused the messages %v, want two", titles(thread))
		}

		lock, end := thread[0], thread[1]
		if end.Thread != lock.ID {
			w.fail("guarantee 9: the second of %v has the thread %q, want %q", titles(thread), end.Thread, lock.ID)
		}
		if end.Severity == account.SeverityCritical {
			w.fail("guarantee 9: the second of %v is critical, want a lower severity", titles(thread))
		}
		if end.CloseReason != "" {
			w.fail("guarantee 9: the second of %v has the outcome %q, want none", titles(thread), end.CloseReason)
		}
	}
}

// wantSilence asserts that nobody has been told of a problem since the given time, except to import a signer's next certificate,
// or to replace an old client secret.
func (w *world) wantSilence(since time.Time) {
	needless := slices.DeleteFunc(slices.Concat(w.mail.since(since), w.pager.since(since)), func(m receiver.Message) bool {
		needsPerson := m.Name == "signers/fin" && w.renewal == "hand" || isAboutAge(m)
		return m.Kind == receiver.Resolved || needsPerson && m.Severity == account.SeverityWarning
	})
	if len(needless) > 0 {
		w.fail("guarantee 9: nobody has anything to do, but the messages are %v", titles(needless))
	}
}

// wantPagedBefore lets time pass until two days before an expiry, and asserts that the pager has heard of it by then.
func (w *world) wantPagedBefore(name string, expiry time.Time, pass func(time.Duration)) {
	from := expiry.Add(-4 * day)
	pass(time.Until(expiry) - 2*day)
	if !slices.ContainsFunc(w.pager.since(from), func(m receiver.Message) bool { return isAbout(m, name) && m.Kind != receiver.Resolved }) {
		w.fail("guarantee 9: two days before the expiry of %s, the pager has got %v", name, titles(w.pager.since(from)))
	}
}

// ignoreExpiryWarnings lets nobody act on a password's expiry before the pager calls. A schedule is paused, as for a year-end freeze.
func (w *world) ignoreExpiryWarnings() {
	expiries := w.expiries()
	if len(expiries) == 0 {
		return
	}
	expiryOf := func(name string) time.Time { return expiries[w.readStatus("integrations/"+name).Username] }
	name := slices.MinFunc(names, func(a, b string) int { return expiryOf(a).Compare(expiryOf(b)) })
	expiry := expiryOf(name)
	if time.Until(expiry) < 4*day {
		return
	}

	w.note("nobody reads warnings until the password of %s is about to expire", name)
	paused := w.rotates() || pick(w, true, false)
	if paused {
		w.advance(max(0, min(time.Until(expiry)-30*day, time.Until(w.readStatus("status/"+name).NextRotation)-time.Hour)))
		w.configure(patch, "integrations/"+name, fields{"paused_until": expiry.Add(day).Format(time.RFC3339), "pause_reason": "freeze"})
	}
	w.wantPagedBefore(name, expiry, w.advance)

	if paused {
		w.configure(patch, "integrations/"+name, fields{"paused_until": ""})
		w.lastOutage = time.Now()
	}
	w.wantRepair()

	// The status may have led to a more urgent repair first, such as that of a certificate which has expired meanwhile.
	if w.pager.tellsOf(name) && w.readStatus("status/"+name).State == "expiring" {
		w.wantRepair()
	}
}

// ignoreCertificateWarnings lets nobody import a signer's next certificate before the pager calls. It skips a long wait.
func (w *world) ignoreCertificateWarnings() {
	expiry := w.certificateExpiry()
	if left := time.Until(expiry); left < 4*day || left > 90*day {
		return
	}
	w.note("nobody reads warnings until the certificate is about to expire")
	w.ignoresSigner = true
	w.wantPagedBefore("signers/fin", expiry, w.runNormally)
	w.ignoresSigner = false
	w.wantRepair()
}

func titles(messages []receiver.Message) (all []string) {
	for _, m := range messages {
		all = append(all, m.Time.UTC().Format("(01-02 15:04) ")+string(m.Kind)+" "+string(m.CloseReason)+" "+m.Title+" "+m.Reason+";")
	}
	return all
}
