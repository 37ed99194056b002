package vaultauth_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
)

// tokenFileAuth writes a token file, and returns the settings that use it and its path.
func tokenFileAuth(t *testing.T, token string) (config.Auth, string) {
	t.Helper()
	path := file(t, token+"\n")
	return config.Auth{Method: config.MethodTokenFile, TokenFile: path}, path
}

func TestTokenFileIsReloadedOnChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		v.addToken("first", time.Hour, true)

		auth, path := tokenFileAuth(t, "first")
		session, log := newSession(t, v, auth)
		whileRunning(t, session, func() {
			v.addToken("second", time.Hour, true)
			writeFile(t, path, "second")
			time.Sleep(vaultauth.PollEvery)
			synctest.Wait()
			v.set(func(v *fakeVault) { delete(v.tokens, "first") })
			if err := readReport(t, session); err != nil {
				t.Error(err)
			}

			// An empty or missing file, as during a write by Vault Agent, does not replace the token.
			writeFile(t, path, "")
			time.Sleep(time.Minute)
			if err := os.Remove(path); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Minute)
			if err := readReport(t, session); err != nil {
				t.Error(err)
			}
		})

		if told := log.count("its file has a new token"); told != 1 {
			t.Errorf("the log says it %d times:\n%s", told, log)
		}
		if touched := v.count("renew-self") + v.count("revoke-self"); touched != 0 {
			t.Errorf("%d renewals of a token that somebody else renews", touched)
		}
	})
}

func TestTokenFileIsReloadedAfter403(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		v.addToken("first", time.Hour, true)

		auth, path := tokenFileAuth(t, "first")
		session, log := newSession(t, v, auth)
		whileRunning(t, session, func() {
			time.Sleep(10*time.Minute + time.Second)
			v.set(func(v *fakeVault) { delete(v.tokens, "first") })
			v.addToken("second", time.Hour, true)
			writeFile(t, path, "second")
			if err := readReport(t, session); err == nil {
				t.Fatal("the token was not revoked")
			}
			synctest.Wait()

			if err := readReport(t, session); err != nil {
				t.Errorf("in the same instant: %v", err)
			}
		})

		if looks := v.count("lookup-self"); looks != 2 || log.count("its file has a new token") != 1 {
			t.Errorf("%d looks, want one at each token:\n%s", looks, log)
		}
	})
}

func TestRevokedTokenInFileWaitsForReplacement(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		v.addToken("first", time.Hour, true)

		auth, path := tokenFileAuth(t, "first")
		session, log := newSession(t, v, auth)
		whileRunning(t, session, func() {
			time.Sleep(time.Minute)
			v.set(func(v *fakeVault) { delete(v.tokens, "first") })
			failedPolls(t, session, 12*time.Hour)
			if _, err := session.Client(); err == nil || !strings.Contains(err.Error(), "needs another token in "+path) {
				t.Errorf("the session says %v", err)
			}
			if looks := v.count("lookup-self"); looks > 12*8+8 {
				t.Errorf("%d looks at a token that is gone", looks)
			}

			v.addToken("second", time.Hour, true)
			writeFile(t, path, "second")
			time.Sleep(vaultauth.PollEvery)
			synctest.Wait()
			if err := readReport(t, session); err != nil {
				t.Error(err)
			}
		})

		if told := log.count("rejected the token"); told != 1 {
			t.Errorf("the log says it %d times:\n%s", told, log)
		}
	})
}

func TestExpiryFollowsExternalRenewals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		v.addToken("first", time.Hour, true)

		auth, _ := tokenFileAuth(t, "first")
		session, log := newSession(t, v, auth)
		whileRunning(t, session, func() {
			for range 24 * 3 {
				time.Sleep(20 * time.Minute)
				v.addToken("first", time.Hour, true)
			}

			time.Sleep(15 * time.Minute)
			at, known := session.Expiry()
			if left := time.Until(at); !known || left < 20*time.Minute {
				t.Errorf("the session believes in %v (%t), and it is 45 minutes", left, known)
			}
		})

		if looks := v.count("lookup-self"); looks > 24*4 {
			t.Errorf("%d looks in a day", looks)
		}
		if renewals := v.count("renew-self"); renewals != 0 {
			t.Errorf("%d renewals of what is not ours to renew", renewals)
		}
		if told := log.count("logged in"); told != 1 {
			t.Errorf("the log says it %d times:\n%s", told, log)
		}
	})
}

func TestTokenIsKeptWhenLookupFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		v.addToken("first", time.Hour, true)
		v.down = true

		auth, _ := tokenFileAuth(t, "first")
		session, _ := newSession(t, v, auth)
		whileRunning(t, session, func() {
			time.Sleep(10 * time.Minute)
			v.set(func(v *fakeVault) { v.down = false })
			time.Sleep(vaultauth.MaxWait)
			if err := readReport(t, session); err != nil {
				t.Fatal(err)
			}
			v.addToken("first", 10*time.Hour, true)
			v.set(func(v *fakeVault) { v.down = true })
			time.Sleep(2 * time.Hour)
			v.set(func(v *fakeVault) { v.down = false })
			if err := readReport(t, session); err != nil {
				t.Errorf("Vault Agent has renewed it, and the session says %v", err)
			}
		})
	})
}

// setHome sets HOME to a directory in which vault login has stored token. It returns the token file's path.
func setHome(t *testing.T, token string) string {
	t.Helper()
	dir := t.TempDir()
	t.Setenv("HOME", dir)
	t.Setenv("VAULT_TOKEN", "")
	t.Setenv("VAULT_CONFIG_PATH", filepath.Join(dir, ".vault"))
	path := filepath.Join(dir, ".vault-token")
	writeFile(t, path, token)
	return path
}

// A user who never ran vault login did not configure ~/.vault-token, so the error does not name that file.
func TestMissingTokenFileIsNamedOnlyIfConfigured(t *testing.T) {
	left := setHome(t, "first")
	if err := os.Remove(left); err != nil {
		t.Fatal(err)
	}

	synctest.Test(t, func(t *testing.T) {
		session, _ := newSession(t, newFakeVault(), config.Auth{Method: config.MethodToken})
		if err := session.Login(t.Context()); err == nil || !strings.Contains(err.Error(), "there is no token. Set VAULT_TOKEN") {
			t.Errorf("it says %v", err)
		}
	})

	synctest.Test(t, func(t *testing.T) {
		session, _ := newSession(t, newFakeVault(), config.Auth{Method: config.MethodTokenFile, TokenFile: left})
		if err := session.Login(t.Context()); err == nil || !strings.Contains(err.Error(), "create the file") {
			t.Errorf("of a file that somebody named it says %v", err)
		}
	})
}

func TestNonRenewableTokenExpiresUntilNextVaultLogin(t *testing.T) {
	path := setHome(t, "first")
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		v.addToken("first", time.Hour, false)

		session, log := newSession(t, v, config.Auth{Method: config.MethodToken})
		whileRunning(t, session, func() {
			time.Sleep(time.Second) // so that no poll coincides with the expiry
			if failed := failedPolls(t, session, time.Hour); failed != 0 {
				t.Errorf("%d turns failed while it lived", failed)
			}
			if failed := failedPolls(t, session, time.Hour); failed != 60 {
				t.Errorf("%d turns failed after its end, want all", failed)
			}
			if _, err := session.Client(); err == nil || !strings.Contains(err.Error(), "run vault login") {
				t.Errorf("the session says %v", err)
			}
			if looks := v.count("lookup-self"); looks > 14 {
				t.Errorf("%d looks at a token that has ended", looks)
			}

			v.addToken("second", time.Hour, false)
			writeFile(t, path, "second")
			time.Sleep(vaultauth.PollEvery)
			synctest.Wait()
			if err := readReport(t, session); err != nil {
				t.Error(err)
			}
		})

		if v.count("renew-self") != 0 {
			t.Error("it was renewed")
		}
		if told := log.count("it has expired"); told != 1 {
			t.Errorf("the log says it %d times:\n%s", told, log)
		}
	})
}

func TestEnvironmentTokenIsRenewedUpToMaxTTL(t *testing.T) {
	t.Setenv("VAULT_TOKEN", "first")
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		v.addToken("first", time.Hour, true)

		session, log := newSession(t, v, config.Auth{Method: config.MethodToken})
		whileRunning(t, session, func() {
			if failed := failedPolls(t, session, v.max); failed != 0 {
				t.Errorf("%d turns failed while it could be renewed", failed)
			}
			failedPolls(t, session, time.Hour)
			if _, err := session.Client(); err == nil || !strings.Contains(err.Error(), "VAULT_TOKEN to a new token") {
				t.Errorf("the session says %v", err)
			}
		})

		if renewals := v.count("renew-self"); renewals < 4 || renewals > 12 {
			t.Errorf("%d renewals in four hours", renewals)
		}
		if told := log.count("cannot be renewed any more"); told != 1 {
			t.Errorf("the log says it %d times:\n%s", told, log)
		}
		if looks := v.count("lookup-self"); looks > 14 {
			t.Errorf("%d looks", looks)
		}
	})
}

func TestTokenWithoutExpiryIsNotRenewed(t *testing.T) {
	t.Setenv("VAULT_TOKEN", "root")
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		v.tokens["root"] = &lease{created: time.Now(), end: time.Now().Add(500 * time.Millisecond), renewable: true}

		session, _ := newSession(t, v, config.Auth{Method: config.MethodToken})
		whileRunning(t, session, func() {
			v.set(func(v *fakeVault) { v.tokens["root"].end = time.Now().Add(10_000 * time.Hour) })
			failedPolls(t, session, 24*time.Hour)
			if _, known := session.Expiry(); known {
				t.Error("the end of a token is known that has none")
			}
		})

		if asked := v.count("renew-self") + v.count("lookup-self"); asked != 1 {
			t.Errorf("it was asked about %d times", asked)
		}
	})
}

func TestTokenWithoutLookupSelfIsAccepted(t *testing.T) {
	t.Setenv("VAULT_TOKEN", "blind")
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		v.addToken("blind", time.Hour, true)
		v.tokens["blind"].noLookup = true
		session, _ := newSession(t, v, config.Auth{Method: config.MethodToken})
		if err := session.Login(t.Context()); err != nil {
			t.Fatal(err)
		}

		if err := readReport(t, session); err != nil {
			t.Error(err)
		}
	})
}

func TestRejectedTokenIsReported(t *testing.T) {
	t.Setenv("VAULT_TOKEN", "wrong")
	synctest.Test(t, func(t *testing.T) {
		session, _ := newSession(t, newFakeVault(), config.Auth{Method: config.MethodToken})
		err := session.Login(t.Context())
		want := "Vault rejected the token (403 permission denied; invalid token): " +
			"set VAULT_TOKEN to a new token and start the command again, or use an auth method that can log in again"
		if err == nil || err.Error() != want {
			t.Errorf("it says %v", err)
		}
	})
}

func TestUnreadableTokenFileIsExplained(t *testing.T) {
	cases := map[string]struct{ content, says string }{
		"empty":    {" \n", "is empty: put the token"},
		"too long": {strings.Repeat("x", 70_000), "name the right file"},
		"missing":  {"", "no such file"},
	}

	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			auth, path := tokenFileAuth(t, "x")
			writeFile(t, path, c.content)
			if c.content == "" {
				auth.TokenFile += "-not"
			}

			session, _ := newSession(t, newFakeVault(), auth)
			if err := session.Login(t.Context()); err == nil || !strings.Contains(err.Error(), c.says) {
				t.Errorf("it says %v, want %q", err, c.says)
			}
		})
	}
}
