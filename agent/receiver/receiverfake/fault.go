package receiverfake

import "time"

// Fault is a failure to inject into one request.
type Fault struct {
	kind       faultKind
	status     int
	retryAfter string
	wait       time.Duration
}

type faultKind int

const (
	drop faultKind = iota
	lose
	delay
	duplicate
	status
)

// Drop closes the connection without recording the message.
func Drop() Fault { return Fault{kind: drop} }

// Lose records the message, and closes the connection without a response.
func Lose() Fault { return Fault{kind: lose} }

// Delay records the message and answers after wait, unless the client has disconnected by then.
func Delay(wait time.Duration) Fault { return Fault{kind: delay, wait: wait} }

// Duplicate records the message twice, as if a proxy had repeated it.
func Duplicate() Fault { return Fault{kind: duplicate} }

// Status answers with code and does not record the message.
func Status(code int) Fault { return Fault{kind: status, status: code} }

// Throttle answers 429 with a Retry-After, in seconds or as a date.
func Throttle(retryAfter string) Fault {
	return Fault{kind: status, status: 429, retryAfter: retryAfter}
}
