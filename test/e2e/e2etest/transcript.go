package e2etest

import (
	"bytes"
	"fmt"
	"net/http"
	"strings"
	"sync"
)

// Transcript records every response, except successful ones from creds/ and connector/, which are meant to show the password. A
// nil Transcript records nothing.
type Transcript struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (s *Transcript) add(path string, status int, body []byte) {
	shows := strings.HasPrefix(path, "creds/") || strings.HasPrefix(path, "connector/")
	if s == nil || shows && status == http.StatusOK {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	fmt.Fprintf(&s.text, "%s: %d %s\n", path, status, body)
}

// Bytes returns everything recorded so far.
func (s *Transcript) Bytes() []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	return bytes.Clone(s.text.Bytes())
}
