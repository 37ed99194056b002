package store

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// Counts returns the number of integrations by state, and by kind of access (password, token or both).
func (c *Cache) Counts(now time.Time) (states, access map[string]any) {
	return c.stateAndAccessCounts.Counts(c, func(s account.Snapshot) account.State {
		_, verdict := account.StateAt(s, now)
		return verdict.State
	})
}

// ChangeListing names the integrations in a report.
type ChangeListing struct {
	Full    bool     // true if Names lists all integrations
	Names   []string // if Full is false, only the changed integrations; sorted
	Deleted []string
	Cursor  string // pass to Changed to get later changes
}

// Changed lists the integrations that were changed or deleted after the listing whose Cursor is since. If that cursor is empty or outdated,
// it lists all integrations.
func (c *Cache) Changed(since string) (ChangeListing, error) {
	c.mu.RLock()
	defer c.mu.RUnlock()

	from, err := c.parseRevision(since)
	if err != nil {
		return ChangeListing{}, err
	}

	listing := ChangeListing{
		Full:    from < 0, // the cursor is empty or outdated
		Cursor:  c.epoch + "-" + strconv.FormatInt(c.revision, 10),
		Deleted: []string{},
	}
	if listing.Full {
		listing.Names = slices.AppendSeq(make([]string, 0, len(c.integrations)), maps.Keys(c.integrations))
	} else {
		for _, name := range c.namesChangedSince(from) {
			if _, exists := c.integrations[name]; exists {
				listing.Names = append(listing.Names, name)
			} else {
				listing.Deleted = append(listing.Deleted, name)
			}
		}
	}

	slices.Sort(listing.Names)
	slices.Sort(listing.Deleted)
	return listing, nil
}

// parseRevision returns the revision in a ChangeListing.Cursor, or -1 if the cursor is empty or outdated. The caller must hold c.mu.
func (c *Cache) parseRevision(text string) (revision int64, err error) {
	if text == "" {
		return -1, nil
	}

	epoch, number, found := strings.Cut(text, "-")
	revision, parseErr := strconv.ParseInt(number, 10, 64)
	if !found || parseErr != nil || revision < 0 {
		return -1, usererror.BadRequest("since must be the revision of an earlier report")
	}
	if epoch != c.epoch || revision > c.revision {
		return -1, nil
	}
	return revision, nil
}

// stateAndAccessCounter counts integrations by state and kind of access. Only changed integrations are recounted. The zero value is ready to use.
type stateAndAccessCounter struct {
	mu                   sync.Mutex
	cacheEpoch           string
	countedCacheRevision int64 // the cache's revision at the last count
	countedAs            map[string]stateAndAccessKind
	states               map[account.State]int
	access               map[account.AccessKind]int
}

// stateAndAccessKind holds the state and the kind of access under which an integration was last counted.
type stateAndAccessKind struct {
	state  account.State
	access account.AccessKind
}

// Counts updates and returns the counts. It calls judge to get the state of each changed integration.
//
// Counts does not hold c.mu while it counts, because a writer would wait for that lock, and all readers would then wait for the writer. An
// integration that changes during the count gets a later revision or epoch than the one recorded here, so the next call counts it again.
func (s *stateAndAccessCounter) Counts(c *Cache, judge func(account.Snapshot) account.State) (states, access map[string]any) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, name := range s.takeChangedNames(c) {
		s.count(c, name, judge)
	}
	return nonZeroCounts(s.states), nonZeroCounts(s.access)
}

// takeChangedNames returns the integrations that have changed since its last call, or all of them if the cache's epoch has changed. It
// saves the cache's revision for the next call. The caller must hold s.mu.
func (s *stateAndAccessCounter) takeChangedNames(c *Cache) []string {
	c.mu.RLock()
	defer c.mu.RUnlock()

	changed := c.namesChangedSince(s.countedCacheRevision)
	if s.cacheEpoch != c.epoch {
		s.countedAs = make(map[string]stateAndAccessKind, len(c.integrations))
		s.states = map[account.State]int{}
		s.access = map[account.AccessKind]int{}
		changed = slices.Collect(maps.Keys(c.integrations))
	}

	s.cacheEpoch = c.epoch
	s.countedCacheRevision = c.revision
	return changed
}

// nonZeroCounts converts counts to response data, without zeros.
func nonZeroCounts[Key ~string](counts map[Key]int) map[string]any {
	all := map[string]any{}
	for key, n := range counts {
		if n > 0 {
			all[string(key)] = n
		}
	}
	return all
}

// count updates the totals for one integration, which may have been deleted. The caller must hold s.mu.
func (s *stateAndAccessCounter) count(c *Cache, name string, judge func(account.Snapshot) account.State) {
	if before, found := s.countedAs[name]; found {
		delete(s.countedAs, name)
		s.states[before.state]--
		s.access[before.access]--
	}

	if snapshot, found := c.Snapshot(name); found {
		as := stateAndAccessKind{judge(snapshot), snapshot.AccessKind()}
		s.countedAs[name] = as
		s.states[as.state]++
		s.access[as.access]++
	}
}
