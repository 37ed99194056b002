package login_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/login"
)

// byEnvironment makes a session with the fake that logs in as the vault command does.
func byEnvironment(t *testing.T, v *vault) *login.Session {
	t.Helper()
	session, err := login.NewOver(config.Vault{Auth: config.Auth{Method: config.MethodToken}}, (&journal{}).logger(), v)
	if err != nil {
		t.Fatal(err)
	}
	return session
}

// helper writes a token helper, and the configuration of the vault command that names it.
func helper(t *testing.T, script string) (program string) {
	t.Helper()
	program = filepath.Join(filepath.Dir(home(t, "hvs.left-behind")), "helper")
	fill(t, program, "#!/bin/sh\n"+script+"\n")
	if err := os.Chmod(program, 0o700); err != nil {
		t.Fatal(err)
	}
	fill(t, os.Getenv("VAULT_CONFIG_PATH"), fmt.Sprintf("token_helper = %q\n", program))
	return program
}

func TestTheTokenIsTheOneThatTheVaultCommandWouldUse(t *testing.T) {
	testTokenSources(t, map[string]tokenSource{
		"what vault login left":   {func(t *testing.T) { home(t, loginToken) }, loginToken},
		"it, and a Vault Agent":   {func(t *testing.T) { home(t, loginToken); t.Setenv("VAULT_AGENT_ADDR", "http://agent.test") }, loginToken},
		"none, and a Vault Agent": {func(t *testing.T) { home(t, ""); t.Setenv("VAULT_AGENT_ADDR", "http://agent.test") }, ""},
		"none, and a Vault Proxy": {func(t *testing.T) { home(t, ""); t.Setenv("VAULT_ADDR", "http://proxy.test") }, ""},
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
			v := newVault()
			for _, token := range []string{loginToken, helperToken, envToken, ""} { // "": whoever stands before Vault adds his own
				v.give(token, time.Hour, true)
			}
			session := byEnvironment(t, v)
			if err := session.Login(t.Context()); err != nil {
				t.Fatal(err)
			}
			if err := agent(t, session); err != nil {
				t.Error(err)
			}
			if got := v.last(t, "/report").header.Get("X-Vault-Token"); got != c.want {
				t.Errorf("it asks with the token %q, want %q", got, c.want)
			}
		})
	}
}

// Somebody who adds his own token renews it, too; and who then runs vault login is heard.
func TestATokenThatAVaultAgentAddsIsNotRenewed(t *testing.T) {
	left := home(t, "")
	synctest.Test(t, func(t *testing.T) {
		v := newVault()
		v.give("", 24*time.Hour, true)
		session := byEnvironment(t, v)
		running(t, session, func() {
			turns(t, session, 20*time.Hour)
			if v.count("renew-self") != 0 {
				t.Error("it was renewed")
			}
			v.give("second", time.Hour, true)
			fill(t, left, "second")
			time.Sleep(login.PollEvery)
			synctest.Wait()
			if err := agent(t, session); err != nil {
				t.Error(err)
			}
			if got := v.last(t, "/report").header.Get("X-Vault-Token"); got != "second" {
				t.Errorf("after vault login it asks with the token %q", got)
			}
		})
	})
}

func TestWithoutATokenItSaysWhatToDo(t *testing.T) {
	testMissingTokens(t, map[string]missingToken{
		"none at all":       {func(t *testing.T) { home(t, "") }, []string{"there is no token: set VAULT_TOKEN, run vault login", "use_auto_auth_token"}},
		"no home directory": {func(t *testing.T) { home(t, ""); t.Setenv("HOME", "") }, []string{"there is no token: set VAULT_TOKEN"}},
		"a configuration of something else": {
			func(t *testing.T) { home(t, ""); fill(t, os.Getenv("VAULT_CONFIG_PATH"), "canary") },
			[]string{"there is no token", "the agent cannot look for a token helper"},
		},
		"Vault is sealed": {func(t *testing.T) { home(t, "") }, []string{"Vault is sealed"}},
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
			v := newVault()
			v.sealed = name == "Vault is sealed"
			err := byEnvironment(t, v).Login(t.Context())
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
