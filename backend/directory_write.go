package backend

import (
	"context"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/store"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

func (b *backend) directoryWrite(ctx context.Context, req request) (*logical.Response, error) {
	before := expiriesOf(accountsOfDirectory(b.cache, req.name))
	result, err := b.writer.WriteDirectory(ctx, directoryPatch(req))
	if err != nil {
		return nil, err
	}

	cached, _ := b.cache.Directory(req.name)
	status := b.cache.DirectoryStatus(req.MountPoint, req.name, cached, clock.Now())
	answer := &logical.Response{Data: map[string]any{"state": string(status.State)}}
	postponed := postponedExpiryWarnings(before, accountsOfDirectory(b.cache, req.name))
	unserved := directoryUnservedWarnings(b.cache, req.name, result)
	return withWarnings(answer, slices.Concat(result.Warnings, unserved, postponed, undatedSecretWarnings(b.cache, req.name, result.Entry))), nil
}

// undatedSecretWarnings returns a warning if a limit applies to a directory's client secret, but nobody has stated its date.
func undatedSecretWarnings(cache *store.Cache, name string, entry store.DirectoryEntry) []string {
	if entry.SecretAge.Source != store.SetAssumed || cache.DirectoryPolicy(entry).ClientSecretMaxAge == 0 {
		return nil
	}
	return []string{"the client secret's age is counted from when it was stored, because no date was given. The audit needs the day on which the " +
		"secret was generated, so run `vault patch MOUNT/directories/" + name + " client_secret_set_time=YYYY-MM-DD`"}
}

// directoryUnservedWarnings returns warnings about integrations that use the named directory although, after a write, its allowed_* fields
// exclude them or its new address keeps it from setting their passwords.
func directoryUnservedWarnings(cache *store.Cache, name string, result rotation.DirectoryWriteResult) (warnings []string) {
	if barred := cache.EntriesDeniedByDirectory(name); len(barred) > 0 {
		warnings = append(warnings, "this directory no longer serves "+usererror.SomeOf(barred)+". These integrations still use the "+
			"directory, but it does not allow their users, hosts or names")
	}

	if integrations, addresses := cache.ForeignPodsOfDirectory(name); result.DomainHostChanged && len(integrations) > 0 {
		listed := shell.Quote(strings.Join(slices.Concat(result.Entry.AllowedServerHosts, addresses), ","))
		warnings = append(warnings, "the directory has another address, so it sets passwords only for pods that are listed exactly, and not for "+
			usererror.SomeOf(integrations)+". Only if their users at "+usererror.SomeOf(addresses)+" log in through the new domain, run `"+
			shell.AnyMount.Patch("directories/"+name, "allowed_server_hosts="+listed)+"`")
	}
	return warnings
}
