package config

import "reflect"

// Parse is like Load, but takes the file's content.
var Parse = parse

// IsFile lets a test check the paths of another operating system.
var IsFile = looksLikeFilePath

// MaxSize is the size limit of a file, in bytes.
const MaxSize = maxSize

// DescribeFileError lets a test check the text for a permission error, which root cannot provoke.
var DescribeFileError = describeFileError

// Equal reports whether two configurations have the same values, regardless of where they were set.
func (c Config) Equal(other Config) bool {
	c.keyLocations, other.keyLocations = nil, nil
	return reflect.DeepEqual(c, other)
}
