package main

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"slices"
	"strings"
)

// sum returns a file's SHA-256 in hexadecimal.
func sum(path string) (string, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return "", fmt.Errorf("checksum: %w", err)
	}
	digest := sha256.Sum256(text)
	return hex.EncodeToString(digest[:]), nil
}

// sums returns the input for sha256sum --check, sorted by file name.
func sums(files []entry) (string, error) {
	var text strings.Builder
	for _, file := range slices.SortedFunc(slices.Values(files), func(a, b entry) int { return strings.Compare(a.name, b.name) }) {
		digest, err := sum(file.from)
		if err != nil {
			return "", err
		}
		fmt.Fprintf(&text, "%s  %s\n", digest, file.name)
	}
	return text.String(), nil
}
