//go:build sim

package installation_test

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// secretEvents returns what can happen only to a client secret. Nobody regenerates that of ap unasked, so it reaches the yearly limit.
func (w *world) secretEvents() []func() {
	return []func(){w.regenerateUnannounced, w.deactivateApplication, w.loseUser, w.silenceDomain, w.endGrant, w.ignoreOldSecret}
}

// awaitDeadline plays the events of passwords, and then quiet days until a mail announces the end of password logins.
func (w *world) awaitDeadline() {
	const longestEvent = 200 * day
	for events := w.events(); len(events) > 0 && time.Until(w.deadline()) > longestEvent; {
		w.playEvent(pick(w, events...))
	}

	for !w.mail.asksToMove("gl") {
		if time.Now().After(w.deadline()) {
			w.fail("guarantee 9: no mail has announced the deadline")
		}
		w.runNormally(4 * day)
	}
}

// moveToSecrets moves each integration that the deadline's mail names to a client secret, with one write. A snapshot from before is then
// restored, and the mail must ask again. Connectors keep their login at the proxy throughout.
func (w *world) moveToSecrets() {
	w.wantAccess(1, "")
	snapshot := w.copyOf(w.storage)
	for _, name := range names {
		w.firstWrites[name] = w.createClient(name, 0)
	}

	move := func() {
		for _, name := range names {
			if !w.mail.asksToMove(name) {
				w.fail("guarantee 9: %s has a password, and no mail about the deadline names it", name)
			}
			login := w.proxyLogin(name)
			w.configure(patch, "integrations/"+name, mounttest.Merge(w.firstWrites[name], fields{"password": nil, "replace_user": true}))
			if w.proxyLogin(name) != login {
				w.fail("guarantee 3: the move has changed the login of %s at the proxy", name)
			}
			w.wantAccess(3, "")
		}

		w.advance(time.Hour)
		if slices.ContainsFunc(names, w.mail.asksToMove) {
			w.fail("guarantee 9: no password is left, but the deadline is still open")
		}
	}

	for _, app := range w.apps {
		app.path = "token"
	}
	w.unattended = false
	move()

	w.note("a snapshot from before the move is restored")
	w.start(snapshot)
	w.advance(7 * time.Hour)
	move()

	w.note("password logins end")
	w.switches(func(s *oraclesim.Switches) { s.PasswordLoginsEnded = true })
}

// wantPaged asserts that the pager has heard of an integration's problem with this reason since the given time (guarantee 9).
func (w *world) wantPaged(name, reason string, since time.Time) {
	w.advance(2 * agentDelay)
	got := w.pager.since(since)
	hasReason := func(m receiver.GroupMember) bool { return m.Name == name && m.Reason == reason }
	tells := func(m receiver.Message) bool {
		return isAbout(m, name) && m.Reason == reason || slices.ContainsFunc(m.GroupMembers, hasReason) // a mixed group has no reason
	}
	if !slices.ContainsFunc(got, tells) {
		w.fail("guarantee 9: the pager has got %v, want %s for %s", titles(got), reason, name)
	}
}

// wantFewMails asserts that at most limit mails have been sent since the given time, apart from those about a secret's age.
func (w *world) wantFewMails(limit int, since time.Time) {
	ofAge := map[string]bool{} // by ID, because an end has no reason
	for _, m := range w.mail.since(w.began) {
		ofAge[m.ID] = isAboutAge(m) || ofAge[m.Thread]
	}
	if got := slices.DeleteFunc(w.mail.since(since), func(m receiver.Message) bool { return ofAge[m.ID] }); len(got) > limit {
		w.fail("guarantee 9: got the mails %v, want at most %d", titles(got), limit)
	}
}

// dailyMails returns how many mails one problem may send since the given time: its beginning, a daily reminder, and its end.
func dailyMails(since time.Time) int { return 2 + int(time.Since(since)/day) }

// breakClient plays a fault that only a person can repair. The pager must hear of it by the next check, and the advice must repair it.
func (w *world) breakClient(name, reason string, fault func()) {
	w.wantAccess(1, "")
	began := time.Now()
	fault()
	w.advance(time.Hour) // issued tokens expire
	w.wantTrueStatus(1)
	w.wantPaged(name, reason, began)

	w.advance(pick(w, time.Hour, 30*time.Hour, 7*day))
	w.wantRepair()
	w.wantFewMails(dailyMails(began), began)
}

// regenerateUnannounced lets an administrator regenerate a secret without telling anybody.
func (w *world) regenerateUnannounced() {
	name := "gl"
	if time.Since(w.clients["ap"].generated) < 100*day && time.Since(w.began) > secretMaxAge { // its next limit is only a little later
		name = pick(w, names...)
	}
	w.note("an administrator regenerates the secret of %s, and tells nobody", name)
	w.breakClient(name, "token_denied", func() { w.regenerate(name) })
}

// deactivateApplication deactivates an application or removes its scope. The repair must not cost the connectors their secret.
func (w *world) deactivateApplication() {
	name, active := pick(w, names...), pick(w, false, false, true)
	c := w.clients[name]
	secret, generated := c.valid, c.generated

	w.note("the application of %s is active: %t, and has the scope: %t", name, active, !active)
	w.breakClient(name, "token_denied", func() {
		w.must(w.pod.Domain.SetApplicationActive(c.noted.ID, active))
		w.must(w.pod.Domain.SetApplicationScope(c.noted.ID, !active))
	})

	if c.valid != secret && time.Since(generated) < secretMaxAge-expiryWarning {
		w.fail("guarantee 3: the advice has led to a new secret for %s, although the old one was valid", name)
	}
}

func (w *world) loseUser() {
	name := pick(w, names...)
	w.note("the user of %s is removed", name)
	w.breakClient(name, "token_refused", func() { w.must(w.pod.RemoveUser(w.clients[name].noted.ID)) })
}

// silenceDomain takes the identity domain away for 90 seconds, which must send no mail, and then for six hours.
func (w *world) silenceDomain() {
	w.checkEvery(time.Hour) // the default; failures that begin further apart are separate incidents
	w.wantAccess(1, "")
	began := time.Now()
	silence := func(length time.Duration, during func()) {
		w.note("the domain is silent for %s", length)
		end := time.Now().Add(length)
		w.locked(func() { w.down = domainURL })
		during()
		w.advance(time.Until(end))
		w.locked(func() { w.down = "" })
	}

	w.advance(time.Hour) // issued tokens expire
	silence(90*time.Second, func() { w.run(write, "check/gl", nil) })
	w.advance(time.Hour)
	w.wantFewMails(0, began)

	silence(6*time.Hour, func() {
		w.advance(time.Hour)
		w.wantTrueStatus(2)
		w.advance(time.Hour) // the next mail names those who have joined
		for _, name := range names {
			w.wantPaged(name, "domain_unreachable", began)
		}
	})

	w.advance(2 * time.Hour)
	w.wantAccess(5, "")

	// A directory has an incident of its own if cached tokens hide the outage from the checks of the integrations for an hour longer.
	w.wantFewMails(3+2*len(w.directories()), began)
}

// endGrant lets the pod refuse the tokens of all clients. After a day, access must return by itself. During a week, the operator follows
// the advice daily in vain, and it must still work afterwards.
func (w *world) endGrant() {
	for _, days := range []int{1, 7} {
		w.wantAccess(1, "")
		w.checkEvery(day)
		began := time.Now()
		w.note("the pod refuses client credentials for %d days", days)
		w.switches(func(s *oraclesim.Switches) { s.ClientCredentialsEnded = true })
		w.wantTrueStatus(1)
		for _, name := range names {
			w.wantPaged(name, "token_refused", began)
		}

		for range days - 1 {
			w.attendAll(false)
			w.advance(day)
		}
		w.note("the pod accepts client credentials")
		w.switches(func(s *oraclesim.Switches) { s.ClientCredentialsEnded = false })

		if days == 1 {
			w.wantRecovery(false)
		} else {
			w.wantRepair()
		}
		w.advance(time.Hour)
		w.wantFewMails(len(names)*dailyMails(began), began) // so few integrations form no group
	}
}

// ignoreOldSecret lets nobody read mails until the secret of ap is 50 days too old. It skips a long wait, and every other secret.
func (w *world) ignoreOldSecret() {
	c := w.clients["ap"]
	left := secretMaxAge - time.Since(c.generated)
	if left < expiryWarning || left > 150*day || c.lastOld.After(c.generated) {
		return
	}

	w.note("nobody reads the warnings about an old secret")
	began := time.Now()
	w.advance(left + 50*day)
	w.wantAccess(1, "")
	w.wantOldSecretsAnnounced()

	got := slices.DeleteFunc(w.mail.since(began), func(m receiver.Message) bool { return !isAbout(m, "ap") })
	if len(got) < 3 || len(got) > 4 || len(w.pager.since(began)) > 0 { // gl may join
		w.fail("guarantee 9: got the mails %v and the pages %v, want a mail every 30 days", titles(got), titles(w.pager.since(began)))
	}
	w.wantRepair()
}
