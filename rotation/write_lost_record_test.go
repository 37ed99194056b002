package rotation_test

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// afterLostRecord lets Oracle reject the password of gl, and patches gl without a login. The write stores the entry but not its record,
// once because the process dies and once because the storage fails. It calls check after each.
func afterLostRecord(t *testing.T, request fields, check func(*mounttest.Mount)) {
	t.Helper()
	for name, crashes := range map[string]bool{"crash": true, "failed write": false} {
		t.Run(name, func(t *testing.T) {
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				m.Put("config", fields{"disable_automated_sweep": true}) // a check would replace the record
				storage := m.WrapStorage(nil)
				m.Advance(time.Minute)
				m.ChangePassword(endedPassword)
				m.CheckAndAssert("before the write", fields{"state": "rejected"})
				m.Advance(time.Minute)

				var lost atomic.Bool
				storage.SetHook(func(op *mounttest.Op) error {
					if op.Is(mounttest.Put, "record/gl") || (crashes && lost.Load()) {
						lost.Store(true)
						return mounttest.ErrStorage
					}
					return op.Do()
				})
				m.Patch("integrations/gl", mounttest.Merge(fields{"verify_connection": false}, request))
				m.Advance(0)
				if !lost.Load() {
					m.T.Fatal("the write has not lost its record")
				}

				if crashes {
					m.Storage = storage.Inner
					m.Restart()
				}
				storage.SetHook(nil)
				check(m)
			})
		})
	}
}

func TestRefusalOutlastsEditWhoseRecordIsLost(t *testing.T) {
	t.Parallel()
	afterLostRecord(t, fields{"modules": "GL,AP"}, func(m *mounttest.Mount) {
		for _, when := range []string{"at once", "an hour later"} {
			mounttest.AssertFields(m.T, when, m.Read("status/gl"), fields{"state": "rejected", "severity": "critical"})
			mounttest.AssertFields(m.T, when, m.ReadWith("creds/gl", fields{"watch": true}), fields{"password_state": "refused"})
			m.Put("config", fields{"disable_automated_sweep": false})
			m.Advance(time.Hour)
		}
	})
}

func TestNewPasswordWhoseRecordIsLostIsNotRefused(t *testing.T) {
	t.Parallel()
	afterLostRecord(t, fields{"password": endedPassword}, func(m *mounttest.Mount) {
		creds := m.ReadWith("creds/gl", fields{"watch": true})
		mounttest.AssertFields(m.T, "creds", creds, fields{"password": endedPassword, "password_state": "usable"})
		if state := m.Read("status/gl")["state"]; state == "rejected" {
			m.T.Errorf("the state is %v, although Oracle has never rejected this password", state)
		}
	})
}

// A proxy reads creds/ as soon as Vault answers, which may be before the new process has loaded the mount.
func TestRefusalOutlastsEditInFirstReadAfterRestart(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewMount(t)
		m.Write()
		m.Advance(time.Minute)
		m.ChangePassword(endedPassword)
		m.Check()
		m.Patch("integrations/gl", fields{"modules": "GL,AP", "verify_connection": false})

		m.Restart()

		mounttest.AssertFields(t, "creds", m.ReadWith("creds/gl", fields{"watch": true}), fields{"password_state": "refused"})
	})
}
