package vaultauth_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
)

// newCLISession returns a session that finds its token as the vault command does.
func newCLISession(t *testing.T, v *fakeVault) *vaultauth.Session {
	t.Helper()
	session, err := vaultauth.NewWithFake(config.Vault{Auth: config.Auth{Method: config.MethodToken}}, (&logBuffer{}).logger(), v)
	if err != nil {
		t.Fatal(err)
	}
	return session
}

// writeTokenHelper writes a shell script, and a configuration of the vault command that names it as the token helper.
func writeTokenHelper(t *testing.T, script string) (program string) {
	t.Helper()
	program = filepath.Join(filepath.Dir(setHome(t, "hvs.left-behind")), "helper")
	writeFile(t, program, "#!/bin/sh\n"+script+"\n")
	if err := os.Chmod(program, 0o700); err != nil {
		t.Fatal(err)
	}
	writeFile(t, os.Getenv("VAULT_CONFIG_PATH"), fmt.Sprintf("token_helper = %q\n", program))
	return program
}

func TestTokenSourceMatchesVaultCLI(t *testing.T) {
	testTokenSources(t, map[string]tokenSource{
		"the token of vault login": {func(t *testing.T) { setHome(t, loginToken) }, loginToken},
		"vault login, and a Vault Agent": {func(t *testing.T) {
			setHome(t, loginToken)
			t.Setenv("VAULT_AGENT_ADDR", "http://agent.test")
		}, loginToken},
		"none, and a Vault Agent": {func(t *testing.T) {
			setHome(t, "")
			t.Setenv("VAULT_AGENT_ADDR", "http://agent.test")
		}, ""},
		"none, and a Vault Proxy": {func(t *testing.T) {
			setHome(t, "")
			t.Setenv("VAULT_ADDR", "http://proxy.test")
		}, ""},
	})
}

const loginToken, helperToken, envToken = "hvs.of-vault-login", "hvs.of-the-helper", "hvs.of-the-environment"

// A tokenSource is an environment and the token that the agent must use in it.
type tokenSource struct {
	set  func(t *testing.T)
	want string
}

func testTokenSources(t *testing.T, cases map[string]tokenSource) {
	t.Helper()
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			c.set(t)
			v := newFakeVault()
			for _, token := range []string{loginToken, helperToken, envToken, ""} { // with "", a Vault Agent or Proxy adds its own token
				v.addToken(token, time.Hour, true)
			}

			session := newCLISession(t, v)
			if err := session.Login(t.Context()); err != nil {
				t.Fatal(err)
			}
			if err := readReport(t, session); err != nil {
				t.Error(err)
			}

			if got := v.last(t, "/report").header.Get("X-Vault-Token"); got != c.want {
				t.Errorf("it asks with the token %q, want %q", got, c.want)
			}
		})
	}
}

// Vault Agent renews the token that it adds. The session still picks up the token of a later vault login.
func TestTokenAddedByVaultAgentIsNotRenewed(t *testing.T) {
	left := setHome(t, "")
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		v.addToken("", 24*time.Hour, true)

		session := newCLISession(t, v)
		whileRunning(t, session, func() {
			failedPolls(t, session, 20*time.Hour)
			if v.count("renew-self") != 0 {
				t.Error("it was renewed")
			}

			v.addToken("second", time.Hour, true)
			writeFile(t, left, "second")
			time.Sleep(vaultauth.PollEvery)
			synctest.Wait()
			if err := readReport(t, session); err != nil {
				t.Error(err)
			}

			if got := v.last(t, "/report").header.Get("X-Vault-Token"); got != "second" {
				t.Errorf("after vault login it asks with the token %q", got)
			}
		})
	})
}

func TestMissingTokenIsExplained(t *testing.T) {
	testMissingTokens(t, map[string]missingToken{
		"none at all": {func(t *testing.T) { setHome(t, "") }, []string{"there is no token. Set VAULT_TOKEN, run vault login", "use_auto_auth_token"}},
		"no home directory": {func(t *testing.T) {
			setHome(t, "")
			t.Setenv("HOME", "")
		}, []string{"there is no token. Set VAULT_TOKEN"}},
		"an invalid configuration file": {
			func(t *testing.T) {
				setHome(t, "")
				writeFile(t, os.Getenv("VAULT_CONFIG_PATH"), "canary")
			},
			[]string{"there is no token", "the agent cannot look for a token helper"},
		},
		"Vault is sealed": {func(t *testing.T) { setHome(t, "") }, []string{"Vault is sealed"}},
	})
}

// A missingToken is an environment without a token, and the words that the error must contain.
type missingToken struct {
	set  func(t *testing.T)
	says []string
}

func testMissingTokens(t *testing.T, cases map[string]missingToken) {
	t.Helper()
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			c.set(t)
			v := newFakeVault()
			v.sealed = name == "Vault is sealed"

			err := newCLISession(t, v).Login(t.Context())
			for _, words := range c.says {
				if err == nil || !strings.Contains(err.Error(), words) {
					t.Errorf("it does not say %q: %v", words, err)
				}
			}
			if err != nil && strings.Contains(err.Error(), canary) {
				t.Errorf("it repeats what the helper or the file said: %v", err)
			}
		})
	}
}
