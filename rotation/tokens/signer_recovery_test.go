//go:build sim

package tokens_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestRefusedUserAffectsNeitherSignerNorRenewal(t *testing.T) {
	t.Parallel()
	for _, switches := range []oraclesim.Switches{{}, {DomainErrorForm: oraclesim.ErrorFormBare}} {
		mounttest.InFakeTime(t, switches, func(m *mounttest.Mount) {
			addManagedSigner(m)
			m.Advance(time.Minute)
			fields := m.Fields(map[string]any{"signer": "fin", "username": mounttest.StandbyUser})
			delete(fields, "password")
			m.Put("integrations/ap", fields) // it comes first both by name and by its last token
			mounttest.Must(t, m.Sim.Pod().RemoveUser(mounttest.StandbyUser))
			since := m.Read("signers/fin")["state_since"]
			m.Put("signers/fin/rotate", nil)
			m.Advance(time.Minute)

			renewed := m.Read("signers/fin/certificate")
			mounttest.AssertFields(t, "renewed", renewed, map[string]any{"phase": "current"})

			for range 3 {
				m.Advance(9 * time.Hour)
				m.Restart()
				m.Refused(502, logical.ReadOperation, "token/ap", nil)
			}

			mounttest.AssertFields(t, "a day later", m.Read("signers/fin"), map[string]any{"state": "ok", "state_since": since})
			if got := trustedAliases(m); got != renewed["alias"] {
				t.Errorf("the domain trusts %s, want %s", got, renewed["alias"])
			}
		})
	}
}

func TestRepairedSignerServesAtOnce(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addSigner(m, nil)
		m.Put("signers/fin/rotate", nil)
		m.Advance(16 * time.Minute)
		mounttest.Must(t, m.Sim.Pod().Domain.SetApplicationActive(mounttest.Application, false))
		wantSigner(m, "while a next key waits", "refused")
		m.Refused(502, logical.ReadOperation, "token/gl", nil)

		mounttest.Must(t, m.Sim.Pod().Domain.SetApplicationActive(mounttest.Application, true))
		wantSigner(m, "repaired", "ok")
		m.Read("token/gl")
	})
}

func TestUnplannedKeysAreLimited(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addManagedSigner(m)
		alias := func() string { return m.Read("signers/fin/certificate")["alias"].(string) }
		replaced := func(spoil func()) bool {
			before := alias()
			m.Advance(16 * time.Minute)
			spoil()
			m.Refused(502, logical.ReadOperation, "token/gl", nil)
			m.Advance(time.Minute)
			m.Sim.Pod().ClearFaults()
			return alias() != before
		}

		distrust := func() { mounttest.Must(t, m.Sim.Pod().Domain.RemoveCertificate(alias())) }
		if replaced(func() { failTokens(m, 401, 0, "") }) {
			t.Error("a 401 without an OAuth error replaced the key")
		}
		if first, second := replaced(distrust), replaced(distrust); !first || second {
			t.Errorf("replaced after the first loss of trust: %v, after the second: %v", first, second)
		}

		m.Advance(day)
		m.Read("token/gl")
	})
}

func TestSignerKeepsAtMostThreeCertificates(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addManagedSigner(m)
		mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Domain: true, Method: "DELETE", Status: 409}))
		for range 4 {
			m.Put("signers/fin/rotate", nil)
			m.Advance(2 * time.Hour)
		}
		if got := strings.Fields(trustedAliases(m)); len(got) != 3 {
			t.Errorf("the domain trusts %v", got)
		}

		wantSigner(m, "removals fail", "ok", "HTTP 409")

		m.Sim.Pod().ClearFaults()
		m.Advance(3 * time.Hour)
		if problem := findProblem(m, true); problem != "" {
			t.Error(problem)
		}

		mounttest.Must(t, m.Sim.Pod().Domain.RemoveApplication(mounttest.Application))
		m.Delete("integrations/gl")
		m.Delete("signers/fin")
		if left := trustedAliases(m); left != "" {
			t.Errorf("without its application, a deleted signer leaves %s", left)
		}
	})
}

func TestFailedImportNamesCause(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{TokenLifetime: time.Minute}, func(m *mounttest.Mount) {
		addManagedSigner(m)
		for _, status := range []int{400, 403, 503, 401} { // 401 for a new token means that an app role is missing
			m.Sim.Pod().ClearFaults()
			mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Domain: true, Path: "/admin/v1/OAuth", Status: status}))
			m.Put("signers/fin/rotate", nil)
			m.Advance(61 * time.Minute)
			message := m.Read("signers/fin")["message"].(string)
			if !strings.Contains(message, fmt.Sprint("HTTP ", status)) || strings.Contains(message, "manage certificates") != (status == 401 || status == 403) {
				t.Errorf("after %d: %s", status, message)
			}
		}
	})
}

func TestRefusalNamesWrongClock(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	m.SkipTime(time.Hour)
	wantSigner(m, "an hour behind", "refused", "behind the domain's")
}

// For each mistake in Oracle's console, the message says where to look, both for a new key and for one that has worked.
func TestDomainRefusalNamesCause(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		spoil  func(m *mounttest.Mount, alias string) error
		places []string
	}{
		"not a trusted partner certificate": {func(m *mounttest.Mount, alias string) error {
			return m.Sim.Pod().Domain.RemoveCertificate(alias)
		}, []string{"trusted partner certificates"}},
		"not in the application": {func(m *mounttest.Mount, alias string) error {
			return m.Sim.Pod().Domain.UnassignCertificate(mounttest.Application, alias)
		}, []string{"both in the application"}},
		"the application is not active": {func(m *mounttest.Mount, _ string) error {
			return m.Sim.Pod().Domain.SetApplicationActive(mounttest.Application, false)
		}, []string{"application is active"}},
		"another application": {func(m *mounttest.Mount, _ string) error {
			m.Patch("signers/fin", map[string]any{"client_id": "other"})
			return nil
		}, []string{"client_id is right"}},
		"another scope": {func(m *mounttest.Mount, _ string) error {
			m.Patch("signers/fin", map[string]any{"scope": "urn:other"})
			return nil
		}, []string{"scope", "Copy the scope again"}},
		"a user who is not there": {func(m *mounttest.Mount, _ string) error {
			m.Patch("signers/fin", map[string]any{"allowed_usernames": "NOBODY"})
			return nil
		}, []string{"the user NOBODY exists in this domain"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewTokenMount(t, oraclesim.Switches{})
			mounttest.Must(t, row.spoil(m, m.Read("signers/fin/certificate")["alias"].(string)))
			wantSigner(m, "one that worked", "refused", row.places...)

			first := mounttest.NewDomainMount(t, oraclesim.Switches{})
			first.Write()
			mounttest.Must(t, first.Sim.Pod().Domain.AddApplication(oraclesim.Application{ID: mounttest.Application}))
			first.Put("signers/fin", first.SignerFields(nil))
			first.TrustSigner("fin")
			mounttest.Must(t, row.spoil(first, first.Read("signers/fin/certificate")["alias"].(string)))
			wantSigner(first, "the first one", "unproven", row.places...)
		})
	}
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
		"with a directory": {},
		"after a renewal": {before: func(m *mounttest.Mount) {
			m.Put("signers/fin/rotate", nil)
			m.Advance(time.Minute)
		}},
		"without a directory": {alone: true, left: true},
		"the domain is down": {left: true, before: func(m *mounttest.Mount) {
			mounttest.Must(m.T, m.Sim.Pod().SetDomainDown(true))
		}},
		"the domain hangs": {left: true, before: func(m *mounttest.Mount) { m.Client.Hang(mounttest.CallRemove) }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				addUnusedSigner(m, !tt.alone)
				if tt.before != nil {
					tt.before(m)
				}

				aliases := strings.Fields(trustedAliases(m))
				if len(aliases) == 0 {
					t.Error("the domain trusts no certificate before the deletion, want at least one")
				}

				warned := strings.Join(m.Delete("signers/fin").Warnings, " ")

				if !tt.left {
					if warned != "" {
						t.Errorf("warnings = %q, want none", warned)
					}
					if trusted := trustedAliases(m); trusted != "" {
						t.Errorf("trusted certificates = %q, want none", trusted)
					}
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

// The engine tries a new key by itself. An operator imports the certificate and checks the signer while the refusal is on its way.
func TestLateRefusalOfPromotedKeyIsIgnored(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{ConsoleReplacesCertificate: true}, func(m *mounttest.Mount) {
		addSigner(m, nil)
		m.Advance(time.Minute)
		m.Client.After(func(*mounttest.Call) {
			m.Client.SetHook(nil)
			time.Sleep(2 * time.Second)
		})
		m.Put("signers/fin/rotate", nil)
		m.Advance(time.Second)
		m.TrustSigner("fin")
		m.Put("signers/fin/check", nil)
		m.Advance(2 * time.Second)

		mounttest.AssertFields(t, "the signer", m.Read("signers/fin"), map[string]any{"state": "ok"})
		mounttest.AssertFields(t, "the integration", m.Read("status/gl"), map[string]any{"severity": "ok"})
	})
}
