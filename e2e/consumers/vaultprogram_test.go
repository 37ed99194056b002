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

	"vault-plugin-secrets-oracle-financials/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/internal/vaultdev"
)

// vaultProgram is a program of Vault's own, agent or proxy, that reads a credential for an application. It runs with a
// configuration that docs/examples shows.
type vaultProgram struct {
	e2etest.Mount
	dir string
	cmd *exec.Cmd
}

// newVaultProgram is a place for its files, and a role to log in with that may do what an application may; more are the
// names of integrations that it may read beside gl.
func newVaultProgram(m e2etest.Mount, more ...string) *vaultProgram {
	m.T.Helper()
	p := &vaultProgram{Mount: m, dir: m.T.TempDir()}
	ctx, logical, path := m.T.Context(), m.Client.Logical(), m.Path+"-approle"
	e2etest.MustDo(m.T, m.Client.Sys().EnableAuthWithOptionsWithContext(ctx, path, &api.EnableAuthOptions{Type: "approle"}))
	policy := m.Shipped(e2etest.ApplicationPolicy)
	for _, name := range more {
		policy += strings.ReplaceAll(m.Shipped(e2etest.ApplicationPolicy), `/gl"`, "/"+name+`"`)
	}
	e2etest.MustDo(m.T, m.Client.Sys().PutPolicyWithContext(ctx, path, policy))
	role := "auth/" + path + "/role/application"
	_, err := logical.WriteWithContext(ctx, role, e2etest.Fields{"token_policies": path, "token_ttl": "1h"})
	e2etest.MustDo(m.T, err)
	id, err := logical.ReadWithContext(ctx, role+"/role-id")
	e2etest.MustDo(m.T, err)
	secret, err := logical.WriteWithContext(ctx, role+"/secret-id", nil)
	e2etest.MustDo(m.T, err)
	p.keep("role-id", fmt.Sprint(id.Data["role_id"]))
	p.keep("secret-id", fmt.Sprint(secret.Data["secret_id"]))
	return p
}

// keep writes a file of the program.
func (p *vaultProgram) keep(name, text string) (path string) {
	p.T.Helper()
	path = filepath.Join(p.dir, name)
	e2etest.MustDo(p.T, os.WriteFile(path, []byte(text), 0o600))
	return path
}

// example is a file of docs/examples as it is, but for the names of this mount and integration, for where things are on
// this machine, and for what else the test replaces.
func (p *vaultProgram) example(server *vaultdev.Server, path string, replace ...string) (copied string) {
	p.T.Helper()
	text := string(e2etest.ReadAll(p.T, filepath.Join("..", "..", "docs", "examples", path)))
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
	return p.keep(filepath.Base(path), text)
}

// start runs it until the test ends. Its log must hold no password, no panic and no race.
func (p *vaultProgram) start(kind string, configs ...string) {
	p.T.Helper()
	binary, err := vaultdev.Binary(p.T.Context())
	e2etest.MustDo(p.T, err)
	args := []string{kind, "-log-level=debug"}
	for _, config := range configs {
		args = append(args, "-config="+config)
	}
	log, err := os.Create(filepath.Join(p.dir, "log"))
	e2etest.MustDo(p.T, err)
	p.cmd = exec.Command(binary, args...)
	// Nothing of the caller's: VAULT_ADDR or a token would stand in for what the configuration says.
	p.cmd.Env, p.cmd.Dir, p.cmd.Stdout, p.cmd.Stderr = []string{"HOME=" + p.dir, "PATH=" + os.Getenv("PATH")}, p.dir, log, log
	e2etest.MustDo(p.T, p.cmd.Start())
	exited := make(chan error, 1)
	go func() { exited <- p.cmd.Wait() }()
	p.T.Cleanup(func() { p.end(kind, exited, log) })
}

func (p *vaultProgram) end(kind string, exited chan error, log *os.File) {
	select {
	case err := <-exited:
		p.T.Errorf("vault %s ended by itself: %v", kind, err)
	default:
		_ = p.cmd.Process.Signal(syscall.SIGTERM)
		if err := <-exited; err != nil {
			p.T.Logf("vault %s was told to end, and ended with %v", kind, err)
		}
	}
	_ = log.Close()
	said := e2etest.ReadAll(p.T, log.Name())
	for _, found := range e2etest.Sightings(said, e2etest.Mark) {
		p.T.Errorf("vault %s wrote a password into its log: %s", kind, found)
	}
	if strings.Contains(string(said), "panic") {
		p.T.Errorf("vault %s panicked", kind)
	}
	if p.T.Failed() {
		p.T.Logf("vault %s said:\n%s", kind, said)
	}
}
