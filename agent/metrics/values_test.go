package metrics_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/metrics"
)

func TestSweepLagOfDownMountGrowsWithReportAge(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 11, 23, 8, 0, 0, 0, time.UTC)
	for name, row := range map[string]struct {
		mount estate.Mount
		lag   time.Duration
		known bool
	}{
		"never read":          {estate.Mount{Sweep: estate.Sweep{LagSeconds: 5}}, 0, false},
		"up, nothing overdue": {estate.Mount{Revision: "r", Up: true, ReadAt: now.Add(-40 * time.Second)}, 0, true},
		"up, something overdue": {
			estate.Mount{Revision: "r", Up: true, ReadAt: now.Add(-time.Hour), Sweep: estate.Sweep{LagSeconds: 90}},
			90 * time.Second, true,
		},
		"down for two hours": {estate.Mount{Revision: "r", ReadAt: now.Add(-2 * time.Hour)}, 2 * time.Hour, true},
		"down, something overdue": {
			estate.Mount{Revision: "r", ReadAt: now.Add(-2 * time.Hour), Sweep: estate.Sweep{LagSeconds: 90}},
			2*time.Hour + 90*time.Second, true,
		},
		"the clock was set back": {estate.Mount{Revision: "r", ReadAt: now.Add(time.Hour), Sweep: estate.Sweep{LagSeconds: 90}}, 90 * time.Second, true},
	} {
		if lag, known := metrics.SweepLag(row.mount, now); lag != row.lag || known != row.known {
			t.Errorf("%s: got %s, %t", name, lag, known)
		}
	}
}
