package tokens

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"regexp"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

const (
	// signingBits is the RSA key size. It follows the setup guides for identity domains.
	signingBits = 2048
	// certificateBackdate is how long before its creation a certificate becomes valid, in case the identity domain's clock is behind.
	certificateBackdate = time.Hour
	// maxAliasName is how many characters of the signer's name go into a certificate alias. Oracle's length limit is unknown, but
	// aliases of up to 50 characters are safe.
	maxAliasName = 24
)

// withNewKey returns the signer with a new key in the phase KeyNext.
func withNewKey(s store.SignerEntry, name string, now time.Time) (store.SignerEntry, error) {
	key, err := newSigningKey(newCertificateAlias(name), s.Signer.CertificateTTL, now)
	if err != nil {
		return s, err
	}
	s.Keys = append(s.Keys, key)
	return s, nil
}

var notInAlias = regexp.MustCompile(`[^A-Za-z0-9-]+`)

// newCertificateAlias returns a unique certificate alias that shows the signer's name in Oracle's console.
func newCertificateAlias(name string) string {
	plain := notInAlias.ReplaceAllString(name, "-")
	return fmt.Sprintf("vault-%s-%s", strings.Trim(plain[:min(len(plain), maxAliasName)], "-"), strings.ToLower(rand.Text()[:8]))
}

// newSigningKey generates a key and a self-signed certificate. The private key never leaves the mount.
func newSigningKey(alias string, ttl time.Duration, now time.Time) (store.SigningKey, error) {
	private, err := rsa.GenerateKey(rand.Reader, signingBits)
	if err != nil {
		return store.SigningKey{}, fmt.Errorf("make a signing key: %w", err)
	}

	notAfter := now.Add(ttl).UTC().Truncate(time.Second) // a certificate's times have whole seconds
	template := &x509.Certificate{
		Subject:               pkix.Name{CommonName: alias},
		NotBefore:             now.Add(-certificateBackdate),
		NotAfter:              notAfter,
		KeyUsage:              x509.KeyUsageDigitalSignature,
		BasicConstraintsValid: true,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private) // also draws a serial number
	if err != nil {
		return store.SigningKey{}, fmt.Errorf("sign a certificate: %w", err)
	}

	pkcs8, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		return store.SigningKey{}, fmt.Errorf("store a signing key: %w", err)
	}

	sum := sha256.Sum256(der)
	return store.SigningKey{
		SigningKey: account.SigningKey{
			Alias:    alias,
			Phase:    account.KeyNext,
			SHA256:   hex.EncodeToString(sum[:]),
			NotAfter: notAfter,
		},
		CertificateBase64: base64.StdEncoding.EncodeToString(der),
		Private:           secret.NewStored(base64.StdEncoding.EncodeToString(pkcs8)),
	}, nil
}
