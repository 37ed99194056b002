//go:build e2e

package guides_test

import (
	"encoding/pem"
	"net"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/mailbox"
)

// build compiles a command of this module to a file, or into a folder.
func build(t *testing.T, target, pkg string) {
	t.Helper()
	output, err := exec.CommandContext(t.Context(), "go", "build", "-C", root, "-ldflags", "-s -w", "-o", target, "./"+pkg).CombinedOutput()
	if err != nil {
		t.Fatalf("build %s: %v\n%s", pkg, err, output)
	}
}

// startDev runs the program of make dev until the test ends, with dir in place of the source's folder for its file of variables. It
// returns the greeting, and a function that returns the mails that the program has printed.
func startDev(t *testing.T, dir string) (greeting string, inbox func() []string) {
	t.Helper()
	program := filepath.Join(dir, "dev")
	build(t, program, "scripts/dev")
	screen, err := os.Create(filepath.Join(dir, "screen"))
	e2etest.MustDo(t, err)
	defer screen.Close()
	dev := exec.CommandContext(t.Context(), program, "-env", filepath.Join(dir, "bin", "dev.env"))
	dev.Stdout, dev.Stderr = screen, t.Output()
	dev.Cancel, dev.WaitDelay = func() error { return dev.Process.Signal(os.Interrupt) }, time.Minute
	e2etest.StartDaemon(t, dev)

	separator := regexp.MustCompile(`(?m)^=+\n`)
	parts := func() []string { return separator.Split(string(e2etest.ReadAll(t, screen.Name())), -1) }
	e2etest.Await(t, "the greeting of make dev", func() bool { return strings.Contains(parts()[0], "Ctrl-C") })
	return strings.ReplaceAll(parts()[0], dir+"/", ""), func() []string { return parts()[1:] }
}

// startMailServer starts a mail server that requires STARTTLS and, unless password is empty, the manual's login. It returns the address,
// the file with the certificate, and a function that returns the mails so far.
func startMailServer(t *testing.T, password string) (address, caFile string, inbox func() []string) {
	t.Helper()
	web := httptest.NewTLSServer(nil) // Only its certificate for 127.0.0.1 is used.
	web.Close()
	caFile = filepath.Join(t.TempDir(), "smtp-ca.pem")
	e2etest.MustDo(t, os.WriteFile(caFile, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: web.Certificate().Raw}), 0o600))
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	e2etest.MustDo(t, err)

	var mu sync.Mutex
	var mails []string
	options := mailbox.Options{
		StartTLS: web.TLS,
		Receive: func(m mailbox.Message) {
			mu.Lock()
			defer mu.Unlock()
			mails = append(mails, m.Text())
		},
	}

	if password != "" {
		options.Username = "vault@example.com"
		options.Password = password
	}
	server := mailbox.Serve(listener, options)
	t.Cleanup(server.Close)

	return listener.Addr().String(), caFile, func() []string {
		mu.Lock()
		defer mu.Unlock()
		return slices.Clone(mails)
	}
}
