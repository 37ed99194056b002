package patch

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// Bounds and defaults of a signer's fields.
const (
	DefaultAudience       = "https://identity.oraclecloud.com/"
	defaultTokenTTL       = 15 * time.Minute
	MinTokenTTL           = 2 * time.Minute
	MaxTokenTTL           = time.Hour
	defaultCertificateTTL = 365 * account.Day
	maxCertificateTTL     = 3650 * account.Day
	defaultRenewBefore    = 30 * account.Day
	maxOAuthText          = 1024 // far above Oracle's client ids and scopes
)

// Signer is a write to a signer. Its fields have the meaning of the API's fields of the same names.
type Signer struct {
	Options
	Endpoint       Endpoint
	ClientID       Field[string]
	Scope          Field[string]
	Audience       Field[string]
	Directory      Field[string]
	Allowlist      Allowlist
	TokenTTL       Field[time.Duration]
	CertificateTTL Field[time.Duration]
	RenewBefore    Field[time.Duration]
	Disabled       Field[bool]
}

// Apply returns the signer that results from the write. The stored signer is old, which is zero for a new one.
func (p Signer) Apply(old store.SignerEntry) (_ store.SignerEntry, warnings []string, err error) {
	next := old.Clone()
	creates := old.Signer.ID == ""
	if creates {
		if p.MustExist {
			return store.SignerEntry{}, nil, usererror.UnknownSigner(p.Name)
		}
		next.Timeout = defaultTimeout
		next.Signer = account.Signer{
			TokenTTL:       defaultTokenTTL,
			CertificateTTL: defaultCertificateTTL,
			RenewBefore:    defaultRenewBefore,
		}
	}

	e, warnings, err := p.Endpoint.apply(next.Endpoint(), "the identity domain's address, such as https://idcs-0123.identity.oraclecloud.com")
	if err != nil {
		return store.SignerEntry{}, nil, err
	}
	next.Signer.URL = e.URL
	next.CACert = e.CACert
	next.Timeout = e.Timeout
	if !creates && e.URL != old.Signer.URL {
		warnings = append(warnings, keysReplacedWarning(old))
	}

	s := &next.Signer
	p.Disabled.Apply(&s.Disabled, false)
	listWarnings, listErr := p.Allowlist.apply(&s.AllowedUsernames, &s.AllowedServerHosts, &s.AllowedIntegrations)
	if err := cmp.Or(p.applyOAuthClient(s), listErr, checkSignerAllowlists(*s), p.applyLifetimes(s)); err != nil {
		return store.SignerEntry{}, nil, err
	}

	newTokenSettings := creates || !sameTokenSettings(old, next)
	if newTokenSettings {
		s.Revision++ // a new revision invalidates the cached tokens
		s.Health = account.SignerHealth{}
	}

	// Test each key again, because the domain may accept it with the new settings.
	if newTokenSettings || !slices.Equal(old.Signer.AllowedUsernames, s.AllowedUsernames) {
		for i := range next.Keys {
			next.Keys[i].TrialFailedAt = time.Time{}
			next.Keys[i].ImportOrRemovalTriedAt = time.Time{}
		}
	}
	return next, append(warnings, listWarnings...), nil
}

// sameTokenSettings reports whether old and next have the same settings for requesting tokens, so that cached tokens stay usable. It
// ignores the allowed_* fields, because they are enforced on every token read.
func sameTokenSettings(old, next store.SignerEntry) bool {
	a := old.Signer
	b := next.Signer
	sameDomain := a.URL == b.URL && old.CACert == next.CACert
	sameApplication := a.ClientID == b.ClientID && a.Scope == b.Scope && a.Audience == b.Audience
	return sameDomain && sameApplication && a.TokenTTL == b.TokenTTL
}

// keysReplacedWarning returns the warning that changing a signer's URL has replaced its keys.
func keysReplacedWarning(old store.SignerEntry) string {
	var aliases []string
	for _, key := range old.Keys {
		aliases = append(aliases, key.Alias)
	}
	return fmt.Sprintf("url changed, so the signer has a new key and gets no tokens until the domain trusts that key. Import the new "+
		"certificate, unless the signer's directory imports it. Then remove %s from %s", strings.Join(aliases, ", "), oracle.Host(old.Signer.URL))
}

// applyOAuthClient applies the fields that describe the signer's OAuth application in the identity domain. The fields are optional,
// because the signer must exist first: creating the application requires the signer's certificate.
func (p Signer) applyOAuthClient(s *account.Signer) error {
	p.ClientID.Apply(&s.ClientID, "")
	p.Scope.Apply(&s.Scope, "")
	p.Audience.Apply(&s.Audience, "")
	p.Directory.Apply(&s.Directory, "")

	s.ClientID = strings.TrimSpace(s.ClientID)
	s.Scope = parseScope(s.Scope)
	s.Audience = cmp.Or(s.Audience, DefaultAudience)

	return cmp.Or(
		checkOAuthText("client_id", s.ClientID),
		checkOAuthText("scope", strings.ReplaceAll(s.Scope, " ", "")),
		checkOAuthText("audience", s.Audience),
	)
}

func checkOAuthText(field, text string) error {
	invalid := func(r rune) bool { return r <= ' ' || r == '"' || r == '\\' || r > unicode.MaxASCII }
	if len(text) > maxOAuthText || strings.ContainsFunc(text, invalid) {
		return usererror.BadRequest("%s must be copied from Oracle's console: at most %d ASCII characters, without quotation marks", field, maxOAuthText)
	}
	return nil
}

// checkSignerAllowlists requires explicit lists of users and hosts, because a signer's key can get a token for any Fusion user.
func checkSignerAllowlists(s account.Signer) error {
	if slices.ContainsFunc(s.AllowedUsernames, matchesAll) {
		return usererror.BadRequest("allowed_usernames must list the integration users, because with * the signer could get tokens for any user of Fusion")
	}
	if len(s.AllowedServerHosts) == 0 {
		return usererror.BadRequest("allowed_server_hosts is required: " +
			"list the hosts of the pods whose users are in this domain, such as abcd.fa.us2.oraclecloud.com")
	}
	return nil
}

func (p Signer) applyLifetimes(s *account.Signer) error {
	p.TokenTTL.Apply(&s.TokenTTL, defaultTokenTTL)
	p.CertificateTTL.Apply(&s.CertificateTTL, defaultCertificateTTL)
	p.RenewBefore.Apply(&s.RenewBefore, defaultRenewBefore)

	return cmp.Or(
		checkDuration("token_ttl", s.TokenTTL, MinTokenTTL, MaxTokenTTL),
		checkDuration("certificate_ttl", s.CertificateTTL, 2*account.Day, maxCertificateTTL),
		checkDuration("renew_before", s.RenewBefore, account.Day, s.CertificateTTL/2),
	)
}

func checkDuration(field string, value, least, most time.Duration) error {
	if value < least || value > most {
		return usererror.BadRequest("%s must be from %s to %s", field, clock.Span(least), clock.Span(most))
	}
	return nil
}
