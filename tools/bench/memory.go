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

	r := reader{client: http.DefaultClient, address: agent.url}
	for range b.scale(5) {
		if err := poll(ctx, time.Second, func() error {
			metrics, err := r.get(ctx, "/metrics")
			return cmp.Or(err, wantCount("states in the metrics", bytes.Count(metrics, []byte("credential_state{")), b.scale(f.size)))
		}); err != nil {
			return err
		}
	}

	for name, pid := range map[string]int{"agentMemory": agent.cmd.Process.Pid, "pluginMemory": plugin} {
		peak, err := peakResident(pid)
		if err != nil {
			return err
		}
		b.set(fmt.Sprint(name, f.size), math.Ceil(peak))
	}
	return nil
}
