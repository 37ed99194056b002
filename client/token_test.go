package client_test

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/client"
)

func TestTokenCredentialIsParsed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, s, _ := newTokenClient(t, nil)
		s.other = map[string]any{"ttl": json.Number("600"), "rotation_period": json.Number("900"), "timeout": json.Number("45")}

		got, err := c.Credential(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		for name, pair := range map[string][2]any{
			"ServerURL": {got.ServerURL, server}, "RESTAPIURL": {got.RESTAPIURL, server + "/fscmRestApi/resources/latest/"},
			"Username": {got.Username, "API"}, "Token": {got.Token.Reveal(), token(1)}, "Password": {got.Password.Reveal(), ""},
			"Expires": {got.Expires, time.Now().Add(tokenLife).UTC()}, "TTL": {got.TTL, 10 * time.Minute}, "Timeout": {got.Timeout, 45 * time.Second},
			"RetryAttempts": {got.RetryAttempts, 3}, "Modules": {got.Modules, []string{"GL"}}, "Version": {got.Version, 0},
		} {
			if !reflect.DeepEqual(pair[0], pair[1]) {
				t.Errorf("%s is %v, want %v", name, pair[0], pair[1])
			}
		}
	})
}

func TestBasicAuthNeedsPassword(t *testing.T) {
	t.Parallel()
	c, _, _ := newTokenClient(t, nil)
	byToken, err := c.Credential(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if username, password, err := byToken.BasicAuth(); !errors.Is(err, client.ErrNoPassword) || username+password != "" {
		t.Errorf("with a token BasicAuth gives %q and %v, want ErrNoPassword", username, err)
	}

	byPassword, err := newClient(t, newPasswordVault(1), newPasswordPod(1), nil).Credential(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if username, given, err := byPassword.BasicAuth(); username != "API" || given != password(1) || err != nil {
		t.Errorf("with a password BasicAuth gives %q, a password that is right: %t, and %v", username, given == password(1), err)
	}
}

func TestInvalidTokenIsRejected(t *testing.T) {
	t.Parallel()
	for name, wrong := range map[string]map[string]any{
		"an empty token":                  {"token": ""},
		"a token that is a number":        {"token": 7},
		"a token of another type":         {"token_type": canary},
		"no ttl":                          {"ttl": nil},
		"no expiry":                       {"expires_time": nil},
		"an invalid expiry":               {"expires_time": canary},
		"an invalid lifetime":             {"rotation_period": canary},
		"no user name":                    {"username": ""},
		"a server without TLS":            {"server_url": "http://pod.example.com"},
		"a token that is about to expire": {"ttl": 2},
	} {
		c, s, g := newTokenClient(t, nil)
		s.other = wrong

		_, err := get(t, c, server+"/x")
		if err == nil {
			t.Errorf("%s: the request succeeded, want an error", name)
			continue
		}

		if !strings.Contains(err.Error(), tokenPath) {
			t.Errorf("%s: error = %q, want %q in it", name, err, tokenPath)
		}
		if strings.Contains(err.Error(), canary) {
			t.Errorf("%s: error = %q, want it without any value of the answer", name, err)
		}
		if len(g.seen) > 0 {
			t.Errorf("%s: sent %v, want nothing", name, g.seen)
		}
	}
}

// In a day of requests none carries an expired token, and Vault is read once per two thirds of a token's lifetime.
func TestTokenIsReadAgainWhenItsTTLIsOver(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, s, g := newTokenClient(t, nil)
		for range 24 * 360 {
			wantStatus(t, c, 200)
			time.Sleep(10 * time.Second)
		}

		if n := s.count(); n < 140 || n > 144 || s.number != n {
			t.Errorf("%d readings brought %d tokens in a day, want 144, each another one", n, s.number)
		}
		if g.expired > 0 || g.other > 0 {
			t.Errorf("%d requests had a token that had ended, and %d none", g.expired, g.other)
		}
	})
}

// A program's own Vault implementation may take no query parameters. It then gets the same token until that has almost expired.
func TestVaultWithoutArgumentsServesTokensToo(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := &tokenVault{}
		g := &tokenPod{of: s}
		c := newClient(t, struct{ client.Vault }{s}, g, func(options *client.Options) { options.Path = tokenPath })
		for range 24 * 360 {
			wantStatus(t, c, 200)
			time.Sleep(10 * time.Second)
		}

		if g.expired > 0 {
			t.Errorf("%d requests had a token that had ended", g.expired)
		}
	})
}

// A program that was idle until its token expired gets a new one first.
func TestExpiredTokenIsNotSent(t *testing.T) {
	t.Parallel()
	for _, after := range []time.Duration{tokenLife - time.Second, tokenLife, 24 * time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			c, s, g := newTokenClient(t, nil)
			wantStatus(t, c, 200)
			s.delay = 2 * time.Second
			time.Sleep(after)
			wantStatus(t, c, 200)
			if got := g.sent(); !slices.Equal(got, []int{1, 2}) {
				t.Errorf("after %s the tokens were %v, want the second", after, got)
			}
		})
	}
}

func TestTokenThatExpiresInQueueIsNotSent(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, s, g := newTokenClient(t, func(options *client.Options) { options.MaxInFlight = 1 })
		wantStatus(t, c, 200)

		s.set(func(s *tokenVault) { s.down = true })
		g.delay = 20 * time.Second
		time.Sleep(tokenLife - 15*time.Second)
		concurrently(t, 2, func() { _, _ = get(t, c, server+"/x") })

		if got := g.sent(); len(got) != 2 || g.expired > 0 {
			t.Errorf("%d requests were sent, %d with a token that had ended, want two and none", len(got), g.expired)
		}
	})
}

func TestCachedTokenIsUsedDuringOutage(t *testing.T) {
	t.Parallel()
	sealed := errors.New("sealed")
	for name, away := range map[string]func(*tokenVault){
		"Vault":               func(s *tokenVault) { s.err = sealed },
		"the identity domain": func(s *tokenVault) { s.down = true },
		"a Vault that hangs":  func(s *tokenVault) { s.delay = time.Hour },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				c, s, g := newTokenClient(t, nil)
				wantStatus(t, c, 200)

				s.set(away)
				for range int(tokenLife/time.Second) - 6 {
					time.Sleep(time.Second)
					begun := time.Now()
					wantStatus(t, c, 200)
					if time.Since(begun) > 0 {
						t.Fatalf("a request waited %s for Vault", time.Since(begun))
					}
				}

				if n := s.count(); n > 62 {
					t.Errorf("Vault was asked %d times, want each five seconds at most", n)
				}

				time.Sleep(10 * time.Second)
				_, err := get(t, c, server+"/x")
				if err == nil || errors.Is(err, client.ErrRefused) {
					t.Errorf("error after the token expired = %v, want one other than ErrRefused", err)
				}
				if s.err != nil && !errors.Is(err, sealed) {
					t.Errorf("error after the token expired = %q, want one that wraps %q", err, sealed)
				}
				if g.expired > 0 {
					t.Errorf("requests with an expired token = %d, want 0", g.expired)
				}

				s.set(func(s *tokenVault) { s.err, s.down, s.delay = nil, false, 0 })
				time.Sleep(30 * time.Second)
				wantStatus(t, c, 200)
			})
		})
	}
}

// A refresh needs one read of Vault, however many requests are running.
func TestTokenRefreshDoesNotBlockConcurrentRequests(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, s, g := newTokenClient(t, func(options *client.Options) { options.MaxInFlight = 100 })
		wantStatus(t, c, 200)

		s.delay, g.delay = time.Second, 3*time.Second
		time.Sleep(10 * time.Minute)

		for range 2 { // before and after the read has finished
			begun := time.Now()
			concurrently(t, 100, func() { wantStatus(t, c, 200) })
			if time.Since(begun) != 3*time.Second || g.maxInFlight != 100 {
				t.Errorf("a hundred requests took %s, %d at once, want 3s and all", time.Since(begun), g.maxInFlight)
			}
		}

		if got := slices.Compact(g.sent()); !slices.Equal(got, []int{1, 2}) || s.count() != 2 || s.maxInFlight != 1 {
			t.Errorf("the tokens were %v, want the second from its reading on, by %d readings, %d at once", got, s.count(), s.maxInFlight)
		}
	})
}

func TestTokenGoesToItsServerOnly(t *testing.T) {
	t.Parallel()
	for _, address := range []string{"http://pod.example.com/x", server + ":8443/x", "https://example.com/x", "https://pod.example.com@evil.example/x"} {
		c, _, g := newTokenClient(t, nil)

		status, err := get(t, c, address)
		if err == nil {
			t.Errorf("%s: status = %d, want an error", address, status)
			continue
		}

		if strings.Contains(err.Error(), canary) {
			t.Errorf("%s: error = %q, want it without the token", address, err)
		}
		if sent := g.sent(); len(sent) > 0 {
			t.Errorf("%s: tokens sent = %v, want none", address, sent)
		}
		if g.other > 0 {
			t.Errorf("%s: other requests = %d, want 0", address, g.other)
		}
	}
}

// A program that was written for passwords moves to tokens by changing only Options.Path.
func TestPathSelectsTokenOrPassword(t *testing.T) {
	t.Parallel()
	s := &tokenVault{}
	v := combinedVault{tokens: s, passwords: newPasswordVault(1)}
	for path, want := range map[string]string{tokenPath: "Bearer " + token(1), credsPath: "Basic "} {
		var got string
		c := newClient(t, v, roundTrip(func(r *http.Request) (*http.Response, error) {
			got = r.Header.Get("Authorization")
			return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody, Request: r}, nil
		}), func(options *client.Options) { options.Path = path })
		wantStatus(t, c, 200)
		if !strings.HasPrefix(got, want) {
			t.Errorf("%s: the header is another than %s…", path, want[:6])
		}
	}
}

type roundTrip func(*http.Request) (*http.Response, error)

func (f roundTrip) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// combinedVault is a fake Vault whose integration has a token and a password.
type combinedVault struct {
	tokens    *tokenVault
	passwords *passwordVault
}

func (b combinedVault) ReadWithContext(ctx context.Context, path string) (*api.Secret, error) {
	return b.ReadWithDataWithContext(ctx, path, nil)
}

func (b combinedVault) ReadWithDataWithContext(ctx context.Context, path string, arguments map[string][]string) (*api.Secret, error) {
	if path == tokenPath {
		return b.tokens.ReadWithDataWithContext(ctx, path, arguments)
	}
	return b.passwords.ReadWithContext(ctx, path)
}
