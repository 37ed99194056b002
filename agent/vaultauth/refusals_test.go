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

// assertRoleNotLocked checks that the role was never locked, although Vault refused at least the given number of logins.
func assertRoleNotLocked(t *testing.T, v *fakeVault, least int) {
	t.Helper()
	v.set(func(v *fakeVault) {
		if v.lockout.most >= 5 || v.lockout.all < least {
			t.Errorf("%d refusals in a row at most, which locks the role at five; %d in all, want %d or more", v.lockout.most, v.lockout.all, least)
		}
	})
}

// An outdated secret ID must not lock out the other users of the role.
func TestOutdatedSecretIDDoesNotLockRole(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		auth := approle(t, "outdated")
		session, _ := newSession(t, v, auth)
		whileRunning(t, session, func() {
			time.Sleep(24 * time.Hour)
			assertRoleNotLocked(t, v, 15)

			before := v.count("/login")
			writeFile(t, auth.SecretIDFile, "secret-id-1\n")
			time.Sleep(vaultauth.PollEvery)
			synctest.Wait()
			if err := readReport(t, session); err != nil {
				t.Errorf("after the secret id was mended: %v", err)
			}

			if tries := v.count("/login") - before; tries != 1 {
				t.Errorf("%d logins with the mended secret id", tries)
			}
		})
	})
}

// The count of refusals survives restarts, such as those of a crash loop or of a monitoring system that runs status every minute.
func TestRestartsDoNotLockRole(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v, dir := newFakeVault(), filepath.Join(t.TempDir(), "made", "by us")
		auth := approle(t, "outdated")
		begin := func() error {
			session, _ := newSession(t, v, auth)
			session.PersistRefusedLoginsIn(dir)
			return session.Login(t.Context())
		}
		var first, second error
		for n := range 24 * 60 {
			switch err := begin(); {
			case err == nil:
				t.Fatal("it logged in with an outdated secret id")
			case n == 0:
				first = err
			case n == 1:
				second = err
			}

			time.Sleep(time.Minute)
		}
		assertRoleNotLocked(t, v, 20)
		if !strings.Contains(first.Error(), "400 invalid role or secret ID") {
			t.Errorf("the first says %v", first)
		}
		kept, err := filepath.Glob(filepath.Join(dir, "*"))
		if err != nil || len(kept) != 1 {
			t.Fatalf("kept are %v, %v", kept, err)
		}
		for _, words := range []string{
			"Vault rejected this login with the method approle at 2000-01-01T00:00:00Z",
			"does not repeat it before 2000-01-01T01:04:00Z", auth.SecretIDFile, "delete " + kept[0],
		} {
			if !strings.Contains(second.Error(), words) {
				t.Errorf("the second does not say %q: %v", words, second)
			}
		}
		if raw, err := os.ReadFile(kept[0]); err != nil || strings.Contains(string(raw), "outdated") {
			t.Errorf("it keeps %s, %v", raw, err)
		}

		// Deleting the file or changing the secret ID allows a login at once. A successful login removes the file.
		before := v.count("/login")
		if err := os.Remove(kept[0]); err != nil {
			t.Fatal(err)
		}
		if begin() == nil || v.count("/login") != before+1 {
			t.Error("after the file was deleted, Vault was not asked")
		}
		writeFile(t, auth.SecretIDFile, "secret-id-1")
		if err := begin(); err != nil {
			t.Error(err)
		}
		if _, err := os.Stat(kept[0]); !os.IsNotExist(err) {
			t.Errorf("after a login there is still the file: %v", err)
		}
	})
}

func TestFileOfRefusalsBecomesPrivateAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		session, _ := newSession(t, newFakeVault(), approle(t, "outdated"))
		session.PersistRefusedLoginsIn(dir)
		_ = session.Login(t.Context())
		kept, _ := filepath.Glob(filepath.Join(dir, "*"))
		if len(kept) != 1 || os.Chmod(kept[0], 0o644) != nil {
			t.Fatalf("got the files %v, want one whose mode can be changed", kept)
		}

		time.Sleep(2 * time.Hour)
		_ = session.Login(t.Context())

		if info, err := os.Stat(kept[0]); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("got %v, %v, want the mode 0600", info, err)
		}
	})
}

func TestUnwritableStateDirDoesNotBlockLogins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		auth := approle(t, "outdated")
		session, _ := newSession(t, v, auth)
		session.PersistRefusedLoginsIn(filepath.Join(auth.SecretIDFile, "is a file"))
		whileRunning(t, session, func() {
			time.Sleep(24 * time.Hour)
			assertRoleNotLocked(t, v, 15)
		})
	})
}

// Vault's user lockout does not count these refusals.
func TestRefusalThatCannotLockRoleIsRetriedSoon(t *testing.T) {
	kubernetes := config.Auth{Method: config.MethodKubernetes, Role: "agent", JWTFile: file(t, "jwt")}
	for name, c := range map[string]struct {
		auth  config.Auth
		words string
	}{
		"a service account without a role": {kubernetes, "invalid role name"},
		"an address that may not log in":   {approle(t, "secret-id-1"), "source address unauthorized through CIDR restrictions on the role"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				v := newFakeVault()
				v.loginError = c.words

				session, _ := newSession(t, v, c.auth)
				whileRunning(t, session, func() {
					time.Sleep(time.Hour)
					v.set(func(v *fakeVault) { v.loginError = "" })
					time.Sleep(10 * time.Minute)
					if err := readReport(t, session); err != nil {
						t.Errorf("ten minutes after it was mended in Vault: %v", err)
					}
				})
			})
		})
	}
}

// Other clients have locked the role. The secret ID is valid, so the session can only wait.
func TestLockedRoleIsReportedAndRetried(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		for range 5 {
			v.lockout.refuse(time.Now())
		}

		session, _ := newSession(t, v, approle(t, "secret-id-1"))
		whileRunning(t, session, func() {
			_, err := session.Client()
			for _, words := range []string{"(403 permission denied)", "user lockout", "15 minutes", "sys/locked-users", "mounted at auth/approle"} {
				if err == nil || !strings.Contains(err.Error(), words) {
					t.Errorf("it does not say %q: %v", words, err)
				}
			}

			time.Sleep(25 * time.Minute)
			if err := readReport(t, session); err != nil {
				t.Errorf("ten minutes after the lockout: %v", err)
			}
		})
	})
}
