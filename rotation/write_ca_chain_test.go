package rotation_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"math/big"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// otherCA returns the PEM certificate of a new, unrelated certificate authority.
func otherCA(t *testing.T) string {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	mounttest.Must(t, err)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(7),
		Subject:      pkix.Name{CommonName: "Another authority"}, NotAfter: time.Now().Add(time.Hour), IsCA: true,
	}
	made, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	mounttest.Must(t, err)
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: made}))
}

// Each certificate of a chain is trusted, however its files were saved and concatenated.
func TestAllCertificatesOfChainAreTrusted(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTLSMount(t)
	pod, other := string(m.Sim.CACertPEM()), otherCA(t)
	for name, chain := range map[string]string{
		"whole":                                other + pod,
		"after a byte-order mark":              "\uFEFF" + pod + other,
		"a mark before the second":             other + "\uFEFF" + pod,
		"without a last line break":            strings.TrimSpace(pod) + other + other,
		"the pod's after a missing line break": strings.TrimSpace(other) + pod,
		"with Windows' line breaks":            strings.ReplaceAll(other+pod, "\n", "\r\n"),
		"with spaces for line breaks":          strings.ReplaceAll(other+pod, "\n", " "),
		"indented, as copied from YAML":        "    " + strings.ReplaceAll(other+pod, "\n", "\n    "),
	} {
		for path, fields := range map[string]map[string]any{"integrations/gl": m.Fields(), "directories/d": m.FusionFields(nil)} {
			warnings := m.Put(path,
				mounttest.Merge(fields, map[string]any{"ca_cert": chain})).Warnings
			if strings.Contains(fmt.Sprint(warnings), "ca_cert") {
				t.Errorf("%s: %s warns %q", name, path, warnings)
			}
			m.Delete(path)
		}
	}

	broken := strings.Replace(other, "\nMI", "\nMJ", 1)
	for path, fields := range map[string]map[string]any{"integrations/gl": m.Fields(), "directories/d": m.FusionFields(nil)} {
		answer := m.Put(path, mounttest.Merge(fields, map[string]any{"ca_cert": pod + broken + other}))
		if text := strings.Join(answer.Warnings, " "); !strings.Contains(text, "2 of the 3 certificates") {
			t.Errorf("%s, with one that is broken, warns %q", path, text)
		}
	}
}
