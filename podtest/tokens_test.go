package podtest

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"math/big"
	"strings"
	"sync"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const signer = "podtest-signer"

// signingKey is shared by all pods, because generating it is slow.
var signingKey = sync.OnceValues(func() (der []byte, private string) {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		panic(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(24 * time.Hour)}
	der, err = x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		panic(err)
	}
	sealed, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		panic(err)
	}
	return der, base64.StdEncoding.EncodeToString(sealed)
})

// tokensOf returns a valid token of the user, and a revoked token of another user.
func tokensOf(t *testing.T, sim *oraclesim.Server) (good, ended string) {
	t.Helper()
	der, private := signingKey()
	must(t, sim.Pod().Domain.AddApplication(oraclesim.Application{ID: signer}))
	must(t, sim.Pod().Domain.ImportCertificate(signer, der))
	must(t, sim.Pod().Domain.AssignCertificate(signer, signer, der))

	client := oracle.NewClient()
	defer client.Close()
	give := func(username string) string {
		token, _, answer := client.UserToken(t.Context(), oracle.TokenRequest{
			Endpoint: oracle.Endpoint{
				ServerURL: sim.DomainURL(), CACert: string(sim.CACertPEM()), AllowedHosts: []string{"localhost"},
				Timeout: requestTimeout,
			},
			ClientID: signer, Scope: sim.Pod().Domain.FusionScope(), Audience: "https://identity.oraclecloud.com/",
			Key: oracle.SigningKey{Alias: signer, Private: secret.New(private)}, Username: username, Life: time.Hour,
		})
		if answer.Outcome != oracle.OK {
			t.Fatalf("the domain gives no token: %+v", answer)
		}
		return token.Token.Reveal()
	}

	ended = give(nobody)
	sim.Pod().Domain.RevokeUserTokens()
	good = give(user)
	sim.Pod().ResetLogs()
	return good, ended
}

// Without an expired token, no token is refused. Without any token, the token checks stay untested.
func TestTokenChecksNeedTheirTokens(t *testing.T) {
	t.Parallel()
	p := start(t, oraclesim.Switches{BearerRefusalsCount: true})
	delete(p.env, "ENDED_TOKEN_FILE")

	got := p.run(t)
	if left := strings.Join(got.marked("untested"), " "); left != "refused-token token-counts "+changing || got.err != nil {
		t.Errorf("error %v, untested are %q", got.err, left)
	}

	for _, name := range []string{user, nobody} {
		for _, r := range p.sim.Pod().BearerRequests(name) {
			if !r.Accepted {
				t.Errorf("a token of %s was refused at %s", name, r.Path)
			}
		}
	}

	delete(p.env, "TOKEN")
	if left := strings.Join(p.run(t).marked("untested"), " "); left != "token-modules refused-token token-counts "+changing {
		t.Errorf("without any token untested are %q", left)
	}
}

// After the user's own token is refused, the wrong password is not sent.
func TestNoWrongPasswordAfterRefusedToken(t *testing.T) {
	t.Parallel()
	p := start(t, oraclesim.Switches{})
	p.sim.Pod().Domain.RevokeUserTokens()
	got := p.run(t)
	if differ := strings.Join(got.marked("**DIFFERS**"), " "); differ != "token-modules" {
		t.Errorf("these differ: %q", differ)
	}
	if refused := p.refusedLogins(); refused != 0 || got.verdicts()["refused-login"] != "untested" {
		t.Errorf("%d logins were refused after a token was", refused)
	}
}

func TestInvalidTokensAreRejected(t *testing.T) {
	t.Parallel()
	of := func(name string) string {
		return "e30." + base64.RawURLEncoding.EncodeToString([]byte(`{"sub":"`+name+`"}`)) + ".e30"
	}
	for name, test := range map[string]struct{ variable, token, want string }{
		"no token":        {"TOKEN", "Canary-7Zq!", "TOKEN must be an access token that names a user"},
		"of nobody":       {"TOKEN", of(""), "TOKEN must be an access token that names a user"},
		"of another user": {"TOKEN", of(nobody), "TOKEN must be one of the user in USERNAME"},
		"of the user":     {"ENDED_TOKEN", of(user), "ENDED_TOKEN must be one of another user than"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := runWith(t, given(test.variable, test.token))
			if !got.rejected() || !strings.Contains(got.message(), test.want) || strings.Contains(got.message(), test.token) {
				t.Errorf("error %v, want %q", got.err, test.want)
			}
		})
	}
}
