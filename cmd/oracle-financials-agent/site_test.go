//go:build sim

package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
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
	"github.com/hashicorp/vault/api"
	"github.com/hashicorp/vault/sdk/logical"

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
	vaultURL                              = "http://127.0.0.1:1" // never dialled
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

	root, err := api.NewClient(&api.Config{Address: vaultURL, HttpClient: &http.Client{Transport: &router{engine: engine, storage: storage}}})
	must(t, err)
	return commandtest.Site{
		Pod: simulated, URL: "https://" + podAddress, NewURL: "https://" + newAddress, DomainURL: "https://" + domainAddress,
		CloseURL: func() { closed.Store(true) }, Vault: root, Mount: siteMount,
		Agent: agentOver(t, &router{engine: engine, storage: storage, policy: readPolicy(t, "operator")}),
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
		code := run(t.Context(), append(args, "--config", config, "--address", vaultURL), process{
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

// A router passes HTTP requests to one mount of the engine, as Vault does.
type router struct {
	engine  logical.Backend
	storage logical.Storage
	policy  []rule // nil allows everything
}

// RoundTrip implements http.RoundTripper.
func (v *router) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	w.Header().Set("Content-Type", "application/json")
	request, err := v.parse(r)
	if err != nil {
		return nil, err
	}
	response, err := v.handle(r.Context(), request)
	status, err := logical.RespondErrorCommon(request, response, err)
	logical.AdjustErrorStatusCode(&status, err)

	switch {
	case r.Context().Err() != nil:
		return nil, r.Context().Err()
	case status != 0:
		logical.RespondError(w, status, err)
	case response == nil:
		w.WriteHeader(http.StatusNoContent)
	default:
		if err := json.NewEncoder(w).Encode(logical.LogicalResponseToHTTPResponse(response)); err != nil {
			return nil, err
		}
	}

	result := w.Result()
	result.Request = r
	return result, nil
}

func (v *router) parse(r *http.Request) (*logical.Request, error) {
	operations := map[string]logical.Operation{
		http.MethodGet: logical.ReadOperation, http.MethodPatch: logical.PatchOperation, http.MethodDelete: logical.DeleteOperation,
	}
	request := &logical.Request{
		Operation: cmp.Or(operations[r.Method], logical.UpdateOperation), Path: strings.TrimPrefix(r.URL.Path, "/v1/"),
		Storage: v.storage, MountPoint: siteMount + "/", DisplayName: "token",
	}

	if r.Body != nil {
		defer r.Body.Close()
		decoder := json.NewDecoder(r.Body)
		decoder.UseNumber()
		if err := decoder.Decode(&request.Data); err != nil && !errors.Is(err, io.EOF) {
			return nil, err
		}
	}

	if request.Data == nil {
		request.Data = map[string]any{}
	}

	for name, values := range r.URL.Query() {
		if name == "list" {
			request.Operation, request.Path = logical.ListOperation, strings.TrimSuffix(request.Path, "/")+"/"
			continue
		}
		request.Data[name] = values[0]
	}
	return request, nil
}

func (v *router) handle(ctx context.Context, request *logical.Request) (*logical.Response, error) {
	path := request.Path
	if path == "auth/token/lookup-self" {
		return &logical.Response{Data: map[string]any{"ttl": 0}}, nil
	}
	request.Path = strings.TrimPrefix(path, request.MountPoint)

	if request.Operation == logical.UpdateOperation {
		if checked, exists, _ := v.engine.HandleExistenceCheck(ctx, request); checked && !exists {
			request.Operation = logical.CreateOperation
		}
	}

	allowed := v.policy == nil
	for _, rule := range v.policy {
		allowed = allowed || rule.path.MatchString(path) && strings.Contains(rule.capabilities, string(request.Operation))
	}

	if !allowed {
		return nil, logical.ErrPermissionDenied
	}
	return v.engine.HandleRequest(ctx, request)
}
