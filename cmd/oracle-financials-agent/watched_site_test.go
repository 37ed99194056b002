//go:build sim

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/commandtest"
)

// domainPassword is the password of every user of a domainSite, and the secret of its client.
const domainPassword = "Vendor-Horse-1"

// A domainSite is a site whose commands run with the operator's policy, for tests of imports with an identity domain.
type domainSite struct {
	commandtest.Site
	t *testing.T
}

// onDomainSite runs test in fake time, on a pod with the given users and a mount that has no directory yet.
func onDomainSite(t *testing.T, users []string, test func(domainSite)) {
	synctest.Test(t, func(t *testing.T) {
		s := domainSite{startSite(t, &logical.InmemStorage{}), t}
		must(t, s.Pod.Domain.AddClient(oraclesim.Client{ID: "client", Secret: domainPassword}))
		for _, user := range users {
			must(t, s.Pod.AddUser(oraclesim.User{Name: user, Password: domainPassword}))
		}
		s.write("config", map[string]any{"allowed_hosts": "localhost,127.0.0.1"})
		test(s)
	})
}

func (s domainSite) write(path string, data map[string]any) {
	s.t.Helper()
	_, err := s.Vault.Logical().WriteWithContext(s.t.Context(), siteMount+"/"+path, data)
	must(s.t, err)
}

// connect writes a directory of the pod for the users API_*. The pairs of fields and values replace its settings.
func (s domainSite) connect(name string, pairs ...string) {
	s.t.Helper()
	data := map[string]any{
		"type": "identity_domain", "url": s.DomainURL, "client_id": "client", "client_secret": domainPassword,
		"allowed_usernames": "API_*", "allowed_server_hosts": podAddress,
	}
	for i := 0; i < len(pairs); i += 2 {
		data[pairs[i]] = pairs[i+1]
	}
	s.write("directories/"+name, data)
}

// field returns a field of the path as text. It returns "<nil>" for a missing field, and "" for a missing entry.
func (s domainSite) field(path, name string) string {
	s.t.Helper()
	secret, err := s.Vault.Logical().ReadWithContext(s.t.Context(), siteMount+"/"+path)
	if err != nil || secret == nil || secret.Data == nil {
		return ""
	}
	return fmt.Sprint(secret.Data[name])
}

func (s domainSite) wantField(path, name, want string) {
	s.t.Helper()
	if got := s.field(path, name); got != want {
		s.t.Errorf("%s of %s = %q, want %q", name, path, got, want)
	}
}

// want runs a command line, and checks its exit code and output. The output must have each of the texts, and lack those that begin with "!".
func (s domainSite) want(line string, code int, texts ...string) {
	s.t.Helper()
	stdout, stderr, got := s.Agent(strings.Fields(line)...)
	output := strings.Join(strings.Fields(stdout+stderr), " ")
	s.t.Logf("$ %s\n%.3000s", line, stdout+stderr)

	if got != code {
		s.t.Errorf("%s: got exit code %d, want %d", line, got, code)
	}
	for _, text := range texts {
		if text, unwanted := strings.CutPrefix(text, "!"); strings.Contains(output, text) == unwanted {
			s.t.Errorf("%s: the output has %q: got %t, want %t", line, text, unwanted, !unwanted)
		}
	}
}

// importOf returns the command line that imports a file with these lines into the pod. PASSWORD stands for the users' password.
func (s domainSite) importOf(lines ...string) string {
	path := filepath.Join(s.t.TempDir(), "users.csv")
	text := strings.ReplaceAll(strings.Join(lines, "\n"), "PASSWORD", domainPassword)
	must(s.t, os.WriteFile(path, []byte(text), 0o600))
	return "import " + path + " --set server_url=" + s.URL
}

// watchOf is like importOf, for watched users.
func (s domainSite) watchOf(lines ...string) string {
	return s.importOf(lines...) + " --set watch_only=true"
}

// wantUntouched checks that Oracle has got neither a login nor a new password of the user from the engine.
func (s domainSite) wantUntouched(user string) {
	s.t.Helper()
	if logins := s.Pod.Logins(user); len(logins) > 0 || !s.Pod.HasPassword(user, domainPassword) {
		s.t.Errorf("got %d logins of %s, want none, and its first password", len(logins), user)
	}
}
