package client

import (
	"crypto/subtle"
	"fmt"
)

const redacted = "[redacted]"

// A Password is a string that package fmt, encoders and loggers cannot print. The zero value is the empty password.
//
// The string is stored behind a pointer in case a Password is an unexported field of another struct. Package fmt prints such a field
// without calling its Format method, and then shows only the pointer's address.
type Password struct {
	text *string
}

// NewPassword returns a Password that holds text. It is useful in tests.
func NewPassword(text string) Password { return Password{text: &text} }

// Reveal returns the password in clear text.
func (p Password) Reveal() string {
	if p.text == nil {
		return ""
	}
	return *p.text
}

// Equal reports whether two passwords are equal, using a constant-time comparison.
func (p Password) Equal(other Password) bool {
	return subtle.ConstantTimeCompare([]byte(p.Reveal()), []byte(other.Reveal())) == 1
}

// String implements fmt.Stringer.
func (Password) String() string { return redacted }

// GoString implements fmt.GoStringer, for %#v.
func (Password) GoString() string { return redacted }

// Format implements fmt.Formatter, so that every verb prints the placeholder.
func (Password) Format(f fmt.State, _ rune) { _, _ = f.Write([]byte(redacted)) }

// MarshalText implements encoding.TextMarshaler, which slog, hclog and encoding/json use.
func (Password) MarshalText() ([]byte, error) { return []byte(redacted), nil }
