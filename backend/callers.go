package backend

import (
	"cmp"

	"github.com/hashicorp/vault/sdk/helper/consts"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// identifyCaller returns the caller's name and entity. The name is the display name of the caller's Vault token, followed by the role with which
// the caller logged in, if known. The role is needed because all Vault tokens from an AppRole mount have the display name "approle".
func identifyCaller(system logical.SystemView, req *logical.Request) (string, account.Entity) {
	if req.EntityID == "" {
		return req.DisplayName, account.Entity{}
	}

	entity, _ := system.EntityInfo(req.EntityID) // on an error, fall back to the display name and the entity's ID
	who := account.Entity{ID: req.EntityID, Name: entity.GetName()}
	for _, alias := range entity.GetAliases() {
		role := cmp.Or(alias.Metadata["role_name"], alias.Metadata["role"])
		if role != "" && (len(entity.Aliases) == 1 || alias.MountType == req.DisplayName) {
			return req.DisplayName + "-" + role, who
		}
	}
	return req.DisplayName, who
}

// recordReader records who reads a password. A Vault standby node cannot write storage, so there recordReader returns ErrReadOnly for a
// client's first read of the day. Vault then forwards the read to the active node, which records the reader. The standby node serves the
// client's later reads itself, even if the forwarding failed.
func (b *backend) recordReader(req request, entry store.IntegrationEntry) error {
	name, first := b.readers.RecordReader(req.name, req.EntityID, req.DisplayName, func() string {
		name, _ := identifyCaller(b.System(), req.Request)
		return name
	})
	if first && b.System().ReplicationState().HasState(consts.ReplicationPerformanceStandby) {
		return logical.ErrReadOnly
	}
	b.store.RecordPasswordRead(req.name, entry, req.EntityID, name)
	return nil
}
