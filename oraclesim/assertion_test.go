package oraclesim_test

import (
	"encoding/base64"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

type object = map[string]any

// Each assertion is sent twice: as a user assertion and as a client assertion.
func TestAssertions(t *testing.T) {
	t.Parallel()
	const (
		noJWT   = "is no JWT that is signed by RS256"
		noKey   = "is not signed by the key of the certificate that it names"
		unknown = "names none of the domain's trusted partner certificates"
		nobody  = "is issued by no application of this domain"
		claim   = "holds a claim of the wrong type"
		others  = "is for another audience"
		lacks   = "lacks one of jti, iat and exp"
		tooBig  = "holds a time out of range: seconds are meant"
		future  = "is from the future"
	)

	x5t := thumbprint(certificateOf(t, signingKey(), 0))
	other := base64.RawURLEncoding.EncodeToString([]byte(strings.Repeat("x", 20)))
	in := func(d time.Duration) int64 { return newFakeClock().Now().Add(d).Unix() }

	byDomain := oraclesim.Switches{DomainAudience: oraclesim.AudienceDomain}
	byGeneric := oraclesim.Switches{DomainAudience: oraclesim.AudienceGeneric}
	tests := map[string]struct {
		header, claims object // differences from a valid assertion; DOMAIN stands for the domain's address
		spoil          func(signed string) string
		switches       oraclesim.Switches
		want           string // the error; empty if the assertion is valid
	}{
		"good":                      {},
		"by its thumbprint":         {header: object{"kid": nil, "x5t": x5t}},
		"by alias and thumbprint":   {header: object{"x5t": x5t}},
		"no JWT":                    {spoil: func(string) string { return "abc" }, want: noJWT},
		"another algorithm":         {header: object{"alg": "RS512"}, want: noJWT},
		"unsigned":                  {header: object{"alg": "none"}, want: noJWT},
		"no type":                   {header: object{"typ": nil}, want: "is not of the type JWT"},
		"no certificate named":      {header: object{"kid": nil}, want: "names no certificate"},
		"another alias":             {header: object{"kid": "signer-2"}, want: unknown},
		"the alias in another case": {header: object{"kid": "SIGNER-1"}, want: unknown},
		"another thumbprint":        {header: object{"kid": nil, "x5t": other}, want: unknown},
		"a padded thumbprint":       {header: object{"kid": nil, "x5t": x5t + "="}, want: unknown},
		"two that differ":           {header: object{"x5t": other}, want: unknown},
		"a spoilt signature": {spoil: func(signed string) string {
			return signed[:len(signed)-9] + "AAAAAAAAA"
		}, want: noKey},

		"another issuer":     {claims: object{"iss": "other"}, want: nobody},
		"no issuer":          {claims: object{"iss": nil}, want: nobody},
		"a client's":         {claims: object{"iss": client}, want: nobody},
		"a number as issuer": {claims: object{"iss": 7}, want: claim},
		"for the domain":     {claims: object{"aud": "DOMAIN"}},
		"with a slash":       {claims: object{"aud": "DOMAIN/"}},
		"for several":        {claims: object{"aud": []string{"https://else/", generic}}},
		"for nobody":         {claims: object{"aud": nil}, want: others},
		"for another":        {claims: object{"aud": "https://localhost:1"}, want: others},
		"without the slash":  {claims: object{"aud": strings.TrimSuffix(generic, "/")}, want: others},

		"domain alone: it":         {claims: object{"aud": "DOMAIN"}, switches: byDomain},
		"domain alone: generic":    {switches: byDomain, want: others},
		"generic alone: it":        {switches: byGeneric},
		"generic alone: domain":    {claims: object{"aud": "DOMAIN"}, switches: byGeneric, want: others},
		"no jti":                   {claims: object{"jti": nil}, want: lacks},
		"no iat":                   {claims: object{"iat": nil}, want: lacks},
		"no exp":                   {claims: object{"exp": nil}, want: lacks},
		"exp in milliseconds":      {claims: object{"exp": in(time.Minute) * 1000}, want: tooBig},
		"iat in milliseconds":      {claims: object{"iat": in(0) * 1000}, want: tooBig},
		"exp as text":              {claims: object{"exp": "1767269100"}, want: "holds a time that is not a number"},
		"a minute ahead":           {claims: object{"iat": in(time.Minute)}},
		"more than a minute ahead": {claims: object{"iat": in(time.Minute + time.Second)}, want: future},
		"not good yet":             {claims: object{"nbf": in(time.Minute + time.Second)}, want: future},
		"in its last second":       {claims: object{"exp": in(time.Second)}},
		"ended":                    {claims: object{"exp": in(0)}, want: "has ended"},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			sim := startTokens(t, test.switches)
			if aud, ok := test.claims["aud"].(string); ok {
				test.claims["aud"] = strings.Replace(aud, "DOMAIN", sim.DomainURL(), 1)
			}

			signed := func(subject string) string {
				text := assertionFor(sim, subject).under(test.header).with(test.claims).sign(t)
				if test.spoil != nil {
					return test.spoil(text)
				}
				return text
			}

			got := requestToken(t, sim, app, appSecret, userGrant(signed(user)))
			wantGrant(t, got, http.StatusBadRequest, "invalid_grant", "The assertion ", test.want)

			got = requestToken(t, sim, "", "", withClientAssertion(userGrant(signed(user)), signed(app)))
			wantGrant(t, got, http.StatusUnauthorized, "invalid_client", "The client assertion ", test.want)
		})
	}
}

// wantGrant checks that the token endpoint refused the request as described, or issued a token if want is empty.
func wantGrant(t *testing.T, got reply, status int, code, before, want string) {
	t.Helper()
	if want == "" {
		wantStatus(t, got, http.StatusOK)
		return
	}

	if got.status != status {
		t.Errorf("status = %d, want %d; body %q", got.status, status, got.body)
	}
	wantBody := map[string]any{"error": code, "error_description": before + want + "."}
	if diff := cmp.Diff(wantBody, decodeJSON(t, got.body)); diff != "" {
		t.Errorf("body (-want +got):\n%s", diff)
	}
}

// An assertion is valid only if both the domain and the application have its certificate.
func TestCertificateMustBeInDomainAndApplication(t *testing.T) {
	t.Parallel()
	const (
		unknown = "names none of the domain's trusted partner certificates"
		notHad  = "names a certificate that its application does not have"
	)
	ending := 365*day - time.Hour // makes the certificate expire an hour after the clock starts

	tests := map[string]struct {
		change   func(t *testing.T, pod *oraclesim.Pod) error
		switches oraclesim.Switches
		want     string
	}{
		"not trusted": {change: func(_ *testing.T, p *oraclesim.Pod) error { return p.Domain.RemoveCertificate(alias) }, want: unknown},
		"not trusted, and the domain is enough": {
			change:   func(_ *testing.T, p *oraclesim.Pod) error { return p.Domain.RemoveCertificate(alias) },
			switches: oraclesim.Switches{PartnerCertificateEnough: true}, want: unknown,
		},
		"not the application's": {change: func(_ *testing.T, p *oraclesim.Pod) error { return p.Domain.UnassignCertificate(app, alias) }, want: notHad},
		"not the application's, and the domain is enough": {
			change:   func(_ *testing.T, p *oraclesim.Pod) error { return p.Domain.UnassignCertificate(app, alias) },
			switches: oraclesim.Switches{PartnerCertificateEnough: true},
		},
		"another application's": {change: func(t *testing.T, p *oraclesim.Pod) error {
			t.Helper()
			must(t, p.Domain.AddApplication(oraclesim.Application{ID: "other"}))
			must(t, p.Domain.AssignCertificate("other", alias, certificateOf(t, signingKey(), 0)))
			return p.Domain.UnassignCertificate(app, alias)
		}, want: notHad},
		"another one of the same alias": {change: func(t *testing.T, p *oraclesim.Pod) error {
			t.Helper()
			must(t, p.Domain.UnassignCertificate(app, alias))
			return p.Domain.AssignCertificate(app, alias, certificateOf(t, otherKey(), 0))
		}, want: notHad},
		"ended": {change: func(t *testing.T, p *oraclesim.Pod) error {
			t.Helper()
			must(t, p.Domain.RemoveCertificate(alias))
			must(t, p.Domain.ImportCertificate(alias, certificateOf(t, signingKey(), ending)))
			p.AdvanceClock(time.Hour)
			return nil
		}, want: "names a certificate that has ended"},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			sim := startTokens(t, test.switches)
			must(t, test.change(t, sim.Pod()))
			got := requestToken(t, sim, app, appSecret, userGrant(assertionFor(sim, user).sign(t)))
			wantGrant(t, got, http.StatusBadRequest, "invalid_grant", "The assertion ", test.want)
		})
	}
}

// An assertion's jti is refused a second time until that assertion has expired.
func TestReplayedAssertionIsRefused(t *testing.T) {
	t.Parallel()
	sim := startTokens(t, oraclesim.Switches{})
	once := userGrant(assertionFor(sim, user).with(object{"jti": "one"}).sign(t))
	wantGrant(t, requestToken(t, sim, app, appSecret, once), 0, "", "", "")
	wantGrant(t, requestToken(t, sim, app, appSecret, once), http.StatusBadRequest, "invalid_grant", "The assertion ", "was used before")
	both := withClientAssertion(userGrant(assertionFor(sim, user).with(object{"jti": "two"}).sign(t)),
		assertionFor(sim, app).with(object{"jti": "two"}).sign(t))
	wantGrant(t, requestToken(t, sim, "", "", both), http.StatusBadRequest, "invalid_grant", "The assertion ", "was used before")
	sim.Pod().AdvanceClock(5 * time.Minute)
	again := userGrant(assertionFor(sim, user).with(object{"jti": "one"}).sign(t))
	wantGrant(t, requestToken(t, sim, app, appSecret, again), 0, "", "", "")
}
