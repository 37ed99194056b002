package store_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Tests of storage that fails a write, either before it takes effect or after, as raft does when its answer is late.

// withIntegration runs body in fake time, on a mount with one verified integration and a storage whose hook body may set.
func withIntegration(t *testing.T, body func(*testing.T, *mounttest.Mount, *mounttest.Storage)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		disk := mounttest.NewStorage(nil, nil)
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, disk)
		m.Write()
		m.Sim.Pod().ResetLogs()
		body(t, m, disk)
	})
}

func TestRefusalShowsAfterRecordWriteFails(t *testing.T) {
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, disk *mounttest.Storage) {
		m.ChangePassword("Second-Horse-9")
		disk.SetHook(mounttest.FailPuts("record/"))
		time.Sleep(2 * time.Hour)
		disk.SetHook(nil)
		time.Sleep(10 * time.Hour)
		if status := m.Read("status/gl"); status["state"] != "rejected" || m.Logins() != 1 {
			t.Errorf("after %d failed logins status answered %v", m.Logins(), status)
		}
	})
}

func TestUnverifiedUserIsUncheckedAfterRecordWriteFails(t *testing.T) {
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, disk *mounttest.Storage) {
		disk.SetHook(mounttest.FailPuts("record/"))
		m.Patch("integrations/gl",
			map[string]any{"username": "OTHER", "password": mounttest.Password, "verify_connection": false, "replace_user": true})
		disk.SetHook(nil)
		m.Restart()
		if status := m.Read("status/gl"); status["state"] != "unchecked" {
			t.Errorf("status answered %v", status)
		}
	})
}

func TestFailedButAppliedWriteIsNoticed(t *testing.T) {
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, disk *mounttest.Storage) {
		m.ChangePassword("Second-Horse-9")
		disk.SetHook(mounttest.On(mounttest.Put, "integration/gl", mounttest.ApplyAndFail))
		if _, err := m.Do(logical.PatchOperation, "integrations/gl", map[string]any{"password": "Second-Horse-9"}); err == nil {
			t.Fatal("the write did not fail")
		}

		disk.SetHook(nil)
		if status, creds := m.Read("status/gl"), m.Read("creds/gl"); status["credential_version"] != 2 || creds["credential_version"] != 2 {
			t.Errorf("status speaks of version %v, creds of %v", status["credential_version"], creds["credential_version"])
		}

		time.Sleep(24 * time.Hour)
		if status := m.Read("status/gl"); status["state"] != "ok" || m.Logins() > 110 {
			t.Errorf("after a day and %d logins status answered %v", m.Logins(), status)
		}
	})
}

func TestNewPasswordIsTriedInNextOperatorWindow(t *testing.T) {
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, _ *mounttest.Storage) {
		m.Put("policies/default", map[string]any{"operator_login_budget": 1})
		m.ChangePassword("Second-Horse-9")
		time.Sleep(48 * time.Hour)
		m.Put("check/gl", map[string]any{"force": true}) // the third failure in a row, which uses up the operator budget
		m.Patch("integrations/gl", map[string]any{"password": "Second-Horse-9", "verify_connection": false})
		if next := m.Read("status/gl")["next_check_time"]; next == nil {
			t.Error("status names no next check")
		}

		time.Sleep(2 * time.Hour)
		if status := m.Read("status/gl"); status["state"] != "ok" {
			t.Errorf("two hours later status answered %v", status)
		}
	})
}

func TestNewPasswordIsTriedAfterPodOutage(t *testing.T) {
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, _ *mounttest.Storage) {
		m.ChangePassword("Second-Horse-9")
		time.Sleep(48 * time.Hour)
		m.Patch("integrations/gl", map[string]any{"password": "Second-Horse-9", "verify_connection": false})
		mounttest.Must(t, m.Sim.Pod().Inject(mounttest.Unavailable))
		time.Sleep(5 * time.Hour)
		m.Sim.Pod().ClearFaults()
		time.Sleep(2 * time.Hour)

		if status := m.Read("status/gl"); status["state"] != "ok" {
			t.Errorf("with the pod up again status answered %v", status)
		}
	})
}

func TestFailedWriteGrantsNoLogin(t *testing.T) {
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, disk *mounttest.Storage) {
		m.ChangePassword("Second-Horse-9")
		time.Sleep(48 * time.Hour)
		disk.SetHook(mounttest.FailPuts("integration/"))
		if _, err := m.Do(logical.PatchOperation, "integrations/gl", map[string]any{"password": "Second-Horse-9", "verify_connection": false}); err == nil {
			t.Fatal("the write did not fail")
		}

		disk.SetHook(nil)
		m.Put("check/gl", nil)
		time.Sleep(48 * time.Hour)
		if m.Logins() != 2 {
			t.Errorf("a password that was refused twice was tried %d times", m.Logins())
		}
	})
}

func TestModuleChangeDuringCheckLeavesStateUnchecked(t *testing.T) {
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, _ *mounttest.Storage) {
		m.Client.BeforeNext(mounttest.CallLogin, func() {
			m.Patch("integrations/gl", map[string]any{"modules": "AP", "verify_connection": false})
		})
		m.Put("check/gl", nil)
		if status := m.Read("status/gl"); status["state"] != "unchecked" {
			t.Errorf("status answered %v", status)
		}
	})
}

func TestCheckIsRescheduledWhenOnlyLedgerWasStored(t *testing.T) {
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, disk *mounttest.Storage) {
		m.ChangePassword("Second-Horse-9")
		time.Sleep(48 * time.Hour)
		m.ChangePassword(mounttest.Password)
		disk.SetHook(mounttest.FailPuts("record/"))
		if _, err := m.Do(logical.UpdateOperation, "check/gl", map[string]any{"force": true}); err == nil {
			t.Fatal("the check did not fail")
		}

		disk.SetHook(nil)
		time.Sleep(2 * time.Hour)
		if status := m.Read("status/gl"); status["state"] != "ok" {
			t.Errorf("status answered %v", status)
		}
	})
}

func TestHoldEndsIfLoginWorksButWriteFails(t *testing.T) {
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, _ *mounttest.Storage) {
		m.ChangePassword("Second-Horse-9")
		time.Sleep(48 * time.Hour)
		m.ChangePassword(mounttest.Password)
		mounttest.Must(t, m.Sim.Pod().SetPrivilege(mounttest.User, oraclesim.Payables, oraclesim.AccessDenied))
		m.RefusedAs(usererror.NoPrivilege, logical.PatchOperation, "integrations/gl", map[string]any{"modules": "AP"})
		time.Sleep(2 * time.Hour)
		if status := m.Read("status/gl"); status["state"] != "ok" {
			t.Errorf("after Oracle accepted the user's login status answered %v", status)
		}
	})
}

func TestSweepLagGrowsWhileWritesFail(t *testing.T) {
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, disk *mounttest.Storage) {
		disk.SetHook(mounttest.FailPuts(""))
		time.Sleep(30*time.Hour + 30*time.Second)
		sweep := m.Read("report")["sweep"].(map[string]any)
		if lag := sweep["lag_seconds"].(int64); lag < 28*3600 || sweep["due"] != 1 {
			t.Errorf("after thirty hours the sweep is reported as %v", sweep)
		}
	})
}

func TestLoginCompletesAfterClientDisconnects(t *testing.T) {
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, _ *mounttest.Storage) {
		for range 3 {
			ctx, cancel := context.WithCancel(t.Context())
			m.Client.BeforeNext(mounttest.CallLogin, func() {
				cancel() // the client disconnects during the login
				time.Sleep(2 * time.Second)
			})
			_, _ = m.Backend.HandleRequest(ctx, &logical.Request{Operation: logical.UpdateOperation, Path: "check/gl", Storage: m.Storage})
		}

		if status := m.Read("status/gl"); status["state"] != "ok" || status["refused_logins"] != 0 || status["held"] != false {
			t.Errorf("after three impatient clients status answered %v", status)
		}
	})
}

func TestNoLoginAfterIntegrationIsDeleted(t *testing.T) {
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, _ *mounttest.Storage) {
		waited := make(chan struct{})
		m.Client.BeforeNext(mounttest.CallLogin, func() {
			go func() { // waits for its turn behind the login that is under way
				defer close(waited)
				m.Refused(404, logical.UpdateOperation, "check/gl", nil)
			}()
			time.Sleep(time.Second)
			m.Delete("integrations/gl")
		})

		m.Refused(404, logical.UpdateOperation, "check/gl", nil)

		<-waited
		if m.Logins() != 1 {
			t.Errorf("after its end the password was sent %d times", m.Logins()-1)
		}
	})
}
