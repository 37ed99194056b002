package estate

import (
	"encoding/json"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// Signer is the status of a signer, which gets tokens for users from an identity domain.
type Signer struct {
	Mount string `json:"-"`
	Name  string `json:"name"`

	URL           string                 `json:"url"` // the identity domain's URL
	Directory     string                 `json:"directory"`
	State         account.SignerState    `json:"state"`
	Severity      account.Severity       `json:"severity"`
	Reason        account.SignerReason   `json:"reason"`
	Disabled      bool                   `json:"disabled"`
	StateSince    *time.Time             `json:"state_since"`
	Message       string                 `json:"message"`
	RepairCommand string                 `json:"action"` // the repair as a shell command, or ""
	Warnings      []string               `json:"warnings,omitempty"`
	LastSuccess   *time.Time             `json:"last_success_time"`
	Failures      *account.FailureSeries `json:"failures,omitempty"` // set while it is unreachable
	RenewBefore   int64                  `json:"renew_before"`       // in seconds
	Certificates  []Certificate          `json:"certificates"`       // the oldest first

	AllowedUsernames    []string `json:"allowed_usernames"`
	AllowedServerHosts  []string `json:"allowed_server_hosts"`
	AllowedIntegrations []string `json:"allowed_integrations"`

	Raw json.RawMessage `json:"-"`
}

// Certificate describes the certificate of one of a signer's keys.
type Certificate struct {
	Alias    string           `json:"alias"` // the certificate's name in the identity domain
	Phase    account.KeyPhase `json:"phase"`
	NotAfter *time.Time       `json:"not_after"`
}

// EligibleSigners returns the signers that the engine would accept for an integration: those that allow its name, its pod and all its users,
// and whose tokens for those users would not also be those of another integration.
func (m Mount) EligibleSigners(status *Status) (signers []Signer) {
	for _, s := range m.Signers {
		if !s.allows(status) {
			continue
		}

		// If one pod already uses the signer, another may do so only if allowed_server_hosts lists its exact host.
		settings := s.allowlists()
		settings.FirstAcceptingPodURL = m.podOfSigner(s.Name, status.ServerURL)
		if settings.CheckAddressAllowed(status.ServerURL) == nil && !m.signerUserTaken(s.Name, settings.FirstAcceptingPodURL, status) {
			signers = append(signers, s)
		}
	}
	return signers
}

func (s Signer) allowlists() account.Signer {
	return account.Signer{
		AllowedUsernames:    s.AllowedUsernames,
		AllowedServerHosts:  s.AllowedServerHosts,
		AllowedIntegrations: s.AllowedIntegrations,
	}
}

// allows reports whether the signer's allowlists cover the name, the pod and all users of an integration.
func (s Signer) allows(status *Status) bool {
	return !slices.ContainsFunc(status.Accounts(), func(a Status) bool {
		return s.allowlists().CheckIntegrationAllowed(status.Name, a.Username, status.ServerURL) != nil
	})
}

// signerUserTaken reports whether another integration has one of the integration's user names, with the same signer or on that signer's pod.
func (m Mount) signerUserTaken(signer, signerPodURL string, status *Status) bool {
	return slices.ContainsFunc(status.Accounts(), func(a Status) bool {
		return slices.ContainsFunc(m.namesakes(status, a.Username), func(other *Status) bool {
			return other.SignerName() == signer || other.ServerURL == signerPodURL
		})
	})
}

// SignerFails reports whether the engine knows that a request for a token would fail. A directory of the same identity domain notices an
// outage sooner than a signer that nobody uses.
func (m Mount) SignerFails(s Signer) bool {
	faults := []account.SignerReason{account.SignerReasonCertificateExpired, account.SignerReasonRefused, account.SignerReasonUnreachable}
	return slices.Contains(faults, s.Reason) || slices.ContainsFunc(m.Directories, func(d Directory) bool {
		return d.URL == s.URL && d.State == account.DirectoryUnreachable
	})
}

// OnlyFailingSignersAllow reports whether enabled signers allow an integration, and all of them fail. Unlike EligibleSigners, it does not
// look at the other integrations, so it is cheap enough to call for each one.
func (m Mount) OnlyFailingSignersAllow(status *Status) bool {
	someAllows := func(failing bool) bool {
		return slices.ContainsFunc(m.Signers, func(s Signer) bool { return !s.Disabled && m.SignerFails(s) == failing && s.allows(status) })
	}
	return someAllows(true) && !someAllows(false)
}

// podOfSigner returns the URL of a pod whose integrations use the signer, or "" if there is none. It returns preferred if that is such a
// URL.
func (m Mount) podOfSigner(signer, preferred string) (serverURL string) {
	for i := range m.Statuses {
		if s := &m.Statuses[i]; serverURL != preferred && s.Token != nil && s.Token.Signer == signer {
			serverURL = s.ServerURL
		}
	}
	return serverURL
}

// CertificateExpiry returns the expiry of the current certificate, or nil if there is none.
func (s Signer) CertificateExpiry() *time.Time {
	for _, c := range s.Certificates {
		if c.Phase == account.KeyCurrent {
			return c.NotAfter
		}
	}
	return nil
}

// CertificateWarnFrom returns when warnings about the current certificate's expiry should start, or nil if the signer has no current
// certificate. It uses the engine's rule, so that the engine and the agent start warning together.
func (s Signer) CertificateWarnFrom() *time.Time {
	ends := s.CertificateExpiry()
	if ends == nil {
		return nil
	}
	due := account.Signer{
		RenewBefore: time.Duration(s.RenewBefore) * time.Second,
		Keys:        []account.SigningKey{{Phase: account.KeyCurrent, NotAfter: *ends}},
	}.CertificateWarnFrom()
	return &due
}

// The names that alerts and the page use for the reasons that a signer's state does not show.
const (
	SignerDisabled            account.SignerState = "disabled"
	SignerCertificateExpiring account.SignerState = "certificate_expiring"
	SignerCertificateExpired  account.SignerState = "certificate_expired"
)

// DisplayState returns the name under which the outputs show the engine's reason. That is s.State, unless the signer is disabled or the
// reason concerns its certificate.
func (s Signer) DisplayState() account.SignerState {
	switch s.Reason { //nolint:exhaustive // the state names the others
	case account.SignerReasonDisabled:
		return SignerDisabled
	case account.SignerReasonCertificateExpired:
		return SignerCertificateExpired
	case account.SignerReasonCertificateExpiring:
		return SignerCertificateExpiring
	}
	return s.State
}

// DisplayStateSince returns the time at which the signer entered the state that DisplayState reports, or zero if that is unknown.
func (s Signer) DisplayStateSince() time.Time {
	switch s.Reason { //nolint:exhaustive // the others begin with the state
	case account.SignerReasonDisabled:
		return time.Time{}
	case account.SignerReasonCertificateExpired:
		return orZero(s.CertificateExpiry())
	case account.SignerReasonCertificateExpiring:
		return orZero(s.CertificateWarnFrom())
	}
	return orZero(s.StateSince)
}

// IntegrationCountBySigner returns the number of the mount's integrations that use each signer.
func (m Mount) IntegrationCountBySigner() map[string]int {
	counts := map[string]int{}
	for _, status := range m.Statuses {
		if signer := status.SignerName(); signer != "" {
			counts[signer]++
		}
	}
	return counts
}

// SignerName returns the name of the integration's signer, or "" if it has none.
func (s Status) SignerName() string {
	if s.Token == nil {
		return ""
	}
	return s.Token.Signer
}

// FaultySigner returns the signer's name if the signer is the only cause of the integration's problem. Otherwise it returns "".
func (s Status) FaultySigner() string {
	if s.Token == nil || !s.Token.Reason.BlamesSigner() {
		return ""
	}
	if s.Reason != s.Token.Reason && s.Reason != account.ReasonTokenTrouble {
		return ""
	}
	return s.Token.Signer
}
