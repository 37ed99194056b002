//go:build sim

package sequences_test

import (
	"pgregory.net/rapid"
)

// This file has the actions of other clients that use the same user, and of the identity domain's administrators.

func (w *world) othersFail(rt *rapid.T) {
	name := w.anyUser(rt)
	atDomain := w.directory == domainDirectory && rapid.Bool().Draw(rt, "at the domain")
	for range rapid.IntRange(1, 3).Draw(rt, "times") {
		w.countLogin(name, others, func() bool {
			if atDomain {
				w.signInAtDomain(name, "Foreign-Horse-0")
				w.failedAtDomain[name] = w.failedAtDomain[name] || w.usualSwitches.DomainNotLoginStore
			} else {
				w.signIn(name, "Foreign-Horse-0")
			}
			return true
		})
	}
}

func (w *world) othersSignIn(rt *rapid.T) { w.signInRight(w.anyUser(rt)) }

func (w *world) signInRight(name string) {
	if password := w.live(name); password != "" {
		w.countLogin(name, others, func() bool {
			w.signIn(name, password)
			return true
		})
	}
}

// healDomain resets the failed logins at an identity domain that the pod does not use for its logins.
func (w *world) healDomain() {
	for _, name := range w.users() {
		if !w.failedAtDomain[name] {
			continue
		}
		for _, locked := range []bool{true, false} { // an unlock resets the count only if the user is locked
			w.lockAtDomain(w.truth(name).DomainID, locked)
		}
		w.failedAtDomain[name] = false
	}
}
