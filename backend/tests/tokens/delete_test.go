package tokens_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// addUnusedSigner creates a signer that no integration uses, and whose certificate the domain trusts.
func addUnusedSigner(m *mounttest.Mount, directory bool) {
	m.T.Helper()
	if !directory {
		m.AddSigner(nil)
		return
	}
	mounttest.Must(m.T, m.Sim.Pod().Domain.AddApplication(oraclesim.Application{ID: mounttest.Application}))
	m.Ok(logical.UpdateOperation, "directories/idm", m.DomainFields(nil))
	m.Ok(logical.UpdateOperation, "signers/fin", m.SignerFields(map[string]any{"directory": "idm"}))
	m.Advance(5 * time.Minute)
	mounttest.AssertFields(m.T, "by its directory", m.Read("signers/fin"), map[string]any{"state": "ok"})
}

// Deleting a signer also removes its certificates from the domain. If the engine cannot remove one, it names it in a warning and
// still deletes the signer.
func TestDeletingSignerRemovesCertificates(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		alone  bool // the signer has no directory
		before func(*mounttest.Mount)
		left   bool
	}{
		"by its directory": {},
		"after a renewal": {before: func(m *mounttest.Mount) {
			m.Ok(logical.UpdateOperation, "signers/fin/rotate", nil)
			m.Advance(time.Minute)
		}},
		"without one": {alone: true, left: true},
		"the domain is down": {left: true, before: func(m *mounttest.Mount) {
			m.SharedPod.Outside(func() { mounttest.Must(m.T, m.Sim.Pod().SetDomainDown(true)) })
		}},
		"the domain hangs": {left: true, before: func(m *mounttest.Mount) { m.Spy.Hang(mounttest.CallRemove) }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				addUnusedSigner(m, !tt.alone)
				if tt.before != nil {
					tt.before(m)
				}
				aliases := strings.Fields(trustedAliases(m))
				warned := strings.Join(m.Ok(logical.DeleteOperation, "signers/fin", nil).Warnings, " ")
				if len(aliases) == 0 || !tt.left && (warned != "" || trustedAliases(m) != "") {
					t.Errorf("the domain trusted %v and now %q; it warns %q", aliases, trustedAliases(m), warned)
				}
				for _, alias := range aliases {
					if tt.left && !strings.Contains(warned, alias) {
						t.Errorf("%s is still trusted, and it warns %q", alias, warned)
					}
				}
				if left := m.Listed("signers/"); strings.Contains(left, "fin") {
					t.Errorf("there is still %s", left)
				}
			})
		})
	}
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
		m.Spy.AfterCall(func(what mounttest.Call) {
			if what == mounttest.CallRemove && trustedAliases(m) == "" {
				disk.Kill()
			}
		})
		if answer, err := m.Do(logical.DeleteOperation, "signers/fin", nil); err == nil && !answer.IsError() {
			t.Fatal("a dead process says that it deleted the signer")
		}
		m.Stop()
		m.Storage = disk.Storage
		m.Restart()
		m.Advance(2 * day)
		m.Read("signers/fin")
		m.Ok(logical.DeleteOperation, "signers/fin", nil)
		if left := trustedAliases(m); left != "" {
			t.Errorf("the domain still trusts %s", left)
		}
	})
}
