package store_test

import (
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// storedKey is a key of a signer, as it is stored.
type storedKey struct {
	Alias, Phase         string
	Certificate, Private []byte
}

func storedKeys(m *mounttest.Mount) []storedKey {
	m.T.Helper()
	var signer struct{ Keys []storedKey }
	mounttest.Must(m.T, json.Unmarshal([]byte(m.Stored()["signer/fin"]), &signer))
	return signer.Keys
}

// trustStoredCertificates makes the identity domain trust every stored certificate of the signer fin, except those in phase next.
func trustStoredCertificates(m *mounttest.Mount) {
	m.T.Helper()
	mounttest.Must(m.T, m.Sim.Pod().Domain.AddApplication(oraclesim.Application{ID: mounttest.Application}))
	for _, key := range storedKeys(m) {
		if key.Phase != "next" {
			trustKey(m, key)
		}
	}
}

// trustKey gives the identity domain a copy of the key's certificate that is valid today. openGolden cannot move the dates inside the
// stored one, which the domain rejects once it has ended.
func trustKey(m *mounttest.Mount, key storedKey) {
	m.T.Helper()
	certificate, err := x509.ParseCertificate(key.Certificate)
	mounttest.Must(m.T, err)
	private, err := x509.ParsePKCS8PrivateKey(key.Private)
	mounttest.Must(m.T, err)

	certificate.NotAfter = time.Now().AddDate(1, 0, 0)
	der, err := x509.CreateCertificate(rand.Reader, certificate, certificate, certificate.PublicKey, private)
	mounttest.Must(m.T, err)

	mounttest.Must(m.T, m.Sim.Pod().Domain.ImportCertificate(key.Alias, der))
	mounttest.Must(m.T, m.Sim.Pod().Domain.AssignCertificate(mounttest.Application, key.Alias, der))
}

// Storage format 2 adds signers, and integrations that use one. All of it keeps working.
func TestStorageOfFormat2Opens(t *testing.T) {
	t.Parallel()
	m, _ := openGolden(t, "testdata/storage-2.json")
	trustStoredCertificates(m)

	signer := m.Read("signers/fin")
	mounttest.AssertFields(t, "the signer", signer, map[string]any{"state": "ok", "client_id": mounttest.Application, "allowed_usernames": "[API_*]"})
	if n := len(signer["certificates"].([]any)); n != 2 {
		t.Errorf("the signer has %d certificates", n)
	}

	for name, access := range map[string]string{"gl": "both", "ap": "token"} {
		mounttest.AssertFields(t, name+" is opened", m.Read("status/"+name), map[string]any{"state": "ok", "access": access})
		mounttest.AssertFields(t, name+" is checked", m.Put("check/"+name, nil).Data, map[string]any{"state": "ok", "access": access})
		m.Read("token/" + name)
	}

	if creds := m.Read("creds/gl"); !m.Sim.Pod().HasPassword(mounttest.User, creds["password"].(string)) {
		t.Error("creds/gl has a password that is not the live one")
	}

	// Somebody imports the pending certificate.
	pending := m.Read("signers/fin/certificate")["alias"]
	for _, key := range storedKeys(m) {
		if key.Alias == pending {
			trustKey(m, key)
		}
	}
	mounttest.AssertFields(t, "imported", m.Put("signers/fin/check", nil).Data, map[string]any{"state": "ok"})
	mounttest.AssertFields(t, "imported", m.Read("signers/fin/certificate"), map[string]any{"phase": "current"})

	m.Restart()
	m.Read("token/ap")
}
