// Package usererror is for mistakes of the person who asked: each is a sentence that says what to do, and never repeats a value that
// was sent. Any other error is about what went wrong here.
package usererror

import (
	"errors"
	"fmt"
	"time"
)

// An Error is a mistake that the sender of a request can correct.
type Error struct {
	Code Code
	Text string
}

// Error implements error.
func (e *Error) Error() string { return e.Text }

// New returns an Error with a formatted text.
func New(code Code, format string, values ...any) error {
	return &Error{code, fmt.Sprintf(format, values...)}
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

// UnknownIntegration is a name that is not stored.
func UnknownIntegration(name string) error { return unknown("integration", "integrations", name) }

// UnknownDirectory is a name that is not stored.
func UnknownDirectory(name string) error { return unknown("directory", "directories", name) }

// UnknownSigner is a name that is not stored.
func UnknownSigner(name string) error { return unknown("signer", "signers", name) }

// UnknownPolicy is a name that is not stored.
func UnknownPolicy(name string) error { return unknown("policy", "policies", name) }

func unknown(what, listed, name string) error {
	return New(NotFound, "there is no %s named %q: list %s/ to see the names", what, name, listed)
}

// Stamp is a time in an answer.
func Stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }
