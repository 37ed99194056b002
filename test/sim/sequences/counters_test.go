//go:build sim

package sequences_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
)

// counters counts what happened in a search, to reveal a search that never reaches the interesting cases.
type counters struct {
	mu     sync.Mutex
	counts map[string]int
}

func (c *counters) add(what string, n int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.counts[what] += n
}

func (c *counters) String() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	var b strings.Builder
	for _, what := range slices.Sorted(maps.Keys(c.counts)) {
		fmt.Fprintf(&b, "\n  %-44s %d", what, c.counts[what])
	}
	return b.String()
}
