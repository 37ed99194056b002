//go:build sim

package sequences_test

import (
	"fmt"
	"time"

	"github.com/hashicorp/vault/sdk/logical"
	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// rotateWithFaults starts a rotation with up to two faults. Independent actions would hit a rotation too rarely.
func (w *world) rotateWithFaults(rt *rapid.T) {
	if _, exists := w.integration(); !exists || w.phase() != "idle" || w.suspended != nil || !w.noFaultPending() {
		rt.Skip()
	}
	if rapid.IntRange(0, 3).Draw(rt, "in good health") > 0 {
		w.healAndCheck(rt)
		w.sleep(time.Second)
	}

	for range rapid.IntRange(0, 2).Draw(rt, "troubles") {
		w.injectRotationFault(rt)
	}

	if w.people && rapid.IntRange(0, 2).Draw(rt, "by schedule") > 0 {
		w.rotate(rt)
	} else {
		w.rotateBySchedule(rt)
	}

	w.revive()
	w.counters.add("rotations in trouble: "+w.phase(), 1)
}

// healAndCheck repairs the accounts, and makes the engine verify that they log in.
func (w *world) healAndCheck(rt *rapid.T) {
	w.heal(rt)
	for _, name := range w.users() {
		if live := w.knownToOperators(name); w.people && live != "" && live != w.storedPassword(name) {
			w.ask(logical.UpdateOperation, "reconcile/gl", w.withAccount(name, map[string]any{"action": "adopt", "password": live}), byWrite)
		}
	}

	w.permit("API_*")
	if w.people && w.charged() {
		w.ask(logical.UpdateOperation, "reconcile/gl", map[string]any{"action": "release"}, byCommand)
	} else {
		w.ask(logical.UpdateOperation, "check/gl", nil, nil)
	}
}

// injectRotationFault draws a fault for the next rotation.
func (w *world) injectRotationFault(rt *rapid.T) {
	switch what := rapid.SampledFrom([]string{
		"set request", "set request", "set request", "set request", "logins", "logins", "storage", "storage", "signal", "signal", "by hand", "lock", "rights",
	}).Draw(rt, "what befalls it"); what {
	case "set request":
		w.injectChangeFault(rt)
	case "logins":
		w.injectLoginFault(rt)

	case "storage":
		kind := rapid.SampledFrom([]processFault{dieBefore, dieAfter, writeLost, writeFailsAfterStoring}).Draw(rt, "trouble")
		n := rapid.IntRange(1, map[bool]int{true: 16, false: 50}[kind.appliesTo(opWrite) && !kind.appliesTo(opRead)]).Draw(rt, "operation")
		w.log("  at operation %d %s", n, kind)
		w.injector.arm(kind, n)

	case "signal":
		w.armSuspension(rt)
	case "by hand":
		w.passwordSetElsewhere(rt)
	case "lock":
		w.adminLocks(rt)
	case "rights":
		w.changeRights(rt)
	}
}

// injectLoginFault makes one or two logins of the rotation fail.
func (w *world) injectLoginFault(rt *rapid.T) {
	fault := oraclesim.Fault{Path: "/fscmRestApi", Skip: rapid.IntRange(0, 2).Draw(rt, "skip"), Count: rapid.IntRange(1, 2).Draw(rt, "count")}
	fault.Kind = rapid.SampledFrom([]oraclesim.FaultKind{oraclesim.FaultReset, oraclesim.FaultLostReply, oraclesim.FaultStatus}).Draw(rt, "fault")
	if fault.Kind == oraclesim.FaultStatus {
		fault.Status = rapid.SampledFrom([]int{401, 503}).Draw(rt, "status")
	}
	w.log("  %+v", fault)
	must(rt, w.pod.Inject(fault))
}

// rotateBySchedule changes the policy for a moment, so that a scheduled rotation is due.
func (w *world) rotateBySchedule(rt *rapid.T) {
	before := w.policy()
	set := func(period int, disabled bool) answer {
		return w.ask(logical.PatchOperation, "policies/default", map[string]any{"rotation_period": period, "disable_automated_rotation": disabled}, nil)
	}
	got := set(60, false)
	w.log("  by schedule: %v %.100s", got.ok, got.text)
	w.momentPasses(rt)
	w.sleep(time.Minute + time.Second)
	got = set(int(before.RotationPeriod.Seconds()), before.DisableAutomatedRotation)
	w.log("  %s", fmt.Sprint(w.phase(), ", the schedule is as before: ", got.ok))
}
