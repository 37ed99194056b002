//go:build sim

package crashes_test

import (
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// reconcileScenarios returns the scenarios in which an operator settles a rotation that the engine may not. Each combines a
// password that is valid in Oracle with an action.
func reconcileScenarios(t *testing.T, w mounttest.RotationMode) []scenario {
	t.Helper()
	unresolved := newSnapshot(t, w, oraclesim.Switches{}, leaveUnresolved)
	unverified := newSnapshot(t, w, oraclesim.Switches{}, leaveUnverified)
	all := []scenario{
		unresolved.reconcile("release", func(k storedUser, pending string) string { return pending }),
		unresolved.reconcile("use_pending", func(k storedUser, pending string) string { return pending }),
		unresolved.reconcile("use_current", func(k storedUser, pending string) string { return k.Password }),
		unresolved.reconcile("use_previous", func(k storedUser, pending string) string { return k.Previous }),
		unresolved.reconcile("adopt", func(storedUser, string) string { return handPassword }),
		unverified.reconcile("release", func(k storedUser, pending string) string { return "" }),
	}

	all[0].name, all[5].name = "release of an unresolved one", "release of an unverified one"
	return all
}

// reconcile returns a scenario in which a password is set in Oracle, and an operator then states which one is valid.
func (s *snapshot) reconcile(action string, live func(k storedUser, pending string) string) scenario {
	run := func(tr *trial) {
		h, _, _ := tr.readEntry("integration/gl")
		keys := h.target()
		if password := live(keys, h.Rotation.Turn.Password); password != "" {
			tr.setByHand(keys.Username, password)
		}
		data := map[string]any{"action": action}
		if tr.way == mounttest.AsPair {
			data["account"] = "standby"
		}

		if action == "adopt" {
			data["password"] = handPassword
		}
		_, _ = tr.Do(logical.UpdateOperation, "reconcile/gl", data)
	}

	return scenario{name: "reconcile " + action, start: s, run: run, again: (*trial).followIfUnsettled}
}

// lastRetryOver is how long logins must go unanswered until the engine has given up. It tries once more after four hours, and a pair's
// rotation resumes up to six hours later, both for that try and to note its result.
const lastRetryOver = 17 * time.Hour

// leaveUnresolved starts a rotation whose answers are lost, and uses up the engine's budget. It loses the answers to the logins
// too. With an identity domain, whose count would give that budget back, it has the logins refused instead.
func leaveUnresolved(tr *trial) {
	rotateAll(tr)
	fault := oraclesim.Fault{Kind: oraclesim.FaultLostReply, Method: "PATCH", Path: "/hcmRestApi/scim", Count: 2}
	switch tr.way {
	case mounttest.SelfManaged:
		fault.Count = 1
	case mounttest.ThroughDomain:
		fault = oraclesim.Fault{Kind: oraclesim.FaultLostReply, Domain: true, Path: "/admin/v1/UserPasswordChanger", Count: 1}
	case mounttest.ThroughFusion, mounttest.AsPair:
	}

	mounttest.Must(tr.T, tr.pod().Inject(fault))
	if tr.way != mounttest.ThroughDomain {
		tr.rotateLosingLogins(lastRetryOver)
	} else {
		tr.Put("rotate/gl", nil)
		tr.setByHand(mounttest.User, "Other-Horse-4")
		tr.advance(time.Hour)
	}

	tr.wantPhase(account.PhaseUnresolved)
}

// leaveUnverified starts a rotation that Oracle confirms, but whose logins get no answer.
func leaveUnverified(tr *trial) {
	tr.rotateLosingLogins(time.Hour)
	tr.wantPhase(account.PhaseUnverified)
}

// rotateLosingLogins rotates while the answers to all logins are lost.
func (tr *trial) rotateLosingLogins(outage time.Duration) {
	tr.T.Helper()
	h, _, _ := tr.readEntry("integration/gl")
	mounttest.Must(tr.T, tr.pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultLostReply, User: h.target().Username, Path: "/fscmRestApi"}))
	tr.Put("rotate/gl", nil)
	tr.advance(outage)
	tr.pod().ClearFaults()
}

func (tr *trial) wantPhase(phase account.RotationPhase) {
	tr.T.Helper()
	if status := tr.Read("status/gl"); status["rotation_phase"] != string(phase) {
		tr.T.Fatalf("the rotation is %v and not %s: %v %v", status["rotation_phase"], phase, status["reason"], status["message"])
	}
}

// followIfUnsettled calls follow only if the valid password is in doubt. The next check repairs everything else.
func (tr *trial) followIfUnsettled() {
	if tr.isUnsettled() {
		tr.follow()
	}
}

// isUnsettled reports whether a rotation is in progress, or a stored password is not the valid one.
func (tr *trial) isUnsettled() bool {
	h, _, _ := tr.readEntry("integration/gl")
	wrong := h.Rotation.Turn.Phase != "" || tr.live(h.Username) != h.Password
	return wrong || h.Standby != nil && tr.live(h.Standby.Username) != h.Standby.Password
}
