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
		pages, err := readPages(ctx, e, path)
		if err != nil {
			read = append(read, mount.WithReadFault(err.Error()))
			continue
		}
		read = append(read, mount.WithReport(pages...))
	}

	return read
}

// readPages reads all pages of a mount's report.
func readPages(ctx context.Context, e Engine, mount string) ([]estate.ReportPage, error) {
	var read []estate.ReportPage
	after := ""
	rows := 0
	for {
		page, err := e.ReadStatusReport(ctx, mount, "", after)
		if err != nil {
			return nil, err
		}

		read = append(read, page)
		rows += len(page.Statuses)
		// Stop when the rows reach the total and the page is not full. The count alone could stop too early, because the total drops if
		// someone deletes an integration that was already read.
		if len(page.Statuses) == 0 || (engine.IsLast(page) && rows >= mountIntegrationCount(page)) {
			return read, nil
		}
		after = page.Statuses[len(page.Statuses)-1].Name
	}
}

// mountIntegrationCount returns the number of integrations in the mount.
func mountIntegrationCount(page estate.ReportPage) int {
	sum := 0
	for _, n := range page.Counts {
		sum += n
	}
	return sum
}
