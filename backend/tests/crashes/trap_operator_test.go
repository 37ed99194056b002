package crashes_test

import (
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// Two unverified writes would push the valid password out of storage, if the engine did not keep the last one that logged in.
func TestTrap09UnverifiedWritesKeepValidPassword(t *testing.T) {
	runAfterRotation(t, oraclesim.Switches{}, mounttest.RotationModes(), func(t *testing.T, tr *trial) {
		field := map[bool]string{false: "password", true: "standby_password"}[tr.way == mounttest.AsPair]
		live := tr.target()
		for _, wrong := range []string{"Wrong-Horse-1", "Wrong-Horse-2"} {
			tr.Ok(logical.PatchOperation, "integrations/gl", map[string]any{field: wrong, "verify_connection": false})
		}
		if got := tr.target(); got.Password != "Wrong-Horse-2" || got.Previous != live.Password {
			t.Error("the last password that logged in is not kept")
		}
		tr.advance(6*time.Hour + time.Minute)
		tr.wantStatus("neither is right", map[string]any{"state": "rejected"})
		if did := tr.follow(); did != "use_previous" {
			t.Errorf("a person does %q", did)
		}
		tr.wantHealthy("stated")
		if tr.target().Password != live.Password {
			t.Error("it is not the stored one again")
		}
	})
}

// With a fixed window, operators could spend twice their budget around its edge. The window must slide, also for a series of
// reconcile requests about one rotation.
func TestTrap10OperatorBudgetUsesSlidingWindow(t *testing.T) {
	runAfterRotation(t, oraclesim.Switches{NeverLocks: true}, []mounttest.RotationMode{mounttest.ThroughDomain, mounttest.SelfManaged}, func(t *testing.T, tr *trial) {
		tr.failChanges(oraclesim.FaultLostReply, 1)
		tr.rotate()
		tr.setByHand(mounttest.User, handPassword)
		tr.advance(time.Hour)
		tr.wantPhase("unresolved")
		tr.pod().ResetLogs()
		actions := []string{"use_current", "use_pending", "use_previous", "release"}
		for n := range 80 {
			_, _ = tr.Do(logical.UpdateOperation, "reconcile/gl", map[string]any{"action": actions[n%4], "count_reset": true})
			tr.advance(7 * time.Minute)
		}
		logins := tr.pod().Logins(mounttest.User)
		for i := 2; i < len(logins); i++ {
			if gap := logins[i].Time.Sub(logins[i-2].Time); gap < time.Hour {
				t.Errorf("%s, three refused within %v", tr.way, gap)
			}
		}
		if len(logins) < 10 {
			t.Errorf("%s, people were let in only %d times in nine hours", tr.way, len(logins))
		}
		if tr.advance(2 * time.Hour); tr.follow() != "adopt" {
			t.Error("it cannot be adopted any more")
		}
		tr.wantHealthy("adopted")
	})
}
