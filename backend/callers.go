package backend

import (
	"cmp"
	"sync"
	"time"

	"github.com/hashicorp/vault/sdk/helper/consts"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// callerName returns the display name of the request's token, followed by its role if the entity has one. Vault alone names
// all logins of an AppRole mount "approle".
func callerName(system logical.SystemView, req *logical.Request) string {
	if req.EntityID == "" {
		return req.DisplayName
	}
	entity, _ := system.EntityInfo(req.EntityID) // without it, the display name remains
	for _, alias := range entity.GetAliases() {
		role := cmp.Or(alias.Metadata["role_name"], alias.Metadata["role"])
		if role != "" && (len(entity.Aliases) == 1 || alias.MountType == req.DisplayName) {
			return req.DisplayName + "-" + role
		}
	}
	return req.DisplayName
}

// maxDailyReaders limits the memory of dailyReaders. Beyond it, the cache starts again.
const maxDailyReaders = 50_000

type readerKey struct{ integration, entity, displayName string }

// dailyReaders caches the names of today's readers, so that only a reader's first read of the day costs calls to Vault.
type dailyReaders struct {
	mu    sync.Mutex
	day   time.Time
	names map[readerKey]string
}

// name returns the reader's name, and whether this is its first read of the integration today.
func (d *dailyReaders) name(system logical.SystemView, req request) (name string, first bool) {
	key, today := readerKey{req.name, req.EntityID, req.DisplayName}, time.Now().Truncate(account.Day)
	d.mu.Lock()
	if !d.day.Equal(today) || len(d.names) >= maxDailyReaders {
		d.day, d.names = today, map[readerKey]string{}
	}
	name, found := d.names[key]
	d.mu.Unlock()
	if found {
		return name, false
	}
	name = callerName(system, req.Request)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.names[key] = name
	return name, true
}

// recordReader records who reads a password. A standby cannot store that, so it makes Vault forward each reader's first read
// of the day to the active node. If the forward fails, the standby serves the client's retry.
func (b *backend) recordReader(req request, entry store.IntegrationEntry) error {
	name, first := b.readers.name(b.System(), req)
	if first && b.System().ReplicationState().HasState(consts.ReplicationPerformanceStandby) {
		return logical.ErrReadOnly
	}
	b.engine.Store().RecordPasswordRead(req.name, entry, req.EntityID, name)
	return nil
}
