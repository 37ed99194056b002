package listen

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"time"
)

// certificateLife is long enough that the certificate never expires during a demonstration. It is measured on the real clock, which
// clients use, and not on the pod's clock.
const certificateLife = 365 * 24 * time.Hour

// clockSkew is how far certificates are backdated, so that a client whose clock is behind still accepts them.
const clockSkew = time.Hour

// Identity is the pod's certificate, and the authority that signed it.
type Identity struct {
	AuthorityPEM []byte
	certificate  tls.Certificate
}

// NewIdentity creates a certificate authority and a server certificate for localhost, 127.0.0.1 and ::1.
func NewIdentity(now time.Time) (Identity, error) {
	caKey, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return Identity{}, fmt.Errorf("make the key of the authority: %w", err)
	}

	ca := certificateTemplate(now, 1, "oracle-financials-sim CA")
	ca.IsCA = true
	ca.KeyUsage = x509.KeyUsageCertSign
	caDER, err := x509.CreateCertificate(rand.Reader, ca, ca, &caKey.PublicKey, caKey)
	if err != nil {
		return Identity{}, fmt.Errorf("sign the certificate of the authority: %w", err)
	}

	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return Identity{}, fmt.Errorf("make the key of the server: %w", err)
	}

	leaf := certificateTemplate(now, 2, "localhost")
	leaf.KeyUsage = x509.KeyUsageDigitalSignature
	leaf.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	leaf.DNSNames = []string{"localhost"}
	leaf.IPAddresses = []net.IP{net.IPv4(127, 0, 0, 1), net.IPv6loopback}
	leafDER, err := x509.CreateCertificate(rand.Reader, leaf, ca, &key.PublicKey, caKey)
	if err != nil {
		return Identity{}, fmt.Errorf("sign the certificate of the server: %w", err)
	}

	return Identity{
		AuthorityPEM: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: caDER}),
		certificate:  tls.Certificate{Certificate: [][]byte{leafDER, caDER}, PrivateKey: key},
	}, nil
}

func certificateTemplate(now time.Time, serial int64, name string) *x509.Certificate {
	return &x509.Certificate{
		SerialNumber:          big.NewInt(serial),
		Subject:               pkix.Name{CommonName: name},
		NotBefore:             now.Add(-clockSkew),
		NotAfter:              now.Add(certificateLife),
		BasicConstraintsValid: true,
	}
}

func (i Identity) serverConfig() *tls.Config {
	return &tls.Config{
		Certificates: []tls.Certificate{i.certificate},
		MinVersion:   tls.VersionTLS12,
		// Disable HTTP/2: faults must break the whole connection, not just one stream.
		NextProtos: []string{"http/1.1"},
	}
}
