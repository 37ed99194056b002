package agent

import (
	"context"
	"errors"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// mountState is the daemon's data about one mount.
type mountState struct {
	mount          estate.Mount
	faultKind      engine.FaultKind // why the last poll failed, or empty
	sweepFaultKind engine.FaultKind // why the last requested sweep failed to start, or empty
	isPolling      bool
}

type pollResult struct {
	pages         []estate.ReportPage // the complete report, or nil if readReportErr is set
	readReportErr error
	startSweepErr error // the error from starting the sweep
	noWorkDue     bool  // nothing was due, so no sweep was requested
	at            time.Time
}

// afterPoll returns the state updated with the result of a poll.
func (m mountState) afterPoll(result pollResult) mountState {
	m.isPolling = false
	m.faultKind = kindOf(result.readReportErr)
	if result.readReportErr != nil {
		m.mount = m.mount.WithReadFault(faultText(result.readReportErr))
		return m
	}

	m.mount = m.mount.WithReport(result.pages...)
	m.mount.ReadAt = result.at

	// A poll without due work clears SweepStartFault, because the next sweep may be days away and the old error would be shown until then. It
	// keeps sweepFaultKind, so that the log announces a recovery only after a sweep has really started.
	m.mount.SweepStartFault = faultText(result.startSweepErr)
	if !result.noWorkDue {
		m.sweepFaultKind = kindOf(result.startSweepErr)
	}
	return m
}

// statesFor returns a state for each mount path. Mounts that were already configured keep their previous state.
func statesFor(before []mountState, mounts []string) []mountState {
	var all []mountState
	for _, path := range mounts {
		kept := mountState{mount: estate.Mount{Path: path, ReadFault: "the mount has not been read yet"}}
		if i := slices.IndexFunc(before, func(m mountState) bool { return m.mount.Path == path }); i >= 0 {
			kept = before[i]
			kept.isPolling = false // a finished poll normally clears this flag, but the reload discards all running polls
		}
		all = append(all, kept)
	}

	return all
}

func snapshot(all []mountState, taken time.Time) estate.Snapshot {
	result := estate.Snapshot{Taken: taken, Mounts: make([]estate.Mount, 0, len(all))}
	for _, m := range all {
		result.Mounts = append(result.Mounts, m.mount)
	}
	return result
}

// kindOf classifies a request's error. It returns "" for nil.
func kindOf(err error) engine.FaultKind {
	var fault *engine.Fault
	switch {
	case err == nil:
		return ""
	case errors.As(err, &fault):
		return fault.Kind
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return engine.Unreachable
	}
	return engine.Broken
}

// faultText returns the message for a request's error, or "" for nil.
func faultText(err error) string {
	var fault *engine.Fault
	switch {
	case err == nil:
		return ""
	case errors.As(err, &fault):
		return fault.Text
	}
	return err.Error()
}
