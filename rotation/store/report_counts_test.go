package store

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
)

// judgeBySwitch is a judge whose result a test can change with a write.
func judgeBySwitch(s account.Snapshot) account.State {
	if s.Integration.Disabled {
		return account.StateDisabled
	}
	return account.StateOK
}

func setDisabled(name string, disabled bool) cacheEdit {
	return editIntegration(name, func(k *CachedIntegration) { k.Entry.Disabled = disabled })
}

func newCacheOf(size int) *Cache {
	c := newCache(jsonStorage{unreadable: &unreadableKeys{}})
	c.install(emptyMount(), 0, 0)
	for n := range size {
		c.apply(setDisabled(fmt.Sprint(n), false))
	}
	return c
}

// assertCounts compares the counts with those of a scan. No write may run meanwhile.
func assertCounts(t *testing.T, c *Cache) {
	t.Helper()
	states := map[account.State]int{}
	access := map[account.AccessKind]int{}
	for _, name := range c.IntegrationNames() {
		s, _ := c.Snapshot(name)
		states[judgeBySwitch(s)]++
		access[s.AccessKind()]++
	}

	gotStates, gotAccess := c.stateAndAccessCounts.Counts(c, judgeBySwitch)
	if !maps.Equal(gotStates, nonZeroCounts(states)) || !maps.Equal(gotAccess, nonZeroCounts(access)) {
		t.Errorf("got the counts %v and %v, want %v and %v", gotStates, gotAccess, states, access)
	}
}

// A write need not wait while a report judges an integration, and the next report counts what it has changed.
func TestWriteDuringCount(t *testing.T) {
	t.Parallel()
	for name, write := range map[string]func(c *Cache, judged string){
		"change":   func(c *Cache, judged string) { c.apply(setDisabled(judged, true)) },
		"deletion": func(c *Cache, judged string) { c.apply(removeIntegration(judged)) },
		"creation": func(c *Cache, judged string) { c.apply(setDisabled("new-"+judged, true)) },
		"deletion of all": func(c *Cache, _ string) {
			for _, name := range c.IntegrationNames() {
				c.apply(removeIntegration(name))
			}
		},
		"change and reload": func(c *Cache, judged string) {
			c.apply(setDisabled(judged, true))
			c.install(c.copied())
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newCacheOf(5)

			c.stateAndAccessCounts.Counts(c, func(s account.Snapshot) account.State {
				if !c.mu.TryLock() {
					t.Fatal("the count holds the cache's lock")
				}
				c.mu.Unlock()
				write(c, s.Integration.Name)
				return judgeBySwitch(s)
			})

			assertCounts(t, c)
		})
	}
}

// Reports overlap each other, and changes, deletions and reloads. Once the writes of a round have ended, the counts are exact.
func TestCountsStayRightUnderConcurrentWrites(t *testing.T) {
	t.Parallel()
	const size, rounds, writers, writes = 50, 20, 2, 100
	c := newCacheOf(size)

	for round := range uint64(rounds) {
		var written atomic.Bool
		var reports, work sync.WaitGroup
		for range 2 {
			reports.Go(func() {
				for !written.Load() {
					c.stateAndAccessCounts.Counts(c, func(s account.Snapshot) account.State {
						runtime.Gosched() // lets writes overlap the count on one processor too
						return judgeBySwitch(s)
					})
					runtime.Gosched()
				}
			})
		}

		for writer := range uint64(writers) {
			work.Go(func() { writeAtRandom(c, rand.New(rand.NewPCG(round, writer)), size, writes) })
		}

		work.Wait()
		written.Store(true)
		reports.Wait()
		assertCounts(t, c)
	}
}

func writeAtRandom(c *Cache, random *rand.Rand, size, writes int) {
	for range writes {
		name := fmt.Sprint(random.IntN(size))
		switch n := random.IntN(200); {
		case n == 0:
			c.install(c.copied())
		case n < 40:
			c.apply(removeIntegration(name))
		default:
			c.apply(setDisabled(name, n%2 == 0))
		}
		runtime.Gosched()
	}
}
