package faketime

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/sync/errgroup"

	"vault-plugin-secrets-oracle-financials/agent"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/engine/enginetest"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/test/mailbox"
)

// An inbox is a mail server on a real socket. It runs outside the bubble, whose time stands still during a delivery.
type inbox struct {
	address string

	mu       sync.Mutex
	messages []mailbox.Message
}

func newInbox(t *testing.T) *inbox {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	in := &inbox{address: listener.Addr().String()}
	t.Cleanup(mailbox.Serve(listener, mailbox.Options{Receive: func(message mailbox.Message) {
		in.mu.Lock()
		defer in.mu.Unlock()
		in.messages = append(in.messages, message)
	}}).Close)
	return in
}

// take returns the messages that have arrived since the last call.
func (in *inbox) take() []mailbox.Message {
	in.mu.Lock()
	defer in.mu.Unlock()
	taken := in.messages
	in.messages = nil
	return taken
}

// startAgent runs the daemon and its notifier with default settings and one receiver for e-mail, until stop is called.
func startAgent(m *mount, smtpServer, stateDir string) (stop func()) {
	t, log := m.t, hclog.NewNullLogger()
	t.Helper()
	path := filepath.Join(t.TempDir(), "agent.yaml")
	must(t, os.WriteFile(path, fmt.Appendf(nil, "vault: {address: %q}\nstate_dir: %q\nreceivers:\n"+
		"  - {name: mail, type: email, smtp_server: %q, tls: none, from: vault@example.com, to: [operator@example.com]}\n",
		enginetest.Address, stateDir, smtpServer), 0o600))
	daemon, err := agent.New(agent.Options{
		Load: func() (config.Config, error) { return config.Load(path, func(string) string { return "" }) }, Log: log,
		Connect: func(config.Config) (agent.Connection, error) {
			return agent.Connection{
				Engine:         m.engine,
				KeepTokenValid: func(context.Context) {},
				TokenExpiry:    func() (time.Time, bool) { return time.Time{}, false },
			}, nil
		},
	})
	must(t, err)
	settings := daemon.Config()
	email, err := receiver.New(settings.Receivers[0], nil)
	must(t, err)
	notifier, err := notify.New(
		notify.Options{Source: daemon.Snapshot, Disk: notify.Dir(settings.StateDir), Log: log},
		[]notify.Destination{{Settings: settings.Receivers[0], Receiver: email}},
	)
	must(t, err)

	ctx, cancel := context.WithCancel(t.Context())
	var running errgroup.Group
	running.Go(func() error { return daemon.Run(ctx) })
	running.Go(func() error {
		notifier.Run(ctx)
		return nil
	})
	return func() {
		cancel()
		must(t, running.Wait())
	}
}
