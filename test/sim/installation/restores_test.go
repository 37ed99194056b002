//go:build sim

package installation_test

import (
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

func (w *world) restore() {
	snapshot := w.copyOf(w.storage)
	generated := map[*oauthClient]time.Time{}
	for _, c := range w.clients {
		generated[c] = c.generated
	}

	w.runNormally(pick(w, day, 35*day))
	w.restoreFrom(snapshot)
	w.wantRepair()

	for c, at := range generated {
		if time.Since(at) > secretMaxAge {
			c.lastRestoredOld = time.Now()
		}
	}
}

// startFrom starts Vault from a snapshot. The operators know of that.
func (w *world) startFrom(snapshot *mounttest.Storage) {
	w.lastRestore = time.Now()
	w.start(snapshot)
}

// restoreFrom restores a snapshot, and asserts that the status becomes correct. That must take only minutes if the domain shows
// the dates of passwords.
func (w *world) restoreFrom(snapshot *mounttest.Storage) {
	w.note("a snapshot is restored")
	w.startFrom(snapshot)
	if w.directory == "domain" && len(w.expiries()) > 0 {
		w.advance(5 * time.Minute)
		for _, name := range names {
			if s := w.readStatus("status/" + name); s.Severity == "ok" && !w.works(w.credential(name)) {
				w.fail("guarantee 8: creds/%s serves a replaced password after a restore, and the status is ok", name)
			}
		}
	}
	w.wantTrueStatus(1)
}

// rotateAll replaces the current passwords, and for a pair perhaps those of the standby accounts too.
func (w *world) rotateAll() {
	for _, name := range names {
		for range pick(w, 1, 2) {
			w.configure(write, "rotate/"+name, fields{"force": true})
			w.advance(time.Minute)
		}
	}
}

// restoreAfterRotations restores a snapshot that lacks the integrations' passwords, and that of a Fusion directory's own user.
func (w *world) restoreAfterRotations() {
	if len(w.expiries()) == 0 {
		return
	}
	snapshot := w.copyOf(w.storage)
	w.rotateAll()

	if w.directory == "fusion" {
		w.configure(write, "directories/fusion/rotate", nil)
		w.advance(time.Minute)
		w.startFrom(w.copyOf(snapshot))
		if _, err := w.asPerson(write, "rotate/gl", nil); err == nil || !directoryInError.MatchString(err.Error()) {
			w.fail("guarantee 3: Oracle refuses the directory's own password, and rotate/ answers: %v", err)
		}
		w.wantTrueStatus(1)
	} else {
		w.restoreFrom(snapshot)
	}

	w.wantRepair()
}

// restoreAfterFailedLogins restores a snapshot that lacks failed logins which Oracle has counted. As docs/runbook/restore.md
// says, an operator resets Oracle's count first.
func (w *world) restoreAfterFailedLogins() {
	if len(w.expiries()) == 0 {
		return
	}
	snapshot, user := w.copyOf(w.storage), w.readStatus("integrations/gl").Username

	insist := func() {
		for _, force := range []bool{false, true, true} {
			w.run(write, "check/gl", fields{"force": force})
			w.advance(2 * time.Minute)
		}
	}

	w.note("%s is reset", user)
	w.setByHand(user)
	insist()
	w.must(getLedgers(w.http, w.podURL, basic(user, w.setByHand(user))))
	if standby, _ := w.pod.State(w.readStatus("integrations/gl").StandbyUsername); standby.FailedInARow > 0 { // its password has expired
		w.must(getLedgers(w.http, w.podURL, basic(standby.Name, w.setByHand(standby.Name))))
	}

	w.note("%s signs in with a new password, and a snapshot is restored", user)
	w.startFrom(snapshot)
	insist()
	w.wantTrueStatus(0)
	w.wantRepair()
}

// drill takes a snapshot just before a scheduled rotation, and starts a copy from it after production has rotated.
func (w *world) drill() {
	if !w.beforeRotation(time.Hour) {
		return
	}
	snapshot := w.copyOf(w.storage)
	w.rotateAll()
	if w.directory == "fusion" && time.Until(w.readStatus("directories/fusion").NextRotation) < 12*day {
		w.configure(write, "directories/fusion/rotate", nil)
	}
	w.runNormally(pick(w, time.Minute, 2*time.Hour, 8*day))
	w.runCopy(snapshot)
}

// runCopy runs a second Vault beside production, whose passwords must keep working (guarantee 8). Production must have rotated since
// the snapshot, because two copies with the same current password cannot be told apart. The same holds for a signer's key.
func (w *world) runCopy(snapshot *mounttest.Storage) {
	w.note("a copy is restored beside production")
	second := w.newBackend(snapshot)
	w.initialize(second, snapshot)
	defer second.Cleanup(context.Background())

	for range 4 {
		w.advance(9 * time.Hour)
		for _, name := range names {
			if !w.works(w.credential(name)) {
				w.fail("guarantee 8: the copy replaced production's password of %s, which is %s", name, w.readStatus("status/"+name).Severity)
			}
		}
	}
}
