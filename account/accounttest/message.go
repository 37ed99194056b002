package accounttest

import (
	"regexp"
	"strings"
)

// MaxWords limits the length of every message, in a status and in a mail. Most have fewer than 60 words.
const MaxWords = 100

var quotation = regexp.MustCompile(`Oracle says: "[^"]*"\.| \([^)]*\)`)

// Words returns the length of a message. Oracle's own words do not count, nor does a response in brackets.
func Words(message string) int {
	if strings.ContainsAny(message, `"(`) {
		message = quotation.ReplaceAllString(message, "")
	}
	return len(strings.Fields(message))
}
