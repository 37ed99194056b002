package tokens_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// spare gives a mount a signer that no integration uses, and whose certificate the domain trusts.
func spare(m *mounttest.Mount, directory bool) {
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

// Who deletes a signer wants its certificates gone, too. What the engine cannot remove it names, and deletes the signer all the same.
func TestADeletedSignerIsNotTrusted(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		alone  bool // it has no directory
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
				spare(m, !tt.alone)
				if tt.before != nil {
					tt.before(m)
				}
				aliases := strings.Fields(trusted(m))
				warned := strings.Join(m.Ok(logical.DeleteOperation, "signers/fin", nil).Warnings, " ")
				if len(aliases) == 0 || !tt.left && (warned != "" || trusted(m) != "") {
					t.Errorf("the domain trusted %v and now %q; it warns %q", aliases, trusted(m), warned)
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

// A process that dies between the domain and its storage leaves a signer that can be deleted again, or go on.
func TestACrashWhileASignerIsDeleted(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		disk := mounttest.NewProcessStorage(m.Storage, nil)
		m.Storage = disk
		m.Restart()
		spare(m, true)
		m.Spy.AfterCall(func(what mounttest.Call) {
			if what == mounttest.CallRemove && trusted(m) == "" {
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
		if left := trusted(m); left != "" {
			t.Errorf("the domain still trusts %s", left)
		}
	})
}
