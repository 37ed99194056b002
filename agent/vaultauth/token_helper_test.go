//go:build e2e

package vaultauth_test

import (
	"context"
	"testing"
	"time"
)

// The token helpers of these tests are shell scripts.

func TestTokenHelperSuppliesToken(t *testing.T) {
	testTokenSources(t, map[string]tokenSource{
		"a token helper": {func(t *testing.T) { writeTokenHelper(t, `[ "$*" = get ] && echo `+helperToken) }, helperToken},
		"a token helper, and VAULT_TOKEN": {func(t *testing.T) {
			writeTokenHelper(t, "exit 1")
			t.Setenv("VAULT_TOKEN", envToken)
		}, envToken},
		"a helper without a token": {func(t *testing.T) { writeTokenHelper(t, "exit 0") }, ""},
	})
}

func TestTokenHelperFailureIsReported(t *testing.T) {
	testMissingTokens(t, map[string]missingToken{
		"a helper that fails": {
			func(t *testing.T) { writeTokenHelper(t, "echo canary >&2; echo canary; exit 3") },
			[]string{"/helper failed (exit status 3): run it with the argument get"},
		},
		"a helper without a token": {func(t *testing.T) { writeTokenHelper(t, "exit 0") }, []string{"/helper has no token: run vault login"}},
	})
}

func TestOpenBaoUsesItsTokenHelper(t *testing.T) {
	serverCase{env: bao + "HOME=$files BAO_CONFIG_PATH=~/.vault", want: "bao:helped:"}.run(t)
}

// A token helper has no file to watch, so the session runs it again when the token stops working.
func TestTokenHelperRunsAgainAfterRevocation(t *testing.T) {
	kept := file(t, "first")
	writeTokenHelper(t, "cat "+kept)
	v := newFakeVault()
	v.addToken("first", time.Hour, true)
	session := newCLISession(t, v)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		session.Run(ctx)
		close(ended)
	}()
	defer func() {
		cancel()
		<-ended
	}()

	await(t, "the first token", func() bool { return readReport(t, session) == nil })
	v.addToken("second", time.Hour, true)
	writeFile(t, kept, "second")
	v.set(func(v *fakeVault) { delete(v.tokens, "first") })
	await(t, "the second token", func() bool { return readReport(t, session) == nil })
}
