// Package metrics exports the agent's data to Prometheus.
//
// Each scrape is computed from one snapshot, so deleted integrations have no series. Unknown times are omitted, not reported as zero.
package metrics
