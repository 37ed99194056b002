// Package usererror defines the errors that the sender of a request can correct. Each has a code and a sentence with the next step,
// and never quotes a field's value. All other errors are failures of the engine or of a service that it uses.
//
// A text that advises a request gives the whole command in backticks, with MOUNT for the mount, as in "run `vault read MOUNT/status/gl`".
// Package backend replaces MOUNT in errors and warnings.
package usererror

import (
	"errors"
	"fmt"
	"strings"
)

// An Error is a mistake that the sender of a request can correct.
type Error struct {
	Code      Code
	Text      string
	Throttled bool   // Oracle answered 429, so the same request may succeed later
	Failure   string // for RotationFailed, the code with which last_rotation_error begins
	Denial    string // for a login that the lockout guard has denied, the code of the denial
}

// Details is the data of a response with the status 400.
type Details struct {
	Code      Code   `json:"code"`
	Throttled bool   `json:"throttled"`
	Failure   string `json:"failure"`
	Denial    string `json:"denial"`
}

// ThrottledIf returns err. If throttled is set, it returns a copy of the Error that names Oracle's rate limit as the cause.
func ThrottledIf(throttled bool, err error) error {
	if user, ok := errors.AsType[*Error](err); ok && throttled {
		marked := *user
		marked.Throttled = true
		return &marked
	}
	return err
}

// WithFileHint returns err, with FileHint at its end if Oracle refused a login.
func WithFileHint(err error) error {
	if user, ok := errors.AsType[*Error](err); ok && user.Code == LoginRefused {
		return &Error{Code: user.Code, Text: user.Text + FileHint}
	}
	return err
}

// Error implements error.
func (e *Error) Error() string { return e.Text }

// New returns an Error with a formatted text.
func New(code Code, format string, values ...any) error {
	return &Error{Code: code, Text: fmt.Sprintf(format, values...)}
}

// LoginDenied returns an Error with the code LoginHeld, for a login that the lockout guard has denied.
func LoginDenied[Denial ~string](denial Denial, format string, values ...any) error {
	return &Error{Code: LoginHeld, Text: fmt.Sprintf(format, values...), Denial: string(denial)}
}

// BadRequest returns an Error with the code Invalid.
func BadRequest(format string, values ...any) error { return New(Invalid, format, values...) }

// CodeOf returns the code of the Error in err's chain, or "" if there is none.
func CodeOf(err error) Code {
	if user, ok := errors.AsType[*Error](err); ok {
		return user.Code
	}
	return ""
}

// Cause returns the text of err without the advice that contains a command. It is for texts that are stored, where nothing replaces MOUNT.
func Cause(err error) string {
	text := err.Error()
	before, _, advises := strings.Cut(text, "`vault ")
	if end := strings.LastIndex(before, ": "); advises && end >= 0 {
		return text[:end]
	}
	return text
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

// OtherVersion returns the error for a cas that differs from the credential_version of the named integration.
func OtherVersion(name string, version int) error {
	return New(CASMismatch, "cas does not match, because credential_version is now %d: "+
		"to see what changed, run `vault read MOUNT/integrations/%s`", version, name)
}

func unknown(what, listed, name string) error {
	return New(NotFound, "there is no %s named %q: to see the names, run `vault list MOUNT/%s`", what, name, listed)
}
