package mounttest

import (
	"context"
	"errors"
	"testing"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/helper/testhelpers/schema"
	"github.com/hashicorp/vault/sdk/logical"
)

// Read reads a path, which must succeed, and returns the data.
func (m *Mount) Read(path string) map[string]any {
	m.T.Helper()
	return m.Ok(logical.ReadOperation, path, nil).Data
}

// ReadWith is like Read, with query parameters.
func (m *Mount) ReadWith(path string, query map[string]any) map[string]any {
	m.T.Helper()
	return m.Ok(logical.ReadOperation, path, query).Data
}

// List lists a path, which must succeed, and returns the data.
func (m *Mount) List(path string) map[string]any {
	m.T.Helper()
	return m.Ok(logical.ListOperation, path, nil).Data
}

// Put writes to a path, as vault write does. The request must succeed.
func (m *Mount) Put(path string, data map[string]any) *logical.Response {
	m.T.Helper()
	return m.Ok(logical.UpdateOperation, path, data)
}

// Patch changes some fields of an entry, as vault patch does. The request must succeed.
func (m *Mount) Patch(path string, data map[string]any) *logical.Response {
	m.T.Helper()
	return m.Ok(logical.PatchOperation, path, data)
}

// Delete deletes an entry. The request must succeed.
func (m *Mount) Delete(path string) *logical.Response {
	m.T.Helper()
	return m.Ok(logical.DeleteOperation, path, nil)
}

// ForceDelete deletes an entry that holds a generated password. The request must succeed.
func (m *Mount) ForceDelete(path string) *logical.Response {
	m.T.Helper()
	return m.Ok(logical.DeleteOperation, path, map[string]any{"force": true})
}

// Do makes a request as Vault would, with an existence check before a write. It validates the response against the path's schema.
func (m *Mount) Do(operation logical.Operation, path string, data map[string]any) (*logical.Response, error) {
	m.T.Helper()
	return m.do(m.T.Context(), operation, path, data)
}

func (m *Mount) do(ctx context.Context, operation logical.Operation, path string, data map[string]any) (*logical.Response, error) {
	m.T.Helper()
	req := &logical.Request{Operation: operation, Path: path, Data: data, Storage: m.Storage, MountPoint: "oracle-financials/"}
	if operation == logical.UpdateOperation {
		found, exists, err := m.Backend.HandleExistenceCheck(ctx, req)
		if err != nil && !errors.Is(err, logical.ErrUnsupportedPath) {
			m.T.Fatalf("existence check of %s: %v", path, err)
		}
		if found && !exists {
			req.Operation = logical.CreateOperation
		}
	}

	answer, err := m.Backend.HandleRequest(ctx, req)
	if err == nil && answer != nil && !answer.IsError() {
		m.validate(req, answer)
	}
	m.checkCommands(req, answer, err)
	return answer, err
}

// Bench makes a request that must succeed, without the existence check and the validation of Do.
func (m *Mount) Bench(ctx context.Context, b *testing.B, operation logical.Operation, path string, data map[string]any) *logical.Response {
	b.Helper()
	answer, err := m.Backend.HandleRequest(ctx, &logical.Request{
		Operation: operation, Path: path, Data: data, Storage: m.Storage, MountPoint: "oracle-financials/",
	})
	if err != nil || answer.IsError() {
		b.Fatalf("%s %s: %v %v", operation, path, err, answer.Error())
	}
	return answer
}

func (m *Mount) validate(req *logical.Request, answer *logical.Response) {
	m.T.Helper()
	schema.ValidateResponse(m.T, schema.GetResponseSchema(m.T, m.route(req.Path), req.Operation), answer, true)
}

func (m *Mount) route(path string) *framework.Path {
	m.T.Helper()
	router, ok := m.Backend.(interface {
		Route(path string) *framework.Path
	})
	if !ok {
		m.T.Fatal("the backend does not show its routes")
	}
	return router.Route(path)
}

// Ok makes a request that must succeed, and returns its response, which is never nil.
func (m *Mount) Ok(operation logical.Operation, path string, data map[string]any) *logical.Response {
	m.T.Helper()
	answer, err := m.Do(operation, path, data)
	if err != nil || answer.IsError() {
		m.T.Fatalf("%s %s: %v %v", operation, path, err, answer.Error())
	}
	if answer == nil {
		answer = &logical.Response{}
	}
	return answer
}

// Refused makes a request that must fail with the given HTTP status, and returns the error's text.
func (m *Mount) Refused(status int, operation logical.Operation, path string, data map[string]any) string {
	m.T.Helper()
	got, text := m.StatusOf(operation, path, data)
	if got != status {
		m.T.Fatalf("%s %s: got %d %q, want %d", operation, path, got, text, status)
	}
	return text
}

// StatusOf makes a request, and returns its HTTP status and the text of its error, if any.
func (m *Mount) StatusOf(operation logical.Operation, path string, data map[string]any) (status int, text string) {
	m.T.Helper()
	return statusOf(m.Do(operation, path, data))
}

// statusOf returns the HTTP status and error text that Vault would send for a response.
func statusOf(answer *logical.Response, err error) (status int, text string) {
	var coded logical.HTTPCodedError
	switch {
	case errors.As(err, &coded):
		return coded.Code(), coded.Error()
	case errors.Is(err, logical.ErrUnsupportedPath):
		return 404, err.Error()
	case err != nil:
		return 500, err.Error()
	case answer.IsError():
		return 400, answer.Error().Error()
	}
	return 200, ""
}
