package setup

import (
	"context"
	"maps"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/importer"
	"vault-plugin-secrets-oracle-financials/agent/oneshot"
)

// findInOtherMounts returns the integration that has the user in another mount of the engine, or nil if the person's token shows none.
func (r *run) findInOtherMounts(ctx context.Context) (*estate.Status, error) {
	// Unlike sys/mounts, this path needs no capability. It lists the mounts in which the token has any.
	listing, err := r.peek(ctx, r.Vault, "sys/internal/ui/mounts")
	if err != nil {
		return nil, err
	}

	mounts, _ := listing["secret"].(map[string]any)
	for _, key := range slices.Sorted(maps.Keys(mounts)) {
		// The engine may be registered under any name, so ask every external plugin. Only those have a checksum.
		fields, _ := mounts[key].(map[string]any)
		checksum, _ := fields["running_sha256"].(string)
		isEngine := fields["type"] == PluginName
		path := strings.TrimSuffix(key, "/")
		if path == r.Mount || (checksum == "" && !isEngine) {
			continue
		}

		mount := oneshot.Read(ctx, r.Engine, []string{path})[0]
		if status, found := importer.ByAccount(mount.Statuses)[account.IDOf(r.User, r.Pod)]; found {
			return &status, nil
		}
		if !mount.Up && isEngine {
			r.notef("setup cannot read the mount %s. Check that it does not have this user, because two mounts could lock the account.", path)
		}
	}
	return nil, nil
}

// pathOf returns the Vault path of an integration.
func pathOf(s estate.Status) string { return s.Mount + "/integrations/" + s.Name }
