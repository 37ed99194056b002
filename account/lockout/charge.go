package lockout

import (
	"slices"
	"time"
)

// A Charge is a login that Oracle may count towards a lock.
type Charge struct {
	ID      string  `json:"id"`
	Subject Subject `json:"for,omitzero"` // the credential that was tried; zero for a password that is not stored
	// OtherPassword marks a login that did not use the stored password. Its refusal does not start a hold. Older charges lack the field.
	OtherPassword bool        `json:"other,omitempty"`
	By            Initiator   `json:"by"`
	State         ChargeState `json:"state"`
	Time          time.Time   `json:"time"`
	SendDeadline  time.Time   `json:"deadline"` // the login's requests are never sent after this time
	// Token marks a request with a fresh access token. Oracle may count its refusal towards a lock, but the refusal does not use up the
	// policy's login budgets.
	Token bool `json:"token,omitempty"`
	// TokenAcceptedLater is set if the pod has accepted a token for the user since this login failed. The failure then still counts when
	// deciding whether to send a password, but not when deciding whether to send a token.
	TokenAcceptedLater bool `json:"token_since,omitempty"`
	// IsPasswordChange marks a request in which the user changes its own password. The old password logged in just before, so a lost response
	// does not count as a failed login. The rotation finds out later whether the change was applied.
	IsPasswordChange bool `json:"change,omitempty"`
	// Reporter is set if an application reported that it sent this login in place of the engine's check. The engine did not see the login
	// itself.
	Reporter *Reporter `json:"reporter,omitempty"`
	// OracleMessage is what Oracle has said with its refusal, if anything. Only messages use it.
	OracleMessage string `json:"explanation,omitempty"`
}

// An Initiator identifies the party that caused a login.
type Initiator string

// The initiators of a login.
const (
	ByEngine   Initiator = "engine"
	ByOperator Initiator = "person" // an operator
	// BySettling marks a login to find the valid password after a rotation. It uses the engine's budget but is allowed during a hold.
	BySettling Initiator = "settling"
	// ByRetry marks the engine's extra login after a failure, which shows whether the fault was transient. It uses the engine's budget, but
	// never the last login that the budget allows.
	ByRetry Initiator = "retry"
)

// ChargeState is the outcome of a login that Oracle may count towards locking the account.
type ChargeState string

// The states of a charge.
const (
	ChargePending    ChargeState = "pending"    // no outcome stored yet
	ChargeRefused    ChargeState = "refused"    // Oracle answered 401
	ChargeUnanswered ChargeState = "unanswered" // the login may have reached Oracle, but no answer came
)

// A Subject identifies the revision of an integration's credential that a login tested.
type Subject struct {
	IntegrationID      string `json:"integration_id,omitempty"`
	LoginRevision      int64  `json:"basis,omitempty"`
	TokenSourceAndUser string `json:"token,omitempty"` // the signer and user, for token access
}

// countCharges returns the number of charges for which match is true.
func (l Ledger) countCharges(match func(Charge) bool) int {
	n := 0
	for _, c := range l.Charges {
		if match(c) {
			n++
		}
	}
	return n
}

// chargesSince returns the number of charges at or after the given time.
func (l Ledger) chargesSince(at time.Time) int {
	return l.countCharges(func(c Charge) bool { return !c.Time.Before(at) })
}

// RefusedLogins returns the number of logins and tokens in the ledger that Oracle refused.
func (l Ledger) RefusedLogins() int {
	return l.countCharges(func(c Charge) bool { return c.State == ChargeRefused })
}

// RefusedSince reports whether the ledger holds a refusal at or after the given time.
func (l Ledger) RefusedSince(at time.Time) bool {
	return slices.ContainsFunc(l.Charges, func(c Charge) bool { return c.State == ChargeRefused && !c.Time.Before(at) })
}

// LastRefusalExplanation returns Oracle's explanation of the last refusal for which match is true, or "". It skips refusals that only an
// application has seen, and those from before the last unlock, whose explanations are outdated.
func (l Ledger) LastRefusalExplanation(match func(Charge) bool) string {
	for _, c := range slices.Backward(l.Charges) {
		if c.State == ChargeRefused && c.Reporter == nil && !c.Time.Before(l.UnblockedAt) && match(c) {
			return c.OracleMessage
		}
	}
	return ""
}

// HasStoredPasswordCharge reports whether any failed or pending login used the stored password.
func (l Ledger) HasStoredPasswordCharge() bool {
	return slices.ContainsFunc(l.Charges, func(c Charge) bool { return !c.OtherPassword })
}

// AnyPending reports whether any login has no outcome stored yet.
func (l Ledger) AnyPending() bool {
	return slices.ContainsFunc(l.Charges, func(c Charge) bool { return c.State == ChargePending })
}
