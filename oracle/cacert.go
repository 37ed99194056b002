package oracle

import (
	"crypto/x509"
	"encoding/base64"
	"errors"
	"regexp"
	"strings"
	"unicode"
)

// The marks of PEM. encoding/pem looks for them at the beginning of a line only, and leaves out what stands elsewhere: behind a
// byte-order mark, indented, or where two files were put together and the first has no last line break.
var (
	pemLabel       = regexp.MustCompile(`-----BEGIN ([^\n-]+)-----`)
	pemCertificate = regexp.MustCompile(`-----BEGIN CERTIFICATE-----([^-]*)-----END CERTIFICATE-----`)
)

// ParseCACert reads PEM certificates and returns the system's roots with them; none for an empty text. It is for a text that
// somebody wrote just now.
func ParseCACert(text string) (*x509.CertPool, error) {
	for _, label := range pemLabel.FindAllStringSubmatch(text, -1) {
		if label[1] != "CERTIFICATE" {
			return nil, errors.New("ca_cert must contain only certificates, because every reader of this path sees it: remove the private key")
		}
	}
	return rootsWith(text)
}

// CountCACert says how many certificates stand in a text, and how many of them can be read.
func CountCACert(text string) (read, all int) {
	for _, label := range pemLabel.FindAllStringSubmatch(text, -1) {
		if label[1] == "CERTIFICATE" {
			all++
		}
	}
	return len(certificatesIn(text)), all
}

// rootsWith is the system's roots with every certificate of a text that can be read; none for an empty text.
func rootsWith(text string) (*x509.CertPool, error) {
	if text == "" {
		return nil, nil
	}
	certificates := certificatesIn(text)
	switch {
	case len(certificates) > 0:
	case strings.ContainsRune(text, unicode.ReplacementChar):
		return nil, errors.New("ca_cert must contain at least one PEM certificate (-----BEGIN CERTIFICATE-----), but this is a binary file: convert it with openssl x509 -inform der")
	default:
		return nil, errors.New("ca_cert must contain at least one PEM certificate (-----BEGIN CERTIFICATE-----)")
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

// certificatesIn reads the certificates of a text, but for those that are broken.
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
