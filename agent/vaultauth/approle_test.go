package vaultauth_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

func TestWrappedSecretIDIsUnwrappedOnceAndReused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		v.wrappings["wrap-1"] = "secret-id-1"
		auth := approle(t, "wrap-1\n")
		auth.SecretIDWrapped = true

		session, _ := newSession(t, v, auth)
		whileRunning(t, session, func() {
			if failed := failedPolls(t, session, 12*time.Hour); failed != 0 {
				t.Errorf("%d turns were without a token", failed)
			}
			if logins, unwraps := v.count("/login"), v.count("/unwrap"); logins < 3 || unwraps != 1 {
				t.Errorf("%d logins and %d unwraps", logins, unwraps)
			}
			if token := v.last(t, "/login").header.Get("X-Vault-Token"); token != "" {
				t.Errorf("the login carried a token, %q", token)
			}

			// A new wrapping token in the file is unwrapped too.
			v.set(func(v *fakeVault) { v.wrappings["wrap-2"], v.secretID = "secret-id-2", "secret-id-2" })
			writeFile(t, auth.SecretIDFile, "wrap-2")
			if failed := failedPolls(t, session, 12*time.Hour); failed != 0 || v.count("/unwrap") != 2 {
				t.Errorf("%d turns without a token, %d unwraps", failed, v.count("/unwrap"))
			}
		})
	})
}

func TestFailedUnwrapIsExplained(t *testing.T) {
	cases := map[string]struct {
		set  func(*fakeVault)
		says string
	}{
		"somebody else unwrapped it": {func(*fakeVault) {}, "treat the secret ID as stolen"},
		"it wraps something else":    {func(v *fakeVault) { v.wrappings["wrap-1"] = "" }, "is not an AppRole secret ID"},
		"Vault is sealed":            {func(v *fakeVault) { v.sealed = true }, "unseal it"},
	}

	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				v := newFakeVault()
				c.set(v)
				auth := approle(t, "wrap-1")
				auth.SecretIDWrapped = true
				session, _ := newSession(t, v, auth)
				if err := session.Login(t.Context()); err == nil || !strings.Contains(err.Error(), c.says) {
					t.Errorf("it says %v, want %q", err, c.says)
				}
			})
		})
	}
}

func TestRoleIDIsReadFromFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		auth := config.Auth{Method: config.MethodAppRole, Mount: "team/approle", RoleIDFile: file(t, "from-file\n"), SecretIDFile: file(t, "secret-id-1\n")}
		session, _ := newSession(t, v, auth)
		if err := session.Login(t.Context()); err != nil {
			t.Fatal(err)
		}

		sent := v.last(t, "/login")
		if sent.path != "/v1/auth/team/approle/login" || sent.body["role_id"] != "from-file" || sent.body["secret_id"] != "secret-id-1" {
			t.Errorf("sent %s %s", sent.path, sent.raw)
		}

		auth.RoleIDFile += "-not"
		session, _ = newSession(t, v, auth)
		if err := session.Login(t.Context()); err == nil || !strings.Contains(err.Error(), "no such file") {
			t.Errorf("without the file: %v", err)
		}
	})
}
