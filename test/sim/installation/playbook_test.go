//go:build sim

package installation_test

import (
	"maps"
	"time"
)

// advanceWithPlaybook lets time pass, and runs the playbook at the start of each day of it.
func (w *world) advanceWithPlaybook(d time.Duration) {
	for ; d >= day; d -= day {
		w.runPlaybook()
		w.advance(day)
	}
	w.advance(d)
}

// runPlaybook repeats the first write of each integration, as a nightly job does. Every other run skips the login. The job fails once
// its password or secret is outdated, and nobody corrects it. It must never end access.
func (w *world) runPlaybook() {
	w.playbookRuns++
	for _, name := range names {
		f := maps.Clone(w.firstWrites[name])
		if !w.hasSecrets() && (f["password"] == nil || name == w.retired || !w.readsPasswords()) {
			continue
		}

		// The job owns only the login. Other fields would undo what people have done since, as its author intends.
		maps.DeleteFunc(f, func(field string, _ any) bool { return !playbookFields[field] })
		f["verify_connection"] = w.playbookRuns%2 == 0
		before := w.readStatus("status/" + name)
		refused := w.refusedLogins(name)
		_, _ = w.vault.Request(w.t.Context(), write, "integrations/"+name, f)
		w.playbookRefusals[name] += w.refusedLogins(name) - refused
		if after := w.readStatus("status/" + name); before.State == "ok" && after.Version != before.Version {
			w.fail("guarantee 1: a repeated write has replaced the working credential of %s", name)
		}

		if w.playbookRefusals[name] > len(usersOf(name)) {
			w.fail("guarantee 7: repeated writes of %s keep causing failed logins", name)
		}
	}
}

var playbookFields = map[string]bool{
	"server_url": true, "username": true, "password": true, "password_set_time": true, "standby_username": true, "standby_password": true,
	"client_id": true, "client_secret": true, "token_url": true, "scope": true, "client_secret_set_time": true,
}

// refusedLogins returns how many logins in a row the pod has refused for the users of an integration.
func (w *world) refusedLogins(name string) (n int) {
	for _, user := range usersOf(name) {
		n += w.pod.FailedInARow(user)
	}
	return n
}
