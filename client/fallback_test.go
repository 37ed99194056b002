package client_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/client"
)

// fakePod is a fake Oracle that takes both tokens and passwords.
type fakePod struct {
	byToken    *tokenPod
	byPassword *passwordPod
}

func (d fakePod) RoundTrip(r *http.Request) (*http.Response, error) {
	if strings.HasPrefix(r.Header.Get("Authorization"), "Bearer ") {
		return d.byToken.RoundTrip(r)
	}
	return d.byPassword.RoundTrip(r)
}

// noSigner returns the error of token/ for an integration without a signer.
func noSigner() error {
	return &api.ResponseError{StatusCode: http.StatusBadRequest, Errors: []string{"this integration has no access tokens"}}
}

func newFallbackClient(t *testing.T) (*client.Client, combinedVault, fakePod) {
	t.Helper()
	v := combinedVault{tokens: &tokenVault{err: noSigner()}, passwords: newPasswordVault(1)}
	d := fakePod{byToken: &tokenPod{of: v.tokens}, byPassword: newPasswordPod(1)}
	return newClient(t, v, d, func(options *client.Options) { options.Path, options.Fallback = tokenPath, credsPath }), v, d
}

// A running program switches to tokens when the integration gets a signer, and back when it loses it.
func TestFallbackIsUsedUntilTokensAreAvailable(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, v, d := newFallbackClient(t)
		wantSent := func(tokens, passwords int) {
			t.Helper()
			wantStatus(t, c, 200)
			synctest.Wait()
			if len(d.byToken.sent()) != tokens || len(d.byPassword.logins()) != passwords {
				t.Errorf("%d requests with tokens and %d with passwords, want %d and %d",
					len(d.byToken.sent()), len(d.byPassword.logins()), tokens, passwords)
			}
		}
		wantSent(0, 1)
		v.tokens.set(func(s *tokenVault) { s.err = nil })
		wantSent(0, 2) // the cached password is not due for a refresh
		time.Sleep(time.Hour)
		wantSent(1, 2)
		v.tokens.set(func(s *tokenVault) { s.err = noSigner() })
		time.Sleep(time.Hour)
		wantSent(1, 3)
		// When Oracle ends password logins, the first refusal makes the client switch to the token.
		v.tokens.set(func(s *tokenVault) { s.err = nil })
		d.byPassword.set("")
		wantSent(2, 4)
		wantSent(3, 4)
	})
}

func TestFallbackIsUsedOnlyForMissingCredential(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		err   error
		falls bool
	}{
		"no access by tokens":             {noSigner(), true},
		"an engine without token/":        {nil, true},
		"a policy that denies it":         {&api.ResponseError{StatusCode: http.StatusForbidden}, false},
		"a signer that excludes the user": {&api.ResponseError{StatusCode: http.StatusBadRequest, Errors: []string{"not allowed"}}, false},
		"a sealed Vault":                  {&api.ResponseError{StatusCode: http.StatusServiceUnavailable}, false},
		"a Vault that is away":            {errors.New("connection refused"), false},
	} {
		c, v, d := newFallbackClient(t)
		v.tokens.err, v.tokens.nothing = tc.err, tc.err == nil
		_, err := get(t, c, server+"/x")
		if (err == nil) != tc.falls || (len(d.byPassword.logins()) == 1) != tc.falls || !tc.falls && !errors.Is(err, tc.err) {
			t.Errorf("%s: %v after the logins %v, want the password to be used: %t", name, err, d.byPassword.logins(), tc.falls)
		}
	}
	c, v, _ := newFallbackClient(t)
	v.passwords.fail(errors.New("no password either"))
	if _, err := get(t, c, server+"/x"); err == nil || !strings.Contains(err.Error(), "no access tokens") ||
		!strings.Contains(err.Error(), "no password either") {
		t.Errorf("got %v, want what both paths said", err)
	}
}

// The client keeps its cached token while Vault is down, although a password exists.
func TestFallbackIsNotUsedDuringVaultOutage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, v, d := newFallbackClient(t)
		v.tokens.err = nil
		wantStatus(t, c, 200)
		v.tokens.set(func(s *tokenVault) { s.err = errors.New("sealed") })
		time.Sleep(tokenLife - time.Minute)
		wantStatus(t, c, 200)
		if d.byPassword.logins() != nil {
			t.Errorf("the logins were %v, want none", d.byPassword.logins())
		}
	})
}
