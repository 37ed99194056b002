package tokens_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// shortLived lets a certificate live for 20 days, and the next one be made 5 days before.
var shortLived = map[string]any{"certificate_ttl": "20d", "renew_before": "5d"}

// kept gives a mount the signer fin, whose certificates a directory imports, and gives it to gl. Nobody does anything in Oracle's
// console.
func kept(m *mounttest.Mount) {
	m.T.Helper()
	mounttest.Must(m.T, m.Sim.Pod().Domain.AddApplication(oraclesim.Application{ID: mounttest.Application}))
	m.Ok(logical.UpdateOperation, "directories/idm", m.DomainFields(nil))
	m.Ok(logical.UpdateOperation, "signers/fin", m.SignerFields(mounttest.Merge(map[string]any{"directory": "idm"}, shortLived)))
	m.Advance(5 * time.Minute)
	mounttest.AssertFields(m.T, "by its directory", m.Read("signers/fin"), map[string]any{"state": "ok"})
	m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"signer": "fin"})
	m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"password": nil})
}

// trusted are the certificates that the domain has.
func trusted(m *mounttest.Mount) string {
	var all []string
	for _, c := range m.Sim.Pod().Domain.Certificates() {
		all = append(all, c.Alias)
	}
	return strings.Join(all, " ")
}

// works reads a fresh token, and lets a day pass.
func works(m *mounttest.Mount, days int) {
	m.T.Helper()
	for range days {
		if _, said := reads(m.T.Context(), m); said != "" {
			m.T.Fatalf("on %s a reader is told %q; the signer: %v", time.Now().Format(time.DateOnly), said, m.Read("signers/fin"))
		}
		m.Advance(day)
	}
}

// A signer with a directory imports, proves, promotes and removes its certificates by itself, and no reader notices.
func TestADirectoryRenewsCertificates(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		kept(m)
		first := trusted(m)
		works(m, 32)
		if now := trusted(m); now == first || strings.Contains(now, " ") {
			t.Errorf("the domain trusted %s, and now %s", first, now)
		}
		mounttest.AssertFields(t, "after a month", m.Read("signers/fin"), map[string]any{"state": "ok"})
		mounttest.AssertFields(t, "its user", m.Read("status/gl"), map[string]any{"state": "ok", "access": "token"})
	})
}

// Without one a person imports it late: readers notice nothing up to the last day, and are well again when he did.
func TestAPersonRenewsACertificate(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		signed(m, shortLived)
		m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"password": nil})
		works(m, 14)
		mounttest.AssertFields(t, "before", m.Read("status/gl"), map[string]any{"state": "ok"})
		works(m, 4)
		next := m.Read("signers/fin/certificate")
		mounttest.AssertFields(t, "the next one is there", next, map[string]any{"phase": "next"})
		status := m.Read("status/gl")
		mounttest.AssertFields(t, "nobody imported it", status, map[string]any{"state": "expiring", "reason": "certificate_expiring"})
		m.Advance(2 * day)
		mounttest.AssertFields(t, "too late", m.Read("status/gl"), map[string]any{"state": "expired", "reason": "certificate_expired", "severity": "critical"})
		m.TrustSigner("fin")
		m.Advance(2 * time.Hour)
		mounttest.AssertFields(t, "imported", m.Read("status/gl"), map[string]any{"state": "ok"})
		works(m, 1)

		m.Advance(36 * day) // nobody comes for as long as two certificates live
		m.TrustSigner("fin")
		m.Advance(2 * time.Hour)
		works(m, 1)
	})
}

// The domain does not answer while the old certificate is to be removed: it is removed later.
func TestARemovalThatFails(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		kept(m)
		m.Ok(logical.UpdateOperation, "signers/fin/rotate", nil)
		m.Advance(10 * time.Minute)
		m.SharedPod.Outside(func() { mounttest.Must(t, m.Sim.Pod().SetDomainDown(true)) })
		m.Advance(3 * time.Hour)
		m.SharedPod.Outside(func() { mounttest.Must(t, m.Sim.Pod().SetDomainDown(false)) })
		m.Advance(3 * time.Hour)
		if now := trusted(m); strings.Contains(now, " ") {
			t.Errorf("the domain still trusts %s, and the signer says %v", now, m.Read("signers/fin")["message"])
		}
	})
}

// The directory's client may not manage certificates, or the application comes later: the message says so, and it is well once that
// is mended.
func TestADirectoryThatMayNot(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Ok(logical.UpdateOperation, "directories/idm", m.DomainFields(nil))
		m.Ok(logical.UpdateOperation, "signers/fin", m.SignerFields(map[string]any{"directory": "idm"}))
		m.Advance(2 * time.Hour)
		signer := m.Read("signers/fin")
		mounttest.AssertFields(t, "without its application", signer, map[string]any{"state": "unproven"})
		mounttest.Must(t, m.Sim.Pod().Domain.AddApplication(oraclesim.Application{ID: mounttest.Application}))
		m.Advance(2 * time.Hour)
		mounttest.AssertFields(t, "with it", m.Read("signers/fin"), map[string]any{"state": "ok"})
	})
}

// An old snapshot of the storage, restored after a renewal, holds a key that the domain trusts no more.
func TestAnOldSnapshotAfterARenewal(t *testing.T) {
	t.Parallel()
	for name, directory := range map[string]bool{"with a directory": true, "without": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				if directory {
					kept(m)
				} else {
					signed(m, shortLived)
					m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"password": nil})
				}
				works(m, 5)
				old := m.Stored()
				first := m.Read("signers/fin/certificate")["alias"].(string)
				m.Ok(logical.UpdateOperation, "signers/fin/rotate", nil)
				if !directory {
					m.TrustSigner("fin")
				}
				m.Advance(4 * time.Hour)
				if !directory { // as the message asks
					mounttest.Must(t, m.Sim.Pod().Domain.UnassignCertificate(mounttest.Application, first))
					mounttest.Must(t, m.Sim.Pod().Domain.RemoveCertificate(first))
				}
				works(m, 1)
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
					works(m, 2)
					return
				}
				signer := m.Read("signers/fin")
				mounttest.AssertFields(t, "restored", signer, map[string]any{"state": "refused"})
				for _, part := range []string{"signers/fin/certificate", first} {
					if !strings.Contains(signer["message"].(string), part) {
						t.Errorf("it says %q, without %q", signer["message"], part)
					}
				}
				m.TrustSigner("fin")
				m.Advance(13 * time.Hour)
				works(m, 1)
				mounttest.AssertFields(t, "imported again", m.Read("signers/fin"), map[string]any{"state": "ok"})
			})
		})
	}
}

// Once it begins, a renewal by a directory takes seconds.
func TestARenewalIsQuick(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		kept(m)
		m.Ok(logical.UpdateOperation, "signers/fin/rotate", nil)
		m.Advance(5 * time.Second)
		mounttest.AssertFields(t, "after 5 s", m.Read("signers/fin/certificate"), map[string]any{"phase": "current"})
	})
}

// After a leak one step replaces the key that waits, too: the old next one gets no token any more, wherever it is trusted.
func TestANextKeyIsDiscarded(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		signed(m, nil)
		m.Ok(logical.UpdateOperation, "signers/fin/rotate", nil)
		leaked := m.Read("signers/fin/certificate")["alias"].(string)
		m.TrustSigner("fin")
		answer := m.Ok(logical.UpdateOperation, "signers/fin/rotate", map[string]any{"discard_next": true})
		if text := strings.Join(answer.Warnings, " "); !strings.Contains(text, leaked) {
			t.Errorf("it warns %q", text)
		}
		if text := answer.Data["message"].(string); !strings.Contains(text, leaked+": remove it") {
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
		works(m, 2)
	})
}

// What a directory has imported of a discarded key it removes again.
func TestADiscardedCertificateLeavesTheDomain(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		kept(m)
		mounttest.Must(t, m.Sim.Pod().Domain.SetApplicationActive(mounttest.Application, false)) // the emergency brake
		m.Ok(logical.UpdateOperation, "signers/fin/rotate", nil)
		leaked := m.Read("signers/fin/certificate")["alias"].(string)
		m.Advance(5 * time.Minute)
		if !strings.Contains(trusted(m), leaked) {
			t.Fatalf("the domain trusts %s", trusted(m))
		}
		m.Ok(logical.UpdateOperation, "signers/fin/rotate", map[string]any{"discard_next": true})
		m.Advance(5 * time.Minute)
		if strings.Contains(trusted(m), leaked) {
			t.Errorf("the domain still trusts %s", leaked)
		}
		mounttest.Must(t, m.Sim.Pod().Domain.SetApplicationActive(mounttest.Application, true))
		m.Advance(4 * time.Hour)
		works(m, 1)
		if now := trusted(m); strings.Contains(now, " ") {
			t.Errorf("in the end the domain trusts %s", now)
		}
	})
}

func TestImportInterruptedByARestartIsRepeatedAtOnce(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		kept(m)
		m.Spy.Hang(mounttest.CallImport)
		m.Ok(logical.UpdateOperation, "signers/fin/rotate", nil)
		m.Advance(2 * time.Second)
		mounttest.AssertFields(t, "during the import", m.Read("signers/fin/certificate"), map[string]any{"phase": "next"})
		m.Stop()
		m.Spy.Hang("")
		m.Restart()
		m.Advance(5 * time.Minute)
		mounttest.AssertFields(t, "after the restart", m.Read("signers/fin/certificate"), map[string]any{"phase": "current"})
	})
}
