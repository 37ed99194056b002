package client

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

const (
	// A path that answers 401 is blocked for firstHold. The time doubles with each further 401, up to longestHold.
	firstHold   = time.Minute
	longestHold = time.Hour
	// pathsPerService is how many URL paths under one REST resource, such as invoices, must be blocked before all its paths are blocked.
	pathsPerService = 3
	maxHolds        = 1000
)

// A PathHeldError means that a request was not sent, because Oracle answers 401 on its URL path although the credential is valid. Other
// paths are not affected. A PathHeldError wraps ErrRefused.
type PathHeldError struct {
	Path  string
	Until time.Time
}

// Error implements error.
func (e *PathHeldError) Error() string {
	return fmt.Sprintf("oracle returns 401 on %q, so this path is held until %s: check that the user has the privilege for this service, "+
		"and that the service accepts this kind of login", e.Path, e.Until.UTC().Format(time.RFC3339))
}

// Unwrap returns ErrRefused.
func (e *PathHeldError) Unwrap() error { return ErrRefused }

// HeldPaths returns the URL paths that are blocked after a 401, with the time at which each block ends.
func (c *Client) HeldPaths() map[string]time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	held := map[string]time.Time{}
	for path, hold := range c.paths {
		if clock.Monotonic().Before(hold.end) {
			held[path] = hold.end
		}
	}
	return held
}

// pathHolds records how long each URL path is blocked after a 401. A successful request removes the path's entry.
type pathHolds map[string]pathHold

type pathHold struct {
	service string
	end     time.Time
	length  time.Duration
}

func (p pathHolds) hold(path string, now time.Time) {
	length := min(max(2*p[path].length, firstHold), longestHold)
	if len(p) >= maxHolds {
		clear(p)
	}
	p[path] = pathHold{serviceOf(path), now.Add(length), length}
}

// until returns when requests to path may resume, or the zero time if they may be sent now. A path is also blocked while pathsPerService
// other paths under the same REST resource are blocked.
func (p pathHolds) until(path string, now time.Time) time.Time {
	if end := p[path].end; now.Before(end) {
		return end
	}
	if len(p) < pathsPerService {
		return time.Time{}
	}

	var ends []time.Time
	service := serviceOf(path)
	for _, hold := range p {
		if hold.service == service && now.Before(hold.end) {
			ends = append(ends, hold.end)
		}
	}

	if len(ends) < pathsPerService {
		return time.Time{}
	}
	return slices.MinFunc(ends, time.Time.Compare)
}

// serviceOf returns a path without record IDs, such as /fscmRestApi/resources/latest/invoices or /hcmRestApi/scim/Users.
func serviceOf(path string) string {
	segments := strings.Split(path, "/")
	length := 5
	if strings.Contains(path, "/scim/") {
		length = 4
	}
	return strings.Join(segments[:min(len(segments), length)], "/")
}
