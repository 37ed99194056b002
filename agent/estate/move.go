package estate

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// Token is how access by tokens is, of an integration with a signer.
type Token struct {
	Signer   string           `json:"signer"`
	State    account.State    `json:"state"`
	Severity account.Severity `json:"severity"`
	Reason   account.Reason   `json:"reason"`
	Message  string           `json:"message"`

	LastSuccess    *time.Time `json:"last_success_time"`
	CertificateEnd *time.Time `json:"certificate_expiry_time"`
}

// Usage is who reads the password.
type Usage struct {
	Since    *time.Time `json:"since"` // since when the engine's process counts
	LastRead *time.Time `json:"password_last_read_time"`
	Readers  []Reader   `json:"password_readers"` // the latest first, at most 20
}

// Reader is one who reads a password, as Vault shows it.
type Reader struct {
	Name   string    `json:"display_name"`
	Entity string    `json:"entity_id"`
	Time   time.Time `json:"time"` // of the last read
}

// StillReads are those who read the password within account.UsageWindow, the latest first.
func (u Usage) StillReads(now time.Time) []Reader {
	var still []Reader
	for _, reader := range u.Readers {
		if now.Sub(reader.Time) < account.UsageWindow {
			still = append(still, reader)
		}
	}
	return still
}

// Step is what comes next on the way of an integration from its password to tokens. The list is closed.
type Step string

// The steps, in their order.
const (
	StepUnknown Step = ""        // an older engine, which has no tokens
	StepEnable  Step = "enable"  // the integration is disabled in Vault
	StepSigner  Step = "signer"  // none names this user: without one there is no token
	StepToken   Step = "token"   // it has a signer, and the token does not work
	StepVerify  Step = "verify"  // no check has tested the token yet, or the pod is unreachable
	StepReaders Step = "readers" // the token works, and somebody still reads the password
	StepWait    Step = "wait"    // nobody reads it, as far as is known, and that is not known for long enough
	StepRemove  Step = "remove"  // nobody reads it any more: remove it
	StepDone    Step = "done"    // there is no password
)

// Steps lists every step.
func Steps() []Step {
	return []Step{StepUnknown, StepEnable, StepSigner, StepToken, StepVerify, StepReaders, StepWait, StepRemove, StepDone}
}

// NextStep is how far the move of an integration is.
func (s Status) NextStep(now time.Time) Step {
	switch {
	case s.Access == "":
		return StepUnknown
	case s.Disabled:
		return StepEnable
	case s.Token == nil:
		return StepSigner
	case s.Token.Reason == account.ReasonSigner, s.Token.State == account.StateDisabled,
		s.Token.Severity == account.SeverityCritical && s.Token.State != account.StateUnreachable:
		return StepToken
	case s.Token.LastSuccess == nil, s.Token.State == account.StateUnreachable:
		return StepVerify
	case s.Access == account.AccessToken:
		return StepDone
	case len(s.Usage.StillReads(now)) > 0:
		return StepReaders
	case s.Usage.LastRead == nil && (s.Usage.Since == nil || now.Sub(*s.Usage.Since) < account.UsageWindow):
		return StepWait
	}
	return StepRemove
}
