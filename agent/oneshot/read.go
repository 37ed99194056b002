package oneshot

import (
	"context"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// Read reads the full report of each mount. A mount that cannot be read is marked as down, with the reason.
func Read(ctx context.Context, e Engine, mounts []string) []estate.Mount {
	var read []estate.Mount
	for _, path := range mounts {
		mount := estate.Mount{Path: path}
		pages, err := engine.ReadAllPages("", func(since, after string) (estate.ReportPage, error) {
			return e.ReadStatusReport(ctx, path, since, after)
		})
		if err != nil {
			read = append(read, mount.WithReadFault(err.Error()))
			continue
		}
		read = append(read, mount.WithReport(pages...))
	}

	return read
}

// ReadNamed is like Read, but reads only the integrations that texts name as NAME or MOUNT/NAME, so that its cost does not grow with the
// mounts. Their statuses lack the policy and the selected modules. It returns false if a request fails, or if no integration has exactly one
// of the names; the result of Read then shows why.
func ReadNamed(ctx context.Context, e Engine, mounts, texts []string) ([]estate.Mount, bool) {
	found := map[string][]estate.Status{} // by mount
	for _, text := range texts {
		name, err := parseIntegrationRef(mounts, text)
		if err != nil {
			return nil, false
		}

		exists := false
		for _, mount := range name.mountsAmong(mounts) {
			switch status, err := e.Status(ctx, mount, name.Name); {
			case err == nil:
				found[mount] = append(found[mount], status)
				exists = true
			case !engine.IsKind(err, engine.NotFound):
				return nil, false
			}
		}
		if !exists {
			return nil, false
		}
	}

	// Only the report has Vault's time, the directories and the signers.
	var read []estate.Mount
	for _, path := range mounts {
		page, err := e.ReadStatusReport(ctx, path, "", engine.AfterAll)
		if err != nil {
			return nil, false
		}
		page.Statuses = found[path]
		read = append(read, estate.Mount{Path: path}.WithReport(page))
	}
	return read, true
}
