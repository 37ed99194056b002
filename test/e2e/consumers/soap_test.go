//go:build e2e

package consumers_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/ports"
	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

const erpService = "/fscmService/ErpIntegrationService"

// A soapClient is a program in testdata/soap. Its arguments are the address of a WSDL, a user name, a password, the file to
// upload and the file to download into. It prints the ID of the upload.
type soapClient struct {
	name      string
	sendsMTOM bool
	command   func(t *testing.T, wsdl string) []string
}

func soapClients() []soapClient {
	return []soapClient{
		{"zeep", false, func(*testing.T, string) []string { return []string{os.Getenv("ZEEP_PYTHON"), "transfer.py"} }},
		{"node-soap", true, func(*testing.T, string) []string { return []string{"node", "transfer.cjs"} }},
		{"JAX-WS", true, func(t *testing.T, wsdl string) []string {
			classes := t.TempDir()
			runClient(t, "wsimport", "-p", "erp", "-d", classes, wsdl)
			return []string{"java", "-cp", os.Getenv("JAXWS_JAR") + string(os.PathListSeparator) + classes, "Transfer.java"}
		}},
	}
}

// TestSOAPClients transfers a file through the proxy with each client. The clients do not trust the pod's certificate, so they
// fail if an address in the WSDL or a schema still leads to the pod.
func TestSOAPClients(t *testing.T) {
	if os.Getenv("SOAP_CLIENTS") == "" {
		t.Skip("SOAP_CLIENTS is not set: make consumers gets the clients and runs this test")
	}
	t.Parallel()

	for _, client := range soapClients() {
		for name, mode := range map[string]proxyMode{
			"password":           {},
			"password-connector": {connector: true},
			"token":              {token: true},
			"token-connector":    {token: true, connector: true},
		} {
			t.Run(client.name+"/"+name, func(t *testing.T) {
				t.Parallel()
				testTransfer(t, client, mode)
			})
		}
	}
}

type proxyMode struct {
	token     bool // the pod accepts only access tokens
	connector bool // the proxy runs with --login connector
}

func testTransfer(t *testing.T, client soapClient, mode proxyMode) {
	m, pod := e2etest.NewMount(t, e2etest.SharedVault(t), ""), e2etest.StartRotatingPod(t, oraclesim.Switches{})
	m.AddRotating(pod, "gl", e2etest.ThroughDomain)
	if mode.token {
		requireTokens(m, pod)
	}
	wsdl := startProxy(m, pod, mode) + erpService + "?WSDL"
	user, password := e2etest.User, e2etest.NewPassword()
	if mode.connector {
		login := m.Read("connector/gl").Want(http.StatusOK)
		user, password = login.Text("oracle-financials-username"), login.Text("oracle-financials-password")
	}
	source := filepath.Join(t.TempDir(), "upload")
	target := filepath.Join(t.TempDir(), "download")
	file := newJournal(pod)
	e2etest.MustDo(t, os.WriteFile(source, file, 0o600))

	id := runClient(t, append(client.command(t, wsdl), wsdl, user, password, source, target)...)

	if want := fmt.Sprintf("%x", sha256.Sum256(file)); id != want {
		t.Errorf("SHA-256 of the upload = %s, want %s", id, want)
	}
	if got := e2etest.ReadAll(t, target); !bytes.Equal(got, file) {
		t.Errorf("the download (%d bytes) differs from the upload (%d bytes)", len(got), len(file))
	}
	if n := e2etest.Refusals(pod, e2etest.User); n != 0 {
		t.Errorf("%d failed logins: %+v", n, pod.Pod().Logins(e2etest.User))
	}
	posts := slices.DeleteFunc(pod.Pod().Requests(), func(r oraclesim.Request) bool { return r.Method != http.MethodPost || r.Path != erpService })
	if len(posts) != 2 || posts[0].Multipart != client.sendsMTOM || posts[0].HadPassword == mode.token {
		t.Errorf("the pod received %+v, want an upload (MTOM: %t, token: %t) and a download", posts, client.sendsMTOM, mode.token)
	}
}

// newJournal returns a binary file of about 2 MiB that includes text which the proxy changes in other places.
func newJournal(pod *oraclesim.Server) []byte {
	file := make([]byte, 2<<20)
	_, _ = rand.NewChaCha8([32]byte{}).Read(file) // never fails
	return fmt.Appendf(file, `<UsernameToken><Password>data</Password></UsernameToken><address location="%s/"/>`, pod.URL())
}

// requireTokens gives the integration gl a signer, and ends password logins at the pod.
func requireTokens(m e2etest.Mount, pod *oraclesim.Server) {
	m.T.Helper()
	e2etest.MustDo(m.T, pod.Pod().Domain.AddApplication(oraclesim.Application{ID: e2etest.SigningApp}))
	m.Write("signers/fin", e2etest.Fields{
		"url": pod.DomainURL(), "client_id": e2etest.SigningApp, "scope": pod.Pod().Domain.FusionScope(),
		"allowed_usernames": e2etest.User, "allowed_server_hosts": "localhost", "ca_cert": string(pod.CACertPEM()),
	}).Want(http.StatusOK)
	key := m.Read("signers/fin/certificate").Want(http.StatusOK)
	alias, certificate := key.Text("alias"), []byte(key.Text("certificate"))
	e2etest.MustDo(m.T, pod.Pod().Domain.ImportCertificate(alias, certificate))
	e2etest.MustDo(m.T, pod.Pod().Domain.AssignCertificate(e2etest.SigningApp, alias, certificate))
	m.Write("signers/fin/check", nil).Want(http.StatusOK)
	m.Patch("integrations/gl", e2etest.Fields{"signer": "fin"}).Want(http.StatusOK)
	e2etest.MustDo(m.T, pod.Pod().SetSwitches(oraclesim.Switches{PasswordLoginsEnded: true}))
}

// startProxy runs the agent's proxy for the integration gl, with the shipped policy, until the test ends. It returns its URL.
func startProxy(m e2etest.Mount, pod *oraclesim.Server, mode proxyMode) string {
	t := m.T
	t.Helper()
	port, err := ports.Reserve()
	e2etest.MustDo(t, err)
	t.Cleanup(port.Close)
	url, authority := "http://"+port.Address(), filepath.Join(t.TempDir(), "pod.pem")
	e2etest.MustDo(t, os.WriteFile(authority, pod.CACertPEM(), 0o600))
	cmd := exec.CommandContext(t.Context(), e2etest.AgentProgram(t), "proxy", "gl",
		"--listen", port.Address(), "--server-ca-cert", authority, "--address", m.Client.Address(), "--mount", m.Path)
	if mode.connector {
		m.Patch("integrations/gl", e2etest.Fields{"proxy_url": url}).Want(http.StatusOK)
		cmd.Args = append(cmd.Args, "--login", "connector")
	}

	var log bytes.Buffer
	cmd.Env, cmd.Stderr = []string{"HOME=" + t.TempDir(), "VAULT_TOKEN=" + m.Token("proxy", false)}, &log
	proxy := e2etest.StartDaemon(t, cmd)
	t.Cleanup(func() {
		_ = proxy.Stop(os.Kill) // it reports the signal
		for _, found := range e2etest.Occurrences(log.Bytes(), e2etest.Marker) {
			t.Errorf("the proxy logged a password: %s", found)
		}
		if t.Failed() {
			t.Logf("the proxy's log:\n%s", &log)
		}
	})

	e2etest.Await(t, "the proxy to listen", func() bool {
		conn, err := net.Dial("tcp", port.Address())
		return err == nil && conn.Close() == nil
	})
	return url
}

// runClient runs a command in testdata/soap and returns its standard output.
func runClient(t *testing.T, args ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), e2etest.WaitLimit)
	defer cancel()
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Dir, cmd.Stderr = filepath.Join("testdata", "soap"), &stderr
	cmd.Env = []string{
		"HOME=" + t.TempDir(), "PATH=" + os.Getenv("PATH"), "NODE_PATH=" + os.Getenv("NODE_PATH"), "LC_ALL=C.UTF-8",
		"JDK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1", // starts faster
	}

	stdout, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", args[0], err, stdout, &stderr)
	}
	return strings.TrimSpace(string(stdout))
}
