package receiver_test

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/internal/memnet"
	"vault-plugin-secrets-oracle-financials/test/mailbox"
)

// reissue returns a function that gives the server a trusted certificate for localhost, with a change.
func reissue(change func(*x509.Certificate)) func(*mailServer) {
	return func(s *mailServer) {
		key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
		if err != nil {
			s.t.Fatal(err)
		}
		template := &x509.Certificate{NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour), DNSNames: []string{"localhost"}}
		change(template)
		der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
		if err != nil {
			s.t.Fatal(err)
		}
		parsed, err := x509.ParseCertificate(der)
		if err != nil {
			s.t.Fatal(err)
		}
		s.roots.AddCert(parsed)
		s.tls.Certificates = []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}
	}
}

// withoutAlerts is a connection that closes instead of sending a TLS alert, as Windows servers do.
type withoutAlerts struct{ net.Conn }

func (c withoutAlerts) Write(p []byte) (int, error) {
	const alertRecord = 21
	if p[0] == alertRecord {
		return 0, c.Close()
	}
	return c.Conn.Write(p)
}

// httpsClient returns a client whose connections end at a TLS server with the settings of s. That server never answers a request.
func (s *mailServer) httpsClient() *http.Client {
	dial := func(context.Context, string, string) (net.Conn, error) {
		near, far := memnet.Pipe()
		if s.wrap != nil {
			far = s.wrap(far)
		}

		go func() {
			defer far.Close()
			_, _ = io.Copy(io.Discard, tls.Server(far, s.tls))
			time.Sleep(time.Second) // the client reads the alert first
		}()
		return near, nil
	}
	s.t.Cleanup(func() { time.Sleep(time.Second) })

	return &http.Client{Transport: &http.Transport{DialContext: dial, TLSClientConfig: &tls.Config{RootCAs: s.roots}}}
}

func TestTLSErrorsNameTheirRepair(t *testing.T) {
	t.Parallel()
	withoutECDHE := func(s *mailServer) {
		s.tls.MaxVersion, s.tls.CipherSuites = tls.VersionTLS12, []uint16{tls.TLS_RSA_WITH_AES_128_GCM_SHA256}
	}
	for name, row := range map[string]struct {
		change func(*mailServer)
		advice string
	}{
		"no ECDHE": {withoutECDHE, "ECDHE"},
		"no ECDHE and no alert": {func(s *mailServer) {
			withoutECDHE(s)
			s.wrap = func(conn net.Conn) net.Conn { return withoutAlerts{conn} }
		}, "ECDHE"},
		"TLS 1.1":              {func(s *mailServer) { s.tls.MinVersion, s.tls.MaxVersion = tls.VersionTLS10, tls.VersionTLS11 }, "TLS 1.2"},
		"a client certificate": {func(s *mailServer) { s.tls.ClientAuth = tls.RequireAnyClientCert }, "client certificate"},
		"an unknown authority": {func(s *mailServer) { s.roots = x509.NewCertPool() }, "SSL_CERT_FILE"},
		"only a common name":   {reissue(func(c *x509.Certificate) { c.Subject.CommonName, c.DNSNames = "mail", nil }), "common name"},
		"the host as common name": {
			reissue(func(c *x509.Certificate) { c.Subject.CommonName, c.DNSNames = "localhost", []string{"mail"} }), "common name",
		},
		"another host": {reissue(func(c *x509.Certificate) { c.DNSNames = []string{"mail"} }), "another host"},
		"expired":      {reissue(func(c *x509.Certificate) { c.NotAfter = time.Now().Add(-time.Minute) }), "expired"},
		"for clients":  {reissue(func(c *x509.Certificate) { c.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth} }), "this use"},
	} {
		for _, protocol := range []string{string(config.TLSStart), string(config.TLSImplicit), "https"} {
			synctest.Test(t, func(t *testing.T) {
				s := newMailServer(t)
				row.change(s)

				var err error
				if protocol == "https" {
					err = newReceiver(t, settings(t, config.ReceiverSlack, "https://localhost/hook"), s.httpsClient()).Send(t.Context(), locked())
				} else {
					s.serve(config.TLSMode(protocol), mailbox.Options{})
					err = s.receiver(config.TLSMode(protocol)).Send(t.Context(), locked())
				}

				if outcomeOf(err) != retried || !strings.Contains(err.Error(), row.advice) {
					t.Errorf("%s, by %s: %s (%v), want advice about %q", name, protocol, outcomeOf(err), err, row.advice)
				}
			})
		}
	}
}
