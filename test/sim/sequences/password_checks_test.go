//go:build sim

package sequences_test

import (
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// checkPasswordStored checks that the password in Oracle is in storage (promise 9). That applies if the engine set it for the
// present integration or directory, and nobody else has set one since.
func (w *world) checkPasswordStored() {
	for _, name := range []string{mounttest.User, mounttest.StandbyUser, mounttest.AdminUser} {
		passwords, _, _, found := w.storedFor(name)
		if !found || !w.engineSet(name) {
			continue
		}
		live := w.live(name)
		w.Lock()
		ours := w.sent[name][live]
		w.Unlock()

		if ours && !slices.Contains(passwords, live) {
			w.checker.failf("promise 9: the password of %s in Oracle is stored nowhere", name)
		}
		if ours {
			w.counters.add("live passwords that the engine set", 1)
		}
	}
}

// engineSet reports whether the engine was the last to set the user's password.
func (w *world) engineSet(name string) bool {
	changes := w.pod.PasswordChanges(name)
	if len(changes) == 0 {
		return false
	}
	by := changes[len(changes)-1].By
	return by == "self" || strings.HasPrefix(by, "scim:") || strings.HasPrefix(by, "domain:"+mounttest.ClientID)
}

// changedByHand reports whether somebody else has set a password in Oracle that the engine cannot get back to.
func (w *world) changedByHand(name string) bool {
	passwords, current, _, _ := w.storedFor(name)
	live := w.live(name)
	return live != current && !w.engineSet(name) || !slices.Contains(passwords, live)
}

// checkCreds compares the response of creds/ with storage, and with the previous response (promise 11).
func (w *world) checkCreds() {
	stored, exists := w.integration()
	if _, armed := w.injector.state(); !exists || armed {
		return // a read would trigger the armed fault
	}
	got := w.ask("read", "creds/gl", nil, nil)
	w.revive()
	if !got.ok {
		return
	}

	if stored.Rotation.phase() == "sent" && stored.Standby == nil { // the read has waited for the rotation's outcome
		if stored, _ = w.integration(); stored.Rotation.phase() == "sent" {
			w.checker.failf("creds serve a password that a rotation may have replaced")
		}
	}

	if turn := stored.Rotation.Turn; turn != nil && turn.Phase == "unverified" && got.data["password"] == turn.Password {
		stored.Password = turn.Password // Oracle has confirmed it, and the engine waits before it verifies it
		stored.Version++
		if stored.Standby != nil || stored.Rotation.VerifiedBy == "" {
			w.checker.failf("creds serve the unverified password of a pair, or of a first rotation")
		}
	}

	if got.data["password"] != stored.Password || got.data["username"] != stored.Username || got.data["credential_version"] != stored.Version {
		w.checker.failf("creds serve another credential than the one that is stored")
	}
	w.Lock()
	defer w.Unlock()
	before := w.served
	w.served = got.data
	if before == nil {
		return
	}

	same := before["password"] == got.data["password"] && before["username"] == got.data["username"]
	dateBefore, date := before["last_vault_rotation"], got.data["last_vault_rotation"]
	versionBefore, version := before["credential_version"].(int), got.data["credential_version"].(int)

	// Two changes may lead back to the same credential. Each of them was checked when it was stored.
	switch {
	case version < versionBefore:
		w.checker.failf("promise 11: creds serve version %d, want at least %d", version, versionBefore)
	case version == versionBefore && !same:
		w.checker.failf("promise 11: creds serve another credential as version %d, want a new version", version)
	case version == versionBefore && date != dateBefore:
		w.checker.failf("promise 11: last_vault_rotation of version %d = %v, want %v", version, date, dateBefore)
	case version == versionBefore+1 && same:
		w.checker.failf("promise 11: creds serve the same credential as version %d, want %d", version, versionBefore)
	}
}
