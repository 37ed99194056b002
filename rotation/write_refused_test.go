package rotation_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A write with a wrong password must not affect the stored one.

const typo = "Rihgt-Horse-9"

// typoWrites lists the ways in which an operator can send a wrong password to Oracle.
var typoWrites = map[string]struct {
	mode  mounttest.RotationMode
	write func(*mounttest.Mount)
}{
	"a patch": {mounttest.ThroughFusion, func(m *mounttest.Mount) {
		m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", map[string]any{"password": typo})
	}},
	"the whole integration": {mounttest.ThroughDomain, func(m *mounttest.Mount) {
		m.RefusedAs(usererror.LoginRefused, logical.UpdateOperation, "integrations/gl", m.Fields(map[string]any{"password": typo}))
	}},
	"one that is adopted": {mounttest.ThroughFusion, func(m *mounttest.Mount) {
		m.RefusedAs(usererror.LoginRefused, logical.UpdateOperation, "reconcile/gl", map[string]any{"action": "adopt", "password": typo})
	}},
	"of a user that sets its own": {mounttest.SelfManaged, func(m *mounttest.Mount) {
		m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", map[string]any{"password": typo})
	}},
	"of the standby": {mounttest.AsPair, func(m *mounttest.Mount) {
		m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", map[string]any{"standby_password": typo})
	}},
}

func TestRefusedWriteDoesNotBlockStoredPassword(t *testing.T) {
	t.Parallel()
	for name, tt := range typoWrites {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				m := mounttest.NewRotatingMount(t, tt.mode, oraclesim.Switches{})
				m.Put("policies/default", map[string]any{"rotation_period": "1d"})
				tt.write(m)
				mounttest.AssertFields(t, "after the typo", m.Read("status/gl"), map[string]any{"state": "ok", "severity": "ok", "held": false})

				m.SkipTime(25 * time.Hour)
				for range 2 { // the first check resets Oracle's count, and makes the rotation due
					m.Sweep()
				}

				mounttest.AssertFields(t, "a day later", m.Read("status/gl"),
					map[string]any{"state": "ok", "credential_version": 2, "refused_logins": 0, "last_rotation_error": nil})
			})
		})
	}
}

// Once operators have used up their budget of failed logins, the next check is due at once.
func TestSecondRefusedWriteBringsCheckForward(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()

	before := m.Read("status/gl")["next_check_time"]
	m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", map[string]any{"password": typo + "1"})
	mounttest.AssertFields(t, "after one", m.Read("status/gl"), map[string]any{"next_check_time": before, "refused_logins": 1})
	m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", map[string]any{"password": typo + "2"})
	if after := m.Read("status/gl")["next_check_time"].(string); after >= before.(string) {
		t.Errorf("the next check stays at %s", after)
	}

	m.Sweep()
	mounttest.AssertFields(t, "after the sweep", m.Read("status/gl"), map[string]any{"state": "ok", "refused_logins": 0})
	if state, _ := m.Sim.Pod().State(mounttest.User); state.FailedInARow != 0 {
		t.Errorf("Oracle still counts %d", state.FailedInARow)
	}
}

// A refused password that is then stored without a login is still not tried.
func TestTypoStoredUnverifiedStaysHeld(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", map[string]any{"password": typo})
	m.Patch("integrations/gl", map[string]any{"password": typo, "verify_connection": false})
	m.Sim.Pod().ResetLogs()
	mounttest.AssertFields(t, "stored", m.Check(), map[string]any{"held": true, "refused_logins": 1})
	m.AssertLogins(0)
}

func TestPasswordStoredUnverifiedEndsNoOutage(t *testing.T) {
	t.Parallel()
	const next = "Second-Horse-2"
	m := mounttest.NewMount(t)
	m.Write()
	m.Patch("policies/default", map[string]any{"failure_threshold": 1})
	mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 503, Path: "/fscmRestApi"}))

	down := map[string]any{"state": "unreachable", "severity": "critical"}
	m.CheckAndAssert("during the outage", down)

	mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, next))
	m.Patch("integrations/gl", map[string]any{"password": next, "verify_connection": false})
	mounttest.AssertFields(t, "after the write", m.Read("status/gl"), down)
	m.AssertSameAfterRestart("after the write")

	m.Sim.Pod().ClearFaults()
	m.CheckAndAssert("after the outage", map[string]any{"state": "ok"})
}

// However long operators keep writing wrong passwords, no login is sent that could lock the account.
func TestWrongPasswordsNeverLockAccount(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	m.Patch("integrations/gl",
		map[string]any{"paused_until": time.Now().Add(1000 * time.Hour).Format(time.RFC3339), "pause_reason": "month end"})
	m.Sim.Pod().ResetLogs()
	var text string
	for n := range 8 {
		text = m.Refused(400, logical.PatchOperation, "integrations/gl", map[string]any{"password": fmt.Sprint(typo, n)})
		m.SkipTime(50 * time.Minute)
	}
	if state, _ := m.Sim.Pod().State(mounttest.User); state.Locked || state.FailedInARow > 4 {
		t.Fatalf("in Oracle it is %+v", state)
	}

	m.Patch("integrations/gl", map[string]any{"paused_until": nil})
	status := m.Read("status/gl")
	mounttest.AssertFields(t, "it is said", status, map[string]any{"state": "ok", "severity": "warning", "reason": "logins_held", "held": true})

	listed := m.List("status/")["key_info"].(map[string]any)["gl"].(map[string]any)
	mounttest.AssertFields(t, "in the list, too", listed, map[string]any{"severity": "warning", "reason": "logins_held", "held": true})
	for _, said := range []string{text, status["action"].(string)} {
		if !strings.Contains(said, "count_reset=true") {
			t.Errorf("no way out in %q", said)
		}
	}

	// The remedy that the message names works.
	m.RefusedAs(usererror.LoginHeld, logical.PatchOperation, "integrations/gl", map[string]any{"password": typo})

	m.PodRequest("GET", "/fscmRestApi/resources/11.13.18.05/ledgersLOV", mounttest.User, mounttest.Password, "")
	answer := m.Put("reconcile/gl", map[string]any{"action": "release", "count_reset": true})
	mounttest.AssertFields(t, "released", answer.Data, map[string]any{"state": "ok", "severity": "ok", "held": false, "refused_logins": 0})
}

// However often count_reset is sent, it allows no more logins than one window does.
func TestCountResetGrantsNoExtraLogins(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Second-Horse-9"))
	m.Sim.Pod().ResetLogs()
	for range 5 {
		m.Put("reconcile/gl", map[string]any{"action": "release", "count_reset": true})
		m.Check()
	}
	m.AssertLogins(2)
}

// A manual rotation of a user that sets its own password begins with a login, which resets Oracle's count of failures.
func TestRefusedWriteDoesNotBlockManualRotation(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRotatingMount(t, mounttest.SelfManaged, oraclesim.Switches{})
		m.Put("directories/idm", m.FusionFields(nil))
		m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", map[string]any{"password": typo})
		m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "directories/idm", map[string]any{"password": typo})
		mounttest.AssertFields(t, "the integration's",
			m.Put("rotate/gl", nil).Data, map[string]any{"state": "ok", "credential_version": 2, "refused_logins": 0})
		if rotated := m.Put("directories/idm/rotate", nil).Data; rotated["last_rotation_time"] == nil {
			t.Errorf("the directory's own is not rotated: %v", rotated["message"])
		}
	})
}
