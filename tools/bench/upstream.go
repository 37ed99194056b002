package main

import (
	"bytes"
	"compress/gzip"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
)

// An upstream is the TLS server behind the proxies. The query parameter size is the length of the file in an upload or download.
type upstream struct {
	*httptest.Server
	roots   *x509.CertPool
	caFile  string
	uploads sync.RWMutex // uploads wait while it is locked for writing
}

// startUpstream starts the server and writes the certificate of its authority into dir.
func startUpstream(dir string) (*upstream, error) {
	certificate, authority, err := podCertificate()
	if err != nil {
		return nil, err
	}

	u := &upstream{roots: x509.NewCertPool(), caFile: filepath.Join(dir, "server-ca.pem")}
	u.roots.AppendCertsFromPEM(authority)
	if err := os.WriteFile(u.caFile, authority, 0o600); err != nil {
		return nil, fmt.Errorf("write the server's authority: %w", err)
	}

	u.Server = httptest.NewUnstartedServer(u)
	u.TLS = &tls.Config{MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{certificate}}
	u.Config.ErrorLog = log.New(io.Discard, "", 0)
	u.StartTLS()
	return u, nil
}

func (u *upstream) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	size, _ := strconv.ParseInt(r.URL.Query().Get("size"), 10, 64) // 0 if absent
	switch {
	case r.Method == http.MethodPost:
		u.uploads.RLock()
		defer u.uploads.RUnlock()

		body := io.Reader(r.Body)
		err := error(nil)
		if r.Header.Get("Content-Encoding") == "gzip" {
			body, err = gzip.NewReader(body)
		}
		if err == nil {
			err = checkFile(body, size)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
		}
	case size > 0:
		w.Header().Set("Content-Type", "application/vnd.oracle.adf.resourceitem+json")
		_, _ = io.Copy(w, withFile(`{"DocumentContent":"`, size, `","links":[]}`))
	default:
		w.Header().Set("Content-Type", "application/vnd.oracle.adf.resourcecollection+json")
		fmt.Fprintf(w, `{"items":[{"LedgerId":300000000000001,"Name":"Ledger 1"}],"count":1,"hasMore":true,"limit":1,"offset":0,`+
			`"links":[{"rel":"self","href":"https://%s/fscmRestApi/resources/latest/ledgersLOV"}]}`, u.Listener.Addr())
	}
}

// fileByte fills generated files. It is valid in Base64, and does not occur in the text around them.
const fileByte = '+'

// withFile returns a body that has a generated file of size bytes between prefix and suffix.
func withFile(prefix string, size int64, suffix string) io.Reader {
	return io.MultiReader(strings.NewReader(prefix), io.LimitReader(fileReader{}, size), strings.NewReader(suffix))
}

// checkFile reads body and returns an error unless its generated file has size bytes.
func checkFile(body io.Reader, size int64) error {
	var n fileCounter
	if _, err := io.Copy(&n, body); err != nil {
		return fmt.Errorf("read the file: %w", err)
	}
	if int64(n) != size {
		return fmt.Errorf("the file has %d bytes, want %d", n, size)
	}
	return nil
}

// A fileReader is an endless stream of fileByte.
type fileReader struct{}

func (fileReader) Read(p []byte) (int, error) {
	for i := range p {
		p[i] = fileByte
	}
	return len(p), nil
}

// A fileCounter counts the occurrences of fileByte that are written to it.
type fileCounter int64

func (c *fileCounter) Write(p []byte) (int, error) {
	*c += fileCounter(bytes.Count(p, []byte{fileByte}))
	return len(p), nil
}
