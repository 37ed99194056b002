package metrics

import (
	"time"

	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// sweepLag returns how late the most overdue check or rotation is. The lag is unknown before the first report. While the mount cannot be
// read, sweepLag adds the time since the last report. Otherwise the lag would stay at its last value and look healthy.
func sweepLag(mount estate.Mount, now time.Time) (lag time.Duration, known bool) {
	if mount.Revision == "" {
		return 0, false
	}
	lag = time.Duration(mount.Sweep.LagSeconds) * time.Second
	if !mount.Up {
		lag += max(now.Sub(mount.ReadAt), 0)
	}
	return lag, true
}
