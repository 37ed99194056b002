package storage_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// Tests of storage that fails a write, either before it takes effect or after, as raft does when its answer is late.

// withIntegration runs body in fake time, on a mount with one verified integration and a storage whose hook body may set.
func withIntegration(t *testing.T, body func(*testing.T, *mounttest.Mount, *mounttest.FakePod, *mounttest.Storage)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		disk := mounttest.NewStorage(nil, nil)
		pod := &mounttest.FakePod{Login: oracle.LoginAccepted}
		m := mounttest.NewFakePodMount(t, disk, pod)
		m.Ok(logical.UpdateOperation, "integrations/gl", mounttest.FakePodFields(nil))
		pod.Set(func(p *mounttest.FakePod) { p.Logins = nil })
		body(t, m, pod, disk)
		m.Backend.Cleanup(t.Context())
	})
}

func TestRefusalShowsAfterRecordWriteFails(t *testing.T) {
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, pod *mounttest.FakePod, disk *mounttest.Storage) {
		pod.Set(func(p *mounttest.FakePod) { p.Login = oracle.LoginRefused })
		disk.SetHook(mounttest.FailPuts("record/"))
		time.Sleep(2 * time.Hour)
		disk.SetHook(nil)
		time.Sleep(10 * time.Hour)
		if status := m.Read("status/gl"); status["state"] != "rejected" || pod.Count() != 1 {
			t.Errorf("after %d failed logins status answered %v", pod.Count(), status)
		}
	})
}

func TestUnverifiedUserIsUncheckedAfterRecordWriteFails(t *testing.T) {
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, pod *mounttest.FakePod, disk *mounttest.Storage) {
		disk.SetHook(mounttest.FailPuts("record/"))
		m.Ok(logical.PatchOperation, "integrations/gl",
			map[string]any{"username": "OTHER", "password": mounttest.Password, "verify_connection": false, "replace_user": true})
		disk.SetHook(nil)
		m.Backend.Cleanup(t.Context())
		*m = *mounttest.NewFakePodMount(t, disk, pod)
		if status := m.Read("status/gl"); status["state"] != "unchecked" {
			t.Errorf("status answered %v", status)
		}
	})
}

func TestFailedButAppliedWriteIsNoticed(t *testing.T) {
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, pod *mounttest.FakePod, disk *mounttest.Storage) {
		disk.SetHook(mounttest.On(mounttest.Put, "integration/gl", mounttest.ApplyAndFail))
		if _, err := m.Do(logical.PatchOperation, "integrations/gl", map[string]any{"password": "Second-Horse-9"}); err == nil {
			t.Fatal("the write did not fail")
		}
		disk.SetHook(nil)
		if status, creds := m.Read("status/gl"), m.Read("creds/gl"); status["credential_version"] != 2 || creds["credential_version"] != 2 {
			t.Errorf("status speaks of version %v, creds of %v", status["credential_version"], creds["credential_version"])
		}
		time.Sleep(24 * time.Hour)
		if status := m.Read("status/gl"); status["state"] != "ok" || pod.Count() > 30 {
			t.Errorf("after a day and %d logins status answered %v", pod.Count(), status)
		}
	})
}

func TestNewPasswordIsTriedInNextOperatorWindow(t *testing.T) {
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, pod *mounttest.FakePod, _ *mounttest.Storage) {
		m.Ok(logical.UpdateOperation, "policies/default", map[string]any{"operator_login_budget": 1})
		pod.Set(func(p *mounttest.FakePod) { p.Login = oracle.LoginRefused })
		time.Sleep(48 * time.Hour)
		m.Ok(logical.UpdateOperation, "check/gl", map[string]any{"force": true}) // the third failure in a row, which uses up the operator budget
		pod.Set(func(p *mounttest.FakePod) { p.Login = oracle.LoginAccepted })
		m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"password": "Second-Horse-9", "verify_connection": false})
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
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, pod *mounttest.FakePod, _ *mounttest.Storage) {
		pod.Set(func(p *mounttest.FakePod) { p.Login = oracle.LoginRefused })
		time.Sleep(48 * time.Hour)
		m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"password": "Second-Horse-9", "verify_connection": false})
		pod.Set(func(p *mounttest.FakePod) { p.Login = oracle.LoginUnproved })
		time.Sleep(5 * time.Hour)
		pod.Set(func(p *mounttest.FakePod) { p.Login = oracle.LoginAccepted })
		time.Sleep(2 * time.Hour)
		if status := m.Read("status/gl"); status["state"] != "ok" {
			t.Errorf("with the pod up again status answered %v", status)
		}
	})
}

func TestFailedWriteGrantsNoLogin(t *testing.T) {
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, pod *mounttest.FakePod, disk *mounttest.Storage) {
		pod.Set(func(p *mounttest.FakePod) { p.Login = oracle.LoginRefused })
		time.Sleep(48 * time.Hour)
		disk.SetHook(mounttest.FailPuts("integration/"))
		if _, err := m.Do(logical.PatchOperation, "integrations/gl", map[string]any{"password": "Second-Horse-9", "verify_connection": false}); err == nil {
			t.Fatal("the write did not fail")
		}
		disk.SetHook(nil)
		m.Ok(logical.UpdateOperation, "check/gl", nil)
		time.Sleep(48 * time.Hour)
		if pod.Count() != 2 {
			t.Errorf("a password that was refused twice was tried %d times", pod.Count())
		}
	})
}

func TestModuleChangeDuringCheckLeavesStateUnchecked(t *testing.T) {
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, pod *mounttest.FakePod, _ *mounttest.Storage) {
		pod.Set(func(p *mounttest.FakePod) {
			p.During = func() {
				m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"modules": "AP", "verify_connection": false})
			}
		})
		m.Ok(logical.UpdateOperation, "check/gl", nil)
		if status := m.Read("status/gl"); status["state"] != "unchecked" {
			t.Errorf("status answered %v", status)
		}
	})
}

func TestCheckIsRescheduledWhenOnlyLedgerWasStored(t *testing.T) {
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, pod *mounttest.FakePod, disk *mounttest.Storage) {
		pod.Set(func(p *mounttest.FakePod) { p.Login = oracle.LoginRefused })
		time.Sleep(48 * time.Hour)
		pod.Set(func(p *mounttest.FakePod) { p.Login = oracle.LoginAccepted })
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
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, pod *mounttest.FakePod, _ *mounttest.Storage) {
		pod.Set(func(p *mounttest.FakePod) { p.Login = oracle.LoginRefused })
		time.Sleep(48 * time.Hour)
		pod.Set(func(p *mounttest.FakePod) { p.Login, p.Module = oracle.LoginAccepted, oracle.NoPrivilege })
		m.RefusedAs(usererror.NoPrivilege, logical.PatchOperation, "integrations/gl", map[string]any{"modules": "AP"})
		pod.Set(func(p *mounttest.FakePod) { p.Module = oracle.Accessible })
		time.Sleep(2 * time.Hour)
		if status := m.Read("status/gl"); status["state"] != "ok" {
			t.Errorf("after Oracle accepted the user's login status answered %v", status)
		}
	})
}

func TestSweepLagGrowsWhileWritesFail(t *testing.T) {
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, _ *mounttest.FakePod, disk *mounttest.Storage) {
		disk.SetHook(mounttest.FailPuts(""))
		time.Sleep(30*time.Hour + 30*time.Second)
		sweep := m.Read("report")["sweep"].(map[string]any)
		if lag := sweep["lag_seconds"].(int64); lag < 28*3600 || sweep["due"] != 1 {
			t.Errorf("after thirty hours the sweep is reported as %v", sweep)
		}
	})
}

func TestLoginCompletesAfterClientDisconnects(t *testing.T) {
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, pod *mounttest.FakePod, _ *mounttest.Storage) {
		for range 3 {
			ctx, cancel := context.WithCancel(t.Context())
			pod.Set(func(p *mounttest.FakePod) {
				p.During = func() {
					cancel() // the client disconnects during the login
					time.Sleep(2 * time.Second)
				}
			})
			_, _ = m.Backend.HandleRequest(ctx, &logical.Request{Operation: logical.UpdateOperation, Path: "check/gl", Storage: m.Storage})
		}
		if status := m.Read("status/gl"); status["state"] != "ok" || status["refused_logins"] != 0 || status["held"] != false {
			t.Errorf("after three impatient clients status answered %v", status)
		}
	})
}

func TestNoLoginAfterIntegrationIsDeleted(t *testing.T) {
	withIntegration(t, func(t *testing.T, m *mounttest.Mount, pod *mounttest.FakePod, _ *mounttest.Storage) {
		waited := make(chan struct{})
		pod.Set(func(p *mounttest.FakePod) {
			p.During = func() {
				go func() { // waits for its turn behind the login that is under way
					defer close(waited)
					m.Refused(404, logical.UpdateOperation, "check/gl", nil)
				}()
				time.Sleep(time.Second)
				m.Ok(logical.DeleteOperation, "integrations/gl", nil)
			}
		})
		m.Refused(404, logical.UpdateOperation, "check/gl", nil)
		<-waited
		if pod.Count() != 1 {
			t.Errorf("after its end the password was sent %d times", pod.Count()-1)
		}
	})
}
