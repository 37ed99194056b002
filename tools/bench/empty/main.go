// Command empty is a secrets engine that returns constants. It measures the cost of Vault, gRPC and the SDK.
package main

import (
	"context"
	"fmt"
	"runtime/debug"
	"strings"

	"github.com/hashicorp/go-hclog"
	goplugin "github.com/hashicorp/go-plugin"
	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"
	"github.com/hashicorp/vault/sdk/plugin"
	"google.golang.org/grpc"
)

func main() {
	debug.SetGCPercent(400) // the engine uses this value while its heap is small

	log := hclog.New(&hclog.LoggerOptions{Level: hclog.Trace, JSONFormat: true})
	goplugin.Serve(&goplugin.ServeConfig{
		HandshakeConfig: plugin.HandshakeConfig,
		VersionedPlugins: map[int]goplugin.PluginSet{
			5: {"backend": &plugin.GRPCBackendPlugin{Factory: factory, MultiplexingSupport: true, Logger: log}},
		},
		GRPCServer: func(options []grpc.ServerOption) *grpc.Server {
			return grpc.NewServer(append(options, grpc.NumStreamWorkers(16))...) // as many as the engine has
		},
		Logger: log,
	})
}

// backend, like the engine, keeps the SDK from asking Vault for the replication state before each read. It handles requests in a
// framework.Backend that has no connection to Vault.
type backend struct {
	*framework.Backend
	local *framework.Backend
}

func (b *backend) HandleRequest(ctx context.Context, req *logical.Request) (*logical.Response, error) {
	return b.local.HandleRequest(ctx, req)
}

func factory(ctx context.Context, config *logical.BackendConfig) (logical.Backend, error) {
	b := &framework.Backend{
		BackendType:    logical.TypeLogical,
		RunningVersion: "v0.0.1",
		Help:           "A secrets engine that answers constants.",
		Paths: []*framework.Path{
			path("creds/"+framework.GenericNameRegex("name"), creds),
			path("token/"+framework.GenericNameRegex("name"), token),
		},
	}
	if err := b.Setup(ctx, config); err != nil {
		return nil, fmt.Errorf("set up an empty plugin: %w", err)
	}

	return &backend{b, &framework.Backend{Paths: b.Paths}}, nil
}

func path(pattern string, read framework.OperationFunc) *framework.Path {
	return &framework.Path{
		Pattern: pattern,
		Fields:  map[string]*framework.FieldSchema{"name": {Type: framework.TypeString}},
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.ReadOperation: &framework.PathOperation{Callback: read},
		},
	}
}

// creds returns a response with the fields and size of the engine's creds/.
func creds(context.Context, *logical.Request, *framework.FieldData) (*logical.Response, error) {
	return &logical.Response{Data: map[string]any{
		"server_url":          "https://127.0.0.1:40000",
		"rest_api_url":        "https://127.0.0.1:40000/fscmRestApi/resources/latest/",
		"username":            "API_USER_000000",
		"password":            "Constant-Horse-9-Pin",
		"timeout":             30,
		"retry_attempts":      3,
		"modules":             []string{"GL"},
		"credential_version":  1,
		"last_vault_rotation": "2026-01-02T03:04:05Z",
		"ttl":                 60,
		"rotation_period":     7776000,
	}}, nil
}

// tokenText is as long as a short token of an identity domain.
var tokenText = strings.Repeat("t", 1200)

// token returns a response with the fields and size of the engine's token/.
func token(context.Context, *logical.Request, *framework.FieldData) (*logical.Response, error) {
	return &logical.Response{Data: map[string]any{
		"token":           tokenText,
		"token_type":      "Bearer",
		"expires_time":    "2026-01-02T03:04:05Z",
		"ttl":             2000,
		"rotation_period": 3600,
		"username":        "API_USER_000000",
		"server_url":      "https://127.0.0.1:40000",
		"rest_api_url":    "https://127.0.0.1:40000/fscmRestApi/resources/latest/",
		"timeout":         30,
		"retry_attempts":  3,
		"modules":         []string{"GL"},
	}}, nil
}
