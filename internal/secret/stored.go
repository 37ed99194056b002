package secret

import "encoding/json"

// Stored is a secret in a stored entry. It is formatted like a Value, but its JSON is the secret itself, because entries are stored as
// JSON. Do not pass an entry to a logger that writes JSON.
//
// Tag a field with omitzero to omit an empty secret, because omitempty has no effect on a struct.
type Stored struct {
	_ [0]func() // forbids ==, which would compare addresses
	Value
}

// NewStored wraps text.
func NewStored(text string) Stored { return Stored{Value: New(text)} }

// Equal reports whether two secrets are equal, using a constant-time comparison.
func (s Stored) Equal(other Stored) bool { return s.Value.Equal(other.Value) }

// MarshalJSON implements json.Marshaler.
func (s Stored) MarshalJSON() ([]byte, error) { return json.Marshal(s.Reveal()) }

// UnmarshalText implements encoding.TextUnmarshaler, which encoding/json uses.
func (s *Stored) UnmarshalText(text []byte) error {
	*s = NewStored(string(text))
	return nil
}
