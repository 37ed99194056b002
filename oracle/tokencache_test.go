package oracle_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func client(id string) oracle.Directory {
	return oracle.Directory{
		Kind: oracle.IdentityDomain, Endpoint: oracle.Endpoint{ServerURL: "https://idcs-1.identity.oraclecloud.com"},
		Login: oracle.Login{Username: id, Password: secret.New(clientSecret)},
	}
}

// A token is used until exactly TokenMargin before it expires.
func TestCachedTokenExpires(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ life, used time.Duration }{
		"an hour":                   {time.Hour, time.Hour - oracle.TokenMargin},
		"hardly more than a margin": {oracle.TokenMargin + time.Second, time.Second},
		"a margin":                  {oracle.TokenMargin, 0},
		"a second":                  {time.Second, 0},
		"not said":                  {0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				c, owner := oracle.NewClient(), client(clientID)
				c.KeepToken(owner, accessToken, test.life)

				if test.used > 0 {
					time.Sleep(test.used - time.Nanosecond)
					if c.CachedToken(owner) != accessToken {
						t.Error("not used, although it lives long enough")
					}
					time.Sleep(time.Nanosecond)
				}

				if token := c.CachedToken(owner); token != "" {
					t.Error("still used")
				}
			})
		})
	}
}

// A new token replaces the old one, and is used only with the secret that obtained it.
func TestTokensAreReplaced(t *testing.T) {
	t.Parallel()
	c, owner := oracle.NewClient(), client(clientID)
	changed := owner
	changed.Login.Password = secret.New("changed")
	c.KeepToken(owner, "one", time.Hour)
	c.KeepToken(owner, "two", time.Hour)
	if c.CachedToken(owner) != "two" || c.CachedToken(changed) != "" {
		t.Errorf("%q, and with another secret %q", c.CachedToken(owner), c.CachedToken(changed))
	}

	c.KeepToken(changed, "three", time.Hour)
	if c.CachedToken(owner) != "" || c.CachedToken(changed) != "three" {
		t.Errorf("after a change %q, and with the old secret %q", c.CachedToken(changed), c.CachedToken(owner))
	}
}

// A late refusal of an old token must not drop the token that another caller has obtained since.
func TestOnlyRefusedTokenIsDropped(t *testing.T) {
	t.Parallel()
	c, owner := oracle.NewClient(), client(clientID)
	c.KeepToken(owner, "two", time.Hour)
	c.DropToken(owner, "one")
	if c.CachedToken(owner) != "two" {
		t.Error("a refusal of the token before drops the new one")
	}
	c.DropToken(owner, "two")
	if c.CachedToken(owner) != "" {
		t.Error("a token that was refused is used again")
	}
}

// ForgetToken drops only the token of the given client and secret, and the next lookup logs in.
func TestForgetToken(t *testing.T) {
	t.Parallel()
	p := domain{token: okJSON(tokenAnswer), users: okJSON(counted())}.start(t)
	c, owner, other := newClient(t), domainAt(p), client("other")
	changed := owner
	changed.Login.Password = secret.New("changed")
	c.ForgetToken(owner) // no token is cached yet
	c.LookUp(within(t, patience), owner, someone)
	c.KeepToken(other, "theirs", time.Hour)
	c.ForgetToken(changed)
	if c.CachedToken(owner) != accessToken {
		t.Error("forgotten for a secret that the token was not got with")
	}

	c.ForgetToken(owner)
	if c.CachedToken(owner) != "" || c.CachedToken(other) != "theirs" {
		t.Errorf("after forgetting one, %q and %q", c.CachedToken(owner), c.CachedToken(other))
	}

	look := c.LookUp(within(t, patience), owner, someone)
	if look.Login != oracle.LoginAccepted || asked(p) != "token Basic, Users Bearer, token Basic, Users Bearer" {
		t.Errorf("%+v after %s", look, asked(p))
	}
}

// The cache is limited in size, and always holds the latest token.
func TestTokensAreBounded(t *testing.T) {
	t.Parallel()
	c := oracle.NewClient()
	const n = 3*oracle.MaxTokens + 1
	for i := range n {
		owner := client(fmt.Sprint(i))
		c.KeepToken(owner, fmt.Sprint(i), time.Hour)
		if c.CachedToken(owner) != fmt.Sprint(i) {
			t.Fatalf("token %d is not kept", i)
		}
	}

	if kept := c.TokensKept(); kept == 0 || kept > oracle.MaxTokens {
		t.Errorf("%d tokens kept, want at most %d", kept, oracle.MaxTokens)
	}

	c.Close()
	if kept := c.TokensKept(); kept != 0 {
		t.Errorf("%d tokens kept by a client that is closed", kept)
	}
}
