// Package secret holds a value that cannot be printed.
//
// A Value carries a password between storage, requests and responses. Even JSON encoding redacts it, so code that sends a secret must
// call Reveal, and code that stores one must use Stored. Search for those two names to find every such place.
//
// Invariant: package fmt, encoders and loggers never see the content of a Value. The only exception is the JSON of a Stored.
package secret

import (
	"crypto/subtle"
	"fmt"
	"strings"
)

const redacted = "[redacted]"

// Value is a secret string. Its zero value is the empty secret.
//
// The string is stored behind a pointer in case a Value is an unexported field of another struct. Package fmt prints such a field
// without calling its Format method, and then shows only the pointer's address.
type Value struct {
	text *string
}

// New wraps text.
func New(text string) Value {
	if text == "" {
		return Value{}
	}
	return Value{text: &text}
}

// TrimLineBreaks returns the text of a secret without the line breaks and blank lines that editors and shells add at its end. No valid
// secret has a line break.
func TrimLineBreaks(text string) string {
	if end := strings.IndexAny(text, "\r\n"); end >= 0 && strings.TrimSpace(text[end:]) == "" {
		return text[:end]
	}
	return text
}

// Reveal returns the secret in clear text. Call it only to store the secret or to send it to its intended recipient.
func (v Value) Reveal() string {
	if v.text == nil {
		return ""
	}
	return *v.text
}

// IsZero reports whether the secret is empty.
func (v Value) IsZero() bool { return v.text == nil }

// Equal reports whether two secrets are equal, using a constant-time comparison.
func (v Value) Equal(other Value) bool {
	return subtle.ConstantTimeCompare([]byte(v.Reveal()), []byte(other.Reveal())) == 1
}

// String implements fmt.Stringer.
func (Value) String() string { return redacted }

// GoString implements fmt.GoStringer, for %#v.
func (Value) GoString() string { return redacted }

// Format implements fmt.Formatter, so that every verb prints the placeholder.
func (Value) Format(f fmt.State, _ rune) { _, _ = f.Write([]byte(redacted)) }

// MarshalText implements encoding.TextMarshaler, which hclog, slog and encoding/json use.
func (Value) MarshalText() ([]byte, error) { return []byte(redacted), nil }
