package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/ports"
	"vault-plugin-secrets-oracle-financials/internal/vaultdev"
)

// measureProxy compares the agent's proxy with nginx in front of the same server.
func (b *bench) measureProxy(ctx context.Context) error {
	server, err := startUpstream(b.binaries)
	if err != nil {
		return err
	}
	defer server.Close()
	s, err := b.open(ctx, vaultdev.StartDev)
	if err != nil {
		return err
	}
	defer s.Close() //nolint:errcheck // nothing of it is kept
	agent, err := s.agentProxy(ctx, server)
	if err != nil {
		return err
	}
	nginx, err := nginxProxy(ctx, b.binaries, server)
	if err != nil {
		return err
	}
	b.found.explain("The proxy and nginx take plain HTTP, add a password, and use open TLS connections to the same server.",
		"nginx runs as one process, without an access log or temporary files. It does not inspect bodies; the proxy replaces a link in each timed answer.",
		"Memory is the peak resident size of a new process. Waiting requests are SOAP messages that the server holds until all have been sent:",
		"the proxy queues them, and nginx passes them on.")
	if err := b.measureProxyLatency(ctx, server, agent, nginx); err != nil {
		return err
	}
	return b.measureProxyMemory(ctx, server, agent, nginx)
}

// measureProxyLatency measures the time that each proxy adds to a short request.
func (b *bench) measureProxyLatency(ctx context.Context, server *upstream, agent, nginx proxyProgram) error {
	const direct, path = "direct", "/fscmRestApi/resources/latest/ledgersLOV?offset=%d"
	routes := []readable{over(direct, server.URL+path, 1)}
	for _, program := range []proxyProgram{nginx, agent} {
		p, err := program.start(ctx)
		if err != nil {
			return err
		}
		defer p.stop()
		routes = append(routes, over(program.name, p.url+path, 1))
	}
	r := reader{client: &http.Client{Transport: &http.Transport{
		DisableCompression: true, TLSClientConfig: &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: server.roots},
	}}}
	defer r.client.CloseIdleConnections()
	done, err := r.interleaved(ctx, routes, 1, b.count(31), b.length(250*time.Millisecond))
	if err != nil {
		return err
	}
	added := func(name string) []float64 {
		times := done.p50(name)
		for i, base := range done.p50(direct) {
			times[i] -= base
		}
		return times
	}
	const what = "additional time of a request through the proxy, 1 client"
	b.found.add(
		judged(what, nginx.name, atMost(1.5, " times"), figureOf(ratios(added(agent.name), added(nginx.name))), " times"),
		judged(what, "direct requests", below(1, " ms"), figureOf(added(agent.name)), " ms"),
	)
	median := func(values []float64) string { return fmt.Sprintf("%.3f", figureOf(values).median) }
	for _, route := range routes {
		b.found.tabulate([]string{"Route", "p50 (ms)", "Added to p50 (ms)", "p99 (ms)"},
			route.name, median(done.p50(route.name)), median(added(route.name)), median(done.p99(route.name)))
	}
	return nil
}

// A proxyProgram is a reverse proxy that can be started several times.
type proxyProgram struct {
	name    string
	command func(ctx context.Context, address string) (*exec.Cmd, error)
}

// agentProxy creates an integration with a password for server, and returns the agent's proxy for it.
func (s *stage) agentProxy(ctx context.Context, server *upstream) (proxyProgram, error) {
	binary, err := buildAgent(ctx, s.binaries)
	err = errors.Join(err,
		s.mount(ctx, engineName, engineName),
		s.write(ctx, engineName+"/config", map[string]any{"allowed_hosts": "127.0.0.1", "disable_automated_sweep": true}),
		s.write(ctx, engineName+"/integrations/gl", map[string]any{
			"server_url": server.URL, "username": "API_GL", "password": passwordOf(1), "verify_connection": false,
		}),
	)
	if err != nil {
		return proxyProgram{}, err
	}
	return proxyProgram{"the proxy", func(ctx context.Context, address string) (*exec.Cmd, error) {
		cmd := exec.CommandContext(ctx, binary, "proxy", "gl", "--listen", address, "--server-ca-cert", server.caFile, "--log-level", "error")
		cmd.Env = []string{"HOME=" + s.binaries, "VAULT_ADDR=" + s.Address(), "VAULT_TOKEN=" + s.RootToken()}
		return cmd, nil
	}}, nil
}

// A proxyProcess is a running proxyProgram.
type proxyProcess struct {
	cmd *exec.Cmd
	url string
}

// start starts the program on a free port and waits until it listens.
func (p proxyProgram) start(ctx context.Context) (*proxyProcess, error) {
	port, err := ports.Reserve()
	if err != nil {
		return nil, err
	}
	defer port.Close()
	cmd, err := p.command(ctx, port.Address())
	if err != nil {
		return nil, err
	}
	cmd.Stderr = os.Stderr
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("start %s: %w", p.name, err)
	}
	process := &proxyProcess{cmd: cmd, url: "http://" + port.Address()}
	if err := awaitAddress(ctx, port.Address()); err != nil {
		process.stop()
		return nil, fmt.Errorf("start %s: %w", p.name, err)
	}
	return process, nil
}

func (p *proxyProcess) stop() {
	_ = p.cmd.Process.Kill()
	_ = p.cmd.Wait()
}
