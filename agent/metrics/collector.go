package metrics

import (
	"runtime"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// Source provides the data for the metrics. Its strings must be valid UTF-8, as Prometheus requires of labels. Package config accepts
// only ASCII in the names of mounts and receivers, and encoding/json replaces invalid bytes in the engine's reports. Names must also be
// unique, which package config and the engine ensure.
type Source interface {
	Snapshot() estate.Snapshot
	ReloadedOK() bool
	TokenExpiry() (at time.Time, known bool)
	Notifications() []notify.DeliveryCount
	Waiting() []notify.Backlog
	Stored() bool // reports whether the record of sent notifications is on disk
}

// BuildInfo identifies the build.
type BuildInfo struct {
	Version string
	Commit  string
}

// New returns the collector for the daemon's metrics.
func New(source Source, version BuildInfo) prometheus.Collector {
	// Emit the states in sorted order, so that the registry need not reorder up to 130,000 series.
	return &collector{
		source:  source,
		version: version,
		descs:   newDescs(),
		states:  slices.Sorted(slices.Values(account.States())),
	}
}

type collector struct {
	source  Source
	version BuildInfo
	descs   descs
	states  []account.State
}

// Describe implements prometheus.Collector. It includes metrics that currently have no series.
func (c *collector) Describe(into chan<- *prometheus.Desc) {
	for _, f := range c.descs.all() {
		into <- f.desc
	}
}

// Collect implements prometheus.Collector. It computes all series from one snapshot.
func (c *collector) Collect(into chan<- prometheus.Metric) {
	now := clock.Monotonic()
	s := scrape{collector: c, into: into, now: now, labelPairCache: labelPairs{}, gaugeValueCache: gaugeValues{}}

	for _, mount := range c.source.Snapshot().Mounts {
		s.emitMount(mount)
	}

	for _, n := range c.source.Notifications() {
		into <- prometheus.MustNewConstMetric(c.descs.notifications.desc, prometheus.CounterValue, float64(n.Count), n.Receiver, string(n.Result))
	}

	backlogs := c.source.Waiting()
	for _, backlog := range backlogs {
		s.emitGauge(c.descs.notificationsPending, float64(backlog.Count), backlog.Receiver)
		s.emitTimestamp(c.descs.notificationsPendingSince, &backlog.Since, backlog.Receiver)
	}

	if hasReceivers := len(backlogs) > 0; hasReceivers {
		s.emitGauge(c.descs.sentLogStored, boolValue(c.source.Stored()))
	}
	if at, known := c.source.TokenExpiry(); known {
		s.emitTimestamp(c.descs.vaultTokenExpiry, &at)
	}

	s.emitGauge(c.descs.configReloadOK, boolValue(c.source.ReloadedOK()))
	s.emitGauge(c.descs.build, 1, c.version.Version, c.version.Commit, runtime.Version())
}

// scrape holds the state of one call of Collect.
type scrape struct {
	*collector
	into            chan<- prometheus.Metric
	now             time.Time
	labelPairCache  labelPairs
	gaugeValueCache gaugeValues
}

func (s scrape) emitMount(mount estate.Mount) {
	s.emitGauge(s.descs.sourceUp, boolValue(mount.Up), mount.Path)
	if lag, known := sweepLag(mount, s.now); known {
		s.emitGauge(s.descs.sweepLag, lag.Seconds(), mount.Path)
	}

	for _, status := range mount.Statuses {
		s.emitIntegration(mount.Path, status.Name, status)
		if status.DirectoryExpiring {
			s.emitGauge(s.descs.directoryExpiring, 1, mount.Path, status.Name)
		}
	}

	for _, directory := range mount.Directories {
		s.emitDirectory(mount.Path, directory.Name, directory)
	}
	s.emitTokenMigration(mount.Path, mount)
}

func (s scrape) emitDirectory(mount, name string, directory estate.Directory) {
	for _, state := range estate.DirectoryStates() {
		s.emitGauge(s.descs.directoryState, boolValue(directory.DisplayState() == state), mount, name, string(state))
	}
	if directory.NeedsReminder(s.now) {
		s.emitTimestamp(s.descs.directoryExpiry, directory.Expiry, mount, name)
	}
}

// emitTokenMigration emits the metrics on signers and on the migration from passwords to tokens.
func (s scrape) emitTokenMigration(label string, mount estate.Mount) {
	if mount.IntegrationCountByAccess != nil { // a mount that was never read must not show zeros
		for _, access := range account.AccessKinds() {
			s.emitGauge(s.descs.integrationsByAccess, float64(mount.IntegrationCountByAccess[access]), label, string(access))
		}
	}

	s.emitTimestamp(s.descs.passwordLoginDeadline, mount.PasswordLoginDeadline, label)
	for _, signer := range mount.Signers {
		name := signer.Name
		for _, state := range account.SignerStates() {
			s.emitGauge(s.descs.signerState, boolValue(signer.State == state), label, name, string(state))
		}
		s.emitGauge(s.descs.signerSeverity, 1, label, name, string(signer.Severity))
		s.emitTimestamp(s.descs.certificateExpiry, signer.CertificateExpiry(), label, name)
		s.emitTimestamp(s.descs.certificateWarnFrom, signer.CertificateWarnFrom(), label, name)
	}
}

// emitIntegration sends the series of one integration.
func (s scrape) emitIntegration(mount, name string, status estate.Status) {
	for _, state := range s.states {
		s.emitGauge(s.descs.state, boolValue(status.State == state), mount, name, string(state))
	}

	if status.Reason != "" {
		s.emitGauge(s.descs.reason, 1, mount, name, string(status.Reason))
	}
	if status.Severity != "" {
		s.emitGauge(s.descs.severity, 1, mount, name, string(status.Severity))
	}

	s.emitTimestamp(s.descs.expiry, status.Expiry, mount, name)
	s.emitTimestamp(s.descs.secretExpiry, status.SecretExpiry, mount, name)
	if status.ExpiryUnknown {
		s.emitGauge(s.descs.expiryUnknown, 1, mount, name)
	}
	if status.ExpiresByPolicyOnly() {
		s.emitGauge(s.descs.maxAgeUnenforced, 1, mount, name)
	}

	s.emitTimestamp(s.descs.lastCheck, status.LastCheck, mount, name)
	s.emitTimestamp(s.descs.lastSuccess, status.LastSuccess, mount, name)
	s.emitTimestamp(s.descs.nextCheck, status.NextCheck, mount, name)
	s.emitTimestamp(s.descs.lastRotation, status.LastRotation, mount, name)
	s.emitTimestamp(s.descs.rotationDue, status.NextRotation, mount, name)

	if status.RotationError != "" {
		s.emitGauge(s.descs.rotationFailed, 1, mount, name)
	}
	if status.InPlannedChange(s.now) {
		s.emitTimestamp(s.descs.plannedChangeSince, status.StateSince, mount, name)
	}
	if status.Access != account.AccessToken {
		s.emitTimestamp(s.descs.passwordRead, status.Usage.LastRead, mount, name)
	}
	if status.Watched() {
		s.emitGauge(s.descs.watched, 1, mount, name, status.Directory)
	}
	if status.AppsMayNeedPassword() {
		s.emitGauge(s.descs.needsPassword, 1, mount, name)
	}

	s.emitGauge(s.descs.held, boolValue(status.HeldAt(s.now)), mount, name)
	for code, module := range status.Modules {
		s.emitGauge(s.descs.moduleAccessible, boolValue(module.Accessible()), mount, name, code)
	}
}

// emitTimestamp emits a time, unless it is nil or zero.
func (s scrape) emitTimestamp(f *family, at *time.Time, labelValues ...string) {
	if at != nil && !at.IsZero() {
		s.emitGauge(f, float64(at.Unix()), labelValues...)
	}
}

func (s scrape) emitGauge(f *family, value float64, labelValues ...string) {
	s.into <- gaugeSample{desc: f.desc, labels: s.labelPairCache.of(f.labels, labelValues), value: s.gaugeValueCache.getOrCreate(value)}
}

func boolValue(is bool) float64 {
	if is {
		return 1
	}
	return 0
}
