//go:build sim

package crashes_test

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// directoryScenarios returns the scenarios that change the password of a Fusion directory's own user.
func directoryScenarios(t *testing.T) []scenario {
	t.Helper()
	first := newSnapshot(t, mounttest.ThroughFusion, oraclesim.Switches{}, func(*trial) {})
	unresolved := newSnapshot(t, mounttest.ThroughFusion, oraclesim.Switches{}, leaveDirectoryUnresolved)

	all := []scenario{
		{name: "directories/:name/rotate", start: first, run: update("directories/idm/rotate", nil)},
		{name: "the same again", start: newSnapshot(t, mounttest.ThroughFusion, oraclesim.Switches{}, func(tr *trial) {
			tr.Put("directories/idm/rotate", nil)
			tr.advance(time.Minute)
			tr.sent = nil
		}), run: update("directories/idm/rotate", nil)},
	}

	for action, live := range map[account.ReconcileAction]func(storedEntry) string{
		account.UsePending:  func(h storedEntry) string { return h.Rotation.Turn.Password },
		account.UseCurrent:  func(h storedEntry) string { return h.Password },
		account.UsePrevious: func(h storedEntry) string { return h.Previous },
		account.Adopt:       func(storedEntry) string { return handPassword },
	} {
		all = append(all, unresolved.reconcileDirectory(string(action), live))
	}
	return all
}

// leaveDirectoryUnresolved rotates a directory's password twice. The second time, every answer is lost.
func leaveDirectoryUnresolved(tr *trial) {
	tr.Put("directories/idm/rotate", nil)
	tr.advance(time.Minute)
	tr.sent = nil
	mounttest.Must(tr.T, tr.pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultLostReply, User: mounttest.AdminUser, Path: "/hcmRestApi/scim", Skip: 1}))
	tr.Put("directories/idm/rotate", nil)
	tr.advance(lastRetryOver)
	tr.pod().ClearFaults()
	if phase := tr.Read("directories/idm")["rotation_phase"]; phase != string(account.PhaseUnresolved) {
		tr.T.Fatalf("the directory's rotation is %v", phase)
	}
}

// reconcileDirectory returns a scenario in which an operator states which of the directory's passwords is valid.
func (s *snapshot) reconcileDirectory(action string, live func(storedEntry) string) scenario {
	data := map[string]any{"action": action}
	if action == string(account.Adopt) {
		data["password"] = handPassword
	}

	say := update("directories/idm/reconcile", data)
	return scenario{
		name: "directories/:name/reconcile " + action, start: s,
		run: func(tr *trial) {
			d, _, _ := tr.readEntry("directory/idm")
			tr.setByHand(mounttest.AdminUser, live(d))
			say(tr)
		},
		again: func(tr *trial) {
			if d, _, _ := tr.readEntry("directory/idm"); d.Rotation.Turn.Phase != "" || tr.live(mounttest.AdminUser) != d.Password {
				// A login that the fault has left without an answer is the fourth.
				resets := strings.Contains(mounttest.AdviceOf(tr.Read("directories/idm")), "count_reset=true")
				update("directories/idm/reconcile", mounttest.Merge(data, map[string]any{"count_reset": resets}))(tr)
			}
		},
	}
}
