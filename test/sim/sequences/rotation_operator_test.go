//go:build sim

package sequences_test

import (
	"fmt"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"

	"github.com/hashicorp/vault/sdk/logical"
	"pgregory.net/rapid"
)

// This file has the actions with which operators start and settle rotations.

func (w *world) rotate(*rapid.T) {
	before, _ := w.integration()
	got := w.ask(logical.UpdateOperation, "rotate/gl", nil, byCommand)
	w.logStatus(got)

	after, _ := w.integration()
	switch {
	case before.Version != after.Version:
		w.counters.add("rotate by a person: another version", 1)
	case !got.ok:
		w.counters.add("rotate by a person: refused", 1)
	default:
		w.counters.add("rotate by a person: in phase "+after.Rotation.phase(), 1)
	}
}

// reconcile lets an operator state which password is valid, rightly or wrongly.
func (w *world) reconcile(rt *rapid.T) {
	if w.phase() == "idle" && rapid.IntRange(0, 4).Draw(rt, "in idle") > 0 {
		rt.Skip()
	}
	name := w.anyUser(rt)
	if stored, exists := w.integration(); exists && w.phase() != "idle" && rapid.IntRange(0, 4).Draw(rt, "of the other") > 0 {
		name = stored.rotating().Username
	}

	fields := w.drawStatement(rt, name)
	if w.current() != name {
		fields["account"] = "standby"
	} else if w.pair && rapid.Bool().Draw(rt, "named") {
		fields["account"] = "current"
	}

	phase := w.phase()
	by := byCommand
	if fields["action"] == "adopt" && fields["password"] != w.storedPassword(name) { // adopting the stored password counts as a release
		by = byWrite
	}
	got := w.ask(logical.UpdateOperation, "reconcile/gl", fields, by)
	w.logStatus(got)
	w.countStatement("", phase, fields, got)
}

func (w *world) countStatement(of, phase string, fields map[string]any, got answer) {
	w.log("  %v: %v", fields["action"], got.ok)
	w.counters.add(fmt.Sprintf("%s%v in %s: %v", of, fields["action"], phase, map[bool]string{true: "taken", false: "refused"}[got.ok]), 1)
}

// drawStatement draws the fields of a reconcile request. A password to adopt has just been set by hand, was already valid, or is
// wrong.
func (w *world) drawStatement(rt *rapid.T, name string) map[string]any {
	action := rapid.SampledFrom([]string{"use_current", "use_pending", "use_pending", "use_previous", "adopt", "adopt"}).Draw(rt, "action")
	fields := map[string]any{"action": action}
	if action != "adopt" {
		return fields
	}

	switch rapid.SampledFrom([]string{"set by hand", "live", "wrong"}).Draw(rt, "password") {
	case "set by hand":
		byHand := rapid.SampledFrom(passwords).Draw(rt, "by hand")
		must(rt, w.pod.SetPassword(name, byHand))
		fields["password"] = byHand
	case "live":
		fields["password"] = orElse(w.knownToOperators(name), passwords[1])
	case "wrong":
		fields["password"] = "Wrong-Horse-" + rapid.StringMatching("[0-9]{3}").Draw(rt, "wrong")
	}
	return fields
}

// releaseAccount spends one login on either account of a pair, or on the password that an unfinished rotation left open.
func (w *world) releaseAccount(rt *rapid.T) {
	fields := map[string]any{"action": "release"}
	if w.pair {
		fields["account"] = rapid.SampledFrom([]string{"current", "standby"}).Draw(rt, "account")
	}
	phase := w.phase()
	got := w.ask(logical.UpdateOperation, "reconcile/gl", fields, byCommand)
	w.logStatus(got)
	if phase != "idle" {
		w.countStatement("", phase, fields, got)
	}
}

// rotateDirectory rotates or reconciles the password of the directory's own user.
func (w *world) rotateDirectory(rt *rapid.T) {
	if w.directory != fusionDirectory {
		rt.Skip()
	}
	d, _ := w.directoryEntry()

	path, fields, by := "directories/d/rotate", map[string]any(nil), any(byDirectoryCommand)
	if rapid.IntRange(0, 2).Draw(rt, "reconcile") == 0 {
		path, fields = "directories/d/reconcile", w.drawStatement(rt, mounttest.AdminUser)
		if rapid.IntRange(0, 3).Draw(rt, "release") == 0 {
			fields = map[string]any{"action": "release"}
		}
	}

	got := w.ask(logical.UpdateOperation, path, fields, by)
	w.log("  %s %v: %v, %v; %.150s", path, fields["action"], got.data["state"], got.data["rotation_phase"], got.text)
	if fields != nil {
		w.countStatement("directory: ", d.Rotation.phase(), fields, got)
	}
}

// writeDirectory writes the directory's password, usually the valid one.
func (w *world) writeDirectory(rt *rapid.T) {
	if w.directory != fusionDirectory {
		rt.Skip()
	}
	secret := w.knownOrReset(mounttest.AdminUser)
	if rapid.IntRange(0, 3).Draw(rt, "wrong") == 0 {
		secret = mounttest.AdminSecret
	}
	got := w.ask(logical.PatchOperation, "directories/d", map[string]any{"password": secret}, byDirectoryWrite)
	w.log("  %s: %v; %.150s", w.label(secret), got.ok, got.text)
}

// changeAllowedUsers changes the users that the directory permits.
func (w *world) changeAllowedUsers(rt *rapid.T) {
	if w.directory == noDirectory {
		rt.Skip()
	}
	allowed := rapid.SampledFrom([]string{"OTHER_*", "API_*", mounttest.User}).Draw(rt, "allowed")
	w.permit(allowed)
}

func (w *world) permit(allowed string) {
	got := w.ask(logical.PatchOperation, "directories/d", map[string]any{"allowed_usernames": allowed}, nil)
	w.log("  %s: %v %.100s", allowed, got.ok, got.text)
}

// togglePause begins or ends a pause.
func (w *world) togglePause(rt *rapid.T) {
	fields := map[string]any{"paused_until": nil, "pause_reason": nil}
	if rapid.Bool().Draw(rt, "begin") {
		fields = map[string]any{"paused_until": time.Now().Add(7 * time.Hour).UTC().Format(time.RFC3339), "pause_reason": "a test"}
	}
	got := w.ask(logical.PatchOperation, "integrations/gl", fields, nil)
	w.log("  %v: %v %.100s", fields["paused_until"], got.ok, got.text)
}

// containsAny reports whether message contains any of the phrases.
func containsAny(message string, what ...string) bool {
	for _, one := range what {
		if strings.Contains(message, one) {
			return true
		}
	}
	return false
}
