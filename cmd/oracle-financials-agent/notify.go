package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/output"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// slowTestTime is how long "notify test" waits for a mail server before it says why it is still running.
const slowTestTime = 20 * time.Second

func notifyCommand(s *settings) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "notify",
		Short: "Test the configured receivers",
		Long: `The daemon, which the command run starts, sends notifications to the receivers in its configuration
file. notify test shows whether they arrive.`,
		Example: `  oracle-financials-agent notify test --config /etc/oracle-financials-agent/agent.yaml`,
		Args:    noSuchCommand,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },

		SuggestionsMinimumDistance: 2,
	}

	cmd.AddCommand(&cobra.Command{
		Use:   "test [RECEIVER...]",
		Short: "Send each configured receiver a test message",
		Long: `Sends a test message to the named receivers, or to all configured receivers. Quiet hours do not
apply. Run it as the agent's user, which can read the receivers' secrets. The command does not
connect to Vault, and it leaves no record. Like the daemon, it waits minutes for a slow mail server,
unless --timeout is shorter.

The command has your variables and permissions, so it proves nothing about a systemd service.
deploy/systemd/install.sh tests the service itself.

The exit code is 0 if every receiver accepted the message, and 3 if one did not.`,
		Example: `  oracle-financials-agent notify test --config /etc/oracle-financials-agent/agent.yaml
  oracle-financials-agent notify test on-call --config /etc/oracle-financials-agent/agent.yaml`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              func(cmd *cobra.Command, args []string) error { return s.notifyTest(cmd.Context(), args) },
	})

	// deploy/systemd/install.sh compares these lines with those of its last run, to test only the receivers that have changed.
	cmd.AddCommand(&cobra.Command{
		Use:    "digests",
		Short:  "Print each receiver's name, and a hash of its settings and secrets",
		Hidden: true,
		Args:   noArguments,
		RunE:   func(*cobra.Command, []string) error { return s.printDigests() },
	})

	return cmd
}

func (s *settings) printDigests() error {
	loaded, err := s.load()
	if err != nil {
		return err
	}

	all, err := chosenReceivers(loaded.Receivers, nil)
	for _, r := range all {
		fmt.Fprintln(s.proc.out, r.Name, r.Digest())
	}
	return err
}

// notifyTest sends a test message to the named receivers at the same time, and prints the results.
func (s *settings) notifyTest(ctx context.Context, names []string) error {
	format, err := s.format()
	if err != nil {
		return err
	}

	loaded, err := s.load()
	if err != nil {
		return err
	}

	chosen, err := chosenReceivers(loaded.Receivers, names)
	if err != nil {
		return err
	}

	// Without --timeout, the receivers' own limits apply, so that the result is the one that the daemon would get.
	if s.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, s.timeout)
		defer cancel()
	}

	deliveries := output.ReceiverTestResults{All: make([]output.ReceiverTestResult, len(chosen)), Now: clock.Now()}
	message := notify.TestMessage(deliveries.Now)
	var senders sync.WaitGroup
	for i, to := range chosen {
		senders.Go(func() { deliveries.All[i] = s.tryReceiver(ctx, to, message) })
	}

	senders.Wait()
	return finish(s.proc.out, func(w io.Writer) error { return deliveries.Write(w, format) }, deliveries.ExitCode())
}

// chosenReceivers returns the named receivers, or all of them if names is empty.
func chosenReceivers(all []config.Receiver, names []string) ([]config.Receiver, error) {
	if len(all) == 0 {
		return nil, errors.New("no receivers are configured: add them to the file that --config names (see docs/receivers.md)")
	}
	if len(names) == 0 {
		return all, nil
	}

	var chosen []config.Receiver
	for _, name := range names {
		at := slices.IndexFunc(all, func(r config.Receiver) bool { return r.Name == name })
		if at < 0 {
			return nil, fmt.Errorf("there is no receiver of this name: the configured receivers are %s", strings.Join(receiverNames(all), ", "))
		}
		chosen = append(chosen, all[at])
	}
	return chosen, nil
}

func receiverNames(all []config.Receiver) []string {
	var names []string
	for _, r := range all {
		names = append(names, r.Name)
	}
	return names
}

// tryReceiver sends one message, without a retry.
func (s *settings) tryReceiver(ctx context.Context, to config.Receiver, message receiver.Message) output.ReceiverTestResult {
	if to.Type == config.ReceiverEmail {
		notice := time.AfterFunc(slowTestTime, func() {
			s.warn("Still waiting for the mail server of %s, which may take minutes. Check that tls fits its port: 465 needs implicit.", to.Name)
		})
		defer notice.Stop()
	}

	tried := output.ReceiverTestResult{Receiver: to.Name, Type: string(to.Type), Delivered: true}
	made, err := receiver.New(to, receiver.NewClient())
	if err == nil {
		err = made.Send(ctx, message)
	}
	if err != nil {
		tried.Delivered = false
		tried.ErrorMessage = err.Error()
	}
	return tried
}
