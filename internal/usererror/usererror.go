// Package usererror defines the errors that the sender of a request can correct. Each has a code and a sentence with the next step,
// and never quotes a field's value. All other errors are failures of the engine or of a service that it uses.
package usererror

import (
	"errors"
	"fmt"
)

// An Error is a mistake that the sender of a request can correct.
type Error struct {
	Code      Code
	Text      string
	Throttled bool   // Oracle answered 429, so the same request may succeed later
	Failure   string // for RotationFailed, the code with which last_rotation_error begins
}

// Details is the data of a response with the status 400.
type Details struct {
	Code      Code   `json:"code"`
	Throttled bool   `json:"throttled"`
	Failure   string `json:"failure"`
}

// ThrottledIf returns err. If throttled is set, it returns a copy of the Error that names Oracle's rate limit as the cause.
func ThrottledIf(throttled bool, err error) error {
	if user, ok := errors.AsType[*Error](err); ok && throttled {
		return &Error{Code: user.Code, Text: user.Text, Throttled: true, Failure: user.Failure}
	}
	return err
}

// Error implements error.
func (e *Error) Error() string { return e.Text }

// New returns an Error with a formatted text.
func New(code Code, format string, values ...any) error {
	return &Error{Code: code, Text: fmt.Sprintf(format, values...)}
}

// BadRequest returns an Error with the code Invalid.
func BadRequest(format string, values ...any) error { return New(Invalid, format, values...) }

// CodeOf returns the code of the Error in err's chain, or "" if there is none.
func CodeOf(err error) Code {
	var user *Error
	if errors.As(err, &user) {
		return user.Code
	}
	return ""
}

// Is reports whether err's chain has an Error.
func Is(err error) bool { return CodeOf(err) != "" }

// UnknownIntegration returns the NotFound error for an integration.
func UnknownIntegration(name string) error { return unknown("integration", "integrations", name) }

// UnknownDirectory returns the NotFound error for a directory.
func UnknownDirectory(name string) error { return unknown("directory", "directories", name) }

// UnknownSigner returns the NotFound error for a signer.
func UnknownSigner(name string) error { return unknown("signer", "signers", name) }

// UnknownPolicy returns the NotFound error for a policy.
func UnknownPolicy(name string) error { return unknown("policy", "policies", name) }

// UnknownMove returns the NotFound error for a move: an administrator's permission to change a pod's URL or CA certificate.
func UnknownMove(name string) error { return unknown("move", "moves", name) }

func unknown(what, listed, name string) error {
	return New(NotFound, "there is no %s named %q: list %s/ to see the names", what, name, listed)
}
