package account

import (
	"iter"
	"time"
)

// This file decides the reason and the severity in the status of a signer.

// A SignerReason is the machine-readable cause of a signer's severity.
type SignerReason string

// The reasons of a signer, in order of precedence.
const (
	SignerReasonDisabled           SignerReason = "signer_disabled"     // an administrator disabled the signer
	SignerReasonCertificateExpired SignerReason = "certificate_expired" // the signer's certificate has expired
	SignerReasonRefused            SignerReason = "signer_refused"      // the identity domain refused the key or the application
	SignerReasonUnreachable        SignerReason = "domain_unreachable"  // the identity domain gave no usable response

	// the identity domain has accepted no key of the signer yet, or has not been asked since a change
	SignerReasonUnproven SignerReason = "signer_unproven"

	// the signer's certificate expires soon, and the identity domain does not trust the next certificate yet
	SignerReasonCertificateExpiring SignerReason = "certificate_expiring"

	SignerReasonTokenIssued SignerReason = "token_issued" // the identity domain issues tokens
)

// SignerReasons lists every reason of a signer.
func SignerReasons() []SignerReason {
	return []SignerReason{
		SignerReasonDisabled, SignerReasonCertificateExpired, SignerReasonRefused, SignerReasonUnreachable, SignerReasonUnproven,
		SignerReasonCertificateExpiring, SignerReasonTokenIssued,
	}
}

// Severities returns the severities that a signer with this reason can have, the worst first. There are two if the signer is critical only
// while it makes an integration critical.
func (r SignerReason) Severities() []Severity {
	switch r {
	case SignerReasonTokenIssued:
		return []Severity{SeverityOK}
	case SignerReasonCertificateExpiring:
		return []Severity{SeverityWarning}
	case SignerReasonDisabled, SignerReasonUnreachable:
		return []Severity{SeverityCritical, SeverityWarning}
	case SignerReasonUnproven: // the signer is usually still being set up
		return []Severity{SeverityCritical, SeverityUnknown}
	case SignerReasonRefused, SignerReasonCertificateExpired:
	}
	return []Severity{SeverityCritical}
}

// Reason returns the signer's most important problem.
func (s Signer) Reason(now time.Time) SignerReason {
	switch state := s.State(); {
	case s.Disabled:
		return SignerReasonDisabled
	case reached(s.CertificateEnds(), now):
		return SignerReasonCertificateExpired
	case state == SignerRefused:
		return SignerReasonRefused
	case state == SignerUnreachable:
		return SignerReasonUnreachable
	case state != SignerOK:
		return SignerReasonUnproven
	case reached(s.CertificateWarnFrom(), now):
		return SignerReasonCertificateExpiring
	}
	return SignerReasonTokenIssued
}

// Severity returns the signer's severity. It is critical if the signer makes one of its integrations critical, because people are told of
// the signer in place of these integrations. Their verdicts are requested only if they matter.
func (s Signer) Severity(integrations iter.Seq[Verdict], now time.Time) Severity {
	possible := s.Reason(now).Severities()
	if len(possible) == 1 {
		return possible[0]
	}

	for v := range integrations {
		if v.critical() && v.Reason.BlamesSigner() {
			return SeverityCritical
		}
	}
	return possible[1]
}

// BlamesSigner reports whether an integration has this reason only through the fault of its signer.
func (r Reason) BlamesSigner() bool {
	return r == ReasonSignerTrouble || r == ReasonSignerDisabled || r == ReasonCertificateExpiring || r == ReasonCertificateExpired
}
