package account

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// A Signer holds the settings and state for requesting users' tokens from an identity domain. It holds no private keys.
type Signer struct {
	// ID is new each time a signer is created. Revision counts the changes that invalidate cached tokens.
	ID       string `json:"id"`
	Revision int64  `json:"revision"`

	URL                string        `json:"url"` // the identity domain's URL
	ClientID           string        `json:"client_id,omitempty"`
	Scope              string        `json:"scope,omitempty"`
	Audience           string        `json:"audience"`
	AllowedUsernames   []string      `json:"allowed_usernames"`
	AllowedServerHosts []string      `json:"allowed_server_hosts"`
	TokenTTL           time.Duration `json:"token_ttl"`
	CertificateTTL     time.Duration `json:"certificate_ttl"`
	RenewBefore        time.Duration `json:"renew_before"`
	Directory          string        `json:"directory,omitempty"` // the directory that imports certificates, or empty if an operator does

	AllowedIntegrations []string `json:"allowed_integrations,omitempty"` // name patterns of the integrations that may use the signer; empty allows all
	Disabled            bool     `json:"disabled,omitempty"`             // applications get no tokens
	// FirstAcceptingPodURL is the URL of the first pod that accepted a token. It stays set even if the integration that sent the token is deleted.
	FirstAcceptingPodURL string `json:"pod,omitempty"`

	Keys   []SigningKey `json:"-"` // the oldest first
	Health SignerHealth `json:"health,omitzero"`

	Modified time.Time `json:"-"` // when the settings last changed
}

// Errors returned by Signer.CheckUserAllowed.
var (
	ErrUserNotSigned = errors.New("the signer's allowed_usernames does not match this user. " + askForWholeList)
	ErrHostNotSigned = errors.New("the signer's allowed_server_hosts does not match this host. " + askIfSameDomain)
)

// CheckUserAllowed returns an error if the signer may not request tokens for a user on a pod. The key can impersonate any Fusion user, so
// CheckUserAllowed runs on each write of an integration and before each token request.
func (s Signer) CheckUserAllowed(username, serverURL string) error {
	switch {
	case !matchesAny(s.AllowedUsernames, username):
		return ErrUserNotSigned
	case !servesHost(s.AllowedServerHosts, serverURL):
		return ErrHostNotSigned
	}
	return nil
}

// CheckIntegrationAllowed returns an error if this integration may not use the signer to request tokens for the user.
func (s Signer) CheckIntegrationAllowed(integration, username, serverURL string) error {
	return cmp.Or(checkIntegrationAllowed(s.AllowedIntegrations, integration), s.CheckUserAllowed(username, serverURL))
}

// CheckAddressAllowed returns an error if the signer's tokens must not be sent to serverURL. Once a pod has accepted a token, any other server
// needs its exact host in AllowedServerHosts, because a rogue server could replay tokens against the real pod.
func (s Signer) CheckAddressAllowed(serverURL string) error {
	if s.FirstAcceptingPodURL == "" || s.FirstAcceptingPodURL == serverURL || listsExactAddress(s.AllowedServerHosts, serverURL) {
		return nil
	}
	return fmt.Errorf("the signer's tokens open %s, so %s must be listed exactly in allowed_server_hosts. %s",
		oracle.Host(s.FirstAcceptingPodURL), oracle.Host(serverURL), askIfSameDomain)
}

// Allowlists returns the signer's allowed_* fields.
func (s Signer) Allowlists() Allowlists {
	return Allowlists{Usernames: s.AllowedUsernames, ServerHosts: s.AllowedServerHosts, Integrations: s.AllowedIntegrations}
}

// MissingAllowlistEntries returns the values that the allowlists need before the signer serves these users of an integration.
func (s Signer) MissingAllowlistEntries(integration string, usernames []string, serverURL string) Allowlists {
	missing := s.Allowlists().missingEntries(integration, usernames)
	if !servesHost(s.AllowedServerHosts, serverURL) || s.CheckAddressAllowed(serverURL) != nil {
		missing.ServerHosts = []string{oracle.Host(serverURL)}
	}
	return missing
}

// Configured reports whether the client ID and scope are set.
func (s Signer) Configured() bool { return s.ClientID != "" && s.Scope != "" }
