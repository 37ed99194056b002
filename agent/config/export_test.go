package config

import "reflect"

// Parse is Load of a text that was read already.
var Parse = parse

// MaxSize is the longest file, in bytes.
const MaxSize = maxSize

// Cause is why a file can't be had; for a reason that the test's user never meets.
var Cause = describeFileError

// Equal reports whether two configurations have the same values, regardless of where they were set.
func (c Config) Equal(other Config) bool {
	c.origin, other.origin = nil, nil
	return reflect.DeepEqual(c, other)
}
