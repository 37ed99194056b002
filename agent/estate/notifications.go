package estate

import "time"

// ReceiverDownAfter is how long a receiver may fail before the other receivers are told and the heartbeat stops.
const ReceiverDownAfter = 5 * time.Minute

// Notifications is the state of the daemon's own notifications.
type Notifications struct {
	Receivers  []Receiver `json:"receivers"`             // in the order of the configuration
	StateFault string     `json:"state_fault,omitempty"` // why the record of sent notifications cannot be stored
}

// Receiver is the state of one configured receiver.
type Receiver struct {
	Name         string    `json:"name"`
	Waiting      int       `json:"waiting"`                // messages that it has not accepted yet
	FailingSince time.Time `json:"failing_since,omitzero"` // zero unless it is failing
	Fault        string    `json:"fault,omitempty"`        // the last error; also set if some recipients were missed, or a probe is deferred
	Untested     bool      `json:"-"`                      // it has passed no probe since the start
}

// Failing reports whether messages do not reach the receiver.
func (r Receiver) Failing() bool { return !r.FailingSince.IsZero() }

// Down reports whether the receiver has been failing for ReceiverDownAfter.
func (r Receiver) Down(now time.Time) bool {
	return r.Failing() && now.Sub(r.FailingSince) >= ReceiverDownAfter
}
