package store

import (
	"fmt"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

// Whoever follows a mount by what changed since, while it is written to and read anew all the time, hears of everything: what
// is not said in full was compared within one epoch, and whatever was written is listed by the end.
func TestChangedReportsEveryWrite(t *testing.T) {
	t.Parallel()
	const names, rounds, followers = 200, 120, 3
	v := newCache(jsonStorage{unreadable: &unreadableKeys{}})
	v.install(emptyMount(), 0, 0)
	var written atomic.Bool
	var work sync.WaitGroup
	for range followers {
		work.Go(func() { follow(t, v, &written, names, rounds) })
	}

	work.Go(func() {
		for !written.Load() {
			v.install(v.copied())
		}
	})

	for range rounds {
		for n := range names {
			v.apply(editIntegration(fmt.Sprint(n), func(k *CachedIntegration) { k.Entry.Revision++ }))
		}
	}

	written.Store(true)
	work.Wait()
}

// copied is what storage holds, and how many writes that are.
func (c *Cache) copied() (fresh mountData, before, drops int64) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	fresh = emptyMount()
	fresh.integrations = maps.Clone(c.integrations)
	for name, k := range fresh.integrations {
		k.revision = 0
		fresh.integrations[name] = k
	}
	return fresh, c.writes, c.fullInvalidationCount
}

// follow asks for what changed until everything is written, and once more.
func follow(t *testing.T, v *Cache, written *atomic.Bool, names int, rounds int64) {
	t.Helper()
	heard, since := map[string]int64{}, ""
	for last := false; !last; {
		last = written.Load()
		now, err := v.Changed(since)
		if err != nil {
			t.Error(err)
			return
		}
		before, _, _ := strings.Cut(since, "-")
		if epoch, _, _ := strings.Cut(now.Cursor, "-"); !now.Full && epoch != before {
			t.Errorf("what changed since %s is said up to %s, of another epoch", since, now.Cursor)
			return
		}

		for _, name := range now.Names {
			k, _ := v.Integration(name)
			heard[name] = k.Entry.Revision
		}
		since = now.Cursor
	}

	current := 0
	for _, writes := range heard {
		if writes == rounds {
			current++
		}
	}

	if current != names {
		t.Errorf("of %d names, %d are known as they are", names, current)
	}
}
