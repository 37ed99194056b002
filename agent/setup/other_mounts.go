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
	mounts, unreadable, err := r.readOtherMounts(ctx)
	for _, mount := range mounts {
		if status, found := importer.ByAccount(mount.Statuses)[account.IDOf(r.User, r.Pod)]; found {
			return &status, nil
		}
	}

	for _, path := range unreadable {
		r.notef("setup cannot read the mount %s. Check that it does not have this user, because two mounts could lock the account.", path)
	}
	return nil, err
}

// checkDomainIsFree returns an error if the identity domain is connected for another pod, in any mount that the person's token shows.
func (r *run) checkDomainIsFree(ctx context.Context) error {
	mounts, unreadable, err := r.readOtherMounts(ctx)
	if err != nil {
		return err
	}

	for _, path := range unreadable {
		r.notef("setup cannot read the mount %s. Check that --domain is not the domain of that mount's pod, whose passwords a rotation would end.", path)
	}
	return checkNotOtherPodsDomain(append(mounts, r.mount()), r.Pod, r.Domain)
}

// readOtherMounts returns the engine's other mounts that the person's token can read, and the paths of those that it cannot.
func (r *run) readOtherMounts(ctx context.Context) (readable []estate.Mount, unreadable []string, _ error) {
	// Unlike sys/mounts, this path needs no capability. It lists the mounts in which the token has any.
	listing, err := r.peek(ctx, r.Vault, "sys/internal/ui/mounts")
	if err != nil {
		return nil, nil, err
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

		switch mount := oneshot.Read(ctx, r.Engine, []string{path})[0]; {
		case mount.Up:
			readable = append(readable, mount)
		case isEngine:
			unreadable = append(unreadable, path)
		}
	}
	return readable, unreadable, nil
}

// pathOf returns the Vault path of an integration.
func pathOf(s estate.Status) string { return s.Mount + "/integrations/" + s.Name }
