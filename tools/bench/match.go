package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// teams is the number of owners, each of which has a receiver.
const teams = 20

// measureMatch compares the processor time of idle agents with and without match. They read one mount at the same time.
func (b *bench) measureMatch(ctx context.Context) error {
	s, err := b.newTestbed(ctx)
	if err != nil {
		return err
	}
	defer s.close()

	if err := s.fillOwned(ctx, b.scale(10_000)); err != nil {
		return err
	}
	service := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer service.Close()

	// Each agent has a receiver for everything.
	receiver := func(name, more string) string {
		return fmt.Sprintf("  - {name: %s, type: webhook, url: %q, secret_file: ./signing-secret%s}\n", name, service.URL, more)
	}
	single := receiver("admins", "")
	plain := single
	matching := single
	for team := range teams {
		name := fmt.Sprintf("team-%02d", team)
		plain += receiver(name, "")
		matching += receiver(name, fmt.Sprintf(`, match: {owners: ["%s*"], names: ["i-*"], pods: ["127.*"]}`, name))
	}

	var pids []int
	for _, receivers := range []string{matching, plain, single} {
		agent, err := b.startNotifyingAgent(ctx, s, receivers)
		if err != nil {
			return err
		}
		defer agent.stop()
		pids = append(pids, agent.cmd.Process.Pid)
	}

	seconds, err := idleSeconds(ctx, time.Duration(b.scale(60))*time.Second, pids)
	if err != nil {
		return err
	}
	b.row("match", "processor seconds in a minute, with `match`", seconds[0]...)
	b.row("match", "relative to the same receivers without `match`", ratios(seconds[0], seconds[1])...)
	b.row("match", "relative to only the receiver for everything", ratios(seconds[0], seconds[2])...)
	return nil
}

// fillOwned writes verified integrations of all teams, with passwords that are up to 75 days old.
func (s *testbed) fillOwned(ctx context.Context, size int) error {
	return forEach(ctx, size, 4*writers, func(ctx context.Context, n int) error {
		fields := s.integration(n)
		fields["verify_connection"] = true
		fields["owner"] = fmt.Sprintf("Team-%02d Europe", n%teams)
		fields["password_set_time"] = time.Now().Add(-time.Duration(n%75) * account.Day).Format(time.RFC3339)
		return s.write(ctx, engineName+"/integrations/"+integrationName(n), fields)
	})
}

// startNotifyingAgent starts an agent with default settings and a list of receivers in YAML. It returns once the mount has been read.
func (b *bench) startNotifyingAgent(ctx context.Context, s *testbed, receivers string) (*process, error) {
	dir, err := os.MkdirTemp(b.dir, "agent-")
	if err != nil {
		return nil, err
	}
	if err := os.WriteFile(filepath.Join(dir, "signing-secret"), []byte("a-signing-secret-for-the-benchmark"), 0o600); err != nil {
		return nil, err
	}

	agent, err := program{"the agent", func(ctx context.Context, address string) (*exec.Cmd, error) {
		path := filepath.Join(dir, "agent.yaml")
		config := fmt.Appendf(nil, "vault: {address: %q}\nlog_level: warn\nlisten: %s\nstate_dir: %q\nreceivers:\n%s", s.Address(), address, dir, receivers)
		cmd := b.agentCommand(ctx, s, "run", "--config", path)
		return cmd, os.WriteFile(path, config, 0o600)
	}}.start(ctx)
	if err != nil {
		return nil, err
	}

	r := reader{client: http.DefaultClient, address: agent.url}
	if err := poll(ctx, time.Second, func() error {
		_, err := r.get(ctx, "/readyz")
		return err
	}); err != nil {
		agent.stop()
		return nil, err
	}
	return agent, nil
}

// idleSeconds returns each process's processor time in three rounds. An earlier round lets the agents send their first reminders.
func idleSeconds(ctx context.Context, length time.Duration, pids []int) ([][]float64, error) {
	seconds := make([][]float64, len(pids))
	for range 1 + 3 {
		var timers []func() float64
		for _, pid := range pids {
			timers = append(timers, startCPUTimer(pid))
		}

		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(length):
		}
		for i, stop := range timers {
			seconds[i] = append(seconds[i], stop())
		}
	}

	for i := range seconds {
		seconds[i] = seconds[i][1:]
	}
	return seconds, nil
}
