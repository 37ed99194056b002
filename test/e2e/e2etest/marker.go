package e2etest

import (
	"bytes"
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"strings"
)

// Marker is part of every password in these tests. It is different in each run.
var Marker = "CANARY" + rand.Text()

// NewPassword returns a unique password that contains Marker.
func NewPassword() string { return "Pw-" + Marker + "-" + rand.Text() + "-9" }

// Occurrences returns the first occurrence of each plain or encoded form of text, quoted with its surroundings.
func Occurrences(in []byte, text string) []string {
	var found []string
	for _, form := range forms(text) {
		if at := bytes.Index(in, []byte(form)); at >= 0 {
			const around = 300
			found = append(found, fmt.Sprintf("%q in …%q…", form, in[max(0, at-around):min(len(in), at+len(form)+around)]))
		}
	}
	return found
}

// forms returns the encodings in which text could appear in a file: plain, as hexadecimal or decimal bytes, and inside a longer
// Base64 string such as a Basic header.
func forms(text string) []string {
	decimals := strings.Trim(fmt.Sprintf("%d", []byte(text)), "[]")
	all := []string{text, hex.EncodeToString([]byte(text)), decimals}
	for shift := range 3 {
		// Base64 encodes three bytes as four letters, so the text can start at three offsets. The letters that also depend on
		// neighbouring bytes are dropped.
		whole := base64.StdEncoding.EncodeToString([]byte(strings.Repeat("x", shift) + text))
		inner := strings.TrimRight(whole, "=")[shift+(shift+1)/2:]
		all = append(all, inner[:len(inner)-2])
	}
	return all
}
