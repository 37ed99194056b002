// Package enginetest stands in for Vault between its API client and a mount in the same process. It uses no socket, so it works in fake time.
package enginetest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"testing"

	"github.com/hashicorp/vault/api"
	"github.com/hashicorp/vault/sdk/logical"
)

// Address is the address of every Vault. It is never dialled.
const Address = "http://127.0.0.1:1"

// ErrNoResponse makes a request fail like a broken connection, if a Handler returns it.
var ErrNoResponse = errors.New("no response from Vault")

// A Handler serves the requests for a mount, usually with Serve. Their paths are relative to the mount.
type Handler func(context.Context, *logical.Request) (*logical.Response, error)

// Serve passes a request to a backend. As in Vault, a write to an entry that does not exist becomes a create.
func Serve(ctx context.Context, b logical.Backend, storage logical.Storage, request *logical.Request) (*logical.Response, error) {
	request.Storage = storage
	if request.Operation == logical.UpdateOperation {
		if checked, exists, _ := b.HandleExistenceCheck(ctx, request); checked && !exists {
			request.Operation = logical.CreateOperation
		}
	}
	return b.HandleRequest(ctx, request)
}

// A Vault has one mount. It is a session for engine.New, and a transport for any other client.
type Vault struct {
	// API is a client of this Vault that repeats no request.
	API *api.Client

	mount   string
	handler Handler
}

// NewVault returns a Vault that passes the requests below mount to handler.
func NewVault(t *testing.T, mount string, handler Handler) *Vault {
	t.Helper()
	v := &Vault{mount: mount, handler: handler}
	client, err := api.NewClient(&api.Config{Address: Address, HttpClient: &http.Client{Transport: v}})
	if err != nil {
		t.Fatal(err)
	}

	// The client has taken these from the developer's environment.
	client.ClearToken()
	client.ClearNamespace()

	v.API = client
	return v
}

// Client implements engine.Vault.
func (v *Vault) Client() (*api.Client, error) { return v.API, nil }

// ReportForbidden implements engine.Vault.
func (*Vault) ReportForbidden() {}

// Request reads, writes, patches or deletes a path of the mount. Unlike api.Logical, it returns an error for a 404, and an empty secret
// for a response without a body.
func (v *Vault) Request(ctx context.Context, operation logical.Operation, path string, data map[string]any) (*api.Secret, error) {
	method, known := methods[operation]
	if !known {
		return nil, fmt.Errorf("cannot send the operation %s", operation)
	}

	request := v.API.NewRequest(method, "/v1/"+v.mount+"/"+path)
	if method == http.MethodGet || method == http.MethodDelete {
		for name, value := range data {
			request.Params.Set(name, fmt.Sprint(value))
		}
	} else if err := request.SetJSONBody(data); err != nil {
		return nil, err
	}

	response, err := v.API.RawRequestWithContext(ctx, request) //nolint:staticcheck // SA1019: the other methods hide a 404
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()

	if response.StatusCode == http.StatusNoContent {
		return &api.Secret{}, nil
	}
	return api.ParseSecret(response.Body)
}
