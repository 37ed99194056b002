package domain

import (
	"errors"
	"strings"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/jwt"

	"vault-plugin-secrets-oracle-financials/oraclesim/switches"
	"vault-plugin-secrets-oracle-financials/oraclesim/users"
)

// genericAudience is the audience that all domains share. It is also the issuer of their access tokens.
const genericAudience = "https://identity.oraclecloud.com/"

// audienceMatches reports whether an assertion's audience is acceptable to the domain with the given URL.
func audienceMatches(a switches.Audience, named jwt.Audience, domain string) bool {
	own := named.Contains(domain) || named.Contains(domain+"/")
	generic := named.Contains(genericAudience)
	switch a {
	case switches.AudienceDomain:
		return own
	case switches.AudienceGeneric:
		return generic
	}
	return own || generic
}

// clockTolerance is how far an application's clock may be ahead of the domain's clock.
const clockTolerance = time.Minute

// lastSecond is the end of the year 9999 in Unix seconds. A larger timestamp was written in milliseconds by mistake.
const lastSecond = 253_402_300_799

// checkAssertion verifies an assertion (RFC 7523, 3) for the domain with the given URL and returns its claims. Error messages have no
// subject, because callers prefix them with words such as "The assertion". They never quote the assertion. The caller must hold d.mu.
func (d *Domain) checkAssertion(text, domain string) (jwt.Claims, error) {
	var claims jwt.Claims
	token, err := jwt.ParseSigned(text, []jose.SignatureAlgorithm{jose.RS256})
	if err != nil {
		return claims, errors.New("is no JWT that is signed by RS256")
	}
	if err := token.UnsafeClaimsWithoutVerification(&claims); err != nil {
		if errors.Is(err, jwt.ErrUnmarshalNumericDate) {
			return claims, errors.New("holds a time that is not a number")
		}
		return claims, errors.New("holds a claim of the wrong type")
	}

	issuer, ok := d.applications[claims.Issuer]
	if !ok {
		return claims, errors.New("is issued by no application of this domain")
	}

	signer, err := d.signerOf(token.Headers[0], issuer)
	if err != nil {
		return claims, err
	}
	if err := token.Claims(signer.PublicKey, &claims); err != nil {
		return claims, errors.New("is not signed by the key of the certificate that it names")
	}
	return claims, d.accept(claims, domain)
}

// signerOf returns the certificate that an assertion's header identifies by alias or thumbprint. By default it must be both a trusted
// partner certificate and assigned to the issuer.
func (d *Domain) signerOf(header jose.Header, issuer *application) (*certificate, error) {
	thumbprint, _ := header.ExtraHeaders["x5t"].(string)
	if kind, _ := header.ExtraHeaders[jose.HeaderType].(string); !strings.EqualFold(kind, "JWT") {
		return nil, errors.New("is not of the type JWT")
	}
	if header.KeyID == "" && thumbprint == "" {
		return nil, errors.New("names no certificate")
	}

	isNamed := func(c *certificate) bool {
		return (header.KeyID == "" || header.KeyID == c.alias) && (thumbprint == "" || thumbprint == c.sha1())
	}
	for _, partner := range d.partnerCertificates.sorted() {
		switch {
		case !isNamed(partner):
		case !d.users.Now().Before(partner.NotAfter):
			return nil, errors.New("names a certificate that has ended")
		case d.users.Switches().PartnerCertificateEnough || d.isAssigned(issuer, partner, isNamed):
			return partner, nil
		default:
			return nil, errors.New("names a certificate that its application does not have")
		}
	}

	return nil, errors.New("names none of the domain's trusted partner certificates")
}

// isAssigned reports whether the application has a client certificate that equals wanted and satisfies isNamed.
func (d *Domain) isAssigned(a *application, wanted *certificate, isNamed func(*certificate) bool) bool {
	for _, alias := range a.aliases {
		if c := d.clientCertificates.find(alias); c != nil && isNamed(c) && c.Equal(wanted.Certificate) {
			return true
		}
	}
	return false
}

// accept checks the audience and times of an assertion, and records its ID so that it cannot be used again.
func (d *Domain) accept(claims jwt.Claims, domain string) error {
	now := d.users.Now()
	used := users.DigestOf(claims.Issuer + "\n" + claims.ID)
	switch {
	case !audienceMatches(d.users.Switches().DomainAudience, claims.Audience, domain):
		return errors.New("is for another audience")
	case claims.ID == "" || claims.IssuedAt == nil || claims.Expiry == nil:
		return errors.New("lacks one of jti, iat and exp")
	case *claims.IssuedAt > lastSecond || *claims.Expiry > lastSecond:
		return errors.New("holds a time out of range: seconds are meant")
	case claims.IssuedAt.Time().After(now.Add(clockTolerance)) || claims.NotBefore.Time().After(now.Add(clockTolerance)):
		return errors.New("is from the future")
	case !now.Before(claims.Expiry.Time()):
		return errors.New("has ended")
	case now.Before(d.usedAssertions[used]):
		return errors.New("was used before")
	}

	for key, end := range d.usedAssertions {
		if !now.Before(end) {
			delete(d.usedAssertions, key)
		}
	}

	d.usedAssertions[used] = claims.Expiry.Time()
	return nil
}
