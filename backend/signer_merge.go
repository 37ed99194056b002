package backend

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"regexp"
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
	defaultAudience       = "https://identity.oraclecloud.com/"
	defaultTokenTTL       = 15 * time.Minute
	minTokenTTL           = 2 * time.Minute
	maxTokenTTL           = time.Hour
	defaultCertificateTTL = 365 * account.Day
	maxCertificateTTL     = 3650 * account.Day
	defaultRenewBefore    = 30 * account.Day
	maxOAuthText          = 1024 // far above Oracle's client ids and scopes
)

// mergeSigner validates the request's fields and applies them to a copy of old, or to a new signer if found is false.
func mergeSigner(old store.SignerEntry, found bool, f fields) (next store.SignerEntry, warnings []string, err error) {
	next = old.Clone()
	if !found {
		next.Timeout = defaultTimeout
		next.Signer = account.Signer{
			ID:             rand.Text(),
			Audience:       defaultAudience,
			TokenTTL:       defaultTokenTTL,
			CertificateTTL: defaultCertificateTTL,
			RenewBefore:    defaultRenewBefore,
		}
	}

	e, warnings, err := mergeEndpoint(next.Endpoint(), f, "the identity domain's address, such as https://idcs-0123.identity.oraclecloud.com")
	next.Signer.URL = e.URL
	next.CACert = e.CACert
	next.Timeout = e.Timeout
	set(f, "disabled", &next.Signer.Disabled, false)
	broad, listErr := allowlist{&next.Signer.AllowedUsernames, &next.Signer.AllowedServerHosts, &next.Signer.AllowedIntegrations}.merge(f)
	if err := cmp.Or(err, signerApplication(&next, f), listErr, checkSignerLists(next.Signer), signerTimes(&next, f)); err != nil {
		return store.SignerEntry{}, nil, err
	}

	if found && next.Signer.URL != old.Signer.URL {
		warnings = append(warnings, newKeyWarning(old))
	}

	changed := !found || !sameAccess(old, next)
	if changed {
		next.Signer.Revision++ // a new revision invalidates the cached tokens
		next.Signer.Health = account.SignerHealth{}
	}

	if changed || !slices.Equal(old.Signer.AllowedUsernames, next.Signer.AllowedUsernames) {
		for i := range next.Keys { // test each key again, because the domain may accept it with the new settings
			next.Keys[i].Tried = time.Time{}
			next.Keys[i].ImportTried = time.Time{}
		}
	}
	return next, append(warnings, broad...), nil
}

// sameAccess reports whether old and next have the same settings for requesting tokens, so that cached tokens stay usable. It ignores the
// allowed_* fields, because they are enforced on every token read.
func sameAccess(old, next store.SignerEntry) bool {
	a := old.Signer
	b := next.Signer
	return old.CACert == next.CACert && a.URL == b.URL && a.ClientID == b.ClientID && a.Scope == b.Scope && a.Audience == b.Audience && a.TokenTTL == b.TokenTTL
}

// newKeyWarning returns the warning that changing a signer's URL has replaced its keys.
func newKeyWarning(old store.SignerEntry) string {
	var aliases []string
	for _, key := range old.Keys {
		aliases = append(aliases, key.Alias)
	}
	return fmt.Sprintf("url changed, so the signer has a new key and gets no tokens until the domain trusts it: import its new certificate, "+
		"unless its directory does, and remove %s from %s", strings.Join(aliases, ", "), oracle.Host(old.Signer.URL))
}

// expiryScope starts the OAuth scope that requests a token lifetime in seconds. A space must separate it from the Fusion scope.
const expiryScope = "urn:opc:resource:expiry="

var expiryScopes = regexp.MustCompile(expiryScope + `\d*`)

// parseScope removes the white space that copying from Oracle's console adds to an OAuth scope. If the text also requests a token lifetime
// (expiryScope), that part is set off by a space.
func parseScope(text string) string {
	joined := strings.Join(strings.Fields(text), "")
	return strings.Join(strings.Fields(expiryScopes.ReplaceAllString(joined, " $0 ")), " ")
}

// signerApplication applies the fields that describe the signer's OAuth application in the identity domain. The fields are optional,
// because the signer must exist first: creating the application requires the signer's certificate.
func signerApplication(s *store.SignerEntry, f fields) error {
	set(f, "client_id", &s.Signer.ClientID, "")
	set(f, "scope", &s.Signer.Scope, "")
	set(f, "audience", &s.Signer.Audience, defaultAudience)
	set(f, "directory", &s.Signer.Directory, "")
	s.Signer.Scope = parseScope(s.Signer.Scope)
	s.Signer.ClientID = strings.TrimSpace(s.Signer.ClientID)
	if s.Signer.Audience == "" {
		s.Signer.Audience = defaultAudience
	}

	for field, text := range map[string]string{
		"client_id": s.Signer.ClientID,
		"scope":     strings.ReplaceAll(s.Signer.Scope, " ", ""),
		"audience":  s.Signer.Audience,
	} {
		if len(text) > maxOAuthText || strings.ContainsFunc(text, func(r rune) bool { return r <= ' ' || r == '"' || r == '\\' || r > unicode.MaxASCII }) {
			return usererror.BadRequest("%s must be copied from Oracle's console: at most %d ASCII characters, without quotation marks", field, maxOAuthText)
		}
	}

	return nil
}

// checkSignerLists requires explicit lists of users and hosts, because a signer's key can get a token for any Fusion user.
func checkSignerLists(s account.Signer) error {
	if slices.ContainsFunc(s.AllowedUsernames, matchesAll) {
		return usererror.BadRequest("allowed_usernames must list the integration users, because with * the signer could get tokens for any user of Fusion")
	}
	if len(s.AllowedServerHosts) == 0 {
		return usererror.BadRequest("allowed_server_hosts is required: " +
			"list the hosts of the pods whose users are in this domain, such as abcd.fa.us2.oraclecloud.com")
	}
	return nil
}

func signerTimes(s *store.SignerEntry, f fields) error {
	set(f, "token_ttl", &s.Signer.TokenTTL, defaultTokenTTL)
	set(f, "certificate_ttl", &s.Signer.CertificateTTL, defaultCertificateTTL)
	set(f, "renew_before", &s.Signer.RenewBefore, defaultRenewBefore)

	for _, field := range []struct {
		name               string
		value, least, most time.Duration
	}{
		{"token_ttl", s.Signer.TokenTTL, minTokenTTL, maxTokenTTL},
		{"certificate_ttl", s.Signer.CertificateTTL, 2 * account.Day, maxCertificateTTL},
		{"renew_before", s.Signer.RenewBefore, account.Day, s.Signer.CertificateTTL / 2},
	} {
		if field.value < field.least || field.value > field.most {
			return usererror.BadRequest("%s must be from %s to %s", field.name, clock.Span(field.least), clock.Span(field.most))
		}
	}

	return nil
}
