package backend_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Tests of changes that happen while a login is in progress.

func TestConcurrentWritesDoNotOverwriteEachOther(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, &logical.InmemStorage{})
		m.Write()
		m.ChangePassword("Second-Horse-9")
		m.Client.BeforeNext(mounttest.CallLogin, func() { m.Patch("integrations/gl", map[string]any{"timeout": 7}) })
		m.RefusedAs(usererror.Conflict, logical.PatchOperation, "integrations/gl", map[string]any{"password": "Second-Horse-9"})
		if creds := m.Read("creds/gl"); creds["password"] != mounttest.Password || creds["timeout"] != int64(7) {
			t.Errorf("creds answered %v", creds)
		}
	})
}

func TestStaleCheckResultIsNotStored(t *testing.T) {
	t.Parallel()
	changes := map[string]func(*mounttest.Mount){
		"another password": func(m *mounttest.Mount) {
			m.Patch("integrations/gl", map[string]any{"password": "Second-Horse-9", "verify_connection": false})
		},
		"deleted": func(m *mounttest.Mount) { m.Delete("integrations/gl") },
		"deleted and created": func(m *mounttest.Mount) {
			m.Delete("integrations/gl")
			m.Write(map[string]any{"verify_connection": false})
		},
	}

	for name, change := range changes {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewMount(t)
			m.Write()
			store := backend.StoreOf(m.Backend)
			seen, _, err := store.LoadIntegration(t.Context(), "gl", "")
			mounttest.Must(t, err)
			change(m)
			before := m.Stored()
			mounttest.Must(t, store.SaveRecord(t.Context(), seen, seen.Ledger, account.RecordUpdate{Decide: func(account.Snapshot) account.Record {
				t.Error("the result of a check was stored for another password")
				return account.Record{}
			}}))

			if after := m.Stored(); !cmp.Equal(before, after) {
				t.Errorf("storage changed:\n%s", cmp.Diff(before, after))
			}
		})
	}
}

func TestNewPasswordIsTriedOnceWhileEngineIsHeld(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, &logical.InmemStorage{})
		m.Write()
		m.ChangePassword("Second-Horse-9")
		m.Sim.Pod().ResetLogs()
		time.Sleep(48 * time.Hour) // the engine has spent its budget
		if m.Logins() != 2 {
			t.Fatalf("the engine spent %d logins", m.Logins())
		}

		m.Patch("integrations/gl", map[string]any{"password": "Second-Horse-9", "verify_connection": false})
		time.Sleep(15 * time.Minute)
		if status := m.Read("status/gl"); status["state"] != "ok" || m.Logins() != 3 {
			t.Errorf("after %d logins status answered %v", m.Logins(), status)
		}
	})
}

func TestInitializeTwiceRunsOneSweep(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, &logical.InmemStorage{})
		mounttest.Must(t, m.Backend.Initialize(t.Context(), &logical.InitializationRequest{Storage: m.Storage}))
		m.Write()
		m.Backend.Cleanup(t.Context())
		time.Sleep(48 * time.Hour)
		if m.Logins() != 1 {
			t.Errorf("a second sweep outlived Clean and logged in %d times", m.Logins()-1)
		}
	})
}

func TestOneIntegrationPerUserAndPodAfterRestart(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	m.Restart()
	m.RefusedAs(usererror.UserTaken, logical.UpdateOperation, "integrations/other", m.Fields())
}

func TestExistenceCheckIgnoresFieldValues(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	for _, value := range []any{map[string]any{"a": mounttest.Canary}, []any{mounttest.Canary}, 7} {
		req := &logical.Request{Operation: logical.UpdateOperation, Path: "integrations/gl", Storage: m.Storage, Data: map[string]any{
			"password": value, "timeout": value, "modules": value, "paused_until": value,
		}}
		if found, exists, err := m.Backend.HandleExistenceCheck(t.Context(), req); err != nil || !found || exists {
			t.Errorf("it answered %v %v %v", found, exists, err)
		}
	}
}
