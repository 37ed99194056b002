//go:build sim

package sequences_test

import (
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/vault/sdk/logical"
	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// finish repairs everything in Oracle and lets time pass. The status must then be ok, or give advice that makes it ok (promises 7
// and 14).
func (w *world) finish(rt *rapid.T) {
	w.step("in the end", func(rt *rapid.T) {
		w.injector.arm(noFault, 0)
		w.stopSuspended()
		w.heal(rt)
		w.removeObstacles()
		if _, exists := w.integration(); !exists {
			w.people = false // so that the write is not verified by a login
			w.createDisabled(rt)
		}

		w.sleep(w.lag())
		w.heal(rt)
		w.sleep(w.lag())
		p := w.policy()
		if w.becomesOK(p.HoldPeriod + p.UnlockDelay + p.OperatorLoginWindow + 3*p.CheckPeriod + w.retries() + slack) {
			w.counters.add("ends in ok by itself", 1)
			return
		}

		for range 8 {
			w.heal(rt) // the engine's logins may have locked the account meanwhile
			status := w.status()
			w.logStatus(answer{data: status})
			message := w.message(status)
			w.log("  %v", message)

			if status["state"] == "limited" {
				w.grantPrivilege(rt)
			}
			w.follow(rt, message)
			if w.becomesOK(p.UnlockDelay + p.OperatorLoginWindow + p.CheckPeriod + slack) {
				w.counters.add("ends in ok by following the message", 1)
				return
			}
		}

		status := w.status()
		w.checker.failf("promise 14: everything is healthy, and it is %v (%v), rotation_phase %v: %v",
			status["state"], status["reason"], status["rotation_phase"], w.message(status))
	})(rt)

	w.invariants(rt)
}

// grantPrivilege lets the current account and any standby read Fixed Assets. The other modules are granted from the start.
func (w *world) grantPrivilege(rt *rapid.T) {
	for _, name := range w.users() {
		must(rt, w.pod.SetPrivilege(name, oraclesim.FixedAssets, oraclesim.AccessGranted))
	}
}

// longestRetry is the engine's longest wait between two attempts to settle a rotation.
const longestRetry = 8 * time.Hour

// retries returns how long the engine may wait before it tries again to settle the rotation.
func (w *world) retries() time.Duration {
	if w.phase() == "idle" {
		return 0
	}
	return longestRetry
}

// isOK reports whether every account logs in and no rotation is in progress.
func isOK(status map[string]any) bool {
	if standby, found := status["standby"].(map[string]any); found && !mounttest.LoginAccepted(standby) {
		return false
	}
	return mounttest.LoginAccepted(status) && status["rotation_phase"] == "idle"
}

// becomesOK lets time pass until isOK holds, and reports whether that happened within the given time.
func (w *world) becomesOK(within time.Duration) bool {
	for end := time.Now().Add(within); ; w.sleep(w.policy().CheckPeriod / 2) {
		if status := w.status(); status != nil && isOK(status) {
			return true
		}
		if !time.Now().Before(end) {
			return false
		}
	}
}

// follow carries out advice from a message, like an operator who knows that the account is healthy. It prefers the advice that it
// has tried least often. It reports whether the message had any advice.
func (w *world) follow(rt *rapid.T, message string) bool {
	name := w.accountInTrouble()
	options := w.adviceIn(rt, name, message)
	if len(options) == 0 {
		return false
	}
	option := slices.MinFunc(options, func(a, b advice) int { return w.followed[a.name] - w.followed[b.name] })
	write := func(w advice) bool { return w.name == "write" }
	if i := slices.IndexFunc(options, write); i >= 0 && !w.pod.HasPassword(name, w.storedPassword(name)) && w.followed["write"] > 0 {
		option = options[i] // the password was already set by hand, but the write failed
	}

	w.followed[option.name]++
	w.counters.add("ways out: "+option.name, 1)
	w.log("  followed: %s", option.name)
	option.follow()
	return true
}

// An advice is something that a message tells an operator to do.
type advice struct {
	name   string
	follow func()
}

// adviceIn returns the advice in a message, the best first.
func (w *world) adviceIn(rt *rapid.T, name, message string) []advice {
	ask := func(operation logical.Operation, path string, fields map[string]any, by any) func() {
		return func() { w.followWarning(rt, w.ask(operation, path, fields, by)) }
	}
	var options []advice

	for _, option := range []struct {
		named bool
		advice
	}{
		{containsAny(message, "count_reset=true"), advice{"say that the count is 0", func() {
			w.signInRight(name)
			w.healDomain()
			ask(logical.UpdateOperation, "reconcile/gl", w.withAccount(name, map[string]any{"action": "release", "count_reset": true}), byCommand)()
		}}},
		{containsAny(message, "sign in once with the right password"), advice{"sign in once", func() {
			w.signInRight(name)
			w.healDomain()
		}}},
		{containsAny(message, "action=use_", "action=adopt"), advice{"state", func() { w.reconcileCorrectly(rt, name, message) }}},
		{containsAny(message, "action=release"), advice{
			"release",
			ask(logical.UpdateOperation, "reconcile/gl", w.withAccount(name, map[string]any{"action": "release"}), byCommand),
		}},
		{containsAny(message, "patch oracle-financials/integrations/gl"), advice{"write", func() {
			password := w.knownOrReset(name)
			w.followWarning(rt, w.writeAndInsist(logical.PatchOperation, map[string]any{w.passwordField(name): password}, name, password))
		}}},
		// Known limit: writing the same password again spends no login, even if it has become valid.
		{containsAny(message, "patch oracle-financials/integrations/gl"), advice{
			"release, unnamed", ask(logical.UpdateOperation, "reconcile/gl", map[string]any{"action": "release"}, byCommand),
		}},
		{containsAny(message, "patch oracle-financials/integrations/gl") && w.pair && w.phase() != "idle", advice{
			"release of the standby, unnamed",
			ask(logical.UpdateOperation, "reconcile/gl", map[string]any{"action": "release", "account": "standby"}, byCommand),
		}},
		{containsAny(message, "rotate/gl"), advice{"rotate", ask(logical.UpdateOperation, "rotate/gl", nil, byCommand)}},
		{containsAny(message, "oracle-financials/check/gl"), advice{"check", ask(logical.UpdateOperation, "check/gl", nil, nil)}},
		{containsAny(message, "read oracle-financials/directories/d"), advice{"see to the directory", func() { w.followDirectory(rt) }}},
	} {
		if option.named {
			options = append(options, option.advice)
		}
	}

	return options
}

// followWarning follows the advice in the warning or error of a response.
func (w *world) followWarning(rt *rapid.T, got answer) {
	w.logStatus(got)
	if w.followingWarning {
		return
	}

	w.followingWarning = true
	defer func() { w.followingWarning = false }()
	if containsAny(got.text, "action=release", "sign in once") {
		w.follow(rt, got.text)
	}
}

func (w *world) withAccount(name string, fields map[string]any) map[string]any {
	if w.current() != name {
		fields["account"] = "standby"
	}
	return fields
}

func (w *world) passwordField(name string) string {
	if w.current() != name {
		return "standby_password"
	}
	return "password"
}

// accountInTrouble returns the account that needs an operator. For a pair that is the standby, if the current account works or a
// rotation is in progress.
func (w *world) accountInTrouble() string {
	status := w.status()
	if standby, found := status["standby"].(map[string]any); found && (mounttest.LoginAccepted(status) || w.phase() != "idle") {
		return fmt.Sprint(standby["username"])
	}
	return w.current()
}

// message returns the advice about the account that needs an operator.
func (w *world) message(status map[string]any) string {
	if standby, found := status["standby"].(map[string]any); found && w.accountInTrouble() == standby["username"] {
		return mounttest.AdviceOf(standby) + " | " + mounttest.AdviceOf(status)
	}
	return mounttest.AdviceOf(status)
}
