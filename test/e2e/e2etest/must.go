package e2etest

import (
	"fmt"
	"os"
	"testing"
)

// ReadAll returns the contents of a file.
func ReadAll(t *testing.T, path string) []byte {
	t.Helper()
	raw, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(fmt.Errorf("read what is to be searched: %w", err))
	}
	return raw
}

// MustDo stops the test if err is not nil.
func MustDo(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
