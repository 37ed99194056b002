//go:build e2e

package consumers_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// vaultProgram is a Vault Agent or Vault Proxy that runs with a configuration from docs/examples.
type vaultProgram struct {
	e2etest.Mount
	dir string
}

// newVaultProgram creates a directory and an AppRole with the application's policy. The role may read "gl" and the integrations
// named in more.
func newVaultProgram(m e2etest.Mount, more ...string) *vaultProgram {
	m.T.Helper()
	p := &vaultProgram{Mount: m, dir: m.T.TempDir()}
	ctx, logical, path := m.T.Context(), m.Client.Logical(), m.Path+"-approle"
	e2etest.MustDo(m.T, m.Client.Sys().EnableAuthWithOptionsWithContext(ctx, path, &api.EnableAuthOptions{Type: "approle"}))
	policy := m.ShippedPolicy(e2etest.ApplicationPolicy)
	for _, name := range more {
		policy += strings.ReplaceAll(m.ShippedPolicy(e2etest.ApplicationPolicy), `/gl"`, "/"+name+`"`)
	}

	e2etest.MustDo(m.T, m.Client.Sys().PutPolicyWithContext(ctx, path, policy))
	role := "auth/" + path + "/role/application"
	_, err := logical.WriteWithContext(ctx, role, e2etest.Fields{"token_policies": path, "token_ttl": "1h"})
	e2etest.MustDo(m.T, err)
	id, err := logical.ReadWithContext(ctx, role+"/role-id")
	e2etest.MustDo(m.T, err)
	secret, err := logical.WriteWithContext(ctx, role+"/secret-id", nil)
	e2etest.MustDo(m.T, err)
	p.writeFile("role-id", fmt.Sprint(id.Data["role_id"]))
	p.writeFile("secret-id", fmt.Sprint(secret.Data["secret_id"]))
	return p
}

// writeFile writes a file in the program's directory, and returns its path.
func (p *vaultProgram) writeFile(name, text string) (path string) {
	p.T.Helper()
	path = filepath.Join(p.dir, name)
	e2etest.MustDo(p.T, os.WriteFile(path, []byte(text), 0o600))
	return path
}

// example copies a file from docs/examples and returns the copy's path. It substitutes this test's names and paths, and the pairs
// in replace.
func (p *vaultProgram) example(server *vaultdev.Server, path string, replace ...string) (copied string) {
	p.T.Helper()
	text := string(e2etest.ReadAll(p.T, filepath.Join("..", "..", "..", "docs", "examples", path)))
	for i := 0; i < len(replace); i += 2 {
		if !strings.Contains(text, replace[i]) {
			p.T.Errorf("docs/examples/%s does not say %s", path, replace[i])
		}
	}

	text = strings.NewReplacer(append(replace,
		"https://vault.example.com:8200", server.Address(),
		"auth/approle", "auth/"+p.Path+"-approle",
		"/etc/vault-agent.d", p.dir, "/etc/vault-proxy.d", p.dir, "/run/gl-prod", p.dir,
		"oracle-financials/", p.Path+"/", "creds/gl-prod", "creds/gl", "connector/gl-prod", "connector/gl",
		"integrations/gl-prod", "integrations/gl",
	)...).Replace(text)
	return p.writeFile(filepath.Base(path), text)
}

// logPath returns the path of the file that has the program's standard output and standard error.
func (p *vaultProgram) logPath() string { return filepath.Join(p.dir, "log") }

// start runs the program until the test ends. Its log must contain no password and no panic.
func (p *vaultProgram) start(kind string, configs ...string) {
	p.T.Helper()
	binary, err := vaultdev.Binary(p.T.Context())
	e2etest.MustDo(p.T, err)
	args := []string{kind, "-log-level=debug"}
	for _, config := range configs {
		args = append(args, "-config="+config)
	}

	log, err := os.Create(p.logPath())
	e2etest.MustDo(p.T, err)
	cmd := exec.Command(binary, args...)

	// Do not pass on HOME, because the user's Vault token would override the configuration.
	cmd.Env = []string{"HOME=" + p.dir, "PATH=" + os.Getenv("PATH")}
	cmd.Dir = p.dir
	cmd.Stdout = log
	cmd.Stderr = log
	daemon := e2etest.StartDaemon(p.T, cmd)
	p.T.Cleanup(func() { p.end(kind, daemon, log) })
}

func (p *vaultProgram) end(kind string, daemon *e2etest.Daemon, log *os.File) {
	if err := daemon.Stop(syscall.SIGTERM); err != nil {
		p.T.Logf("vault %s was told to end, and ended with %v", kind, err)
	}

	_ = log.Close()
	said := e2etest.ReadAll(p.T, log.Name())
	for _, found := range e2etest.Occurrences(said, e2etest.Marker) {
		p.T.Errorf("vault %s wrote a password into its log: %s", kind, found)
	}
	if strings.Contains(string(said), "panic") {
		p.T.Errorf("vault %s panicked", kind)
	}

	if p.T.Failed() {
		p.T.Logf("vault %s said:\n%s", kind, said)
	}
}
