package main

import (
	"context"
	"crypto/tls"
	"net/http"
	"os/exec"
)

// measureProxy compares the agent's proxy with nginx in front of the same server.
func (b *bench) measureProxy(ctx context.Context) error {
	server, err := startUpstream(b.dir)
	if err != nil {
		return err
	}
	defer server.Close()

	s, err := b.newTestbed(ctx)
	if err != nil {
		return err
	}
	defer s.close()

	fields := s.integration(1)
	fields["server_url"] = server.URL
	if err := s.write(ctx, engineName+"/integrations/gl", fields); err != nil {
		return err
	}

	agent := program{"the proxy", func(ctx context.Context, address string) (*exec.Cmd, error) {
		return b.agentCommand(ctx, s, "proxy", "gl", "--listen", address, "--server-ca-cert", server.caFile, "--log-level", "error"), nil
	}}

	nginx, err := nginxProxy(ctx, b.dir, server)
	if err != nil {
		return err
	}

	b.Figures["nginx"] = nginx.name
	if err := b.measureProxyLatency(ctx, server, agent, nginx); err != nil {
		return err
	}
	return b.measureProxyMemory(ctx, server, agent)
}

// measureProxyLatency measures the time that each proxy adds to a short request.
func (b *bench) measureProxyLatency(ctx context.Context, server *upstream, agent, nginx program) error {
	const path = "/fscmRestApi/resources/latest/ledgersLOV?q="
	routes := []string{server.URL + path}
	for _, proxy := range []program{nginx, agent} {
		p, err := proxy.start(ctx)
		if err != nil {
			return err
		}
		defer p.stop()
		routes = append(routes, p.url+path)
	}

	r := reader{client: &http.Client{Transport: &http.Transport{
		DisableCompression: true,
		TLSClientConfig:    &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: server.roots},
	}}}
	defer r.client.CloseIdleConnections()

	results, err := r.compare(ctx, 1, b.scale(21), routes...)
	if err != nil {
		return err
	}

	byNginx := results[1].p50
	byAgent := results[2].p50
	for i, direct := range results[0].p50 {
		byNginx[i] -= direct
		byAgent[i] -= direct
	}

	b.row("proxy", "Added latency, relative to nginx", ratios(byAgent, byNginx)...)
	b.set("proxyAdded", median(byAgent))
	b.set("nginxAdded", median(byNginx))
	return nil
}
