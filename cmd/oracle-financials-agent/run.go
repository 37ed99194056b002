package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/agent"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/heartbeat"
	"vault-plugin-secrets-oracle-financials/agent/metrics"
	"vault-plugin-secrets-oracle-financials/agent/page"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
	"vault-plugin-secrets-oracle-financials/agent/web"
	"vault-plugin-secrets-oracle-financials/internal/gctune"
)

func runCommand(s *settings) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "run",
		Short: "Run the daemon, which sends notifications and serves the status page and metrics",
		Long: `Runs until it is stopped. Once in each interval, it starts the checks and rotations that are due,
reads what has changed, and notifies the configured receivers. While Vault is unavailable, the agent
keeps running, shows the last known state, and reports the mount as down. If heartbeat_url_file is
set, it calls that URL once a minute for as long as it is able to report a problem. It refuses to
start while another agent runs with the same state_dir.

Its HTTP server has the status page at /, Prometheus metrics at /metrics, all data as JSON at
/api/v1/report, and the probes /-/healthy and /-/ready. The page, the report and the reload need a
login from --web-config-file, or a connection to localhost. If that file has users, only the probes
work without a login.

SIGHUP or a POST to /-/reload reloads the configuration. If the new configuration is invalid, the
agent keeps the old one. SIGTERM and SIGINT stop the agent. Under systemd it reports when it is
ready, reloading and stopping, and it notifies the watchdog while its main loop runs.`,
		Example: `  oracle-financials-agent run
  oracle-financials-agent run --config /etc/oracle-financials-agent/agent.yaml
  oracle-financials-agent run --listen 0.0.0.0:9720 --interval 5m --log-format json`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error { return s.run(cmd.Context()) },
	}

	flags := cmd.Flags()
	flags.String("listen", "", "`ADDRESS` of the HTTP server, or none to disable it (default 127.0.0.1:9720)")
	flags.String("external-url", "", "public `URL` of the HTTP server, for links in notifications")
	flags.String("interval", "", "`DURATION` between two sweeps, such as 10s or 5m (default 30s)")
	flags.String("web-config-file", "", "`FILE` with the TLS settings and users of the HTTP server, in the format of Prometheus exporters")
	flags.Bool("public-page", false, "serve the status page and the report without a login, for an ingress that has its own")
	flags.String("state-dir", "", "`DIRECTORY` in which the agent records sent notifications")
	return cmd
}

// run runs the daemon with its notifier, HTTP server and proxies until ctx ends.
func (s *settings) run(ctx context.Context) error {
	ignoreBrokenPipe()
	loaded, err := s.load()
	if err != nil {
		return err
	}

	limitGarbage()
	log := s.logger(loaded)

	// An agent without receivers needs the lock too, because it would delete what the other has recorded for its receivers.
	unlock, err := lockStateDir(ctx, loaded.StateDir, log)
	if err != nil {
		return err
	}
	defer unlock()

	// The notifier reads from the daemon, and the daemon passes each reloaded configuration to the notifier.
	var notifying *notifyingAgent
	checkReceivers := receiverChecker(log)
	onReload := func(c config.Config) {
		notifying.reconfigure(c)
		checkReceivers(c)
	}
	vault := &sessionReader{}
	daemon, err := agent.New(agent.Options{Load: s.load, Connect: connector(log, vault), Log: log, OnReload: onReload})
	if err != nil {
		return err
	}
	if notifying, err = newNotifyingAgent(daemon, log.Named("notify")); err != nil {
		return err
	}

	build := buildVersion()
	registry := prometheus.NewRegistry()
	registry.MustRegister(
		metrics.New(notifying, metrics.BuildInfo{Version: build.Version, Commit: build.Commit}),
		collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
	)
	handler := web.New(notifying, page.New(notifying, daemon, log), registry, log)

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	// Open every listener first, to fail before reporting readiness to systemd, and before logging in to Vault.
	parts := []func(context.Context) error{daemon.Run, notifying.run}
	if loaded.ServesHTTP() {
		listener, err := web.Listen(ctx, loaded.Listen, loaded.WebConfigFile)
		if err != nil {
			return err
		}
		parts = append(parts, func(ctx context.Context) error {
			return web.Serve(ctx, listener, loaded.WebConfigFile, handler, daemon.Config, log)
		})
	}
	proxies, err := openProxies(ctx, loaded.Proxies, vault, registry, log)
	if err != nil {
		return err
	}
	parts = append(parts, proxies...)

	log.Info("started", "version", build.Version, "mounts", loaded.Mounts, "interval", loaded.Interval.String(),
		"receivers", receiverNames(loaded.Receivers))
	checkReceivers(loaded)
	go heartbeat.Run(ctx, notifying, receiver.NewClient(), log.Named("heartbeat"))

	manager := systemd{log: log}
	go manager.watch(ctx, daemon.Healthy)
	go manager.reloadOn(ctx, hangups(ctx), daemon.Reload)
	manager.answerReloads(ctx, reloadSocket(s.proc.environ), daemon.Reload)
	manager.notify(ready)

	if err := runAll(ctx, cancel, parts, func() { manager.notify(stopping) }); err != nil {
		return fmt.Errorf("the agent stopped: %w", err)
	}
	log.Info("stopped")
	return nil
}

// noReceiver is the warning of run and validate about a configuration without receivers.
const noReceiver = "no receiver is configured, so the daemon tells nobody of a lock or an expiry: " +
	"add one (see docs/receivers.md), unless Prometheus alerts you"

// receiverChecker returns a function that logs a warning if a configuration has no receiver, unless the one before it had none either.
func receiverChecker(log hclog.Logger) func(config.Config) {
	warned := false
	return func(c config.Config) {
		none := len(c.Receivers) == 0
		if none && !warned {
			log.Warn(noReceiver)
		}
		warned = none
	}
}

// daemonQuotaWait is how long a request of the daemon waits for a rate limit quota. After that, the daemon reports the mount as down.
const daemonQuotaWait = 5 * time.Second

// connector returns the function that opens the daemon's Vault sessions. That function also stores each session for the proxies.
func connector(log hclog.Logger, vault *sessionReader) func(config.Config) (agent.Connection, error) {
	return func(c config.Config) (agent.Connection, error) {
		session, err := vaultauth.New(c.Vault, log.Named("login"))
		if err != nil {
			return agent.Connection{}, err
		}
		session.PersistRefusedLoginsIn(cmp.Or(c.StateDir, cacheDir()))
		vault.session.Store(session)
		client := engine.New(session).SetQuotaWait(daemonQuotaWait, nil).SetMountAdvice(c.MountAdvice())
		return agent.Connection{Engine: client, KeepTokenValid: session.Run, TokenExpiry: session.Expiry}, nil
	}
}

// runAll runs the functions in parts concurrently until ctx ends or any function returns. It then calls onStop and cancel, and waits for
// the remaining functions. It returns the error of the function that caused the stop, if any.
func runAll(ctx context.Context, cancel context.CancelFunc, parts []func(context.Context) error, onStop func()) error {
	ended := make(chan error, len(parts))
	var running sync.WaitGroup
	for _, part := range parts {
		running.Go(func() { ended <- part(ctx) })
	}

	var err error
	select {
	case <-ctx.Done():
	case err = <-ended:
	}

	onStop()
	cancel()
	running.Wait()
	return err
}

// limitGarbage tunes the garbage collector. Go's default of 100 percent would double the memory of a scrape or of a proxy's full queue.
func limitGarbage() { gctune.Limit{Bytes: 4 << 20, Percent: 20}.Apply() }

// ignoreBrokenPipe keeps the process running when the program that reads its log has ended. The next line would otherwise end it by SIGPIPE.
func ignoreBrokenPipe() { signal.Ignore(syscall.SIGPIPE) }

// hangups returns a channel that receives each SIGHUP until ctx ends.
func hangups(ctx context.Context) <-chan os.Signal {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGHUP)
	context.AfterFunc(ctx, func() { signal.Stop(signals) })
	return signals
}
