package vaultdev

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"net/http/httptest"
	"os"
	"path/filepath"
)

// CAFile returns the file of the certificate that a Vault with Options.TLS presents, for VAULT_CACERT.
func (s *Server) CAFile() string { return s.layout.certificatePath() }

func (l layout) certificatePath() string { return filepath.Join(l.dir, "vault.crt") }

func (l layout) keyPath() string { return filepath.Join(l.dir, "vault.key") }

// prepareTLS writes a certificate for 127.0.0.1 and its key, and makes the server's clients trust it.
func (s *Server) prepareTLS() error {
	web := httptest.NewTLSServer(nil) // only its certificate is used
	web.Close()
	key, err := x509.MarshalPKCS8PrivateKey(web.TLS.Certificates[0].PrivateKey)
	if err != nil {
		return err
	}

	roots := x509.NewCertPool()
	roots.AddCert(web.Certificate())
	s.transport.TLSClientConfig = &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}
	return errors.Join(
		os.WriteFile(s.layout.certificatePath(), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: web.Certificate().Raw}), 0o600),
		os.WriteFile(s.layout.keyPath(), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}), 0o600),
	)
}
