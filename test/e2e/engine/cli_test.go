//go:build e2e

package engine_test

import (
	"encoding/binary"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// The vault command sends every value as a string, and formats the responses itself.
func TestCommandLineWritesPatchesAndLists(t *testing.T) {
	t.Parallel()
	server := e2etest.SharedVault(t)
	password := e2etest.NewPassword()
	pod := e2etest.StartPod(t, oraclesim.User{Name: e2etest.User, Password: password})
	m := e2etest.NewMount(t, server, "")
	dir := t.TempDir()
	for name, content := range map[string]string{
		"password.txt": password, "ca.pem": string(pod.CACertPEM()), "editor.txt": password + "\n",
		"notepad.txt": "\uFEFF" + password, "powershell.txt": inUTF16(password + "\r\n"),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	vault := commandLine(t, server, dir)
	gl := m.Path + "/integrations/gl"
	written := []string{"server_url=" + pod.URL(), "username=" + e2etest.User, "ca_cert=@ca.pem", "modules=GL,Accounts Payable", "timeout=40s"}

	vault(true, append([]string{"write", gl, "password=@editor.txt"}, written...)...)
	// The password is the same with and without a byte-order mark. The command garbles UTF-16, so the engine refuses that.
	for _, file := range []string{"password.txt", "notepad.txt"} {
		vault(true, append([]string{"write", gl, "password=@" + file}, written...)...)
	}
	if got := vault(false, append([]string{"write", gl, "password=@powershell.txt"}, written...)...); !strings.Contains(got, "save the file as UTF-8") {
		t.Errorf("a password in UTF-16 gets %q, want advice to save the file as UTF-8", got)
	}
	m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"password": password, "credential_version": 1})
	vault(true, "patch", gl, "probes=GL=11.13.18.05/ledgersLOV?limit=1", "probes=AP=11.13.18.05/invoices?limit=1", "retry_attempts=1")
	m.Read("integrations/gl").Want(http.StatusOK).Has(e2etest.Fields{
		"timeout": 40, "retry_attempts": 1, "modules": []string{"GL", "AP"},
		"probes": map[string]any{"GL": "11.13.18.05/ledgersLOV?limit=1", "AP": "11.13.18.05/invoices?limit=1"},
	})
	if got := vault(true, "read", "-field=password", m.Path+"/creds/gl"); got != password {
		t.Error("read -field=password does not print the password alone")
	}
	vault(true, "write", "-f", m.Path+"/check/gl")
	vault(true, "write", "-f", m.Path+"/sweep")
	vault(true, "write", m.Path+"/sweep", "dry_run=true", "wait=5s")
	vault(true, "write", m.Path+"/policies/nightly", "check_schedule=30 2 * * *", "expiry_warning=21d")
	if got := vault(true, "list", "-detailed", m.Path+"/status"); !strings.Contains(got, pod.URL()) || !strings.Contains(got, "severity") {
		t.Errorf("list -detailed shows no details:\n%s", got)
	}
	vault(true, "read", m.Path+"/report", "limit=1")
	vault(true, "path-help", m.Path+"/integrations/gl")
	vault(true, "delete", gl)
}

// inUTF16 encodes text as Windows PowerShell writes it to a file.
func inUTF16(text string) string {
	saved := []byte{0xFF, 0xFE}
	for _, unit := range utf16.Encode([]rune(text)) {
		saved = binary.LittleEndian.AppendUint16(saved, unit)
	}
	return string(saved)
}

// commandLine returns a function that runs the vault command in dir against the server.
func commandLine(t *testing.T, server *vaultdev.Server, dir string) func(works bool, args ...string) string {
	t.Helper()
	binary, err := vaultdev.Binary(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	return func(works bool, args ...string) string {
		t.Helper()
		command := exec.CommandContext(t.Context(), binary, args...)
		command.Dir = dir
		command.Env = append(os.Environ(), "VAULT_ADDR="+server.Address(), "VAULT_TOKEN="+server.RootToken(), "HOME="+dir)

		out, err := command.CombinedOutput()
		if (err == nil) != works {
			t.Errorf("vault %s: %v\n%s", strings.Join(args, " "), err, out)
		}
		return strings.TrimSpace(string(out))
	}
}
