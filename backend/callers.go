package backend

import (
	"cmp"

	"github.com/hashicorp/vault/sdk/helper/consts"
	"github.com/hashicorp/vault/sdk/logical"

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

// recordReader records who reads a password. A standby cannot store that, so it makes Vault forward each reader's first read
// of the day to the active node. If the forward fails, the standby serves the client's retry.
func (b *backend) recordReader(req request, entry store.IntegrationEntry) error {
	name, first := b.readers.Name(req.name, req.EntityID, req.DisplayName, func() string { return callerName(b.System(), req.Request) })
	if first && b.System().ReplicationState().HasState(consts.ReplicationPerformanceStandby) {
		return logical.ErrReadOnly
	}
	b.engine.Store().RecordPasswordRead(req.name, entry, req.EntityID, name)
	return nil
}
