package commandtest

import (
	"net/http"
	"slices"
	"strings"
)

// A promise reports an error to the test if it does not hold for the integration.
type promise func(*world, *integration)

// rotatesOnce promises a new password. A single account's previous password stops working. A pair's previous password works until
// the next rotation, but older ones do not.
func rotatesOnce(w *world, it *integration) {
	if !it.hasPassword() {
		changesNoPassword(w, it)
		return
	}
	if now, _ := w.readCreds(it); now.login == it.previous {
		w.errorf(it, "creds/ still serves the previous password")
	}

	if works := w.works(it.previous); works != (it.Shape == Pair) {
		w.errorf(it, "the previous password of %s logs in: %t", it.previous.Username, works)
	}

	for _, old := range it.leaked {
		if it.Shape == Pair && old != it.previous && w.works(old) {
			w.errorf(it, "an older password of %s still logs in", old.Username)
		}
	}
}

// endsServed promises that every password that the integration served before the command has stopped working.
func endsServed(w *world, it *integration) {
	for _, old := range it.leaked {
		if w.works(old) {
			w.errorf(it, "a served password of %s still logs in", old.Username)
		}
	}
}

// endsPlanted promises that every password that somebody else has set has stopped working. The promise does not cover an
// integration that has never had a password and has no directory.
func endsPlanted(w *world, it *integration) {
	for _, planted := range it.planted {
		if w.works(planted) && (it.Shape != TokensOnly || it.hasDirectory()) {
			w.errorf(it, "the planted password of %s still logs in", planted.Username)
		}
	}
}

// provesPassword promises that the pod has accepted a login of the user whose new password is served.
func provesPassword(w *world, it *integration) {
	if user := w.readEntry(it).Username; it.hasPassword() && !w.accepted(it, user) {
		w.errorf(it, "the pod has accepted no login of %s", user)
	}
}

// changesNoPassword promises that the engine has changed no password in Oracle.
func changesNoPassword(w *world, it *integration) {
	if n := w.countChanges(it) - it.changesBefore; n != 0 {
		w.errorf(it, "Oracle changed %d passwords", n)
	}
}

// provesAccess promises that the pod has accepted the password of each user, or else a token, since the command first ran. A warning may
// name a user instead, if the engine has reason to doubt its password.
func provesAccess(w *world, it *integration) {
	doubtful := len(it.overdue) > 0 || w.behaviour.start != nil
	for _, user := range w.readEntry(it).users() {
		warned := slices.ContainsFunc(it.result.Warnings, func(warning string) bool { return strings.Contains(warning, user) })
		excused := doubtful && warned
		if it.result.Result == "done" && !w.accepted(it, user) && !excused {
			w.errorf(it, "the pod has accepted no login of %s, want at least one", user)
		}
	}
}

// liftsHold promises that the engine logs in again, and that the pod has accepted the user if the command released it.
func liftsHold(w *world, it *integration) {
	if s := w.readStatus(it); s.Held || s.Token.Reason == "token_refused" {
		w.errorf(it, "the status is %+v", s)
	}
	if user := w.readEntry(it).Username; it.result.Result == "done" && !w.accepted(it, user) {
		w.errorf(it, "the pod has accepted no login of %s", user)
	}
}

// servesOnlyTokens promises that no application gets a password.
func servesOnlyTokens(w *world, it *integration) {
	if creds, served := w.readCreds(it); served {
		w.errorf(it, "creds/ serves a password of %s", creds.Username)
	}
}

// servesNothing promises that no application gets a password or a token.
func servesNothing(w *world, it *integration) {
	it.disabled = true
	for _, path := range []string{"creds/", "token/"} {
		if status := w.read(path+it.name, &struct{}{}); status == http.StatusOK {
			w.errorf(it, "%s serves a disabled integration", path)
		}
	}
}

// servesNewAddress promises that applications are sent to the pod's new address.
func servesNewAddress(w *world, it *integration) {
	creds, served := w.readCreds(it)
	if !served {
		creds, _ = w.readServed(it, "token/")
	}
	if creds.ServerURL != w.NewURL {
		w.errorf(it, "applications get the address %q", creds.ServerURL)
	}
}

// servesImported promises that applications get the password from the file, if they used a password before.
func servesImported(w *world, it *integration) {
	if creds, _ := w.readCreds(it); it.hasPassword() && creds.login != it.imported[0] {
		w.errorf(it, "creds/ does not serve the imported password")
	}
}

// servesWorkingPassword promises that the password from creds/ logs in. Only retire may leave applications without their password.
func servesWorkingPassword(w *world, it *integration) {
	creds, served := w.readCreds(it)
	if served && !w.works(creds.login) {
		w.errorf(it, "the password that creds/ serves for %s does not log in; the status is %+v", creds.Username, w.readStatus(it))
	}
	if !served && it.hasPassword() && !w.command.is("retire") {
		w.errorf(it, "creds/ serves no password")
	}
}

// servesWorkingToken promises that the pod accepts the token from token/.
func servesWorkingToken(w *world, it *integration) {
	if token, _ := w.readServed(it, "token/"); it.signs && !w.acceptsToken(token.Token) {
		w.errorf(it, "token/ serves no token that the pod accepts; the status is %+v", w.readStatus(it))
	}
}

// harmsNobody promises that no user was locked, that a replaced user was not reset, and that a disabled integration stays disabled.
func harmsNobody(w *world, it *integration) {
	for _, user := range append(it.users(), adminUser) {
		if w.state(user).Locks > 0 {
			w.errorf(it, "Oracle has locked %s", user)
		}
	}
	if len(w.changes(it.replaced)) > 0 {
		w.errorf(it, "the engine has reset %s, which replace_user removed", it.replaced)
	}
	if it.disabled {
		servesNothing(w, it)
	}
}

// namesSurvivors checks that a failure names each user with a served password that still logs in.
func namesSurvivors(w *world, it *integration, r result) {
	for _, old := range it.leaked {
		if w.works(old) && !strings.Contains(r.text(), old.Username) {
			w.errorf(it, "a served password of %s still logs in, but the result does not name that user", old.Username)
		}
	}
}
