package backend_test

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// The errors with which Vault answers the read of a changed value, and of a file that was cut off.
var (
	errChanged = errors.New("decryption failed: cipher: message authentication failed")
	errCutOff  = errors.New("unexpected EOF")
)

var unreadable = map[string]any{"state": "unchecked", "severity": "critical", "reason": "storage_unreadable", "next_check_time": nil}

// A faultyMount has the integration gl, with a policy, a directory and a signer of its own, and the integration other, which has none.
type faultyMount struct {
	*mounttest.Mount
	storage *mounttest.Storage
	ledger  string // the key of gl's ledger
}

func withFaultyMount(t *testing.T, body func(faultyMount)) {
	t.Helper()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(mount *mounttest.Mount) {
		m := faultyMount{Mount: mount, ledger: mount.OnlyKey("ledger/")}
		m.Put("policies/default", map[string]any{"check_period": "15m"})
		m.Put("policies/own", map[string]any{"rotation_period": "30d"})
		m.Put("directories/domain", m.DomainFields(nil))
		m.AddSigner(nil)
		m.Patch("integrations/gl", map[string]any{"policy": "own", "directory": "domain", "signer": "fin"})
		m.Put("integrations/other", m.Fields(map[string]any{"username": mounttest.StandbyUser, "password": mounttest.StandbyPassword}))
		m.Advance(time.Hour)

		m.storage = m.WrapStorage(nil)
		m.Advance(0) // the look-ups after that restart would otherwise overwrite a damaged ledger
		body(m)
	})
}

// failReads makes reads of key fail until it is written or deleted, or until the returned function is called.
func (m faultyMount) failReads(key string, err error) (heal func()) {
	var healed atomic.Bool
	m.storage.SetHook(func(op *mounttest.Op) error {
		switch {
		case op.Key != key || healed.Load():
		case op.IsWrite():
			healed.Store(true)
		case op.Kind == mounttest.Get:
			return err
		}
		return op.Do()
	})
	return func() { healed.Store(true) }
}

func (m faultyMount) overwrite(key, value string) {
	mounttest.Must(m.T, m.storage.Inner.Put(m.T.Context(), &logical.StorageEntry{Key: key, Value: []byte(value)}))
}

func (m faultyMount) storedValue(key string) string {
	entry, err := m.storage.Inner.Get(m.T.Context(), key)
	mounttest.Must(m.T, err)
	return string(entry.Value)
}

// loginsDuring returns how often gl and the other integration log in while time passes.
func (m faultyMount) loginsDuring(d time.Duration) (gl, other int) {
	m.Sim.Pod().ResetLogs()
	m.Advance(d)
	return m.Logins(), len(m.Sim.Pod().Logins(mounttest.StandbyUser))
}

// damages returns the ways to damage an entry, by name.
func damages() map[string]func(faultyMount, string) {
	return map[string]func(faultyMount, string){
		"not JSON":     func(m faultyMount, key string) { m.overwrite(key, "{cut") },
		"empty object": func(m faultyMount, key string) { m.overwrite(key, "{}") },
		"changed":      func(m faultyMount, key string) { m.failReads(key, errChanged) },
		"cut off":      func(m faultyMount, key string) { m.failReads(key, errCutOff) },
	}
}

func TestDamagedEntryStopsOnlyWhatNeedsIt(t *testing.T) {
	t.Parallel()
	rewrites := map[string]func(faultyMount){
		"integration/gl":   func(m faultyMount) { m.Write() },
		"policy/own":       func(m faultyMount) { m.Put("policies/own", nil) },
		"directory/domain": func(m faultyMount) { m.Put("directories/domain", m.DomainFields(nil)) },
		"signer/fin":       func(m faultyMount) { m.Patch("integrations/gl", map[string]any{"signer": nil}) },
	}

	for key, rewrite := range rewrites {
		for how, damage := range damages() {
			t.Run(key+" "+how, func(t *testing.T) {
				t.Parallel()
				withFaultyMount(t, func(m faultyMount) {
					damage(m, key)
					m.Restart()

					if gl, other := m.loginsDuring(time.Hour); gl != 0 || other < 4 {
						t.Errorf("got %d logins of gl and %d of the other in an hour, want 0 and at least 4", gl, other)
					}
					status := m.Read("status/gl")
					mounttest.AssertFields(t, "status", status, unreadable)
					mounttest.AssertFields(t, "check", m.Check(), map[string]any{"reason": "storage_unreadable", "no_result": true})
					mounttest.AssertFields(t, "the other", m.Read("status/other"), map[string]any{"severity": "ok"})
					m.Refused(500, logical.UpdateOperation, "rotate/gl", nil)
					if key != "integration/gl" {
						m.Read("creds/gl")
					}

					// The entry is listed, and must be deleted before it is written again.
					repair, _ := mounttest.ParseCommand(status["action"].(string))
					collection, name, _ := strings.Cut(repair.Path, "/")
					if listed := m.List(collection + "/")["keys"].([]string); !slices.Contains(listed, name) {
						t.Errorf("%s lists %q, want %s among them", collection, listed, name)
					}
					m.Refused(500, logical.PatchOperation, repair.Path, map[string]any{})
					m.Ok(repair.Operation, repair.Path, nil)
					rewrite(m)

					if gl, _ := m.loginsDuring(time.Hour); gl < 4 {
						t.Errorf("got %d logins of gl in the hour after the repair, want at least 4", gl)
					}
					mounttest.AssertFields(t, "after the repair", m.Read("status/gl"), map[string]any{"severity": "ok"})
				})
			})
		}
	}
}

// TestAccessCanBeRevokedDespiteDamage disables an integration whose password creds/ still serves.
func TestAccessCanBeRevokedDespiteDamage(t *testing.T) {
	t.Parallel()
	for _, key := range []string{"policy/own", "directory/domain", "signer/fin", "config", "ledger", "record/gl", "history/gl"} {
		for how, damage := range damages() {
			t.Run(key+" "+how, func(t *testing.T) {
				t.Parallel()
				withFaultyMount(t, func(m faultyMount) {
					damage(m, strings.Replace(key, "ledger", m.ledger, 1))
					m.Restart()
					m.Read("creds/gl")

					m.Patch("integrations/gl", map[string]any{"disabled": true})
					if code, text := m.StatusOf(logical.ReadOperation, "creds/gl", nil); code == 200 {
						t.Errorf("creds/ answers %d %s after the integration was disabled", code, text)
					}
				})
			})
		}
	}
}

func TestDamageWhileRunningReachesTheReport(t *testing.T) {
	t.Parallel()
	withFaultyMount(t, func(m faultyMount) {
		m.Advance(time.Minute)
		revision := m.Read("report")["revision"]
		intact := m.storedValue("integration/gl")

		m.overwrite("integration/gl", "{cut")
		m.Advance(15 * time.Minute)
		report := m.ReadSince(revision)
		mounttest.AssertFields(t, "report", report["integrations"].([]any)[0].(map[string]any), unreadable)
		mounttest.AssertFields(t, "sweep", report["sweep"].(map[string]any), map[string]any{"due": 0})

		m.overwrite("integration/gl", intact)
		if gl, _ := m.loginsDuring(20 * time.Minute); gl == 0 {
			t.Error("the restored integration is not checked")
		}
		mounttest.AssertFields(t, "after the restore", m.Read("status/gl"), map[string]any{"severity": "ok"})
	})
}

func TestDamagedLedgerCountsAsFourUntilCountReset(t *testing.T) {
	t.Parallel()
	for how, damage := range damages() {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			withFaultyMount(t, func(m faultyMount) {
				damage(m, m.ledger)
				m.Restart()
				m.Advance(13 * time.Hour)
				m.Sim.Pod().ResetLogs()

				// Nothing but count_reset leads to a login, or ends the problem.
				m.Put("reconcile/gl", map[string]any{"action": "release"})
				m.Put("release", map[string]any{"server_url": m.Sim.URL()})
				m.ReadWith("creds/gl", map[string]any{"watch": true, "doubted_version": 1, "test_result": "accepted"})
				m.Delete("integrations/gl")
				m.Refused(400, logical.UpdateOperation, "integrations/gl", m.Fields())
				m.Write(map[string]any{"verify_connection": false})
				m.Restart()
				m.Advance(time.Hour)
				m.AssertLogins(0)
				status := m.Read("status/gl")
				mounttest.AssertFields(t, "status", status, unreadable)

				repair, _ := mounttest.ParseCommand(status["action"].(string))
				mounttest.AssertFields(t, "repair", m.Put(repair.Path, repair.Fields).Data, map[string]any{"severity": "ok"})
			})
		})
	}
}

func TestDamagedLedgerOfStandbyIsRepairedForTheStandby(t *testing.T) {
	t.Parallel()
	withFaultyMount(t, func(m faultyMount) {
		m.Delete("integrations/other")
		m.Patch("integrations/gl", map[string]any{
			"signer": nil, "standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword,
		})
		for key, value := range m.Stored() {
			if strings.HasPrefix(key, "ledger/") && strings.Contains(strings.ToUpper(value), mounttest.StandbyUser) {
				m.overwrite(key, "{cut")
			}
		}
		m.Restart()

		if _, standby := m.loginsDuring(time.Hour); standby != 0 {
			t.Errorf("got %d logins of the standby, want none", standby)
		}
		m.Read("creds/gl")
		m.Refused(500, logical.UpdateOperation, "rotate/gl", nil)
		status := m.Read("status/gl")
		mounttest.AssertFields(t, "status", status, unreadable)

		repair, _ := mounttest.ParseCommand(mounttest.VaultAction(status))
		m.Ok(repair.Operation, repair.Path, repair.Fields)
		mounttest.AssertFields(t, "after the repair", m.Read("status/gl"), map[string]any{"severity": "ok"})
	})
}

func TestDamagedLedgerOfDirectoryIsTold(t *testing.T) {
	t.Parallel()
	withFaultyMount(t, func(m faultyMount) {
		for key, value := range m.Stored() {
			if strings.HasPrefix(key, "ledger/") && !strings.Contains(strings.ToUpper(value), mounttest.User) {
				m.overwrite(key, "{cut")
			}
		}
		m.Restart()

		status := m.Read("status/gl")
		mounttest.AssertFields(t, "status", status, unreadable)
		mounttest.AssertFields(t, "the other", m.Read("status/other"), map[string]any{"severity": "ok"})

		repair, _ := mounttest.ParseCommand(mounttest.VaultAction(status))
		m.Ok(repair.Operation, repair.Path, repair.Fields)
		mounttest.AssertFields(t, "after the repair", m.Read("status/gl"), map[string]any{"severity": "ok"})
	})
}

// TestEveryEntryCanBeRepaired damages each stored entry in turn, and does what the status says.
func TestEveryEntryCanBeRepaired(t *testing.T) {
	t.Parallel()
	withFaultyMount(t, func(m faultyMount) {
		m.Read("audit")
		intact := m.Stored()
		for _, key := range slices.Sorted(maps.Keys(intact)) {
			m.RestoreSnapshot(intact)
			m.storage = m.WrapStorage(nil)
			m.failReads(key, errChanged)
			m.Restart()
			m.Advance(20 * time.Minute)
			m.Read("audit")

			for _, name := range []string{"gl", "other"} {
				if key != "integration/"+name {
					m.Read("creds/" + name)
				}

				status := m.Read("status/" + name)
				if repair, offered := mounttest.ParseCommand(mounttest.VaultAction(status)); offered {
					m.Ok(repair.Operation, repair.Path, repair.Fields)
					m.Put("config", map[string]any{"allowed_hosts": "localhost"})
					m.Advance(15 * time.Minute)
				} else if last, _ := time.Parse(time.RFC3339, status["last_success_time"].(string)); time.Since(last) > 16*time.Minute {
					t.Errorf("with %s damaged, %s is not checked, and its status is %v", key, name, status["reason"])
				}
				if _, text := m.StatusOf(logical.ReadOperation, "status/"+name, nil); strings.Contains(text, "storage_unreadable") {
					t.Errorf("with %s damaged, the action %q does not help %s", key, status["action"], name)
				}
			}
		}
	})
}

func TestDamagedConfigSendsNothingAndPrunesNothing(t *testing.T) {
	t.Parallel()
	withFaultyMount(t, func(m faultyMount) {
		m.Put("config", map[string]any{"audit_retention": "3650d"})
		events := len(m.Read("audit")["events"].([]any))
		m.Stop()
		time.Sleep(500 * 24 * time.Hour)
		m.overwrite("config", "{cut")
		m.Sim.Pod().ResetLogs()
		m.Restart()
		m.Advance(30 * 24 * time.Hour)

		status := m.Read("status/other")
		mounttest.AssertFields(t, "status", status, unreadable)
		if message := status["message"].(string); !strings.Contains(message, "audit_retention") {
			t.Errorf("the message is %q, want it to name the setting whose default deletes data", message)
		}
		m.Refused(500, logical.ReadOperation, "token/gl", nil)
		if n := len(m.Sim.Pod().Requests()); n != 0 {
			t.Errorf("got %d requests to Oracle, want none", n)
		}
		kept := slices.DeleteFunc(slices.Collect(maps.Keys(m.Stored())), func(key string) bool { return !strings.HasPrefix(key, "audit/") })
		if len(kept) < events {
			t.Errorf("storage has %d audit events, want all %d", len(kept), events)
		}
	})
}

func TestPassingErrorDamagesNothing(t *testing.T) {
	t.Parallel()
	withFaultyMount(t, func(m faultyMount) {
		m.Rotate()
		m.Advance(time.Minute)
		intact := m.Stored()
		for _, key := range slices.Sorted(maps.Keys(intact)) {
			m.RestoreSnapshot(intact)
			m.storage = m.WrapStorage(nil)
			heal := m.failReads(key, errCutOff)
			m.Restart()

			// Whatever happens in the first ten minutes, the entry stays as it is.
			m.Advance(30 * time.Second)
			for _, name := range []string{"gl", "other"} {
				_, _ = m.Do(logical.UpdateOperation, "check/"+name, nil)
				_, _ = m.Do(logical.UpdateOperation, "reconcile/"+name, map[string]any{"action": "release", "count_reset": true})
			}
			_, _ = m.Do(logical.DeleteOperation, "integrations/gl", nil)
			_, _ = m.Do(logical.DeleteOperation, "directories/domain", nil)
			_, _ = m.Do(logical.DeleteOperation, "signers/fin", nil)
			m.Advance(9 * time.Minute)
			if m.storedValue(key) != intact[key] {
				t.Errorf("%s was overwritten", key)
			}

			heal()
			m.Advance(time.Minute)
			for _, name := range []string{"gl", "other"} {
				mounttest.AssertFields(t, name+" after an error of "+key, m.Read("status/"+name), map[string]any{"severity": "ok"})
			}
		}
	})
}

func TestOutageOfStorageIsNoDamage(t *testing.T) {
	t.Parallel()
	withFaultyMount(t, func(m faultyMount) {
		m.Advance(time.Minute)
		m.storage.SetHook(func(*mounttest.Op) error { return errCutOff })
		m.Advance(time.Hour)
		m.storage.SetHook(nil)

		if reason := m.Read("status/gl")["reason"]; reason == "storage_unreadable" {
			t.Errorf("the reason is %v, although storage answered no request at all", reason)
		}
	})
}

func TestLeftoverFileCanBeDeletedAtOnce(t *testing.T) {
	t.Parallel()
	withFaultyMount(t, func(m faultyMount) {
		m.overwrite("integration/gl2718281828", "")
		m.failReads("integration/gl2718281828", errCutOff)
		m.Restart()
		mounttest.AssertFields(t, "status", m.Read("status/gl2718281828"), unreadable)

		m.Delete("integrations/gl2718281828")
		if got := mounttest.ReportNames(m.Read("report")); strings.Contains(got, "gl2") {
			t.Errorf("the report has %s after the deletion", got)
		}
	})
}
