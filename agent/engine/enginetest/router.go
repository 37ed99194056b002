package enginetest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"

	"github.com/hashicorp/vault/api"
	"github.com/hashicorp/vault/sdk/logical"
)

var methods = map[logical.Operation]string{
	logical.ReadOperation:   http.MethodGet,
	logical.UpdateOperation: http.MethodPut,
	logical.PatchOperation:  http.MethodPatch,
	logical.DeleteOperation: http.MethodDelete,
}

// RoundTrip implements http.RoundTripper.
func (v *Vault) RoundTrip(r *http.Request) (*http.Response, error) {
	ctx := r.Context()
	request, err := v.parse(r)
	if err := cmp.Or(ctx.Err(), err); err != nil {
		return nil, err
	}

	response, err := v.route(ctx, request)
	if ctx.Err() != nil || errors.Is(err, ErrNoResponse) {
		return nil, cmp.Or(ctx.Err(), err)
	}

	w := httptest.NewRecorder()
	if err := respond(w, request, response, err); err != nil {
		return nil, err
	}
	result := w.Result()
	result.Request = r
	return result, nil
}

// parse converts an HTTP request. Vault counts the namespace as a part of the mount's path.
func (v *Vault) parse(r *http.Request) (*logical.Request, error) {
	request := &logical.Request{
		Operation:   logical.UpdateOperation,
		Path:        strings.TrimPrefix(r.URL.Path, "/v1/"),
		MountPoint:  path.Join(r.Header.Get(api.NamespaceHeaderName), v.mount) + "/",
		DisplayName: "token",
	}
	for operation, method := range methods {
		if method == r.Method {
			request.Operation = operation
		}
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
			request.Operation = logical.ListOperation
			request.Path = strings.TrimSuffix(request.Path, "/") + "/"
			continue
		}
		request.Data[name] = values[0]
	}
	return request, nil
}

// route serves the mount, and the lookup with which the agent's commands begin.
func (v *Vault) route(ctx context.Context, request *logical.Request) (*logical.Response, error) {
	if request.Path == "auth/token/lookup-self" {
		return &logical.Response{Data: map[string]any{"ttl": 0}}, nil
	}

	relative, mounted := strings.CutPrefix(request.Path, v.mount+"/")
	if !mounted {
		return nil, logical.ErrPermissionDenied
	}
	request.Path = relative
	return v.handler(ctx, request)
}

// respond writes the result of a request. An error response keeps its field data, which has the engine's error code.
func respond(w http.ResponseWriter, request *logical.Request, response *logical.Response, err error) error {
	status, err := logical.RespondErrorCommon(request, response, err)
	switch {
	case response.IsError() && response.Data["data"] != nil:
		logical.RespondErrorAndData(w, status, response.Data["data"], err)
	case status != 0:
		logical.RespondError(w, status, err)
	case response == nil:
		w.WriteHeader(http.StatusNoContent)
	default:
		w.Header().Set("Content-Type", "application/json")
		return json.NewEncoder(w).Encode(logical.LogicalResponseToHTTPResponse(response))
	}
	return nil
}
