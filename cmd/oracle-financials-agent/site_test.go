//go:build sim

package main

import (
	"context"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/agent/engine/enginetest"
	"vault-plugin-secrets-oracle-financials/backend"
	"vault-plugin-secrets-oracle-financials/internal/memnet"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/oraclesim/pod"
	"vault-plugin-secrets-oracle-financials/test/commandtest"
)

const (
	siteMount                             = "oracle-financials"
	podAddress, newAddress, domainAddress = "localhost:8443", "127.0.0.1:8443", "localhost:8445"
)

// startSite starts a simulated Oracle and the real engine inside a synctest bubble. They, and the agent, use no socket.
func startSite(t *testing.T, storage logical.Storage) commandtest.Site {
	time.Sleep(time.Until(time.Date(2026, 6, 1, 9, 0, 0, 0, time.UTC)))
	simulated, err := pod.New(time.Now, oraclesim.Switches{})
	must(t, err)
	fusion := memnet.Serve(simulated.Handler(false, t.Context().Done()))
	domain := memnet.Serve(simulated.Handler(true, t.Context().Done()))

	var closed atomic.Bool
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		switch {
		case address == domainAddress:
			return domain.Dial(ctx, network, address)
		case address == newAddress || address == podAddress && !closed.Load():
			return fusion.Dial(ctx, network, address)
		}
		return nil, &net.OpError{Op: "dial", Net: network, Err: syscall.ECONNREFUSED}
	}

	config := logical.TestBackendConfig()
	config.StorageView, config.Logger = storage, hclog.NewNullLogger()
	options := backend.Options{Oracle: oracle.NewClientWithDialer(dial), Jitter: func() float64 { return 1 }}
	engine, err := backend.New(options)(t.Context(), config)
	must(t, err)
	must(t, engine.Initialize(t.Context(), &logical.InitializationRequest{Storage: storage}))
	t.Cleanup(func() {
		engine.Cleanup(context.Background())
		fusion.Close()
		domain.Close()
		time.Sleep(time.Hour) // lets the timers of closed connections end
	})

	vaultWith := func(b logical.Backend) *enginetest.Vault {
		return enginetest.NewVault(t, siteMount, func(ctx context.Context, request *logical.Request) (*logical.Response, error) {
			return enginetest.Serve(ctx, b, storage, request)
		})
	}
	return commandtest.Site{
		Pod: simulated, URL: "https://" + podAddress, NewURL: "https://" + newAddress, DomainURL: "https://" + domainAddress,
		CloseURL: func() { closed.Store(true) }, Vault: vaultWith(engine).API, Mount: siteMount,
		Agent: agentOver(t, vaultWith(guardedEngine{engine, readPolicy(t, "operator")})),
		Pass: func(d time.Duration) {
			time.Sleep(d)
			synctest.Wait()
		},
	}
}

// agentOver returns a function that runs the program in this process, with transport in place of a connection to Vault.
func agentOver(t *testing.T, transport http.RoundTripper) func(args ...string) (string, string, int) {
	token, config := filepath.Join(t.TempDir(), "token"), filepath.Join(t.TempDir(), "agent.yaml")
	must(t, os.WriteFile(token, []byte(canary), 0o600))
	must(t, os.WriteFile(config, []byte("vault:\n  auth: {method: token_file, token_file: "+strconv.Quote(token)+"}\n"), 0o600))
	return func(args ...string) (string, string, int) {
		var stdout, stderr strings.Builder
		code := run(t.Context(), append(args, "--config", config, "--address", enginetest.Address), process{
			environ: func(string) string { return "" }, in: os.Stdin, out: &stdout, err: &stderr,
			wrap: func(http.RoundTripper) http.RoundTripper { return transport },
		})
		return stdout.String(), stderr.String(), code
	}
}

// configuredEntries returns the storage entries of a configured mount.
func configuredEntries(t *testing.T) (entries []*logical.StorageEntry) {
	synctest.Test(t, func(t *testing.T) {
		storage := &logical.InmemStorage{}
		startSite(t, storage).Configure(t)
		must(t, logical.ScanView(t.Context(), storage, func(key string) {
			entry, err := storage.Get(t.Context(), key)
			must(t, err)
			entries = append(entries, entry)
		}))
	})
	return entries
}

func storageWith(t *testing.T, entries []*logical.StorageEntry) logical.Storage {
	storage := &logical.InmemStorage{}
	for _, entry := range entries {
		must(t, storage.Put(t.Context(), entry))
	}
	return storage
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// A rule is one path of a Vault policy.
type rule struct {
	path         *regexp.Regexp
	capabilities string
}

var rulePattern = regexp.MustCompile(`path "(.+)" \{\s*capabilities = \[(.+)\]`)

func readPolicy(t *testing.T, name string) (rules []rule) {
	text, err := os.ReadFile(filepath.Join("..", "..", "deploy", "policies", name+".hcl"))
	must(t, err)
	for _, match := range rulePattern.FindAllStringSubmatch(string(text), -1) {
		rules = append(rules, rule{regexp.MustCompile("^" + strings.NewReplacer("*", ".*", "+", "[^/]+").Replace(match[1]) + "$"), match[2]})
	}
	return rules
}

// A guardedEngine serves only the requests that a Vault policy allows.
type guardedEngine struct {
	logical.Backend
	policy []rule
}

// HandleRequest implements logical.Backend.
func (g guardedEngine) HandleRequest(ctx context.Context, request *logical.Request) (*logical.Response, error) {
	for _, rule := range g.policy {
		if rule.path.MatchString(request.MountPoint+request.Path) && strings.Contains(rule.capabilities, string(request.Operation)) {
			return g.Backend.HandleRequest(ctx, request)
		}
	}
	return nil, logical.ErrPermissionDenied
}
