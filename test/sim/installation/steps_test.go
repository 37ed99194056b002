//go:build sim

package installation_test

import (
	"errors"
	"regexp"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A step is something that a message asks of a person and that no command can do. do reports whether it was needed.
type step struct {
	phrase *regexp.Regexp
	do     func(w *world, name string) bool
}

var steps = []step{
	{regexp.MustCompile(`data access`), (*world).grantDataAccess},
	{regexp.MustCompile(`(unlock|[Aa]ctivate) the user|Look at the account|unlock or activate|active and not locked|user is active`), (*world).repairAccounts},
	{regexp.MustCompile(`[Uu]nlock (the account|it) or sign in once|lock and unlock it,`), (*world).clearFailedLogins},
	{regexp.MustCompile(`remove this directory from its integrations`), (*world).removeDirectory},
	{regexp.MustCompile(`the application is active`), (*world).repairApplication},
	{regexp.MustCompile(`Fusion has an active user`), (*world).repairClientUser},
	{regexp.MustCompile(`directory's allowed_usernames`), (*world).allowClients},
	{regexp.MustCompile(`signer's allowed_usernames`), func(w *world, _ string) bool {
		_, err := w.asPerson(patch, "signers/fin", fields{"allowed_usernames": "API_*"})
		return err == nil
	}},
}

// takeSteps does what the advice asks of a person before its command, and reports whether any of that was needed.
func (w *world) takeSteps(name, advice string) (stepped bool) {
	for _, step := range steps {
		if step.phrase.MatchString(advice) && step.do(w, name) {
			stepped = true
			w.takeMinutes(name)
		}
	}

	if stepped && strings.Contains(advice, "first wait 1h") && pick(w, true, false) { // others overlook that
		w.advance(time.Hour)
	}
	return stepped
}

// usersToRepair returns an integration's users, or only its standby if the message is about that.
func (w *world) usersToRepair(name string) []string {
	if name == "" { // the message is about a directory
		return []string{adminUser}
	}
	if w.hasSecrets() {
		return []string{w.clients[name].noted.ID}
	}
	if s := w.readStatus("status/" + name); s.Standby != nil && strings.Contains(s.Message, "standby account") {
		return []string{s.Standby.Username}
	}
	return usersOf(name)
}

// repairAccounts unlocks and activates an integration's users in Oracle, and reports whether one needed it.
func (w *world) repairAccounts(name string) (needed bool) {
	for _, user := range w.usersToRepair(name) {
		if s, _ := w.pod.State(user); s.Locked || s.Disabled {
			w.note("%s is unlocked and activated", user)
			w.actOnAdvice(user)
			w.must(errors.Join(w.pod.Unlock(user), w.pod.Enable(user)))
			w.lastUnlock = time.Now()
			needed = true
		}
	}
	return needed
}

// clearFailedLogins makes Oracle count the failed logins of an integration's users from 0 again. A person who can sign in does that, and any
// other locks and unlocks the user. It reports whether it has unlocked a user.
func (w *world) clearFailedLogins(name string) (needed bool) {
	for _, user := range w.usersToRepair(name) {
		switch s, _ := w.pod.State(user); {
		case s.FailedInARow == 0:
		case s.FailedInARow < 4 && user != adminUser && w.knows(user) && w.signIn(user):
		default:
			w.note("%s is locked and unlocked", user)
			w.actOnAdvice(user)
			w.otherLocks[user]++
			w.must(errors.Join(w.pod.Lock(user), w.pod.Unlock(user)))
			needed = true
		}
	}
	return needed
}

// grantDataAccess lets an integration's users see rows, and reports whether one could not.
func (w *world) grantDataAccess(name string) (needed bool) {
	for _, user := range usersOf(name) {
		if w.pod.AccessTo(oraclesim.GeneralLedger, user) == oraclesim.AccessNoData {
			w.note("%s gets data access", user)
			w.must(w.pod.SetPrivilege(user, oraclesim.GeneralLedger, oraclesim.AccessGranted))
			needed = true
		}
	}
	return needed
}

// removeDirectory takes the directory from all integrations if Oracle has ended password logins, and reports whether it did.
func (w *world) removeDirectory(string) (removed bool) {
	if !w.pod.Switches().PasswordLoginsEnded {
		return false
	}
	for _, name := range names {
		_, err := w.asPerson(patch, "integrations/"+name, fields{"directory": ""}) // a pair needs it until its passwords are removed
		removed = removed || err == nil
	}
	return removed
}

// signIn signs in with the password that a person has noted, which resets Oracle's count, and reports whether that has worked. The pod has no
// browser's login, so this uses the API, unless that would reject the right password.
func (w *world) signIn(user string) bool {
	if s, _ := w.pod.State(user); s.Locked || time.Now().Before(s.APILockedUntil) {
		return false
	}

	err := getLedgers(w.http, w.podURL, basic(user, w.known[user]))
	w.note("%s signs in: %v", user, err)
	return err == nil
}
