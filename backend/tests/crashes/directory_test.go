package crashes_test

import (
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// ofDirectories are the triggers of a fusion directory's own password.
func ofDirectories(t *testing.T, s *mounttest.SharedPod) []trigger {
	t.Helper()
	first := newScene(t, s, mounttest.ThroughFusion, oraclesim.Switches{}, func(*trial) {})
	unresolved := newScene(t, s, mounttest.ThroughFusion, oraclesim.Switches{}, leavesDirectoryUnresolved)
	all := []trigger{
		{name: "directories/:name/rotate", scene: first, pull: pulls("directories/idm/rotate", nil)},
		{name: "the same again", scene: newScene(t, s, mounttest.ThroughFusion, oraclesim.Switches{}, func(tr *trial) {
			tr.Ok(logical.UpdateOperation, "directories/idm/rotate", nil)
			tr.passes(time.Minute)
			tr.sent = nil
		}), pull: pulls("directories/idm/rotate", nil)},
	}
	for action, live := range map[account.Statement]func(storedHolder) string{
		account.UsePending:  func(h storedHolder) string { return h.Rotation.Turn.Password },
		account.UseCurrent:  func(h storedHolder) string { return h.Password },
		account.UsePrevious: func(h storedHolder) string { return h.Previous },
		account.Adopt:       func(storedHolder) string { return handPassword },
	} {
		all = append(all, unresolved.statesDirectory(string(action), live))
	}
	return all
}

// leavesDirectoryUnresolved rotates a directory's password twice, the second time with every answer lost.
func leavesDirectoryUnresolved(tr *trial) {
	tr.Ok(logical.UpdateOperation, "directories/idm/rotate", nil)
	tr.passes(time.Minute)
	tr.sent = nil
	mounttest.Must(tr.T, tr.pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultLostReply, User: mounttest.AdminUser, Path: "/hcmRestApi/scim", Skip: 1}))
	tr.Ok(logical.UpdateOperation, "directories/idm/rotate", nil)
	tr.passes(time.Hour)
	tr.pod().ClearFaults()
	if phase := tr.Read("directories/idm")["rotation_phase"]; phase != string(account.PhaseUnresolved) {
		tr.T.Fatalf("the directory's rotation is %v", phase)
	}
}

// statesDirectory is a trigger by which a person states which of the directory's passwords is live.
func (s *scene) statesDirectory(action string, live func(storedHolder) string) trigger {
	data := map[string]any{"action": action}
	if action == string(account.Adopt) {
		data["password"] = handPassword
	}
	say := pulls("directories/idm/reconcile", data)
	return trigger{
		name: "directories/:name/reconcile " + action, scene: s,
		pull: func(tr *trial) {
			d, _, _ := tr.owner("directory/idm")
			tr.setsByHand(mounttest.AdminUser, live(d))
			say(tr)
		},
		again: func(tr *trial) {
			if d, _, _ := tr.owner("directory/idm"); d.Rotation.Turn.Phase != "" || tr.live(mounttest.AdminUser) != d.Password {
				say(tr)
			}
		},
	}
}
