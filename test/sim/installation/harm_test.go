//go:build sim

package installation_test

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// The events in this file tempt a schedule or the advice to end a password that an application still needs (guarantee 3).

// managed reports whether the engine may assume that all applications of an integration read Vault.
func (w *world) managed(name string) bool {
	return w.application != "copy" && (w.schedule != "manual" || !w.readStatus("status/"+name).LastRotation.IsZero())
}

// hasAccess reports whether the application would send the valid password of a user who sees rows. It sends no login.
func (w *world) hasAccess(app *application) bool {
	c := app.copy
	if w.application != "copy" {
		secret, err := w.vault.Request(w.t.Context(), read, "creds/"+app.name, nil)
		if err != nil {
			return false
		}
		w.decode(secret, &c)
	}
	state, _ := w.pod.State(c.Username)
	return w.works(c) && !state.Expired && state.Access[oraclesim.GeneralLedger] == oraclesim.AccessGranted
}

// wantHarmless asserts that each application that has a valid password or client secret before a command of the advice still has one
// afterwards.
func (w *world) wantHarmless(c mounttest.Command, paste func()) {
	valid := func(app *application) bool {
		return w.hasValidSecret(app) || app.path == "creds" && !w.pod.Switches().PasswordLoginsEnded && w.hasAccess(app)
	}
	working := slices.DeleteFunc(slices.Clone(w.apps), func(app *application) bool { return !valid(app) })
	paste()
	for _, app := range working {
		if !valid(app) {
			w.fail("guarantee 3: %s ended the access of the application of %s", c.Line, app.name)
		}
	}
}

// maintenance begins just before a scheduled rotation, so no check has noticed it. Applications must get in as soon as it ends.
func (w *world) maintenance() {
	if !w.beforeRotation(time.Minute) {
		return
	}
	const length = 3 * time.Hour
	if state, _ := w.pod.State(w.readStatus("integrations/gl").Username); time.Until(state.PasswordExpiry) < length {
		return // the access would end without any rotation
	}

	w.note("the pod is in maintenance, but its identity domain is not")
	w.switches(func(s *oraclesim.Switches) { s.Maintenance = oraclesim.MaintenanceUnavailable })
	w.advance(length)
	w.switches(func(s *oraclesim.Switches) { s.Maintenance = oraclesim.MaintenanceOff })
	w.lastOutage = time.Now()
	if err := w.failure("gl"); err != nil {
		w.fail("guarantee 3: a scheduled rotation during the maintenance ended the access: %v", err)
	}
	w.wantRecovery(false)
}

// scriptLocks lets a forgotten script lock the account. The operator reacts at once, so Oracle's API still refuses logins after the unlock.
func (w *world) scriptLocks() {
	if len(w.expiries()) == 0 {
		return
	}
	user := w.readStatus("integrations/gl").Username
	w.note("a script with an old password locks %s", user)
	for range oraclesim.DefaultLockThreshold {
		_ = w.logIn(credential{Username: user, Password: "Old-Horse-1"}) // the pod refuses it
	}

	w.run(write, "check/gl", nil)
	w.advance(2 * agentDelay)
	clear(w.tried)
	w.attend("gl")
	w.advance(3 * time.Hour)
	if s := w.readStatus("status/gl"); s.Severity == "critical" {
		w.fail("guarantee 3: three hours after the unlock and the action, gl is %s: %s", s.Reason, s.Message)
	}
	w.wantRepair()
}

// shutOutVault lets location-based access refuse Vault with a 401, while applications work. The operator follows the advice twice.
func (w *world) shutOutVault() {
	if len(w.expiries()) == 0 || !w.ordinary() { // a lockout guard stops an application as soon as Vault reports a refusal
		return
	}
	w.advance(5 * time.Minute) // idle connections end
	w.note("the pod answers 401 to Vault only")
	w.locked(func() { w.shutOut = true })
	w.run(write, "check/gl", nil)
	w.advance(2 * agentDelay)

	for range 2 {
		clear(w.tried)
		w.attend("gl")
		w.advance(3 * time.Hour)
	}

	if err := w.failure("gl"); err != nil {
		w.fail("guarantee 3: only Vault is shut out, but after the advice: %v", err)
	}
	w.note("the pod admits Vault")
	w.locked(func() { w.shutOut = false })
	w.advance(5 * time.Minute)
	w.lastOutage = time.Now()
	w.wantRepair()
}

// colleagueResets lets a colleague set a password twice. The first is entered in the application's copy. Nobody is told of the second,
// so an ordinary application locks the account with the first, and the advice must lead out of that.
func (w *world) colleagueResets() {
	if len(w.expiries()) == 0 {
		return
	}
	w.checkEvery(2 * time.Hour)

	for _, entered := range []bool{true, false} {
		user := w.readStatus("integrations/gl").Username
		w.note("a colleague sets a password for %s, and enters it in the copy: %t", user, entered)

		password := w.setByHand(user)
		for _, app := range w.apps {
			if entered && app.copy.Username == user {
				app.copy.Password, app.entered = password, time.Now()
			}
		}

		for i := 0; !entered && w.ordinary() && i < oraclesim.DefaultLockThreshold; i++ {
			_ = w.failure("gl") // the pod refuses it
		}
		w.run(write, "check/gl", nil)
		w.wantRepair()
	}
}

// standbyLosesRows takes the standby's data access away before a scheduled rotation, once with a check in between, and once without.
func (w *world) standbyLosesRows() {
	for _, checked := range []bool{true, false} {
		if !w.beforeRotation(time.Minute) {
			return
		}
		gl := w.readStatus("integrations/gl")
		w.note("%s loses its data access, and a check sees that: %t", gl.StandbyUsername, checked)
		w.must(w.pod.SetPrivilege(gl.StandbyUsername, oraclesim.GeneralLedger, oraclesim.AccessNoData))
		if checked {
			w.run(write, "check/gl", nil)
		}

		w.advance(time.Hour)
		w.wantAccess(3, "")

		if s := w.readStatus("status/gl"); s.Severity != "warning" {
			w.fail("guarantee 1: scheduled rotations wait for the standby, and gl is %s: %s", s.Severity, s.Message)
		}
		w.wantRepair()

		if s := w.readStatus("status/gl"); !s.NextRotation.After(time.Now()) {
			w.fail("guarantee 5: the standby is repaired, but the pair was not rotated: %s", s.Message)
		}
	}
}
