package oraclesim_test

import (
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"maps"
	"math/big"
	"net/http"
	"net/url"
	"sync"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const (
	app       = "signer-app"
	appSecret = "Canary-App-7Zq"
	alias     = "signer-1"
	scope     = "urn:opc:resource:faaas:fa:SYSTEMurn:opc:resource:consumer::all"
	generic   = "https://identity.oraclecloud.com/"
)

// All tests share two signing keys, because generating one is slow.
var (
	signingKey = sync.OnceValue(newSigningKey)
	otherKey   = sync.OnceValue(newSigningKey)
)

func newSigningKey() *rsa.PrivateKey {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		panic(err)
	}
	return key
}

// certificateOf returns a DER certificate for key. It expires a year after the tests' clock starts, minus earlier.
func certificateOf(t *testing.T, key *rsa.PrivateKey, earlier time.Duration) []byte {
	t.Helper()
	now := newFakeClock().Now()
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "signer"},
		NotBefore: now.Add(-2 * 365 * day), NotAfter: now.Add(365*day - earlier),
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	must(t, err)
	return der
}

func asPEM(der []byte) []byte { return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}) }

// startTokens starts a pod with an application whose certificate is both assigned to it and trusted by the domain.
func startTokens(t *testing.T, switches oraclesim.Switches) *oraclesim.Server {
	t.Helper()
	sim := startSCIM(t, switches)
	must(t, sim.Pod().Domain.AddApplication(oraclesim.Application{ID: app, Secret: appSecret}))
	certificate := certificateOf(t, signingKey(), 0)
	must(t, sim.Pod().Domain.ImportCertificate(alias, certificate))
	must(t, sim.Pod().Domain.AssignCertificate(app, alias, asPEM(certificate)))
	return sim
}

// An assertion is an unsigned JWT. Its header and claims are maps, so that tests can make them invalid.
type assertion struct {
	header, claims map[string]any
	key            *rsa.PrivateKey
}

// assertionFor returns a valid assertion of the application about subject.
func assertionFor(sim *oraclesim.Server, subject string) assertion {
	now := sim.Pod().Now()
	return assertion{
		header: map[string]any{"alg": "RS256", "typ": "JWT", "kid": alias},
		claims: map[string]any{
			"iss": app, "sub": subject, "aud": generic, "jti": rand.Text(),
			"iat": now.Unix(), "exp": now.Add(5 * time.Minute).Unix(),
		},
		key: signingKey(),
	}
}

// with returns a copy with the given claims replaced. A nil value removes a claim.
func (a assertion) with(claims map[string]any) assertion {
	a.claims = replaced(a.claims, claims)
	return a
}

// under returns a copy with the given header fields replaced.
func (a assertion) under(header map[string]any) assertion {
	a.header = replaced(a.header, header)
	return a
}

func replaced(object, changes map[string]any) map[string]any {
	object = maps.Clone(object)
	maps.Copy(object, changes)
	maps.DeleteFunc(object, func(_ string, value any) bool { return value == nil })
	return object
}

// sign returns the signed JWT. It does not use the simulator's JWT library, so that the library is not tested against itself.
func (a assertion) sign(t *testing.T) string {
	t.Helper()
	var text string
	for i, part := range []map[string]any{a.header, a.claims} {
		encoded, err := json.Marshal(part)
		must(t, err)
		text += []string{"", "."}[i] + base64.RawURLEncoding.EncodeToString(encoded)
	}
	sum := sha256.Sum256([]byte(text))
	signature, err := rsa.SignPKCS1v15(rand.Reader, a.key, crypto.SHA256, sum[:])
	must(t, err)
	return text + "." + base64.RawURLEncoding.EncodeToString(signature)
}

func thumbprint(der []byte) string {
	sum := sha1.Sum(der)
	return base64.RawURLEncoding.EncodeToString(sum[:])
}

// userGrant returns the form that requests a token for the subject of an assertion.
func userGrant(signed string) url.Values {
	return url.Values{
		"grant_type": {"urn:ietf:params:oauth:grant-type:jwt-bearer"}, "assertion": {signed}, "scope": {scope},
	}
}

// withClientAssertion adds a client assertion to form.
func withClientAssertion(form url.Values, signed string) url.Values {
	form.Set("client_assertion_type", "urn:ietf:params:oauth:client-assertion-type:jwt-bearer")
	form.Set("client_assertion", signed)
	return form
}

// requestToken posts form to the domain's token endpoint. It sends a Basic header unless secret is empty.
func requestToken(t *testing.T, sim *oraclesim.Server, id, secret string, form url.Values) reply {
	t.Helper()
	c := call{
		method: "POST", path: "/oauth2/v1/token", domain: true, body: form.Encode(),
		header: map[string]string{"Content-Type": "application/x-www-form-urlencoded"},
	}
	if secret != "" {
		c.user, c.password = id, secret
	}
	return c.do(t, sim)
}

// userToken returns a valid access token of the named user for the pod.
func userToken(t *testing.T, sim *oraclesim.Server, name string) string {
	t.Helper()
	got := requestToken(t, sim, app, appSecret, userGrant(assertionFor(sim, name).sign(t)))
	wantStatus(t, got, http.StatusOK)
	return decodeJSON(t, got.body)["access_token"].(string)
}

// withToken returns a GET request with an access token.
func withToken(path, token string) call { return call{path: path, token: token} }
