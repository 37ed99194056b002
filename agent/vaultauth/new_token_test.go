package vaultauth_test

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
)

// loggedInWithLag returns a session that has just logged in to a Vault which denies each token until it is lag old.
func loggedInWithLag(t *testing.T, lag time.Duration) (*vaultauth.Session, *fakeVault) {
	t.Helper()
	v := newFakeVault()
	v.lag = lag
	session, _ := newSession(t, v, approle(t, v.secretID))
	if err := session.Login(t.Context()); err != nil {
		t.Fatal(err)
	}
	return session, v
}

func writeSweep(ctx context.Context, session *vaultauth.Session) error {
	client, err := session.Client()
	if err == nil {
		_, err = client.Logical().WriteWithContext(ctx, "oracle-financials/sweep", map[string]any{"limit": "7"})
	}
	return err
}

func TestNewTokenIsTriedAgainAtAStandby(t *testing.T) {
	t.Parallel()
	for _, lag := range []time.Duration{50 * time.Millisecond, 2900 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			session, v := loggedInWithLag(t, lag)

			if err := writeSweep(t.Context(), session); err != nil {
				t.Errorf("with a lag of %s: %v, want the write to succeed", lag, err)
			}
			if got := v.last(t, "/sweep").body["limit"]; got != "7" {
				t.Errorf("with a lag of %s: the repeated write has the limit %v, want 7", lag, got)
			}
		})
	}
}

func TestNewTokenIsRevokedAtAStandby(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		session, v := loggedInWithLag(t, time.Second)

		session.RevokeToken(t.Context())

		if len(v.tokens) > 0 {
			t.Error("the token was not revoked")
		}
	})
}

func TestMissingPermissionIsReportedSoon(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		supplied             bool
		age, timeout, within time.Duration
	}{
		"a new token":                 {timeout: time.Minute, within: 3 * time.Second},
		"a new token and little time": {timeout: time.Second, within: time.Second},
		"an older token":              {age: 3 * time.Second, timeout: time.Minute},
		"a supplied token":            {supplied: true, timeout: time.Minute},
	} {
		synctest.Test(t, func(t *testing.T) {
			v := newFakeVault()
			v.denies = true
			auth := approle(t, v.secretID)
			if test.supplied {
				v.addToken("hvs.supplied", time.Hour, false)
				auth = config.Auth{Method: config.MethodTokenFile, TokenFile: file(t, "hvs.supplied")}
			}
			session, _ := newSession(t, v, auth)
			if err := session.Login(t.Context()); err != nil {
				t.Fatal(err)
			}
			time.Sleep(test.age)
			ctx, cancel := context.WithTimeout(t.Context(), test.timeout)
			defer cancel()

			began := time.Now()
			err := writeSweep(ctx, session)

			denial, ok := errors.AsType[*api.ResponseError](err)
			if took := time.Since(began); !ok || denial.StatusCode != http.StatusForbidden || took > test.within {
				t.Errorf("%s: got %v after %s, want a 403 within %s", name, err, took, test.within)
			}
		})
	}
}

// After any other error, Vault may have acted on the request.
func TestOnlyDenialsOfNewTokenAreRepeated(t *testing.T) {
	t.Parallel()
	for name, fail := range map[string]func(*fakeVault){
		"no connection":  func(v *fakeVault) { v.down = true },
		"internal error": func(v *fakeVault) { v.unaudited = true },
	} {
		synctest.Test(t, func(t *testing.T) {
			session, v := loggedInWithLag(t, 0)
			v.set(fail)

			err := writeSweep(t.Context(), session)

			if sent := v.count("/sweep"); err == nil || sent != 1 {
				t.Errorf("%s: got %v after %d requests, want an error after one", name, err, sent)
			}
		})
	}
}
