package agent

import (
	"time"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// Unexported functions, for tests.
var (
	IsHealthy       = healthy
	NextTick        = nextTick
	WaitsForRestart = keysNeedingRestart
	FormatCounts    = formatCounts
	KeepsSession    = keepsSession
)

const (
	MaxConcurrentPolls = maxConcurrentPolls
	SlotTimeout        = slotTimeout
	RequestTimeout     = requestTimeout
	PageSize           = engine.PageSize
)

// MountState is the daemon's state of one mount.
type MountState = mountState

// NewMountState returns the state of a mount whose last poll and sweep ended with the given kinds of error.
func NewMountState(mount estate.Mount, fault, sweep engine.FaultKind) MountState {
	return mountState{mount: mount, faultKind: fault, sweepFaultKind: sweep}
}

// ApplyPoll returns the state after a poll with the given result, and the lines that the daemon logs about it.
func ApplyPoll(k MountState, pages []estate.ReportPage, fault, sweep error, at time.Time) (after MountState, lines []string) {
	after = k.afterPoll(pollResult{pages: pages, readReportErr: fault, startSweepErr: sweep, at: at})
	for _, c := range logEntriesForChanges(k, after) {
		lines = append(lines, c.level.String()+": "+c.message)
	}
	return after, lines
}

// TickAfter calls happened, then ticks with the configuration from before that call. It returns the number of polls started.
func TickAfter(a *Agent, happened func()) int {
	g := a.currentGeneration()
	happened()
	return len(a.claimIdleMounts(g, time.Now()))
}

// RecordAfter calls happened, then records a poll that began with the configuration from before that call.
func RecordAfter(a *Agent, mount string, page estate.ReportPage, happened func()) {
	g := a.currentGeneration()
	happened()
	a.storeAndLogPoll(g, mount, pollResult{pages: []estate.ReportPage{page}, at: time.Now()})
}

// Mount returns the mount as it appears in a snapshot.
func (k mountState) Mount() estate.Mount { return k.mount }

var CertStamp = certStamp
