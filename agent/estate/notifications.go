package estate

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// ReceiverDownAfter is how long a receiver may fail before the other receivers are told and the heartbeat stops.
const ReceiverDownAfter = 5 * time.Minute

// NotifierStatus is the state of the daemon's own notifications.
type NotifierStatus struct {
	Receivers    []Receiver `json:"receivers"`             // in the order of the configuration
	SentLogFault string     `json:"state_fault,omitempty"` // why the record of sent notifications cannot be stored
}

// Receiver is the state of one configured receiver.
type Receiver struct {
	Name         string    `json:"name"`
	Waiting      int       `json:"waiting"`                // messages that it has not accepted yet
	FailingSince time.Time `json:"failing_since,omitzero"` // zero unless it is failing
	// Fault is the last error. Even if the receiver is not failing, it is set if a message missed some recipients, or if a mail server has
	// temporarily refused a probe, which is a test of the connection.
	Fault    string `json:"fault,omitempty"`
	Untested bool   `json:"-"` // the receiver can be probed, but has passed no probe since the agent started

	MinSeverity       account.Severity `json:"-"`
	Scope             ReceiverScope    `json:"-"` // nil includes every integration
	EmptyMatchWarning string           `json:"-"` // says which part of the receiver's match setting selects no integration, or is empty
}

// ReceiverScope is the set of integrations that a receiver's match selects.
type ReceiverScope interface {
	Includes(mount, name string) bool
}

// IsNotifiedOf reports whether the receiver is told of the integration's problems.
func (r Receiver) IsNotifiedOf(s Status) bool {
	return r.Scope == nil || r.Scope.Includes(s.Mount, s.Name)
}

// Failing reports whether messages do not reach the receiver.
func (r Receiver) Failing() bool { return !r.FailingSince.IsZero() }

// FailingTooLong reports whether the receiver has been failing for ReceiverDownAfter.
func (r Receiver) FailingTooLong(now time.Time) bool {
	return r.Failing() && now.Sub(r.FailingSince) >= ReceiverDownAfter
}
