//go:build e2e

package consumers_test

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// The playbook creates an integration, and keeps managing its settings after a rotation. It prints neither the password nor the token.
func TestAnsibleRunsThePlaybook(t *testing.T) {
	t.Parallel()
	binary := os.Getenv("ANSIBLE_PLAYBOOK_BIN")
	if binary == "" {
		t.Skip("ANSIBLE_PLAYBOOK_BIN names no program: make consumers runs this test")
	}
	server := e2etest.SharedVault(t)
	m := e2etest.NewMount(t, server, "")
	pod := e2etest.StartRotatingPod(t, oraclesim.Switches{})
	password := e2etest.NewPassword() + "{#x"
	e2etest.MustDo(t, pod.Pod().AddUser(oraclesim.User{Name: "API_GL", Password: password}))
	m.AddFusion(pod, "gl")

	p := &vaultProgram{Mount: m, dir: t.TempDir()}
	playbook := p.example(server, "ansible/integration.yaml")
	token := m.Token(e2etest.OperatorPolicy, true)
	play := func(passwordInYAML, want string) {
		t.Helper()
		login := fmt.Sprintf("oracle_mount: %s\noracle_integration: gl\n", m.Path) +
			fmt.Sprintf("oracle_url: %s\noracle_username: API_GL\noracle_password: %s\noracle_ca_cert: %q\n", pod.URL(), passwordInYAML, pod.CACertPEM())
		cmd := exec.CommandContext(t.Context(), binary, "-vvv", playbook, "--extra-vars", "@"+p.writeFile("login.yaml", login))
		cmd.Env = []string{"HOME=" + p.dir, "PATH=" + os.Getenv("PATH"), "LC_ALL=C.UTF-8", "VAULT_ADDR=" + server.Address(), "VAULT_TOKEN=" + token}

		out, err := cmd.CombinedOutput()
		if !strings.Contains(string(out), want) || (err == nil) != strings.HasPrefix(want, "changed=") {
			t.Fatalf("the playbook ends with %v, and does not say %q:\n%s", err, want, out)
		}
		if strings.Contains(string(out), e2etest.Marker) || strings.Contains(string(out), token) {
			t.Errorf("the playbook prints a secret:\n%s", out)
		}
	}

	literal := "!unsafe '" + password + "'"
	play("'{{ undefined_variable }}'", "No request was sent")
	play("!unsafe '"+password+"wrong'", "HTTP 401")
	play(literal, "changed=1")
	m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"password": password, "modules": []string{"GL", "AP"}, "timeout": 45})

	m.Patch("integrations/gl", e2etest.Fields{"directory": "gl", "timeout": 20}).Want(http.StatusOK)
	m.Write("rotate/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"rotated": true})
	play(literal, "changed=1")
	play(literal, "changed=0")
	m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"credential_version": 2, "timeout": 45})
	if n := e2etest.Refusals(pod, "API_GL"); n != 1 {
		t.Errorf("Oracle refused %d logins, want only that with the wrong password", n)
	}
}
