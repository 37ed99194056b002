package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/agent"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// notifyingAgent combines the daemon with its notifier, and implements metrics.Source.
type notifyingAgent struct {
	*agent.Agent

	notifier *notify.Notifier
	log      hclog.Logger

	mu      sync.Mutex
	targets []notify.Destination // the current receivers; a reload keeps each unchanged receiver, with its state
}

func newNotifyingAgent(daemon *agent.Agent, log hclog.Logger) (*notifyingAgent, error) {
	a := &notifyingAgent{Agent: daemon, log: log}
	loaded := daemon.Config()
	to, err := a.receivers(loaded)
	if err != nil {
		return nil, err
	}

	a.notifier, err = notify.New(notify.Options{
		Source:       a.snapshotWithVaultHost,
		Disk:         diskOf(loaded.StateDir),
		Log:          log,
		Link:         a.link,
		PlanInterval: min(notify.DefaultPlanInterval, loaded.Interval), // look for new notifications at least once per polling interval
	}, to)
	return a, err
}

// snapshotWithVaultHost returns the daemon's snapshot with the host of Vault's address. The rest of that may be secret.
func (a *notifyingAgent) snapshotWithVaultHost() estate.Snapshot {
	snapshot := a.Agent.Snapshot()
	if address, err := url.Parse(cmp.Or(a.Config().Vault.Address, os.Getenv("VAULT_ADDR"), os.Getenv("BAO_ADDR"))); err == nil {
		snapshot.VaultHost = estate.PodHostPort(address.Host)
	}
	return snapshot
}

// lockStateDir keeps other agents out of dir until unlock is called. If the folder cannot be locked at all, the agent runs anyway, as it
// does if it cannot write there: a duplicate is better than no message.
func lockStateDir(ctx context.Context, dir string, log hclog.Logger) (unlock func(), err error) {
	if dir == "" {
		return func() {}, nil
	}

	unlock, err = notify.Dir(dir).Lock(ctx)
	switch {
	case errors.Is(err, notify.ErrDirInUse):
		return nil, fmt.Errorf("another agent is running with the state_dir %s: stop it, or give this agent a state_dir of its own", dir)
	case err != nil:
		log.Warn("failed to lock state_dir, so a second agent could overwrite its files: let the agent's user write to it", "error", err)
		return func() {}, nil
	}
	return unlock, nil
}

func diskOf(dir string) notify.Disk {
	if dir == "" {
		return notify.NopDisk{}
	}
	return notify.Dir(dir)
}

// reconfigure switches the notifier to the receivers of a new configuration.
func (a *notifyingAgent) reconfigure(c config.Config) {
	to, err := a.receivers(c)
	if err != nil { // happens only for an unknown receiver type, which validation rejects
		a.log.Error("failed to reload receivers; keeping the previous ones", "error", err)
		return
	}
	a.notifier.SetReceivers(to)
}

func (a *notifyingAgent) receivers(c config.Config) ([]notify.Destination, error) {
	a.mu.Lock()
	defer a.mu.Unlock()

	var all []notify.Destination
	for _, settings := range c.Receivers {
		if i := slices.IndexFunc(a.targets, func(to notify.Destination) bool { return reflect.DeepEqual(to.Settings, settings) }); i >= 0 {
			all = append(all, a.targets[i])
			continue
		}

		made, err := receiver.New(settings, receiver.NewClient())
		if err != nil {
			return nil, err
		}
		all = append(all, notify.Destination{Settings: settings, Receiver: made})
	}

	a.targets = all
	return all, nil
}

// link returns the URL of an integration's status page, or of the index for any other name. It returns "" if external_url is unset.
func (a *notifyingAgent) link(mount, name string) string {
	base := a.Config().ExternalURL
	switch {
	case base == "":
		return ""
	case name == "" || strings.Contains(name, "/"):
		return base + "/"
	}

	at, err := url.JoinPath(base, "integrations", mount, name) //nolint:gosec // no mount or name that the agent can read needs escaping
	if err != nil {
		return base + "/"
	}
	return at
}

// run sends notifications until ctx ends.
func (a *notifyingAgent) run(ctx context.Context) error {
	a.notifier.Run(ctx)
	return nil
}

// Snapshot returns the daemon's snapshot with the state of the notifications.
func (a *notifyingAgent) Snapshot() estate.Snapshot { return a.notifier.Snapshot() }

// Waiting implements metrics.Source.
func (a *notifyingAgent) Waiting() []notify.Backlog { return a.notifier.Backlogs() }

// Stored implements metrics.Source.
func (a *notifyingAgent) Stored() bool { return a.notifier.StateWriteFault() == "" }

// Notifications implements metrics.Source.
func (a *notifyingAgent) Notifications() []notify.DeliveryCount { return a.notifier.Counts() }
