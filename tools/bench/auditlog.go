package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"time"
)

const (
	loggedIntegrations = 100
	loggedPolls        = 10
	loggedCalls        = 110 // one a second
)

// An auditedVault is a testbed with a file audit device.
type auditedVault struct {
	*testbed
	file string
}

// A logLine is a request or a response in Vault's audit log.
type logLine struct {
	Type, Error string
	Request     struct{ Path string }
	Response    struct{ Data struct{ Error string } }
	kilobytes   float64
}

// measureAuditLog measures what the agent and the proxy add to Vault's audit log.
func (b *bench) measureAuditLog(ctx context.Context) error {
	s, err := b.newTestbed(ctx)
	if err != nil {
		return err
	}
	defer s.close()

	sim, err := startDomain()
	if err != nil {
		return err
	}
	defer sim.Close()

	v := auditedVault{s, filepath.Join(b.dir, "audit.log")}
	caFile := filepath.Join(b.dir, "simulator.pem")
	if err := cmp.Or(
		os.WriteFile(caFile, sim.CACertPEM(), 0o600),
		s.fillDomain(ctx, sim, loggedIntegrations),
		s.write(ctx, "sys/audit/file", map[string]any{"type": "file", "options": map[string]any{"file_path": v.file}}),
	); err != nil {
		return err
	}

	for _, step := range []func() error{
		func() error { return b.measureLoggedPoll(ctx, v, "logSignerPoll") },
		func() error { return s.removeSigner(ctx) },
		func() error { return b.measureLoggedReports(ctx, v) },
		func() error { return b.measureLoggedProxy(ctx, v, caFile) },
		func() error { return b.measureLoggedPoll(ctx, v, "logPoll") },
		func() error { return s.pauseUntilDue(ctx) },
		func() error { return b.measureLoggedPoll(ctx, v, "logPausedPoll") },
	} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// An agentBuild is an agent's program, and the suffix of its figures' names.
type agentBuild struct{ path, suffix string }

func (b *bench) agentBuilds() []agentBuild {
	if b.baseline == "" {
		return []agentBuild{{b.agent, ""}}
	}
	return []agentBuild{{b.agent, ""}, {b.baseline, "Baseline"}}
}

// measureLoggedPoll records the kilobytes of an average poll under the given name.
func (b *bench) measureLoggedPoll(ctx context.Context, v auditedVault, name string) error {
	for _, build := range b.agentBuilds() {
		if err := v.clearLog(); err != nil {
			return err
		}

		agent, err := program{"the agent", func(ctx context.Context, address string) (*exec.Cmd, error) {
			file := filepath.Join(b.dir, "agent.yaml")
			config := fmt.Appendf(nil, "vault:\n  address: %s\nmounts: [%s]\ninterval: 1s\nlisten: %s\n", v.Address(), engineName, address)
			cmd := b.agentCommand(ctx, v.testbed, "run", "--config", file)
			cmd.Path = build.path
			cmd.Stderr = io.Discard
			return cmd, os.WriteFile(file, config, 0o600)
		}}.start(ctx)
		if err != nil {
			return err
		}

		size, err := v.awaitPolls(ctx, b.scale(loggedPolls))
		agent.stop()
		if err != nil {
			return err
		}
		b.set(name+build.suffix, size)
	}
	return nil
}

// awaitPolls returns the average kilobytes of the count polls that follow an agent's full report.
func (v auditedVault) awaitPolls(ctx context.Context, count int) (float64, error) {
	var totals []float64 // the size of the log after each report
	if err := poll(ctx, time.Second, func() error {
		lines, err := v.readLog()
		totals = nil
		var total float64
		for _, line := range lines {
			total += line.kilobytes
			if line.Type == "response" && line.Request.Path == engineName+"/report" && !line.failed() {
				totals = append(totals, total)
			}
		}
		return cmp.Or(err, wantCount("reports", len(totals), count+1))
	}); err != nil {
		return 0, err
	}

	return (totals[count] - totals[0]) / float64(count), nil
}

// measureLoggedReports measures a full report, and what a check adds to the next poll. A scheduled check is no request to Vault, so the
// requests that start the checks here are not counted.
func (b *bench) measureLoggedReports(ctx context.Context, v auditedVault) error {
	var report struct {
		Revision     string
		Integrations []struct{}
	}
	readChanges := func() (float64, error) {
		if err := cmp.Or(v.clearLog(), v.read(ctx, engineName+"/report?since="+report.Revision, &report)); err != nil {
			return 0, err
		}
		size, _, err := v.logged("report")
		return size, err
	}

	full, fullErr := readChanges()
	idle, idleErr := readChanges()
	checkErr := forEach(ctx, loggedIntegrations, 4, func(ctx context.Context, n int) error {
		return v.write(ctx, engineName+"/check/"+integrationName(n), map[string]any{"force": true})
	})
	checked, err := readChanges()
	if err := cmp.Or(fullErr, idleErr, checkErr, err, wantCount("changes", len(report.Integrations), loggedIntegrations)); err != nil {
		return err
	}

	b.set("logReport", full)
	b.set("logCheck", (checked-idle)/loggedIntegrations)
	return nil
}

// measureLoggedProxy sends a request a second through a proxy with a password. Each build has its own integration, so they run at once.
func (b *bench) measureLoggedProxy(ctx context.Context, v auditedVault, caFile string) error {
	var proxies []reader
	for n, build := range b.agentBuilds() {
		proxy, err := program{"the proxy", func(ctx context.Context, address string) (*exec.Cmd, error) {
			cmd := b.agentCommand(ctx, v.testbed, "proxy", integrationName(n), "--listen", address, "--server-ca-cert", caFile, "--log-level", "error")
			cmd.Path = build.path
			return cmd, nil
		}}.start(ctx)
		if err != nil {
			return err
		}
		defer proxy.stop()
		proxies = append(proxies, reader{client: http.DefaultClient, address: proxy.url})
	}

	if err := v.clearLog(); err != nil {
		return err
	}
	calls := b.scale(loggedCalls)
	seconds := time.NewTicker(time.Second)
	defer seconds.Stop()
	for range calls {
		<-seconds.C
		for _, proxy := range proxies {
			if _, err := proxy.get(ctx, "/fscmRestApi/resources/latest/ledgersLOV?limit=1"); err != nil {
				return err
			}
		}
	}

	minutes := float64(calls) / 60
	for n, build := range b.agentBuilds() {
		size, failures, err := v.logged(integrationName(n))
		if err != nil {
			return err
		}
		b.set("logProxy"+build.suffix, size/minutes)
		b.set("logProxyErrors"+build.suffix, failures/minutes)
	}
	return nil
}

// removeSigner deletes the signer that fillDomain wrote.
func (s *testbed) removeSigner(ctx context.Context) error {
	if err := s.patchAll(ctx, map[string]any{"signer": ""}); err != nil {
		return err
	}
	_, err := s.Client().Logical().DeleteWithContext(ctx, engineName+"/signers/fin")
	return err
}

// pauseUntilDue pauses all integrations, and waits until each has missed a check.
func (s *testbed) pauseUntilDue(ctx context.Context) error {
	if err := cmp.Or(
		s.patchAll(ctx, map[string]any{"paused_until": time.Now().Add(time.Hour).Format(time.RFC3339), "pause_reason": "maintenance"}),
		s.write(ctx, engineName+"/policies/default", map[string]any{"check_period": "1m"}),
	); err != nil {
		return err
	}

	return poll(ctx, time.Second, func() error {
		plan, err := s.Client().Logical().WriteWithContext(ctx, engineName+"/sweep", map[string]any{"dry_run": true})
		if err != nil {
			return err
		}
		results, _ := plan.Data["results"].([]any)
		return wantCount("skipped checks", len(results), loggedIntegrations)
	})
}

func (s *testbed) patchAll(ctx context.Context, fields map[string]any) error {
	return forEach(ctx, loggedIntegrations, 4, func(ctx context.Context, n int) error {
		_, err := s.Client().Logical().JSONMergePatch(ctx, engineName+"/integrations/"+integrationName(n), fields)
		return err
	})
}

func (v auditedVault) clearLog() error { return os.Truncate(v.file, 0) }

// readLog returns the complete lines of the log.
func (v auditedVault) readLog() ([]logLine, error) {
	data, err := os.ReadFile(v.file)
	if err != nil {
		return nil, err
	}

	var lines []logLine
	for text := range bytes.Lines(data[:bytes.LastIndexByte(data, '\n')+1]) {
		line := logLine{kilobytes: float64(len(text)) / 1000}
		if err := json.Unmarshal(text, &line); err != nil {
			return nil, fmt.Errorf("parse the audit log: %w", err)
		}
		lines = append(lines, line)
	}
	return lines, nil
}

// logged returns the size and the number of failures of the requests whose path ends with the given name.
func (v auditedVault) logged(name string) (kilobytes, failures float64, err error) {
	lines, err := v.readLog()
	for _, line := range lines {
		if path.Base(line.Request.Path) != name {
			continue
		}
		kilobytes += line.kilobytes
		if line.failed() {
			failures++
		}
	}
	return kilobytes, failures, err
}

func (l logLine) failed() bool {
	return l.Type == "response" && (l.Error != "" || l.Response.Data.Error != "")
}
