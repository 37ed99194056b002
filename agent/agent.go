package agent

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// Engine is the part of the engine's API that the daemon uses.
type Engine interface {
	// ReadStatusReport returns one page of a mount's statuses that changed after the revision "since", or of all statuses if "since" is empty. The
	// page starts after the integration named by "after".
	ReadStatusReport(ctx context.Context, mount, since, after string) (estate.ReportPage, error)
	Sweep(ctx context.Context, mount string, request engine.SweepRequest) (estate.SweepProgress, error)
	History(ctx context.Context, mount, name string) ([]estate.Event, error)
}

// Connection is a session with one Vault. All fields are required.
type Connection struct {
	Engine         Engine
	KeepTokenValid func(context.Context) // keeps the Vault token valid until the context ends
	TokenExpiry    func() (at time.Time, known bool)
}

// Options configures an Agent. All fields except OnReload are required.
type Options struct {
	Load     func() (config.Config, error)
	Connect  func(config.Config) (Connection, error) // must not use the network
	Log      hclog.Logger
	OnReload func(config.Config) // called after each successful reload
}

// Agent is the daemon. It is safe for use by several goroutines.
type Agent struct {
	options            Options
	pollOffsetFraction float64 // random, from 0 to 1; shifts the polling times, so that agents do not poll together

	reloadMu sync.Mutex // serializes reloads

	mu         sync.Mutex
	generation *configGeneration
	mounts     []mountState // in configuration order; callers get copies
	updatedAt  time.Time
	lastTick   time.Time // when the main loop last started polls, on the monotonic clock
	ready      bool
	reloadOK   bool // false if the last reload failed
}

// New loads the configuration and returns an Agent. It does not use the network.
func New(options Options) (*Agent, error) {
	if options.Load == nil || options.Connect == nil || options.Log == nil {
		return nil, errors.New("an agent needs Load, Connect and Log")
	}

	a := &Agent{options: options, pollOffsetFraction: rand.Float64(), reloadOK: true} //nolint:gosec // G404: spreading load needs no cryptographic randomness
	loaded, err := a.openGeneration(nil)
	if err != nil {
		return nil, err
	}

	now := clock.Monotonic()
	a.generation = loaded
	a.mounts = statesFor(nil, loaded.config.Mounts)
	a.updatedAt = now
	a.lastTick = now
	return a, nil
}

// Snapshot returns the last known state of all mounts. The agent never modifies the result.
func (a *Agent) Snapshot() estate.Snapshot {
	a.mu.Lock()
	defer a.mu.Unlock()
	return snapshot(a.mounts, a.updatedAt)
}

// History reads an integration's recent events from the engine, without caching them.
func (a *Agent) History(ctx context.Context, mount, name string) ([]estate.Event, error) {
	return a.currentGeneration().session.Engine.History(ctx, mount, name)
}

// Healthy reports whether the main loop is running. It ignores outages of Vault and Oracle. Otherwise a supervisor such as Kubernetes would
// restart the agent just when the agent has to report the outage.
func (a *Agent) Healthy() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return healthy(a.lastTick, a.generation.config.Interval, clock.Monotonic())
}

// Ready reports whether every mount has been read once. Once true, it stays true.
func (a *Agent) Ready() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.ready
}

// Config returns the active configuration.
func (a *Agent) Config() config.Config {
	a.mu.Lock()
	defer a.mu.Unlock()
	cfg := a.generation.config
	cfg.Mounts = slices.Clone(cfg.Mounts)
	cfg.Receivers = slices.Clone(cfg.Receivers)
	return cfg
}

// ReloadedOK reports whether the last reload succeeded. It is true before the first reload.
func (a *Agent) ReloadedOK() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.reloadOK
}

// TokenExpiry returns the expiry time of the Vault token, if it is known.
func (a *Agent) TokenExpiry() (at time.Time, known bool) {
	return a.currentGeneration().session.TokenExpiry()
}

func (a *Agent) currentGeneration() *configGeneration {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.generation
}
