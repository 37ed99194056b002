//go:build e2e

package agent_test

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/mail"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/ports"
	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/mailbox"
)

// The example's receiver reports a lockout, and its end after a restart of the agent, in one thread.
func TestRealMailpitGetsLockoutAndItsEndInOneThread(t *testing.T) {
	t.Parallel()
	program := mailpitProgram(t)
	m, pod, password := e2etest.NewDirectoryMount(t, oraclesim.Switches{NoAPILockLag: true})
	m.Write("policies/now", e2etest.Fields{"unlock_delay": 0}).Want(http.StatusNoContent)
	const owner = "Zoë =?utf-8?q?x?="
	m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password).With(e2etest.Fields{
		"directory": "domain", "policy": "now", "owner": owner,
	})).Want(http.StatusOK)
	a := agentFor(m)
	a.configure(m.Client.Address(), a.appRole(m))
	pit := a.startMailpit(program, "starttls", "--smtp-require-starttls")
	a.start()
	a.awaitState("gl", "ok")

	e2etest.MustDo(t, pod.Pod().Lock(e2etest.User))
	status := m.CheckWhenAllowed("gl").Has(e2etest.Fields{"state": "locked"})
	first := pit.await("[critical] " + m.Path + "/gl: locked")
	t.Logf("Subject: %s\n\n%s", first.Subject, first.Text)
	for _, want := range []string{status.Text("message"), "\n    " + status.Text("action") + "\r\n", e2etest.User, owner, m.Path + "/status/gl"} {
		if !strings.Contains(first.Text, want) {
			t.Errorf("the message lacks %q", want)
		}
	}
	if first.Username != "vault@example.com" || len(first.To) != 2 || first.HTML != "" {
		t.Errorf("got %+v", first)
	}

	a.kill(func() {
		e2etest.MustDo(t, pod.Pod().Unlock(e2etest.User))
		e2etest.Await(t, "the recovery", func() bool { return m.CheckWhenAllowed("gl").Data["state"] == "ok" })
	})
	var header mail.Header
	pit.get("message/"+pit.await("[resolved] "+m.Path+"/gl: locked").ID+"/headers", &header)
	if want := "<" + first.MessageID + ">"; header.Get("In-Reply-To") != want || header.Get("References") != want {
		t.Errorf("the end does not refer to %s: %v", want, header)
	}
}

func TestRealMailpitGetsTestMessageOverImplicitTLS(t *testing.T) {
	t.Parallel()
	a := &agentProcess{t: t, dir: t.TempDir()}
	a.writeFile("agent.yaml", "")
	pit := a.startMailpit(mailpitProgram(t), "implicit", "--smtp-require-tls", "--smtp-allowed-recipients=^oracle-admins@")
	if out := a.wantExit(3, "notify", "test"); !strings.Contains(out, "on-call@example.com") {
		t.Errorf("the refused recipient is not named:\n%s", out)
	}

	pit.await("[test]")
	a.writeFile("agent.yaml", strings.Replace(string(e2etest.ReadAll(t, filepath.Join(a.dir, "agent.yaml"))), ", on-call@example.com", "", 1))
	a.wantExit(0, "notify", "test")

	a.writeFile("smtp-password", e2etest.NewPassword())
	if out := a.wantExit(3, "notify", "test"); !strings.Contains(out, "535") {
		t.Errorf("the refused login is not named:\n%s", out)
	}
}

func mailpitProgram(t *testing.T) string {
	t.Helper()
	program := os.Getenv("MAILPIT_BIN")
	if program == "" {
		t.Skip("MAILPIT_BIN is not set: make consumers gets the program and runs this test")
	}
	return program
}

// mailpit is the API of a running Mailpit.
type mailpit struct {
	t       *testing.T
	address string
}

// mailpitMessage is a message as Mailpit's API returns it.
type mailpitMessage struct {
	ID, MessageID, Subject, Text, HTML, Username string
	To                                           []mail.Address
}

// startMailpit starts a Mailpit that requires a login, and adds the example's e-mail receiver for it to the agent's configuration.
func (a *agentProcess) startMailpit(program, mode string, flags ...string) mailpit {
	t := a.t
	t.Helper()

	var addresses [2]string
	for i := range addresses {
		port, err := ports.Reserve()
		e2etest.MustDo(t, err)
		t.Cleanup(port.Close)
		addresses[i] = port.Address()
	}

	certificate, key, err := mailbox.NewCertificate()
	e2etest.MustDo(t, err)
	authority, password := a.writeFile("mail.pem", string(certificate)), e2etest.NewPassword()
	a.env = append(a.env, "SSL_CERT_FILE="+authority)

	startProgram(t, program, append(flags,
		"--listen="+addresses[0], "--smtp="+addresses[1], "--database="+filepath.Join(a.dir, "mailpit.db"),
		"--disable-version-check", "--smtp-disable-rdns", "--smtp-strict-rfc-headers",
		"--smtp-tls-cert="+authority, "--smtp-tls-key="+a.writeFile("mail.key", string(key)),
		"--smtp-auth-file="+a.writeFile("mail-users", "vault@example.com:"+password))...)

	receiver := strings.NewReplacer(
		"smtp.example.com:587", addresses[1], "tls: starttls", "tls: "+mode,
		"./agent.d/smtp-password", a.writeFile("smtp-password", password+"\n"),
	).Replace(excerpt(t, "deploy/agent/config.example.yaml", `(  - name: oracle-admins\n(?:    .*\n)+)`))
	a.addReceivers(&receivers{yaml: "state_dir: ./state\nreceivers:\n" + receiver})
	pit := mailpit{t, addresses[0]}
	e2etest.Await(t, "Mailpit", func() bool { return pit.get("messages", new(any)) && accepts(addresses[1]) })
	return pit
}

// accepts reports whether a server listens at address.
func accepts(address string) bool {
	conn, err := net.Dial("tcp", address)
	return err == nil && conn.Close() == nil
}

// get decodes an answer of the API, and reports whether there was one.
func (p mailpit) get(path string, into any) bool {
	response, err := http.Get(fmt.Sprintf("http://%s/api/v1/%s", p.address, path))
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK && json.NewDecoder(response.Body).Decode(into) == nil
}

// await returns the newest message, once its subject begins with the given text.
func (p mailpit) await(subject string) (m mailpitMessage) {
	p.t.Helper()
	e2etest.Await(p.t, "the e-mail "+subject, func() bool {
		return p.get("message/latest", &m) && strings.HasPrefix(m.Subject, subject)
	})
	return m
}
