package main

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

// maxScrapes is the number of scrapes that the agent serves at once.
const maxScrapes = 4

// measureMemory runs the agent on a swept fleet, scrapes it, and records the peak memory of the agent and the plugin.
func (b *bench) measureMemory(ctx context.Context, f fleet, plugin int) error {
	if err := f.write(ctx, engineName+"/policies/default", map[string]any{"check_period": "24h"}); err != nil {
		return err
	}

	agent, err := program{"the agent", func(ctx context.Context, address string) (*exec.Cmd, error) {
		path := filepath.Join(b.dir, "agent.yaml")
		config := fmt.Appendf(nil, "vault:\n  address: %s\nmounts: [%s]\ninterval: 5s\nlisten: %s\n", f.Address(), engineName, address)
		cmd := b.agentCommand(ctx, f.testbed, "run", "--config", path)
		cmd.Stderr = io.Discard
		return cmd, os.WriteFile(path, config, 0o600)
	}}.start(ctx)
	if err != nil {
		return err
	}
	defer agent.stop()

	// The peak only rises, so the scrapes that overlap come last.
	for _, atOnce := range []int{1, maxScrapes} {
		if err := b.scrape(ctx, agent, atOnce, b.scale(f.size)); err != nil {
			return err
		}
		if err := b.setPeak(fmt.Sprintf("agentMemory%dScrapes%d", f.size, atOnce), agent.cmd.Process.Pid); err != nil {
			return err
		}
	}
	return b.setPeak(fmt.Sprint("pluginMemory", f.size), plugin)
}

// scrape reads the agent's metrics in five rounds of atOnce requests, and checks that each response has size integrations.
func (b *bench) scrape(ctx context.Context, agent *process, atOnce, size int) error {
	r := reader{client: http.DefaultClient, address: agent.url}
	for range b.scale(5) {
		if err := forEach(ctx, atOnce, atOnce, func(ctx context.Context, _ int) error {
			return poll(ctx, time.Second, func() error {
				metrics, err := r.get(ctx, "/metrics")
				return cmp.Or(err, wantCount("integrations in the metrics", bytes.Count(metrics, []byte("credential_held{")), size))
			})
		}); err != nil {
			return err
		}
	}
	return nil
}

// setPeak records the peak memory of a process, in whole MiB.
func (b *bench) setPeak(name string, pid int) error {
	peak, err := peakResident(pid)
	if err != nil {
		return err
	}
	b.set(name, math.Ceil(peak))
	return nil
}
