package patch

import "vault-plugin-secrets-oracle-financials/internal/usererror"

// A Field is one field of a request. The zero Field is omitted, and so keeps the stored value.
type Field[T any] struct {
	Value T    // zero if the field is omitted or null
	Sent  bool // the request has the field, with a value or as null
	Null  bool // the field is null, which usually restores its default
}

// Set returns a field with a value.
func Set[T any](value T) Field[T] { return Field[T]{Value: value, Sent: true} }

// Null returns a field that was sent as null.
func Null[T any]() Field[T] { return Field[T]{Sent: true, Null: true} }

// HasValue reports whether the field is neither omitted nor null.
func (f Field[T]) HasValue() bool { return f.Sent && !f.Null }

// Apply sets target to the field's value, or to byDefault if the field is null. If the field is omitted, target is unchanged.
func (f Field[T]) Apply(target *T, byDefault T) {
	switch {
	case f.Null:
		*target = byDefault
	case f.Sent:
		*target = f.Value
	}
}

// Options holds the parts of a write that are not stored.
type Options struct {
	Name                 string // the name of the entry
	Actor                string // who sends the write
	MustExist            bool   // the write may not create the entry
	Verify               bool   // log in before storing anything
	DryRun               bool   // check all that needs no request to Oracle, and store nothing
	ReplaceOnlyIfRefused bool   // replace the password only if Oracle refuses it; never try one that the account had earlier
	RetryRefused         bool   // try the password even if Oracle refused it before, within the operator's login budget
	ReplaceUser          bool   // the operator confirms a write that cannot be undone; see replace_user.go
	Force                bool   // the administrator confirms that a directory or signer no longer serves integrations that use it
}

// isCleared reports whether a text field was sent as null or empty.
func isCleared(f Field[string]) bool { return f.Sent && f.Value == "" }

// errEmpty returns the error for a required field that is null or empty. Treating null as omitted would be unsafe: a write with a new URL
// and a null secret could send the stored secret to that URL.
func errEmpty(field string) error {
	return usererror.BadRequest("%s is required and must not be empty", field)
}
