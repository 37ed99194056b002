//go:build e2e

package fleet_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// A shell runs commands against a mount of the engine and a KV mount, with the tokens of the shipped policies.
type shell struct {
	e2etest.Mount
	dir, kv string
	tokens  map[string]string
}

func newShell(t *testing.T, kvVersion string) *shell {
	t.Helper()
	return newShellOn(t, e2etest.SharedVault(t), kvVersion)
}

func newShellOn(t *testing.T, server *vaultdev.Server, kvVersion string) *shell {
	t.Helper()
	s := &shell{Mount: e2etest.NewMount(t, server, ""), dir: t.TempDir(), tokens: map[string]string{}}
	s.kv = "kv/" + s.Path
	sys := s.Client.Sys()
	e2etest.MustDo(t, sys.Mount(s.kv, &api.MountInput{Type: "kv", Options: map[string]string{"version": kvVersion}}))
	t.Cleanup(func() { e2etest.MustDo(t, sys.Unmount(s.kv)) })
	for _, role := range []string{"administrator", "operator", "auditor", "setup"} {
		s.tokens[role] = s.Token(role, false)
	}

	s.allowImport("")
	vault, err := vaultdev.Binary(t.Context())
	e2etest.MustDo(t, err)
	e2etest.MustDo(t, os.Symlink(vault, filepath.Join(s.dir, "vault")))
	e2etest.MustDo(t, os.Symlink(e2etest.AgentProgram(t), filepath.Join(s.dir, "oracle-financials-agent")))
	return s
}

// allowImport gives the operator the shipped policy for the KV folder "oracle", and any further rules.
func (s *shell) allowImport(rules string) {
	s.T.Helper()
	policy := s.ShippedPolicy("operator") + strings.ReplaceAll(s.ShippedPolicy("import")+rules, `"secret/`, `"`+s.kv+"/")
	e2etest.MustDo(s.T, s.Client.Sys().PutPolicy(s.Path+"-operator", policy))
}

// run returns the output of a command, which must end with the exit code and show no password.
func (s *shell) run(role, command string, code int) string {
	s.T.Helper()
	cmd := exec.CommandContext(s.T.Context(), "sh", "-c", command)
	cmd.Dir = s.dir
	cmd.Env = []string{
		"PATH=" + s.dir, "HOME=" + s.dir, "VAULT_ADDR=" + s.Client.Address(), "VAULT_TOKEN=" + s.tokens[role], "ORACLE_FINANCIALS_AGENT_MOUNTS=" + s.Path,
		"MOUNT=" + s.Path,
	}

	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != code {
		s.T.Fatalf("%s: %v, want exit code %v\n%s", command, err, code, out)
	}
	if showsPassword(out) {
		s.T.Errorf("%s shows a password:\n%s", command, out)
	}
	return string(out)
}

func showsPassword(text []byte) bool {
	return strings.Contains(strings.ToLower(string(text)), strings.ToLower(e2etest.Marker))
}

func (s *shell) writeFile(name, text string) {
	s.T.Helper()
	e2etest.MustDo(s.T, os.WriteFile(filepath.Join(s.dir, name), []byte(text), 0o600))
}

func (s *shell) readJSON(name string, out any) {
	s.T.Helper()
	data, err := os.ReadFile(filepath.Join(s.dir, name))
	e2etest.MustDo(s.T, err)
	e2etest.MustDo(s.T, json.Unmarshal(data, out))
	if showsPassword(data) {
		s.T.Errorf("%s shows a password", name)
	}
}

// put stores a secret. It retries, because a new mount of KV 2 refuses writes at first.
func (s *shell) put(kvVersion, path string, data e2etest.Fields) {
	s.T.Helper()
	if kvVersion == "2" {
		path, data = "data/"+path, e2etest.Fields{"data": data}
	}
	for deadline := time.Now().Add(e2etest.WaitLimit); ; time.Sleep(50 * time.Millisecond) {
		if _, err := s.Client.Logical().Write(s.kv+"/"+path, data); err == nil || time.Now().After(deadline) {
			e2etest.MustDo(s.T, err)
			return
		}
	}
}
