//go:build sim

package sequences_test

import (
	"fmt"
	"time"

	"github.com/hashicorp/vault/sdk/logical"
	"pgregory.net/rapid"
)

// passwords are the passwords that operators and administrators choose from.
var passwords = []string{"First-Horse-1", "Second-Horse-2", "Third-Horse-3", "Fourth-Horse-4"}

// write stores a password in the integration. Half of the time it picks the right one on purpose.
func (w *world) write(rt *rapid.T) {
	w.put(rt, logical.PatchOperation, map[string]any{}, w.anyUser(rt), "")
}

// put writes the integration with a password for the named user. choice is that password, "right" for the valid one, or empty for
// a random choice.
func (w *world) put(rt *rapid.T, operation logical.Operation, fields map[string]any, name, choice string) {
	if choice == "" {
		choice = rapid.SampledFrom(append([]string{"right", "right", "right", "right"}, passwords...)).Draw(rt, "password")
	}
	if choice == "right" || !w.people {
		choice = w.knownToOperators(name)
	}
	choice = orElse(choice, passwords[0])
	field := "password"
	if stored, exists := w.integration(); exists && stored.Username != name {
		field = "standby_password"
	}

	fields[field] = choice
	verified := w.people && rapid.Bool().Draw(rt, "verified")
	fields["verify_connection"] = verified
	if rapid.IntRange(0, 3).Draw(rt, "with modules") == 0 {
		fields["modules"] = w.drawModules(rt)
	}
	got := w.writeAndInsist(operation, fields, name, choice)
	w.log("  %s of %s, verified %v: %v %.100s", w.label(choice), name, verified, got.ok, got.text)
}

// label returns a password's name for the log. Generated passwords are numbered.
func (w *world) label(password string) string {
	for i, generated := range w.checker.known()[numFixedPasswords:] {
		if generated == password {
			return fmt.Sprintf("generated password %d", i+1)
		}
	}
	return password
}

func (w *world) drawModules(rt *rapid.T) []string {
	return rapid.SampledFrom([][]string{{"GL"}, {"AP"}, {"GL", "AP"}, {"GL", "FA"}, {"FA"}}).Draw(rt, "modules")
}

func (w *world) modulesChange(rt *rapid.T) {
	by := any(nil)
	fields := map[string]any{"modules": w.drawModules(rt), "verify_connection": false}
	if w.people && rapid.Bool().Draw(rt, "verified") {
		fields["verify_connection"], by = true, byWrite
	}
	got := w.ask(logical.PatchOperation, "integrations/gl", fields, by)
	w.log("  %v: %.100s", fields, got.text)
}

func (w *world) deleteAndCreate(rt *rapid.T) {
	fields := map[string]any{}
	if rapid.Bool().Draw(rt, "force") {
		fields["force"] = true
	}
	phase := w.phase()
	got := w.ask(logical.DeleteOperation, "integrations/gl", fields, nil)
	w.log("  %v: %v %.100s", fields, got.ok, got.text)
	if got.ok {
		w.counters.add("deletes in phase "+phase, 1)
	}

	w.forgetWaits() // known limit: a delete makes the engine forget that the account was just unlocked
	w.revive()
	if rapid.Bool().Draw(rt, "time between") {
		w.sleep(time.Hour)
	}
	if _, exists := w.integration(); !exists { // also after a delete whose response was lost
		w.eachUser(func(a *userRecord) { clear(a.earlier) }) // the engine forgets the passwords that only operators changed
		w.create(rt, "")
	}
}

func (w *world) directoryChanges(rt *rapid.T) {
	w.forgetWaits()
	if w.directory == noDirectory || w.pair {
		rt.Skip()
	}
	stored, _ := w.integration()
	next := map[bool]any{true: "d", false: ""}[stored.Directory == ""]
	if rapid.IntRange(0, 3).Draw(rt, "keep it") == 0 {
		next = "d"
	}
	w.log("  %v: %.100s", next, w.ask(logical.PatchOperation, "integrations/gl", map[string]any{"directory": next}, nil).text)
}

func (w *world) policyChanges(rt *rapid.T) {
	const minute, hour = 60, 3600
	of := func(field string, values ...int) int { return rapid.SampledFrom(values).Draw(rt, field) }
	fields := map[string]any{
		"login_failure_budget":  of("login_failure_budget", 1, 2, 2),
		"operator_login_budget": of("operator_login_budget", 1, 2), "operator_login_window": of("operator_login_window", minute, hour, 5*hour),
		"hold_period":  of("hold_period", 0, 10*minute, 2*hour, 12*hour),
		"unlock_delay": of("unlock_delay", 0, hour, hour, 2*hour), "check_period": of("check_period", 2*hour, 6*hour),
		"failure_threshold": of("failure_threshold", 1, 3),
	}

	if w.kind != noDirectory {
		fields["rotation_period"] = of("rotation_period", 0, 0, 90*minute, 5*hour, 20*hour)
		fields["rotate_before_expiry"], fields["password_max_age"], fields["expiry_warning"] = 0, 90*24*hour, hour
		if rapid.IntRange(0, 3).Draw(rt, "short lives") == 0 {
			fields["rotate_before_expiry"], fields["password_max_age"] = 4*hour, 12*hour
		}
		fields["disable_automated_rotation"] = of("disable_automated_rotation", 0, 0, 0, 1) == 1
	}

	got := w.ask(logical.UpdateOperation, "policies/default", fields, nil)
	w.log("  %v %.100s", fields, got.text)
}

func (w *world) check(*rapid.T) { w.logStatus(w.ask(logical.UpdateOperation, "check/gl", nil, nil)) }

func (w *world) force(*rapid.T) {
	w.logStatus(w.ask(logical.UpdateOperation, "check/gl", map[string]any{"force": true}, byCommand))
}

func (w *world) release(*rapid.T) {
	w.logStatus(w.ask(logical.UpdateOperation, "reconcile/gl", map[string]any{"action": "release"}, byCommand))
}

func (w *world) sweep(*rapid.T) {
	got := w.ask(logical.UpdateOperation, "sweep", map[string]any{"wait": 1}, nil)
	w.log("  %.200v %.100s", got.data["results"], got.text)
}

// logStatus logs a status response.
func (w *world) logStatus(got answer) {
	w.log("  %v %v, %v, refused %v, held %v until %v, %v %.40v; %.150s", got.data["state"], got.data["reason"], got.data["confidence"],
		got.data["refused_logins"], got.data["held"], got.data["held_until"], got.data["rotation_phase"], got.data["last_rotation_error"], got.text)
}

// readEverything reads every path whose response must not contain a secret.
func (w *world) readEverything(*rapid.T) {
	for _, path := range []string{"status/gl", "integrations/gl", "history/gl", "report", "directories/d", "policies/default", "config", "info"} {
		w.ask(logical.ReadOperation, path, nil, nil)
	}
	w.ask(logical.ListOperation, "status/", nil, nil)
	w.checkCreds()
}
