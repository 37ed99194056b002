package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/hashicorp/vault/api"
	"golang.org/x/sync/errgroup"

	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// engineName is the engine's name in Vault's catalog and the path of its first mount.
const engineName = "oracle-financials"

// A testbed is a Vault in dev mode with the engine mounted, and the pods that the engine trusts.
type testbed struct {
	*vaultdev.Server
	pods *pods
}

func (b *bench) newTestbed(ctx context.Context) (*testbed, error) {
	pods, err := startPods(b.dir)
	if err != nil {
		return nil, err
	}

	server, err := vaultdev.StartDev(ctx, vaultdev.Options{LogLevel: "warn", Env: []string{"SSL_CERT_FILE=" + pods.caFile}})
	if err != nil {
		pods.close()
		return nil, err
	}

	s := &testbed{server, pods}
	if err := cmp.Or(s.register(ctx, engineName, b.engine), s.mountEngine(ctx, engineName, engineName)); err != nil {
		s.close()
		return nil, err
	}
	return s, nil
}

func (s *testbed) close() {
	_ = s.Close()
	s.pods.close()
}

// register adds a plugin to Vault's catalog. It uses a hard link, because Vault refuses symbolic ones.
func (s *testbed) register(ctx context.Context, name, binary string) error {
	link := filepath.Join(s.PluginDir(), name)
	if err := os.Link(binary, link); err != nil {
		return err
	}
	return vaultdev.RegisterPlugin(ctx, s.Client(), vaultdev.Plugin{Name: name, Binary: link})
}

func (s *testbed) mount(ctx context.Context, path, plugin string) error {
	return s.Client().Sys().MountWithContext(ctx, path, &api.MountInput{Type: plugin})
}

// mountEngine mounts an engine that runs checks only on request.
func (s *testbed) mountEngine(ctx context.Context, path, plugin string) error {
	return cmp.Or(
		s.mount(ctx, path, plugin),
		s.write(ctx, path+"/config", map[string]any{"allowed_hosts": "127.0.0.1", "disable_automated_sweep": true}),
	)
}

func (s *testbed) write(ctx context.Context, path string, data map[string]any) error {
	_, err := s.Client().Logical().WriteWithContext(ctx, path, data)
	return err
}

// read decodes the data at path into the struct that out points to.
func (s *testbed) read(ctx context.Context, path string, out any) error {
	body, err := s.reader().get(ctx, path)
	if err != nil {
		return err
	}
	return json.Unmarshal(body, &struct{ Data any }{out})
}

var vaultClient = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64, DisableCompression: true}}

func (s *testbed) reader() *reader {
	return &reader{client: vaultClient, address: s.Address() + "/v1/", token: s.RootToken()}
}

// agentCommand returns a command that runs the agent against s.
func (b *bench) agentCommand(ctx context.Context, s *testbed, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, b.agent, args...)
	cmd.Env = []string{"HOME=" + b.dir, "VAULT_ADDR=" + s.Address(), "VAULT_TOKEN=" + s.RootToken()}
	return cmd
}

// Names have a fixed length, so that all responses have the same size.
func integrationName(n int) string { return fmt.Sprintf("i-%06d", n) }
func userName(n int) string        { return fmt.Sprintf("API_USER_%06d", n) }
func passwordOf(n int) string      { return fmt.Sprintf("Bench-Horse-9-%06d", n) }

// integration returns the fields that store the nth integration without a login.
func (s *testbed) integration(n int) map[string]any {
	return map[string]any{
		"server_url":        s.pods.url(n),
		"username":          userName(n),
		"password":          passwordOf(n),
		"verify_connection": false,
	}
}

// fillPasswords writes integrations with passwords, spread over all pods.
func (s *testbed) fillPasswords(ctx context.Context, mount string, size int) error {
	return forEach(ctx, size, writers, func(ctx context.Context, n int) error {
		return s.write(ctx, mount+"/integrations/"+integrationName(n), s.integration(n))
	})
}

// fillTokens writes a signer, and integrations that have tokens but no passwords.
func (s *testbed) fillTokens(ctx context.Context, mount string, size int) error {
	return cmp.Or(
		s.write(ctx, mount+"/signers/fin", map[string]any{
			"url":                  s.pods.url(0),
			"client_id":            "app",
			"scope":                "scope",
			"token_ttl":            "1h",
			"allowed_usernames":    userName(0) + ",API_*",
			"allowed_server_hosts": "127.0.0.1",
		}),
		s.write(ctx, mount+"/signers/fin/check", nil),
		forEach(ctx, size, writers, func(ctx context.Context, n int) error {
			return s.write(ctx, mount+"/integrations/"+integrationName(n), map[string]any{
				"server_url":        s.pods.url(0),
				"username":          userName(n),
				"signer":            "fin",
				"verify_connection": false,
			})
		}),
	)
}

// writers is the number of concurrent requests that fill a mount.
const writers = 16

// forEach calls f for 0 to count-1, at most limit at a time, and stops at the first error.
func forEach(ctx context.Context, count, limit int, f func(context.Context, int) error) error {
	group, running := errgroup.WithContext(ctx)
	group.SetLimit(limit)
	for n := 0; n < count && running.Err() == nil; n++ {
		group.Go(func() error { return f(running, n) })
	}
	return cmp.Or(group.Wait(), ctx.Err())
}

// poll calls try until it succeeds, and returns its last error after five minutes.
func poll(ctx context.Context, interval time.Duration, try func() error) error {
	timeout := time.After(5 * time.Minute)
	for {
		err := try()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-timeout:
			return err
		case <-time.After(interval):
		}
	}
}
