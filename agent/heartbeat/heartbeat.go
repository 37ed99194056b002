// Package heartbeat calls a monitoring service once a minute for as long as the daemon is able to report a problem. The service alerts
// people when the calls stop, which a daemon that has stopped cannot do.
package heartbeat

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

const (
	// period is the time between the starts of two calls, successful or not.
	period = time.Minute
	// recheckInterval is how often the daemon's state is read again while the heartbeat is withheld or turned off.
	recheckInterval = time.Second
	// logAfter is how long a heartbeat is withheld before the reason is logged. The delay avoids a warning while the daemon reads the
	// mounts for the first time after a start or a reload.
	logAfter = 15 * time.Second
	// pollGracePeriod is how long a poll may take before the mount's data counts as stale. The daemon allows a minute for each request.
	pollGracePeriod = 2 * time.Minute
)

// Source provides the daemon's current configuration and its last known state of the mounts and receivers.
type Source interface {
	Config() config.Config
	Snapshot() estate.Snapshot
}

// Run sends the heartbeat until ctx ends. It reads the configuration and the file for each call, so both can change while it runs.
func Run(ctx context.Context, source Source, client *http.Client, log hclog.Logger) {
	h := &heartbeat{source: source, client: client, log: log, loggedFaults: map[string]bool{}}
	for ctx.Err() == nil {
		next := h.sendOrWithhold(ctx, clock.Monotonic())
		clock.Sleep(ctx, time.Until(next))
	}
}

type heartbeat struct {
	source Source
	client *http.Client
	log    hclog.Logger

	withheldSince    time.Time       // when the due call was first withheld, or zero
	acceptanceLogged bool            // the monitoring service accepted a call, and no fault was logged since
	loggedFaults     map[string]bool // the faults that were logged since the last accepted call
}

// sendOrWithhold calls the monitoring service, unless the heartbeat is turned off or the daemon might fail to report a problem. It returns
// the time at which it should run again.
func (h *heartbeat) sendOrWithhold(ctx context.Context, now time.Time) time.Time {
	cfg := h.source.Config()
	if cfg.HeartbeatURLFile == "" {
		// Reset the state, so that the results are logged as after a start if a reload turns the heartbeat on again.
		h.withheldSince = time.Time{}
		h.acceptanceLogged = false
		clear(h.loggedFaults)
		return now.Add(recheckInterval)
	}

	if reason := reasonToWithhold(h.source.Snapshot(), cfg.Interval, now); reason != "" {
		if h.withheldSince.IsZero() {
			h.withheldSince = now
		}
		if now.Sub(h.withheldSince) >= logAfter && h.markFaultIfNew(reason) {
			h.log.Warn("heartbeat not sent", "reason", reason)
		}
		return now.Add(recheckInterval)
	}

	h.withheldSince = time.Time{}
	h.logResult(ctx, receiver.Ping(ctx, h.client, cfg.HeartbeatURLFile))
	return now.Add(period)
}

// logResult logs the result of a call to the monitoring service. It omits a result that was already logged, and a failure while the agent
// is stopping.
func (h *heartbeat) logResult(ctx context.Context, err error) {
	if err == nil {
		if !h.acceptanceLogged {
			h.log.Info("the heartbeat was accepted")
			h.acceptanceLogged = true
			clear(h.loggedFaults)
		}
		return
	}
	if ctx.Err() != nil || !h.markFaultIfNew(err.Error()) {
		return
	}

	if errors.Is(err, receiver.ErrWebPage) {
		h.log.Warn("heartbeat may not have been delivered", "error", err)
	} else {
		h.log.Error("failed to send heartbeat", "error", err)
	}
}

// markFaultIfNew records a fault, and reports whether this is its first occurrence since the last accepted call, so that it should be logged.
func (h *heartbeat) markFaultIfNew(fault string) bool {
	known := h.loggedFaults[fault]
	h.loggedFaults[fault] = true
	h.acceptanceLogged = false
	return !known
}

// reasonToWithhold returns why the daemon might fail to report a problem, in which case no heartbeat is sent, or "" if there is no such
// reason. The text stays the same while the cause lasts, so that it is logged only once.
func reasonToWithhold(s estate.Snapshot, interval time.Duration, now time.Time) string {
	// The daemon's random jitter can lengthen the time between its first two polls by up to a tenth of the interval.
	staleAfter := interval + interval/10 + pollGracePeriod
	for _, mount := range s.Mounts {
		switch {
		case !mount.Up:
			return fmt.Sprintf("the mount %s cannot be read: see the error in this log or on the status page", mount.Path)
		case now.Sub(mount.ReadAt) > staleAfter:
			return fmt.Sprintf("the mount %s was not read for more than %s: check that Vault responds, and restart the agent if it does",
				mount.Path, staleAfter)
		}
	}

	if s.Notifications == nil {
		return ""
	}
	if s.Notifications.SentLogFault != "" {
		return "the record of sent notifications cannot be stored: see the error in this log or on the status page"
	}

	for _, r := range s.Notifications.Receivers {
		if r.FailingTooLong(now) {
			return fmt.Sprintf("the receiver %s keeps failing: see the error in this log or on the status page", r.Name)
		}
	}
	return ""
}
