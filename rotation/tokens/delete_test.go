package tokens_test

import (
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// addUnusedSigner creates a signer that no integration uses, and whose certificate the domain trusts.
func addUnusedSigner(m *mounttest.Mount, directory bool) {
	m.T.Helper()
	if !directory {
		m.AddSigner(nil)
		return
	}
	mounttest.Must(m.T, m.Sim.Pod().Domain.AddApplication(oraclesim.Application{ID: mounttest.Application}))
	m.Put("directories/idm", m.DomainFields(nil))
	m.Put("signers/fin", m.SignerFields(map[string]any{"directory": "idm"}))
	m.Advance(5 * time.Minute)
	mounttest.AssertFields(m.T, "by its directory", m.Read("signers/fin"), map[string]any{"state": "ok"})
}

// A process dies after it has removed the certificate, but before it has deleted the entry. The signer can be deleted again, or
// stay in use.
func TestSignerDeletionSurvivesCrash(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		disk := mounttest.NewProcessStorage(m.Storage, nil)
		m.Storage = disk
		m.Restart()
		addUnusedSigner(m, true)

		m.Client.After(func(call *mounttest.Call) {
			if call.Is(mounttest.CallRemove) && trustedAliases(m) == "" {
				disk.Kill()
			}
		})

		if answer, err := m.Do(logical.DeleteOperation, "signers/fin", nil); err == nil && !answer.IsError() {
			t.Fatal("a dead process says that it deleted the signer")
		}

		m.Stop()
		m.Storage = disk.Inner
		m.Restart()
		m.Advance(2 * day)
		m.Read("signers/fin")
		m.Delete("signers/fin")

		if left := trustedAliases(m); left != "" {
			t.Errorf("the domain still trusts %s", left)
		}
	})
}
