package main

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"math/big"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"
)

const (
	podCount = 50
	podDelay = 100 * time.Millisecond
)

// pods are minimal Oracle pods that also act as an identity domain. The simulator would take processor time from the engine.
type pods struct {
	server http.Server
	urls   []string
	caFile string
	logins atomic.Int64 // accepted passwords
	tokens atomic.Int64 // token requests
	limit  tokenLimit
}

// startPods starts the pods and writes the certificate of their authority into dir.
func startPods(dir string) (*pods, error) {
	certificate, authority, err := podCertificate()
	if err != nil {
		return nil, err
	}

	p := &pods{caFile: filepath.Join(dir, rand.Text()+".pem")}
	p.server = http.Server{Handler: p, ReadHeaderTimeout: time.Minute, ErrorLog: log.New(io.Discard, "", 0)}
	if err := os.WriteFile(p.caFile, authority, 0o600); err != nil {
		return nil, err
	}

	// The pods share their session keys, because a client caches one session for each host and they differ only in the port.
	config := &tls.Config{MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{certificate}}
	for range podCount {
		listener, err := tls.Listen("tcp", "127.0.0.1:0", config)
		if err != nil {
			p.close()
			return nil, fmt.Errorf("start a pod: %w", err)
		}
		go p.server.Serve(listener) //nolint:errcheck // it returns when the server is closed
		p.urls = append(p.urls, "https://"+listener.Addr().String())
	}

	return p, nil
}

func (p *pods) close() { _ = p.server.Close() }

// url returns the address of the nth integration's pod.
func (p *pods) url(n int) string { return p.urls[n%podCount] }

func (p *pods) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	<-time.After(podDelay)
	if r.URL.Path == "/oauth2/v1/token" {
		p.serveToken(w)
		return
	}

	user, password, _ := r.BasicAuth()
	var n int
	if _, err := fmt.Sscanf(user, "API_USER_%d", &n); err != nil || password != passwordOf(n) {
		w.WriteHeader(http.StatusUnauthorized)
		return
	}

	w.Header().Set("Content-Type", "application/vnd.oracle.adf.resourcecollection+json")
	fmt.Fprint(w, `{"items":[{"LedgerId":300000000000001,"Name":"Ledger 1"}],"count":1,"hasMore":true,"limit":1,"offset":0,"links":[]}`)
	p.logins.Add(1)
}

// podCertificate returns a certificate for 127.0.0.1, and its authority in PEM.
func podCertificate() (certificate tls.Certificate, roots []byte, err error) {
	authority := &x509.Certificate{
		SerialNumber:          big.NewInt(1),
		Subject:               pkix.Name{CommonName: "bench CA"},
		NotBefore:             time.Now().Add(-time.Hour),
		NotAfter:              time.Now().Add(24 * time.Hour),
		BasicConstraintsValid: true,
		IsCA:                  true,
		KeyUsage:              x509.KeyUsageCertSign,
	}

	leaf := &x509.Certificate{
		SerialNumber:          big.NewInt(2),
		Subject:               pkix.Name{CommonName: "pod"},
		NotBefore:             authority.NotBefore,
		NotAfter:              authority.NotAfter,
		BasicConstraintsValid: true,
		KeyUsage:              x509.KeyUsageDigitalSignature,
		ExtKeyUsage:           []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		IPAddresses:           []net.IP{net.IPv4(127, 0, 0, 1)},
	}

	authorityKey, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return certificate, nil, fmt.Errorf("make a key: %w", err)
	}

	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return certificate, nil, fmt.Errorf("make a key: %w", err)
	}

	signed, err := x509.CreateCertificate(rand.Reader, authority, authority, &authorityKey.PublicKey, authorityKey)
	if err != nil {
		return certificate, nil, fmt.Errorf("sign a certificate: %w", err)
	}

	served, err := x509.CreateCertificate(rand.Reader, leaf, authority, &key.PublicKey, authorityKey)
	if err != nil {
		return certificate, nil, fmt.Errorf("sign a certificate: %w", err)
	}

	certificate = tls.Certificate{Certificate: [][]byte{served}, PrivateKey: key}
	return certificate, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed}), nil
}
