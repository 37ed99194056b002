//go:build sim

package sequences_test

import (
	"fmt"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"

	"github.com/hashicorp/vault/sdk/logical"
	"pgregory.net/rapid"
)

// This file has the steps with which an operator finishes a stuck rotation (promise 14).

// removeObstacles undoes what would keep a healthy account from becoming ok and idle: a withdrawn permission, which makes every
// write fail, a pause, and scheduled rotations whose password changes have no effect.
func (w *world) removeObstacles() {
	if w.kind == noDirectory {
		return
	}
	if w.directory != noDirectory {
		w.permit("API_*")
	}
	w.ask(logical.PatchOperation, "integrations/gl", map[string]any{"paused_until": nil, "pause_reason": nil}, nil)
	if w.changesHaveNoEffect() {
		w.ask(logical.PatchOperation, "policies/default", map[string]any{"disable_automated_rotation": true}, nil)
	}
}

// changesHaveNoEffect reports whether Oracle confirms a password change but ignores it, or applies it so late that both of the
// engine's logins are refused.
func (w *world) changesHaveNoEffect() bool {
	usual := w.usualSwitches
	return usual.PasswordDelay > max(time.Minute, w.policy().UnlockDelay) ||
		usual.ScimPasswordIgnored && w.directory != domainDirectory || usual.DomainNotLoginStore && w.directory == domainDirectory
}

// reconcileCorrectly states which password is valid, with an action that the message of an unresolved rotation names. If none
// fits, it sets a password by hand and adopts it.
func (w *world) reconcileCorrectly(rt *rapid.T, name, message string) {
	passwords, current, turn, _ := w.storedFor(name)
	fields := map[string]any{}
	switch live := w.live(name); {
	case turn != nil && live == turn.Password && containsAny(message, "action=use_pending"):
		fields["action"] = "use_pending"
	case live == current && containsAny(message, "use_current"):
		fields["action"] = "use_current"
	case slices.Contains(w.candidates(name), live) && containsAny(message, "use_pending"):
		fields["action"] = "use_pending"
	case live == w.previous(name) && live != "" && containsAny(message, "use_previous"):
		fields["action"] = "use_previous"
	default:
		w.log("  live is none of %d", len(passwords))
		must(rt, w.pod.SetPassword(name, "Adopted-Horse-7"))
		fields["action"], fields["password"] = "adopt", "Adopted-Horse-7"
	}

	got := w.ask(logical.UpdateOperation, "reconcile/gl", w.withAccount(name, fields), byCommand)
	w.log("  %v: %v %.150s", fields["action"], got.ok, got.text)
	w.counters.add(fmt.Sprintf("ways out: state, %v", fields["action"]), 1)
}

func (w *world) candidates(name string) (kept []string) {
	stored, _ := w.integration()
	for _, keys := range stored.users() {
		for _, candidate := range keys.Candidates {
			if keys.Username == name {
				kept = append(kept, candidate.Password)
			}
		}
	}
	return kept
}

func (w *world) previous(name string) string {
	stored, _ := w.integration()
	for _, keys := range stored.users() {
		if keys.Username == name {
			return keys.Previous
		}
	}
	return ""
}

// followDirectory reads the directory, and follows the advice in its message.
func (w *world) followDirectory(rt *rapid.T) {
	got := w.ask(logical.ReadOperation, "directories/d", nil, nil)
	message, phase := mounttest.AdviceOf(got.data), got.data["rotation_phase"]
	w.log("  directory: %v, %v: %v", got.data["state"], phase, message)

	switch {
	case containsAny(message, "count_reset=true"):
		w.signInRight(mounttest.AdminUser)
		got := w.ask(logical.UpdateOperation, "directories/d/reconcile", map[string]any{"action": "release", "count_reset": true}, byDirectoryCommand)
		w.log("  the count is 0: %v %.150s", got.ok, got.text)

	case containsAny(message, "action=use_pending") && phase == "unresolved":
		d, _ := w.directoryEntry()
		fields := map[string]any{"action": "adopt", "password": "Admin-Horse-99"}
		if live := w.live(mounttest.AdminUser); live == d.Secret {
			fields = map[string]any{"action": "use_current"}
		} else if d.Rotation.Turn != nil && live == d.Rotation.Turn.Password {
			fields = map[string]any{"action": "use_pending"}
		} else {
			must(rt, w.pod.SetPassword(mounttest.AdminUser, "Admin-Horse-99"))
		}
		got := w.ask(logical.UpdateOperation, "directories/d/reconcile", fields, byDirectoryCommand)
		w.log("  %v: %v %.150s", fields["action"], got.ok, got.text)

	case containsAny(message, "patch oracle-financials/directories/d"):
		field := map[string]string{fusionDirectory: "password", domainDirectory: "client_secret"}[w.directory]
		secret := mounttest.ClientKey
		if w.directory == fusionDirectory {
			secret = w.knownOrReset(mounttest.AdminUser)
		}
		got := w.ask(logical.PatchOperation, "directories/d", map[string]any{field: secret}, byDirectoryWrite)
		if containsAny(got.text, "action=adopt") { // a replaced password was set again by hand
			got = w.ask(logical.UpdateOperation, "directories/d/reconcile", map[string]any{"action": "adopt", "password": secret}, byDirectoryCommand)
		}
		w.log("  %v %.150s", got.ok, got.text)
	}
}
