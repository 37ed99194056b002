package input

import (
	"regexp"
	"strings"
	"unicode"
)

// MinPassword is the length that Oracle's weakest password policy requires.
const MinPassword = 8

// Placeholder stands in a message or a suggested command for a value that could be a password sent in the wrong field. No allowlist
// accepts it.
const Placeholder = "…"

// ResemblesWeakPassword reports whether text is long enough for a password, and has a digit and a lower-case letter.
func ResemblesWeakPassword(text string) bool {
	return len(text) >= MinPassword && strings.ContainsFunc(text, unicode.IsDigit) && strings.ContainsFunc(text, unicode.IsLower)
}

// ResemblesPassword is like ResemblesWeakPassword, but also requires an upper-case letter. Few user names have all three kinds.
func ResemblesPassword(text string) bool {
	return ResemblesWeakPassword(text) && strings.ContainsFunc(text, unicode.IsUpper)
}

var harmlessName = regexp.MustCompile(`^[a-z_-]{1,64}$`)

// HarmlessName reports whether an error may repeat the name of an unknown field. A password that Oracle accepts, or a client secret, has a
// digit or a capital.
func HarmlessName(name string) bool { return harmlessName.MatchString(name) }
