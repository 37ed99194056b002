//go:build sim

package installation_test

import (
	"slices"
	"strings"
	"time"
)

// People need minutes between two steps and mistype, and applications keep calling unless a message says to stop them.

// takeMinutes lets the time between two steps of a person pass. The applications of the integration call once a minute.
func (w *world) takeMinutes(name string) {
	for range 6 + w.rand.IntN(6) {
		_ = w.failure(name) // what counts here is whether they lock the account
		w.advance(time.Minute)
	}
	w.wantNoLocks()
}

// typed returns the password as a person enters it at a prompt that does not show it.
func (w *world) typed(password string) string {
	if w.mistyped || w.rand.IntN(4) > 0 {
		w.mistyped = false // a person takes care after a mistake
		return password
	}
	w.note("the password is mistyped")
	w.mistyped = true
	return password[1:]
}

// actOnAdvice records that a person unlocks a user or sets its password because a message says so. Until applications get in again, any
// lock of that user is the product's fault.
func (w *world) actOnAdvice(user string) {
	w.wantNoLocks()
	w.advised[user] = true
}

// stopApplications stops the applications that log in with the integration's password, if the message says so. The returned function
// starts them again, unless the message says to wait for the engine's login.
func (w *world) stopApplications(name, message string) (start func()) {
	if strings.Contains(message, "whose logins fail") && w.failure(name) == nil {
		return func() {}
	}
	apps := slices.DeleteFunc(slices.Clone(w.apps), func(app *application) bool {
		return app.name != name || app.path != "creds" || !strings.Contains(strings.ToLower(message), "stop all applications")
	})
	for _, app := range apps {
		w.note("the application of %s is stopped", name)
		app.stopped = func() bool { return true }
	}

	began := time.Now().Truncate(time.Second)
	return func() {
		for _, app := range apps {
			app.stopped = func() bool {
				return strings.Contains(message, "the engine has logged in") && w.readStatus("status/"+name).LastSuccess.Before(began)
			}
		}
	}
}
