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

func newFallbackClient(t *testing.T, changes ...func(*client.Options)) (*client.Client, combinedVault, fakePod) {
	t.Helper()
	v := combinedVault{tokens: &tokenVault{err: noSigner()}, passwords: newPasswordVault(1)}
	d := fakePod{byToken: &tokenPod{of: v.tokens}, byPassword: newPasswordPod(1)}
	c := newClient(t, v, d, func(options *client.Options) {
		options.Path = tokenPath
		options.Fallback = credsPath
		for _, change := range changes {
			change(options)
		}
	})
	return c, v, d
}

func withWatch(options *client.Options) { options.Watch = true }

// callFor sends a request after each gap until the duration has passed, and wants all of them to succeed.
func callFor(t *testing.T, c *client.Client, duration, gap time.Duration) {
	t.Helper()
	for range duration / gap {
		time.Sleep(gap)
		wantStatus(t, c, 200)
		synctest.Wait()
	}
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

		wantErr := tc.err
		wantLogins := 0
		if tc.falls {
			wantErr = nil
			wantLogins = 1
		}
		if !errors.Is(err, wantErr) {
			t.Errorf("%s: error = %v, want %v", name, err, wantErr)
		}
		if logins := d.byPassword.logins(); len(logins) != wantLogins {
			t.Errorf("%s: logins with the password = %v, want %d of them", name, logins, wantLogins)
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

// Each read of token/ without a signer is an error in Vault's audit log.
func TestWorkingPasswordRarelyAsksForToken(t *testing.T) {
	t.Parallel()
	for _, gap := range []time.Duration{200 * time.Millisecond, time.Second, 2 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			c, v, _ := newFallbackClient(t, withWatch)

			callFor(t, c, 10*time.Minute, gap)

			if got, want := v.tokens.count(), v.passwords.count()/12; got > want {
				t.Errorf("a call every %s: got %d reads of token/, want at most %d", gap, got, want)
			}
		})
	}
}

func TestBusyClientSwitchesToTokensWithin30Seconds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, v, d := newFallbackClient(t, withWatch)
		wantStatus(t, c, 200)

		v.tokens.set(func(s *tokenVault) { s.err = nil })
		callFor(t, c, 29*time.Second, time.Second)

		if len(d.byToken.sent()) == 0 {
			t.Error("got no request with a token, want at least one")
		}
	})
}

func TestDenialOfEitherPathStopsPassword(t *testing.T) {
	t.Parallel()
	denied := &api.ResponseError{StatusCode: http.StatusForbidden}
	for name, tc := range map[string]struct {
		deny   func(combinedVault)
		within time.Duration
	}{
		"token": {func(v combinedVault) { v.tokens.set(func(s *tokenVault) { s.err = denied }) }, 29 * time.Second},
		"creds": {func(v combinedVault) { v.passwords.fail(denied) }, time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			c, v, _ := newFallbackClient(t, withWatch)
			wantStatus(t, c, 200)

			tc.deny(v)
			time.Sleep(tc.within)

			if _, err := get(t, c, server+"/x"); !errors.Is(err, denied) {
				t.Errorf("%s after the denial of %s: got %v, want that denial", tc.within, name, err)
			}
		})
	}
}

func TestLostPasswordAsksForTokenAtOnce(t *testing.T) {
	t.Parallel()
	removed := &api.ResponseError{StatusCode: http.StatusBadRequest, Errors: []string{"this integration has no password"}}
	for name, lose := range map[string]func(*passwordVault, *passwordPod){
		"rejected": func(_ *passwordVault, pod *passwordPod) { pod.set("") },
		"withheld": func(v *passwordVault, _ *passwordPod) { v.serve(1, map[string]any{"password_state": "refused"}) },
		"rotating": func(v *passwordVault, _ *passwordPod) { v.serve(1, map[string]any{"password_state": "rotating"}) },
		"removed":  func(v *passwordVault, _ *passwordPod) { v.fail(removed) },
		"denied":   func(v *passwordVault, _ *passwordPod) { v.fail(&api.ResponseError{StatusCode: http.StatusForbidden}) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				c, v, d := newFallbackClient(t, withWatch)
				wantStatus(t, c, 200)

				v.tokens.set(func(s *tokenVault) { s.err = nil })
				lose(v.passwords, d.byPassword)
				began := time.Now()
				callFor(t, c, 20*time.Second, time.Second)

				if got := len(d.byToken.sent()); got != 20 {
					t.Errorf("got %d requests with a token, want all 20", got)
				}
				if waited := time.Since(began) - 20*time.Second; waited != 0 {
					t.Errorf("requests waited for %s, want no wait", waited)
				}
			})
		})
	}
}
