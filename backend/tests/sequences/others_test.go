package sequences_test

import (
	"pgregory.net/rapid"
)

// What other clients do with the same user, and administrators with the domain.

func (w *world) othersFail(rt *rapid.T) {
	name := w.anyUser(rt)
	atDomain := w.directory == domainDirectory && rapid.Bool().Draw(rt, "at the domain")
	for range rapid.IntRange(1, 3).Draw(rt, "times") {
		w.loggingIn(name, others, func() bool {
			if atDomain {
				w.stage.SignInAtDomain(name, "Foreign-Horse-0")
				w.strange[name] = w.strange[name] || w.stage.DefaultSwitches.DomainNotLoginStore
			} else {
				w.stage.SignIn(name, "Foreign-Horse-0")
			}
			return true
		})
	}
}

func (w *world) othersSignIn(rt *rapid.T) { w.signInRight(w.anyUser(rt)) }

func (w *world) signInRight(name string) {
	if password := w.live(name); password != "" {
		w.loggingIn(name, others, func() bool {
			w.stage.SignIn(name, password)
			return true
		})
	}
}

// healDomain makes a domain that is not the login store forget what was failed there.
func (w *world) healDomain() {
	for _, name := range w.users() {
		if !w.strange[name] {
			continue
		}
		for _, locked := range []bool{true, false} { // an unlock forgets what was failed, where there is a lock
			w.stage.LockAtDomain(w.truth(name).DomainID, locked)
		}
		w.strange[name] = false
	}
}
