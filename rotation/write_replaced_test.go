package rotation_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A playbook keeps writing the integration with its original password.
func TestReplacedPasswordIsAlwaysRefused(t *testing.T) {
	t.Parallel()
	for _, w := range mounttest.RotationModes() {
		t.Run(string(w), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				m := mounttest.NewRotatingMount(t, w, oraclesim.Switches{})
				rotates := func() {
					answer := m.Put("rotate/gl", nil)
					if answer.Data["last_rotation_error"] != nil {
						t.Fatalf("not rotated: %v", answer.Data)
					}
				}

				rotates()
				if w == mounttest.AsPair {
					rotates() // so that both accounts have a new password
				}

				for run := range 6 {
					m.RefusedAsReplaced("integrations/gl", map[string]any{"password": m.InitialPassword("gl")}, "password", "action=adopt", "cas=")
					m.RefusedAsReplaced("integrations/gl", map[string]any{"password": m.InitialPassword("gl"), "verify_connection": false}, "password")
					m.SkipTime(26 * time.Hour)
					m.Check()
					if run == 2 {
						rotates()
						rotates()
					}
				}

				mounttest.AssertFields(t, "after it", m.Read("status/gl"), map[string]any{"state": "ok", "refused_logins": 0})
			})
		})
	}
}

func TestReplacedStandbyPasswordIsRefused(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.AsPair, oraclesim.Switches{})
	m.Put("rotate/gl", nil)
	m.Put("rotate/gl", nil)
	m.RefusedAsReplaced("integrations/gl", map[string]any{"standby_password": mounttest.StandbyPassword},
		"standby_password", "reconcile/gl account=standby action=adopt")
}

// Deleting an integration deletes its passwords, but the engine remembers which ones were replaced.
func TestReplacedPasswordIsRefusedAfterDelete(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.ThroughFusion, oraclesim.Switches{})
	m.Put("rotate/gl", nil)
	m.ForceDelete("integrations/gl")
	m.RefusedAsReplaced("integrations/gl", m.Fields(), "cas=0")
	m.RefusedAsReplaced("integrations/other", m.Fields(map[string]any{"verify_connection": false}), "cas=0")
	mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, mounttest.Password)) // somebody restores the old password
	m.Put("integrations/gl", m.Fields(map[string]any{"cas": 0}))
	mounttest.AssertFields(t, "created", m.Read("status/gl"), map[string]any{"state": "ok"})
}

// If an operator has really set the old password again in Oracle, each remedy that the error names stores it.
func TestRestoredOldPasswordCanBeStored(t *testing.T) {
	t.Parallel()
	for name, write := range map[string]func(*mounttest.Mount){
		"adopt": func(m *mounttest.Mount) {
			m.Put("reconcile/gl", map[string]any{"action": "adopt", "password": mounttest.Password})
		},
		"cas": func(m *mounttest.Mount) {
			m.Patch("integrations/gl", map[string]any{"password": mounttest.Password, "cas": 2})
		},
		"cas, without a login": func(m *mounttest.Mount) {
			m.Patch("integrations/gl", map[string]any{"password": mounttest.Password, "cas": 2, "verify_connection": false})
			m.Check()
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				m := mounttest.NewRotatingMount(t, mounttest.ThroughFusion, oraclesim.Switches{})
				m.Put("rotate/gl", nil)
				rotated := m.Read("creds/gl")["password"].(string)
				mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, mounttest.Password))
				write(m)
				mounttest.AssertFields(t, "stored", m.Read("creds/gl"), map[string]any{"password": mounttest.Password, "credential_version": 3})
				mounttest.AssertFields(t, "stored", m.Read("status/gl"), map[string]any{"state": "ok", "refused_logins": 0})

				m.Patch("integrations/gl", map[string]any{"modules": "GL,AP"}) // the password does not count as replaced any more
				m.Put("rotate/gl", nil)
				m.RefusedAsReplaced("integrations/gl", map[string]any{"password": mounttest.Password})
				m.RefusedAsReplaced("integrations/gl", map[string]any{"password": rotated})
			})
		})
	}
}

// Whoever sets passwords outside the engine knows which is right, so a program may alternate between two.
func TestManuallyReplacedPasswordCanBeReused(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	for _, next := range []string{"Second-Horse-9", mounttest.Password, "Second-Horse-9"} {
		mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, next))
		m.Patch("integrations/gl", map[string]any{"password": next})
	}
	mounttest.AssertFields(t, "at the end", m.Read("status/gl"), map[string]any{"state": "ok", "credential_version": 4})
}

// Earlier releases rotated without keeping a list of replaced passwords.
func TestPasswordReplacedByEarlierReleaseIsRefused(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.ThroughFusion, oraclesim.Switches{})
	m.Put("rotate/gl", nil)
	for key := range m.Stored() {
		if strings.HasPrefix(key, "ledger/") {
			mounttest.Must(t, m.Storage.Delete(t.Context(), key))
		}
	}
	m.Restart()
	m.RefusedAsReplaced("integrations/gl", map[string]any{"password": mounttest.Password}, "password")
}
