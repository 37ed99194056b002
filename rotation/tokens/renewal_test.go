//go:build sim

package tokens_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// readDaily asserts that a token can be read on each of the next days.
func readDaily(m *mounttest.Mount, days int) {
	m.T.Helper()
	for range days {
		if _, said := readToken(m.T.Context(), m); said != "" {
			m.T.Fatalf("on %s a reader is told %q; the signer: %v", time.Now().Format(time.DateOnly), said, m.Read("signers/fin"))
		}
		m.Advance(day)
	}
}

// A signer with a directory imports, verifies, promotes and removes its certificates by itself, and no reader notices.
func TestDirectoryRenewsCertificates(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addManagedSigner(m)
		first := trustedAliases(m)
		readDaily(m, 32)
		if now := trustedAliases(m); now == first || strings.Contains(now, " ") {
			t.Errorf("the domain trusted %s, and now %s", first, now)
		}
		mounttest.AssertFields(t, "after a month", m.Read("signers/fin"), map[string]any{"state": "ok"})
		mounttest.AssertFields(t, "its user", m.Read("status/gl"), map[string]any{"state": "ok", "access": "token"})
	})
}

// Without a directory, an operator imports the certificate late. Readers get tokens until the old one expires, and again after
// the import.
func TestOperatorRenewsCertificate(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addSigner(m, shortLived)
		m.Patch("integrations/gl", map[string]any{"password": nil, "replace_user": true})
		readDaily(m, 14)
		mounttest.AssertFields(t, "before", m.Read("status/gl"), map[string]any{"state": "ok"})
		readDaily(m, 4)
		next := m.Read("signers/fin/certificate")
		mounttest.AssertFields(t, "the next one is there", next, map[string]any{"phase": "next"})
		status := m.Read("status/gl")
		mounttest.AssertFields(t, "nobody imported it", status, map[string]any{"state": "expiring", "reason": "certificate_expiring"})
		m.Advance(2 * day)
		mounttest.AssertFields(t, "too late", m.Read("status/gl"), map[string]any{"state": "expired", "reason": "certificate_expired", "severity": "critical"})
		m.TrustSigner("fin")
		m.Advance(2 * time.Hour)
		mounttest.AssertFields(t, "imported", m.Read("status/gl"), map[string]any{"state": "ok"})
		readDaily(m, 1)

		m.Advance(36 * day) // nobody acts for about two lifetimes of a certificate
		m.TrustSigner("fin")
		m.Advance(2 * time.Hour)
		readDaily(m, 1)
	})
}

// If the domain is down when the old certificate should be removed, the engine removes it later.
func TestFailedCertificateRemovalIsRetried(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addManagedSigner(m)
		m.Put("signers/fin/rotate", nil)
		m.Advance(10 * time.Minute)
		mounttest.Must(t, m.Sim.Pod().SetDomainDown(true))
		m.Advance(3 * time.Hour)
		mounttest.Must(t, m.Sim.Pod().SetDomainDown(false))
		m.Advance(3 * time.Hour)

		if now := trustedAliases(m); strings.Contains(now, " ") {
			t.Errorf("the domain still trusts %s, and the signer says %v", now, m.Read("signers/fin")["message"])
		}
	})
}

// The signer stays unproven while its directory cannot import the certificate, here because the application is missing. It
// recovers once that is repaired.
func TestImportIsRetriedUntilApplicationExists(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Put("directories/idm", m.DomainFields(nil))
		m.Put("signers/fin", m.SignerFields(map[string]any{"directory": "idm"}))
		m.Advance(2 * time.Hour)
		signer := m.Read("signers/fin")
		mounttest.AssertFields(t, "without its application", signer, map[string]any{"state": "unproven"})
		mounttest.Must(t, m.Sim.Pod().Domain.AddApplication(oraclesim.Application{ID: mounttest.Application}))
		m.Advance(2 * time.Hour)
		mounttest.AssertFields(t, "with it", m.Read("signers/fin"), map[string]any{"state": "ok"})
	})
}

// A snapshot from before a renewal has a key that the domain has stopped trusting.
func TestRestoreOfSnapshotFromBeforeRenewal(t *testing.T) {
	t.Parallel()
	for name, directory := range map[string]bool{"with a directory": true, "without": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				if directory {
					addManagedSigner(m)
				} else {
					addSigner(m, shortLived)
					m.Patch("integrations/gl", map[string]any{"password": nil, "replace_user": true})
				}

				readDaily(m, 5)
				old := m.Stored()
				first := m.Read("signers/fin/certificate")["alias"].(string)
				m.Put("signers/fin/rotate", nil)
				if !directory {
					m.TrustSigner("fin")
				}

				m.Advance(4 * time.Hour)
				if !directory { // as the message advises
					mounttest.Must(t, m.Sim.Pod().Domain.UnassignCertificate(mounttest.Application, first))
					mounttest.Must(t, m.Sim.Pod().Domain.RemoveCertificate(first))
				}
				readDaily(m, 1)
				m.Stop()
				for key := range m.Stored() {
					mounttest.Must(t, m.Storage.Delete(m.T.Context(), key))
				}

				for key, value := range old {
					mounttest.Must(t, m.Storage.Put(m.T.Context(), &logical.StorageEntry{Key: key, Value: []byte(value)}))
				}
				m.Restart()
				m.Advance(day)
				if directory {
					readDaily(m, 2)
					return
				}

				signer := m.Read("signers/fin")
				mounttest.AssertFields(t, "restored", signer, map[string]any{"state": "refused"})
				for _, part := range []string{"signers/fin/certificate", first} {
					if !strings.Contains(mounttest.AdviceOf(signer), part) {
						t.Errorf("it says %q, without %q", signer["message"], part)
					}
				}

				m.TrustSigner("fin")
				m.Advance(13 * time.Hour)
				readDaily(m, 1)
				mounttest.AssertFields(t, "imported again", m.Read("signers/fin"), map[string]any{"state": "ok"})
			})
		})
	}
}

// With a directory, a renewal takes seconds once it has begun.
func TestRenewalByDirectoryTakesSeconds(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addManagedSigner(m)
		m.Put("signers/fin/rotate", nil)
		m.Advance(5 * time.Second)
		mounttest.AssertFields(t, "after 5 s", m.Read("signers/fin/certificate"), map[string]any{"phase": "current"})
	})
}

// After a leak, one request replaces the next key too. The discarded key gets no more tokens, even where it is trusted.
func TestDiscardNextReplacesNextKey(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addSigner(m, nil)
		m.Put("signers/fin/rotate", nil)
		m.Advance(time.Second) // the sweep tests the next key at once, and must not find it trusted
		leaked := m.Read("signers/fin/certificate")["alias"].(string)
		m.TrustSigner("fin")

		answer := m.Put("signers/fin/rotate", map[string]any{"discard_next": true})
		if text := strings.Join(answer.Warnings, " "); !strings.Contains(text, leaked) {
			t.Errorf("it warns %q", text)
		}
		if text := mounttest.AdviceOf(answer.Data); !strings.Contains(text, leaked+". Remove the certificate") {
			t.Errorf("it says %q", text)
		}
		for _, k := range keysOf(m.Storage) {
			if k.Alias == leaked && k.Private != "" {
				t.Error("the key that may have leaked is still stored")
			}
		}

		m.Advance(2 * time.Hour)
		next := m.Read("signers/fin/certificate")
		mounttest.AssertFields(t, "the next one", next, map[string]any{"phase": "next"})
		if next["alias"] == leaked {
			t.Error("the same key waits on")
		}

		m.TrustSigner("fin")
		m.Advance(2 * time.Hour)
		mounttest.AssertFields(t, "imported", m.Read("signers/fin/certificate"), map[string]any{"phase": "current", "alias": next["alias"]})
		readDaily(m, 2)
	})
}

// The directory removes the certificate of a discarded key that it has already imported.
func TestDiscardedCertificateIsRemovedFromDomain(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addManagedSigner(m)

		// What an administrator does first after a leak.
		mounttest.Must(t, m.Sim.Pod().Domain.SetApplicationActive(mounttest.Application, false))
		m.Put("signers/fin/rotate", nil)
		leaked := m.Read("signers/fin/certificate")["alias"].(string)
		m.Advance(5 * time.Minute)
		if !strings.Contains(trustedAliases(m), leaked) {
			t.Fatalf("the domain trusts %s", trustedAliases(m))
		}

		m.Put("signers/fin/rotate", map[string]any{"discard_next": true})
		m.Advance(5 * time.Minute)
		if strings.Contains(trustedAliases(m), leaked) {
			t.Errorf("the domain still trusts %s", leaked)
		}

		mounttest.Must(t, m.Sim.Pod().Domain.SetApplicationActive(mounttest.Application, true))
		m.Advance(4 * time.Hour)
		readDaily(m, 1)
		if now := trustedAliases(m); strings.Contains(now, " ") {
			t.Errorf("in the end the domain trusts %s", now)
		}
	})
}

func TestImportInterruptedByARestartIsRepeatedAtOnce(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addManagedSigner(m)
		m.Client.Hang(mounttest.CallImport)
		m.Put("signers/fin/rotate", nil)
		m.Advance(2 * time.Second)
		mounttest.AssertFields(t, "during the import", m.Read("signers/fin/certificate"), map[string]any{"phase": "next"})

		m.Stop()
		m.Client.SetHook(nil)
		m.Restart()
		m.Advance(5 * time.Minute)
		mounttest.AssertFields(t, "after the restart", m.Read("signers/fin/certificate"), map[string]any{"phase": "current"})
	})
}
