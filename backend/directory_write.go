package backend

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/store"

	"github.com/hashicorp/vault/sdk/logical"
)

func (b *backend) directoryWrite(ctx context.Context, req request) (*logical.Response, error) {
	sent := maps.Clone(req.fields)
	for _, field := range directoryReadOnly {
		delete(sent, field)
	}

	m, err := b.writer.WriteDirectory(ctx, writeOf(req), func(old store.DirectoryEntry, found bool) (rotation.DirectoryChange, error) {
		if !found && req.Operation == logical.PatchOperation {
			return rotation.DirectoryChange{}, usererror.UnknownDirectory(req.name)
		}
		m, err := mergeDirectory(req.name, old, found, sent, time.Now().UTC())
		if err != nil {
			return rotation.DirectoryChange{}, err
		}
		m.Unconfirmed = checkSameLogins(old, m.Entry, sent, "replace_user=true")
		m.Warnings = append(m.Warnings, addressWarnings(old, m.Entry)...)
		return m, nil
	})
	if err != nil {
		return nil, err
	}

	return b.directoryResponse(req.MountPoint, req.name, m), nil
}

func (b *backend) directoryResponse(mount, name string, m rotation.DirectoryChange) *logical.Response {
	if barred := b.cache.NotServed(name); len(barred) > 0 {
		m.Warnings = append(m.Warnings, "this directory no longer serves "+usererror.SomeOf(barred)+", which use it, "+
			"because it does not allow their users or hosts, or their names")
	}

	if integrations, addresses := b.cache.OnOtherPods(name); m.OtherDomain && len(integrations) > 0 {
		listed := shell.Quote(strings.Join(slices.Concat(m.Entry.AllowedServerHosts, addresses), ","))
		m.Warnings = append(m.Warnings, "the directory has another address, so it sets passwords only for pods that are listed exactly, and not for "+
			usererror.SomeOf(integrations)+": only if their users at "+usererror.SomeOf(addresses)+" log in through the new domain, run `"+
			shell.AnyMount.Patch("directories/"+name, "allowed_server_hosts="+listed)+"`")
	}

	known, _ := b.cache.Directory(name)
	answer := &logical.Response{Data: map[string]any{"state": string(b.cache.DirectoryStatus(mount, name, known, time.Now()).State)}}
	return withWarnings(answer, m.Warnings)
}
