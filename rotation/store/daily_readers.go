package store

import (
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// maxDailyReaders limits the number of names in ReaderNameCache. When the limit is reached, all names are dropped.
const maxDailyReaders = 50_000

type readerKey struct{ integration, entity, displayName string }

// ReaderNameCache caches the names of the clients that read a credential today, so that only a client's first read of the day has to ask Vault
// for the name. The zero value is ready to use.
type ReaderNameCache struct {
	mu    sync.Mutex
	day   time.Time
	names map[readerKey]string
}

// RecordReader returns a client's name, and reports whether this is the client's first read of the integration today. On that first read,
// it calls lookUp to get the name.
func (c *ReaderNameCache) RecordReader(integration, entity, displayName string, lookUp func() string) (name string, first bool) {
	key := readerKey{integration, entity, displayName}
	today := clock.Now().Truncate(account.Day)
	c.mu.Lock()
	if !c.day.Equal(today) || len(c.names) >= maxDailyReaders {
		c.day = today
		c.names = map[readerKey]string{}
	}

	name, found := c.names[key]
	c.mu.Unlock()
	if found {
		return name, false
	}

	name = lookUp()
	c.mu.Lock()
	defer c.mu.Unlock()

	c.names[key] = name
	return name, true
}
