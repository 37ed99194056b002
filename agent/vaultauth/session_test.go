package vaultauth_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
)

// approle returns AppRole settings whose secret ID is in a file that the test may rewrite.
func approle(t *testing.T, secretID string) config.Auth {
	t.Helper()
	return config.Auth{Method: config.MethodAppRole, Mount: "approle", RoleID: "role-id", SecretIDFile: file(t, secretID)}
}

func file(t *testing.T, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	writeFile(t, path, content)
	return path
}

func writeFile(t *testing.T, path, content string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

// whileRunning runs the session until test returns. Call it inside synctest.Test.
func whileRunning(t *testing.T, session *vaultauth.Session, test func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		session.Run(ctx)
		close(ended)
	}()
	synctest.Wait()
	test()
	cancel()
	<-ended
}

// failedPolls reads the report once a minute for the given time, and returns the number of failed reads.
func failedPolls(t *testing.T, session *vaultauth.Session, long time.Duration) (failed int) {
	t.Helper()
	for begin := time.Now(); time.Since(begin) < long; time.Sleep(time.Minute) {
		if readReport(t, session) != nil {
			failed++
		}
	}
	return failed
}

func TestTokenIsRenewedAndReplacedBeforeExpiry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		session, log := newSession(t, v, approle(t, "secret-id-1"))
		whileRunning(t, session, func() {
			if failed := failedPolls(t, session, 24*time.Hour); failed != 0 {
				t.Errorf("%d turns were without a token", failed)
			}
		})

		// Each token lasts at most four hours, and each renewal grants one hour.
		if logins := v.count("/login"); logins < 6 || logins > 8 {
			t.Errorf("%d logins in a day", logins)
		}
		if renewals := v.count("renew-self"); renewals < 24 || renewals > 60 {
			t.Errorf("%d renewals in a day", renewals)
		}
		if looks := v.count("lookup-self"); looks != 0 {
			t.Errorf("%d looks at a token that nobody refused", looks)
		}
		if told := log.count("logged in to Vault"); told != v.count("/login") {
			t.Errorf("%d logins were logged:\n%s", told, log)
		}
	})
}

func TestBatchTokenIsReplacedBeforeExpiry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		v.batch = true

		session, _ := newSession(t, v, approle(t, "secret-id-1"))
		whileRunning(t, session, func() {
			if failed := failedPolls(t, session, 6*time.Hour); failed != 0 {
				t.Errorf("%d turns were without a token", failed)
			}
		})

		if logins := v.count("/login"); logins < 6 || logins > 9 || v.count("renew-self") != 0 {
			t.Errorf("%d logins and %d renewals of tokens that last an hour", logins, v.count("renew-self"))
		}
	})
}

func TestSessionRecoversFromLongOutage(t *testing.T) {
	away := map[string]struct {
		set  func(*fakeVault, bool)
		says string
	}{
		"gone":     {func(v *fakeVault, on bool) { v.down = on }, "connection refused"},
		"silent":   {func(v *fakeVault, on bool) { v.hangs = on }, "did not respond in time"},
		"sealed":   {func(v *fakeVault, on bool) { v.sealed = on }, "unseal it"},
		"refusing": {func(v *fakeVault, on bool) { v.loginError = map[bool]string{true: "invalid role"}[on] }, "invalid role"},
	}

	for name, way := range away {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				v := newFakeVault()
				v.ttl, v.max = 10*time.Minute, 10*time.Minute

				session, log := newSession(t, v, approle(t, "secret-id-1"))
				whileRunning(t, session, func() {
					failedPolls(t, session, 10*time.Minute)
					v.set(func(v *fakeVault) { way.set(v, true) })
					before, renewals := v.count("/login"), v.count("renew-self")
					failedPolls(t, session, time.Hour)
					if tries := v.count("renew-self") - renewals; tries > 30 {
						t.Errorf("%d renewals of one token", tries)
					}
					if _, err := session.Client(); err == nil || !strings.Contains(err.Error(), way.says) {
						t.Errorf("the session says %v, want %q", err, way.says)
					}
					if tries := v.count("/login") - before; tries > 120 || name == "refusing" && tries > 20 {
						t.Errorf("%d logins in an hour", tries)
					}

					v.set(func(v *fakeVault) { way.set(v, false) })
					time.Sleep(vaultauth.MaxRefusedWait)
					if err := readReport(t, session); err != nil {
						t.Errorf("afterwards: %v", err)
					}
				})

				if told := log.count(way.says); told != 1 {
					t.Errorf("the log says it %d times:\n%s", told, log)
				}
			})
		})
	}
}

func TestSessionRecoversWithinMinuteOfOutageEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		v.down = true

		session, _ := newSession(t, v, approle(t, "secret-id-1"))
		whileRunning(t, session, func() {
			time.Sleep(time.Hour)
			v.set(func(v *fakeVault) { v.down = false })
			time.Sleep(vaultauth.MaxWait)
			if err := readReport(t, session); err != nil {
				t.Error(err)
			}
		})
	})
}

func TestValidTokenIsKeptWhenNextLoginFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		v.batch = true

		session, _ := newSession(t, v, approle(t, "secret-id-1"))
		whileRunning(t, session, func() {
			v.set(func(v *fakeVault) { v.loginError = "later" })
			for v.count("/login") < 2 {
				time.Sleep(time.Second)
			}
			if err := readReport(t, session); err != nil {
				t.Errorf("the token has not ended yet: %v", err)
			}
		})
	})
}

func TestRevokedTokenIsReplacedAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		session, log := newSession(t, v, approle(t, "secret-id-1"))
		whileRunning(t, session, func() {
			time.Sleep(10 * time.Minute)
			v.set(func(v *fakeVault) { clear(v.tokens) })
			if err := readReport(t, session); err == nil {
				t.Fatal("the token was not revoked")
			}
			synctest.Wait()

			if err := readReport(t, session); err != nil {
				t.Errorf("the turn after: %v", err)
			}
		})

		if v.count("/login") != 2 || v.count("lookup-self") != 1 {
			t.Errorf("%d logins and %d looks", v.count("/login"), v.count("lookup-self"))
		}
		if told := log.count("has revoked it"); told != 1 {
			t.Errorf("the log says it %d times:\n%s", told, log)
		}
	})
}

func TestDeniedPathCausesNoLogin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		v.denies, v.max = true, 1000*time.Hour

		session, log := newSession(t, v, approle(t, "secret-id-1"))
		whileRunning(t, session, func() {
			// Two reads a minute, as with two mounts.
			go failedPolls(t, session, 24*time.Hour)
			failedPolls(t, session, 24*time.Hour)
			time.Sleep(time.Minute)
		})

		if logins := v.count("/login"); logins != 1 {
			t.Errorf("%d logins in a day", logins)
		}
		if looks := v.count("lookup-self"); looks > 24*60+1 {
			t.Errorf("%d looks in a day", looks)
		}
		if told := log.count("the token is valid"); told != 1 {
			t.Errorf("the log says it %d times:\n%s", told, log)
		}
	})
}

func TestTokenWithoutLookupSelfIsReplacedRarely(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		v.denies, v.noLookup, v.max = true, true, 1000*time.Hour
		session, _ := newSession(t, v, approle(t, "secret-id-1"))
		whileRunning(t, session, func() { failedPolls(t, session, 24*time.Hour) })
		if logins := v.count("/login"); logins < 90 || logins > 97 {
			t.Errorf("%d logins in a day", logins)
		}
	})
}

func TestShortLivedTokensDoNotFloodVaultWithLogins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		v.ttl, v.max = time.Second, time.Second
		session, _ := newSession(t, v, approle(t, "secret-id-1"))
		whileRunning(t, session, func() { time.Sleep(time.Hour) })
		if logins := v.count("/login"); logins < 60 || logins > 130 {
			t.Errorf("%d logins in an hour", logins)
		}
	})
}

func TestRunReusesTokenFromLogin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		session, _ := newSession(t, v, approle(t, "secret-id-1"))
		if _, err := session.Client(); err == nil {
			t.Error("there is a client before any login")
		}
		if _, known := session.Expiry(); known {
			t.Error("the end of no token is known")
		}

		if err := session.Login(t.Context()); err != nil {
			t.Fatal(err)
		}
		if at, known := session.Expiry(); !known || !at.Equal(time.Now().Add(time.Hour)) {
			t.Errorf("the token ends at %v (%t)", at, known)
		}

		whileRunning(t, session, func() {
			time.Sleep(30 * time.Minute)
			if err := readReport(t, session); err != nil {
				t.Error(err)
			}
		})

		if logins := v.count("/login"); logins != 1 {
			t.Errorf("%d logins", logins)
		}
	})
}

func TestLeaveRevokesOnlyOwnToken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		session, _ := newSession(t, v, approle(t, "secret-id-1"))
		session.RevokeToken(t.Context()) // there is no token yet
		if err := session.Login(t.Context()); err != nil {
			t.Fatal(err)
		}
		over, end := context.WithCancel(t.Context())
		end() // the command has timed out
		session.RevokeToken(over)
		if len(v.tokens) != 0 || v.count("/revoke-self") != 1 {
			t.Errorf("left behind: %d tokens, after %d requests", len(v.tokens), v.count("/revoke-self"))
		}

		v.addToken("given", time.Hour, true)
		given, _ := newSession(t, v, config.Auth{Method: config.MethodTokenFile, TokenFile: file(t, "given")})
		if err := given.Login(t.Context()); err != nil {
			t.Fatal(err)
		}
		given.RevokeToken(t.Context())
		if len(v.tokens) != 1 {
			t.Error("a token that somebody else made was taken from him")
		}

		v.set(func(v *fakeVault) { v.down = true })
		session.RevokeToken(t.Context())
	})
}

func TestUnansweredLoginTimesOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		v.hangs = true

		session, _ := newSession(t, v, approle(t, "secret-id-1"))
		began := time.Now()
		if err := session.Login(t.Context()); err == nil || !strings.Contains(err.Error(), "did not respond in time") {
			t.Errorf("it says %v", err)
		}
		if took := time.Since(began); took > 45*time.Second {
			t.Errorf("it took %v", took)
		}
	})
}

func TestEachOutageIsLoggedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		session, log := newSession(t, v, approle(t, "secret-id-1"))
		whileRunning(t, session, func() {
			for range 3 {
				v.set(func(v *fakeVault) {
					v.down = true
					clear(v.tokens)
				})
				time.Sleep(8 * time.Hour)
				v.set(func(v *fakeVault) { v.down = false })
				time.Sleep(8 * time.Hour)
			}
		})

		if told := log.count("connection refused"); told != 3 {
			t.Errorf("three outages, and the log says it %d times:\n%s", told, log)
		}
	})
}
