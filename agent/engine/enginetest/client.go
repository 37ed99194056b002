// Package enginetest connects the agent's code to a mount in the same process, for tests.
package enginetest

import (
	"context"
	"encoding/json"
	"maps"
	"net/url"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// A Client sends a request to a mount. Its methods let the agent's code use it in place of an engine.Engine.
type Client func(operation logical.Operation, path string, fields map[string]any) (data map[string]any, warnings []string, err error)

// Read is like engine.Engine.Read.
func (c Client) Read(ctx context.Context, _, path string, _ url.Values, out any) error {
	_, err := c.send(ctx, logical.ReadOperation, path, nil, out)
	return err
}

// Write is like engine.Engine.Write.
func (c Client) Write(ctx context.Context, _, path string, fields engine.Fields, out any) ([]string, error) {
	return c.send(ctx, logical.UpdateOperation, path, fields, out)
}

// Patch is like engine.Engine.Patch.
func (c Client) Patch(ctx context.Context, _, path string, fields engine.Fields, out any) ([]string, error) {
	return c.send(ctx, logical.PatchOperation, path, fields, out)
}

func (c Client) send(ctx context.Context, operation logical.Operation, path string, fields engine.Fields, out any) ([]string, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	fields = maps.Clone(fields)
	if password, ok := fields["password"].(secret.Value); ok {
		fields["password"] = password.Reveal()
	}

	data, warnings, err := c(operation, path, fields)
	if err != nil {
		return nil, err
	}
	text, err := json.Marshal(data)
	if err != nil {
		return nil, err
	}
	return warnings, json.Unmarshal(text, out)
}
