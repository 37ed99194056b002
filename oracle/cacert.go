package oracle

import (
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// MaxCACert is the most bytes in ca_cert. It is large enough for a long certificate chain.
const MaxCACert = 64 << 10

// These patterns find PEM blocks anywhere. encoding/pem requires them to start a line, and so misses blocks that follow a
// byte-order mark, are indented, or were concatenated without a newline.
var (
	pemLabel       = regexp.MustCompile(`-----BEGIN ([^\n-]+)-----`)
	pemCertificate = regexp.MustCompile(`-----BEGIN CERTIFICATE-----([^-]*)-----END CERTIFICATE-----`)
)

// ParseCACert validates a newly written ca_cert and returns the system roots plus its certificates, or nil if text is empty.
func ParseCACert(text string) (*x509.CertPool, error) {
	for _, label := range pemLabel.FindAllStringSubmatch(text, -1) {
		if label[1] != "CERTIFICATE" {
			return nil, errors.New("ca_cert must contain only certificates, because every reader of this path sees it: remove the private key")
		}
	}
	return rootsWith(text)
}

// CountCACert returns the number of valid certificates in text, and the number of all certificate blocks.
func CountCACert(text string) (read, all int) {
	for _, label := range pemLabel.FindAllStringSubmatch(text, -1) {
		if label[1] == "CERTIFICATE" {
			all++
		}
	}
	return len(certificatesIn(text)), all
}

// rootsWith returns the system roots plus the valid certificates in text, or nil if text is empty.
func rootsWith(text string) (*x509.CertPool, error) {
	if text == "" {
		return nil, nil
	}

	certificates := certificatesIn(text)
	if len(certificates) == 0 {
		return nil, errors.New("ca_cert must contain at least one PEM certificate (-----BEGIN CERTIFICATE-----): " +
			"to send a file, write ca_cert=@FILE")
	}

	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	for _, certificate := range certificates {
		roots.AddCert(certificate)
	}
	return roots, nil
}

// certificatesIn parses the certificates in text, skipping malformed ones.
func certificatesIn(text string) []*x509.Certificate {
	var read []*x509.Certificate
	for _, block := range pemCertificate.FindAllStringSubmatch(text, -1) {
		encoded := strings.Map(func(char rune) rune {
			if char > unicode.MaxASCII || unicode.IsSpace(char) {
				return -1
			}
			return char
		}, block[1])

		content, err := base64.StdEncoding.DecodeString(encoded)
		if err != nil {
			continue
		}

		if certificate, err := x509.ParseCertificate(content); err == nil {
			read = append(read, certificate)
		}
	}

	return read
}

// CAFingerprints returns the SHA-256 fingerprints of the certificates in text, sorted and spelled as "openssl x509 -fingerprint" does.
func CAFingerprints(text string) []string {
	var fingerprints []string
	for _, certificate := range certificatesIn(text) {
		fingerprints = append(fingerprints, strings.ReplaceAll(fmt.Sprintf("% X", sha256.Sum256(certificate.Raw)), " ", ":"))
	}
	slices.Sort(fingerprints)
	return slices.Compact(fingerprints)
}
