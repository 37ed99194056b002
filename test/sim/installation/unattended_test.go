//go:build sim

package installation_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// expiries returns when the passwords that the engine manages expire in Oracle, by user. It omits those that have expired.
func (w *world) expiries() map[string]time.Time {
	all := map[string]time.Time{}
	for _, name := range names {
		if name == w.retired || !w.readsPasswords() || w.pod.Switches().PasswordLoginsEnded {
			continue
		}
		for _, user := range usersOf(name)[:map[string]int{"single": 1, "pair": 2}[w.accounts]] {
			if s, _ := w.pod.State(user); !s.Expired {
				all[user] = s.PasswordExpiry
			}
		}
	}
	return all
}

// wantRotatedInTime asserts that each password was replaced before the given expiry, if that has passed (guarantee 1).
func (w *world) wantRotatedInTime(expiries map[string]time.Time) {
	for user, expiry := range expiries {
		s, _ := w.pod.State(user)
		if !expiry.Before(time.Now()) {
			continue
		}

		late := s.Expired || s.PasswordSet.After(expiry)
		if late && !w.standbyMayExpire(user) {
			w.fail("guarantee 1: the password of %s expired on %s, want it rotated before", user, expiry.UTC().Format(time.DateOnly))
		}
	}
}

// standbyMayExpire reports whether user is a standby whose password missed a rotation window, and the status warns of its expiry. That
// happens if it was set before the import or before an outage. The engine does not leave a window; the next rotation replaces it.
func (w *world) standbyMayExpire(user string) bool {
	state, _ := w.pod.State(user)
	missed := state.PasswordSet.Before(w.began) || state.PasswordSet.Before(w.lastOutage)
	return w.schedule == "monthly" && missed && slices.ContainsFunc(names, func(name string) bool {
		s := w.readStatus("status/" + name)
		return s.Standby != nil && s.Standby.Username == user && strings.Contains(fmt.Sprint(s.Warnings), "the standby password expires")
	})
}

// rotates reports whether a rotation of gl is scheduled and matters to an application.
func (w *world) rotates() bool {
	return w.readsPasswords() && !w.pod.Switches().PasswordLoginsEnded && !w.readStatus("status/gl").NextRotation.IsZero()
}

// beforeRotation lets time pass until lead before a scheduled rotation of gl. It reports false if none comes.
func (w *world) beforeRotation(lead time.Duration) bool {
	for end := time.Now().Add(100 * day); w.rotates() && time.Now().Before(end); {
		wait := time.Until(w.readStatus("status/gl").NextRotation) - lead
		if wait == 0 {
			return true
		}
		w.runNormally(min(max(wait, 0), 12*day)) // a person may rotate meanwhile
		if wait < 0 {
			w.runNormally(day)
		}
	}
	return false
}

// passwordChanges returns a fault that applies to the requests that set a password.
func (w *world) passwordChanges(fault oraclesim.Fault) oraclesim.Fault {
	fault.Method = http.MethodPatch
	if w.directory == "domain" {
		fault.Method, fault.Domain = http.MethodPut, true
	}
	return fault
}

// failRotation makes Oracle refuse the first attempts at a scheduled rotation. The engine must try again by itself.
func (w *world) failRotation() {
	if !w.beforeRotation(time.Minute) {
		return
	}
	before := w.readStatus("status/gl")
	if left := time.Until(before.Expiry); w.directory == "self" && left > 0 && left <= 15*time.Minute {
		return // the fault would cover the last try, and a user cannot change its own password after the expiry
	}

	w.note("Oracle throttles password changes for ten minutes")
	w.must(w.pod.Inject(w.passwordChanges(oraclesim.Fault{Kind: "status", Status: http.StatusTooManyRequests})))
	w.advance(10 * time.Minute)
	w.pod.ClearFaults()
	w.advance(6 * time.Hour)
	if s := w.readStatus("status/gl"); s.Version == before.Version {
		w.fail("guarantee 5: the failed rotation was not repeated: %s", s.Message)
	}
	w.wantAccess(5, "")
}

// loseTrust removes the certificates of a signer that has a directory. The engine must import a new one by itself.
func (w *world) loseTrust() {
	w.note("the signer's certificates are removed from the domain")
	w.removeCertificates()
	w.advance(2*w.period + time.Hour)
	w.wantAccess(5, "")
}
