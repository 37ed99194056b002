package backend

import (
	"context"
	"errors"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/usererror"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"
)

// requestLimit is how long a request may take, whatever Oracle does: one in flight delays seal and
// step-down of the whole Vault, a plugin sees no deadline of Vault's, and the command line gives up after
// 60 seconds. The contract says 45.
const requestLimit = 44 * time.Second

// nameRule is what a name may be. The paths' patterns say the same but for the two dots, with which Vault refuses every key of
// storage.
const nameRule = `names are letters, digits, "_", "-" and ".", beginning with a letter, a digit or "_", without two dots in a row`

// namePattern captures a name at the end of a path.
const namePattern = `(?P<name>\w[\w.-]*)`

// fieldsKey carries a request's typed fields from HandleRequest to the operation.
type fieldsKey struct{}

// HandleRequest is where every request begins. It types what was sent, refuses what does not fit with a
// sentence of ours, and bounds the time.
//
// The framework never sees what was sent: its own type errors quote the value, and Vault then writes it
// in clear into the audit file.
func (b *backend) HandleRequest(ctx context.Context, req *logical.Request) (*logical.Response, error) {
	path, checked := b.path(req)
	if !checked {
		return b.Backend.HandleRequest(ctx, req)
	}
	answer, err := b.serve(ctx, req, path)
	if err == nil {
		return answer, nil
	}
	if b.onError != nil {
		b.onError(ctx, err)
	}
	return errorResponse(err)
}

// serve parses the request's fields and runs its operation within requestLimit. path is nil if no pattern matched.
func (b *backend) serve(ctx context.Context, req *logical.Request, path *framework.Path) (*logical.Response, error) {
	if path == nil {
		if noun, rest, found := strings.Cut(req.Path, "/"); found && rest != "" && b.Route(noun+"/a") != nil {
			return nil, usererror.BadRequest("%s", nameRule)
		}
		return nil, logical.ErrUnsupportedPath
	}
	if strings.Contains(req.Path, "..") {
		return nil, usererror.BadRequest("%s", nameRule)
	}
	data := req.Data
	if req.Operation == logical.PatchOperation {
		data = withNulls(data)
	}
	sent, err := readFields(path.Fields, data, writes(req.Operation))
	if err != nil {
		return nil, err
	}
	if req.Operation != logical.PatchOperation {
		for name, value := range sent {
			if value == nil {
				return nil, usererror.BadRequest("%s must not be null: omit it", name)
			}
		}
		if err := wholeMaps(sent); err != nil {
			return nil, err
		}
	}
	ctx, cancel := context.WithTimeout(context.WithValue(ctx, fieldsKey{}, sent), requestLimit)
	defer cancel()
	if err := b.stillExists(ctx, req); err != nil {
		return nil, err
	}
	answer, err := b.frameworkFor(path, req.Operation).HandleRequest(ctx, withoutData(req))
	if err != nil || !writes(req.Operation) {
		return answer, err
	}
	return withWarnings(answer, unitWarnings(path.Fields, req.Data)), nil
}

// frameworkFor gives the framework that handles a request. The SDK's asks Vault before each operation whether this node is a
// standby, which takes a quarter of the time of a read, and needs the answer only for operations that a standby forwards. All
// others go to the framework that has no connection to Vault, and so does not ask.
func (b *backend) frameworkFor(path *framework.Path, operation logical.Operation) *framework.Backend {
	if handler, found := path.Operations[operation]; found {
		if of := handler.Properties(); !of.ForwardPerformanceStandby && !of.ForwardPerformanceSecondary {
			return b.local
		}
	}
	return b.Backend
}

// withNulls takes the text null for JSON's: that is what the command vault patch sends for field=null.
func withNulls(data map[string]any) map[string]any {
	read := make(map[string]any, len(data))
	for name, value := range data {
		if value == "null" {
			value = nil
		}
		read[name] = value
	}
	return read
}

// HandleExistenceCheck asks about the name only, so that nothing of what was sent can show in an error. Where it cannot be seen
// whether the name exists, it is said to: Vault would answer 400 with the reason, or 500 without one. The write, which reads the
// same storage, answers with both.
func (b *backend) HandleExistenceCheck(ctx context.Context, req *logical.Request) (checkFound, exists bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, requestLimit)
	defer cancel()
	checkFound, exists, err = b.Backend.HandleExistenceCheck(ctx, withoutData(req))
	if err == nil || errors.Is(err, logical.ErrUnsupportedPath) {
		return checkFound, exists, err
	}
	return true, true, nil
}

// stillExists refuses an update of a name that does not exist: it was deleted just now, or could not be seen before. Vault has
// not asked whether the sender may create it.
func (b *backend) stillExists(ctx context.Context, req *logical.Request) error {
	if req.Operation != logical.UpdateOperation {
		return nil
	}
	checked, exists, err := b.Backend.HandleExistenceCheck(ctx, withoutData(req))
	if err == nil && checked && !exists {
		return usererror.New(usererror.TryAgain, "nothing was stored, because it was not clear whether this name exists: send the request again")
	}
	return err
}

// existence tells Vault whether a write is a create.
func existence[T any](b *backend, find func(name string) (T, bool)) framework.ExistenceFunc {
	return func(ctx context.Context, _ *logical.Request, d *framework.FieldData) (bool, error) {
		if err := b.cache.Load(ctx); err != nil {
			return false, err
		}
		name, _ := d.Get("name").(string)
		_, found := find(name)
		return found, nil
	}
}

// path finds the request's path; checked is false for operations that carry no fields of ours.
func (b *backend) path(req *logical.Request) (path *framework.Path, checked bool) {
	switch req.Operation { //nolint:exhaustive // the others belong to the framework
	case logical.CreateOperation, logical.UpdateOperation, logical.PatchOperation, logical.ReadOperation,
		logical.ListOperation, logical.DeleteOperation:
		return b.Route(req.Path), true
	}
	return nil, false
}

func writes(operation logical.Operation) bool {
	return operation == logical.CreateOperation || operation == logical.UpdateOperation || operation == logical.PatchOperation
}

func withoutData(req *logical.Request) *logical.Request {
	stripped := *req
	stripped.Data = nil
	return &stripped
}

// request is what an operation gets.
type request struct {
	*logical.Request
	name   string
	fields fields
}

// operation is one operation of one path.
type operation func(ctx context.Context, req request) (*logical.Response, error)

// handle makes a framework callback of an operation.
func handle(do operation) framework.OperationFunc {
	return func(ctx context.Context, req *logical.Request, d *framework.FieldData) (*logical.Response, error) {
		sent, _ := ctx.Value(fieldsKey{}).(fields)
		r := request{Request: req, fields: sent}
		if _, named := d.Schema["name"]; named {
			r.name, _ = d.Get("name").(string)
		}
		answer, err := do(ctx, r)
		if err != nil {
			return nil, refusedBeyondASCII(err, sent)
		}
		return warnedBeyondASCII(answer, sent), nil
	}
}
