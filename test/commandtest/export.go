package commandtest

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// An export holds fields of export.json.
type export struct {
	Events    []event
	Inventory []row
}

type event struct {
	Time                        time.Time
	Kind, Name, Account, Result string
}

// claimsChange reports whether the event says that Oracle has changed a password.
func (e event) claimsChange() bool { return e.Result == "rotated" || e.Result == "verified" }

type row struct {
	Name, Username, Compliance string

	Reason      string `json:"compliance_reason"`
	Invalidated bool   `json:"password_invalidated"`
}

// export runs the command export, and returns the content of export.json.
func (w *world) export(flags ...string) (x export) {
	folder := w.t.TempDir()
	if stdout, stderr, code := w.Agent(append([]string{"export", folder}, flags...)...); code != 0 {
		w.t.Fatalf("export: exit code %d: %s%s", code, stdout, stderr)
	}
	data, err := os.ReadFile(filepath.Join(folder, "export.json"))
	w.must(err)
	w.must(json.Unmarshal(data, &x))
	return x
}

// rows returns the inventory's rows for an integration and any of the users.
func (x export) rows(it *integration, users []string) []row {
	return slices.DeleteFunc(slices.Clone(x.Inventory), func(r row) bool { return r.Name != it.name || !slices.Contains(users, r.Username) })
}

// checkInvalidated compares password_invalidated in the export with the passwords that log in.
func (w *world) checkInvalidated(x export) {
	for _, it := range w.integrations {
		entry := w.readEntry(it)
		claimed := slices.ContainsFunc(x.rows(it, entry.users()), func(r row) bool { return r.Invalidated })
		for _, old := range it.served {
			if claimed && old.Username != it.replaced && w.works(old) {
				w.errorf(it, "the export has password_invalidated, but a served password of %s logs in", old.Username)
			}
		}

		if claimed && len(w.changes(entry.Username)) == 0 {
			w.errorf(it, "the export has password_invalidated, but Oracle never changed the password of %s", entry.Username)
		}

		// The engine cannot know of a planted password, until Oracle refuses the one that should have replaced it.
		if claimed && w.refusedLogin(entry.Username) && slices.ContainsFunc(it.planted, w.works) {
			w.errorf(it, "the export has password_invalidated after a refused login, and a planted password logs in")
		}

		ended := w.command.endsPasswords() && it.result.succeeded()
		canInvalidate := !entry.HasPassword && it.hasDirectory()
		if ended && canInvalidate && !claimed {
			w.errorf(it, "password_invalidated in the export = false, want true")
		}
	}
}

// refusedLogin reports whether the pod has refused the last login of the user.
func (w *world) refusedLogin(user string) bool {
	logins := w.Pod.Logins(user)
	return len(logins) > 0 && !logins[len(logins)-1].Accepted
}

// overdue returns the integration's users whose password is older in Oracle than the policy allows. It leaves out a user whose password
// Vault has never served.
func (w *world) overdue(it *integration) []string {
	entry := w.readEntry(it)
	return slices.DeleteFunc(entry.users(), func(user string) bool {
		served := slices.ContainsFunc(it.served, func(l login) bool { return l.Username == user && w.works(l) })
		return !entry.HasPassword && !served || time.Since(w.state(user).PasswordSet) <= maxAge
	})
}

// checkRecord compares two exports with the simulator's record. One covers all time, and the other one minute after the command.
func (w *world) checkRecord(obeys bool) {
	w.step = "export"
	w.pass(time.Minute)
	from := stamp(time.Now())
	w.pass(time.Minute)
	whole, recent := w.export(), w.export("--from", from)
	w.checkInvalidated(whole)

	for _, it := range w.integrations {
		harmsNobody(w, it)
		for _, user := range it.users() {
			w.checkEvents(it, user, whole.Events, obeys)
			w.checkOutsideChanges(it, user, whole.Events)
		}

		for _, r := range whole.rows(it, it.overdue) {
			if r.Compliance == "compliant" {
				w.errorf(it, "%s is compliant for all time, although its password outlived the limit", r.Username)
			}
		}

		w.checkCompliance(it, recent)
	}
}

// checkCompliance checks the verdicts for a period that has just ended, and in which no password changed. If the engine has set
// and verified every password within the limit, the verdict must be compliant. Otherwise an export could pass by never reporting
// compliance.
func (w *world) checkCompliance(it *integration, x export) {
	entry, overdue := w.readEntry(it), w.overdue(it)
	setByOthers := slices.ContainsFunc(entry.users(), func(user string) bool {
		changes := w.Pod.PasswordChanges(user)
		return len(changes) == 0 || changes[len(changes)-1].By == "admin"
	})

	for _, user := range entry.users() {
		rows := x.rows(it, []string{user})
		if len(rows) != 1 {
			w.errorf(it, "the inventory has the rows %+v for %s, want one", rows, user)
			continue
		}
		compliant := rows[0].Compliance == "compliant"
		if compliant && slices.Contains(overdue, user) {
			w.errorf(it, "%s is compliant, but its password in Oracle is older than the limit", user)
		}

		accountedFor := entry.HasPassword || rows[0].Invalidated
		if compliant && !accountedFor {
			w.errorf(it, "%s is compliant, but has neither a stored password nor a proved invalidation", user)
		}

		if len(overdue) > 0 || setByOthers {
			continue
		}
		if accountedFor && !compliant {
			w.errorf(it, "%s is %s (%s), want compliant: the engine has set its password within the limit",
				user, rows[0].Compliance, rows[0].Reason)
		}
	}
}

// checkOutsideChanges checks that the export has no more passwords that were set elsewhere than an administrator has set.
func (w *world) checkOutsideChanges(it *integration, user string, events []event) {
	events = slices.DeleteFunc(slices.Clone(events), func(e event) bool { return e.Account != user || e.Kind != "password_set_elsewhere" })
	if byOthers := len(w.Pod.PasswordChanges(user)) - len(w.changes(user)); len(events) > byOthers {
		w.errorf(it, "others have set %d passwords of %s, but the events are %+v", byOthers, user, events)
	}
}

// checkEvents checks that each password that the engine set for the user has its own event, and that each event that claims a
// change follows a separate change in Oracle. If Oracle obeyed throughout, every change must be claimed.
func (w *world) checkEvents(it *integration, user string, events []event, obeys bool) {
	events = slices.DeleteFunc(slices.Clone(events), func(e event) bool {
		return e.Account != user || e.Kind != "rotation" && e.Kind != "invalidation"
	})
	claims := slices.DeleteFunc(slices.Clone(events), func(e event) bool { return !e.claimsChange() })
	var changes []time.Time
	for _, c := range w.changes(user) {
		changes = append(changes, c.Time.Truncate(time.Second))
	}

	for i, claim := range claims {
		if i >= len(changes) || changes[i].After(claim.Time) {
			w.errorf(it, "the event %+v claims a change that Oracle did not make; it changed the password at %v", claim, changes)
		}
	}

	if obeys {
		events = claims
	}

	for i, changed := range changes {
		if changed.Equal(w.lateAt.Truncate(time.Second)) {
			changed = w.cutoff.Truncate(time.Second) // the event of a delayed request precedes its change
		}
		if k := len(events) - len(changes) + i; k < 0 || events[k].Time.Before(changed) {
			w.errorf(it, "Oracle changed the password of %s at %v, but the events are %+v", user, changes, events)
			return
		}
	}
}
