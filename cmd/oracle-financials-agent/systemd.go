package main

import (
	"context"
	"os"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
	"github.com/hashicorp/go-hclog"
)

// The states of sd_notify(3).
const (
	ready     = daemon.SdNotifyReady
	reloading = daemon.SdNotifyReloading
	stopping  = daemon.SdNotifyStopping
	alive     = daemon.SdNotifyWatchdog
)

// systemd reports the daemon's state to the service manager. Outside systemd, the reports have no effect.
type systemd struct{ log hclog.Logger }

func (s systemd) notify(state string) {
	if _, err := daemon.SdNotify(false, state); err != nil {
		s.log.Warn("failed to notify systemd", "state", state, "error", err)
	}
}

// watch notifies the watchdog, if one is enabled, while the daemon is healthy.
func (s systemd) watch(ctx context.Context, healthy func() bool) {
	limit, err := daemon.SdWatchdogEnabled(false)
	if err != nil || limit <= 0 {
		return
	}

	ticker := time.NewTicker(limit / 3)
	defer ticker.Stop()

	for {
		if healthy() {
			s.notify(alive)
		}
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
	}
}

func (s systemd) reloadOn(ctx context.Context, signals <-chan os.Signal, reload func() error) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-signals:
			s.notify(reloading + "\n" + daemon.SdNotifyMonotonicUsec())
			_ = reload() // reload logs its error, and keeps the old configuration
			s.notify(ready)
		}
	}
}

// answerReloads serves systemctl reload on a socket, if the unit gives it a path. A failure does not stop the daemon, which must still notify.
func (s systemd) answerReloads(ctx context.Context, socket string, reload func() error) {
	if socket == "" {
		return
	}
	if err := serveReloads(ctx, socket, reload); err != nil {
		s.log.Warn("failed to open the socket for systemctl reload: restart the service instead", "error", err)
	}
}
