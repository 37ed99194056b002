package backend

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// requestTimeout keeps every request under 45 seconds, even if Oracle hangs. By default, Vault cancels a request only after 90 seconds,
// and a running request delays sealing Vault and handing over to another node. Also, the vault command gives up after 60 seconds.
const requestTimeout = 44 * time.Second

// nameRule describes valid names, for errors and help texts. Two dots in a row are forbidden because Vault refuses them in storage keys.
// The serve method enforces that part of the rule, and namePattern enforces the rest.
const nameRule = `names are letters, digits, "_", "-" and ".", beginning with a letter, a digit or "_", without two dots in a row`

// namePattern captures a name at the end of a path.
const namePattern = `(?P<name>\w[\w.-]*)`

// fileNameRegexp matches a secret that may be meant as the name of a file: it begins like a path, or ends in an extension or in "file".
var fileNameRegexp = regexp.MustCompile(`^([~.a-z_-]*|[A-Za-z]:)[/\\]|(\.[a-z]{2,8}|\.TXT|file)$`)

// requestKey is the context key under which serve passes the parsed request to the operation.
type requestKey struct{}

// HandleRequest implements logical.Backend. It parses the request's fields itself instead of passing them to the SDK's framework. The
// framework's type errors quote the value, which may be a secret, and Vault writes errors to its audit log in clear text.
//
// It also puts the request's mount into the commands of errors, warnings and help texts.
func (b *backend) HandleRequest(ctx context.Context, req *logical.Request) (*logical.Response, error) {
	path, checked := b.matchRequestPath(req)
	mount := shell.Mount(req.MountPoint)
	if !checked {
		answer, err := b.Backend.HandleRequest(ctx, req)
		return withMountInHelp(mount, answer), err
	}

	answer, err := b.serve(ctx, req, path)
	if err == nil {
		return withMountInWarnings(mount, answer), nil
	}

	if b.onError != nil {
		b.onError(ctx, err)
	}
	return errorResponse(mount, err)
}

// serve parses the request's fields and runs its operation within requestTimeout. A nil path means that no pattern matched.
func (b *backend) serve(ctx context.Context, req *logical.Request, path *framework.Path) (*logical.Response, error) {
	if path == nil {
		// If the path would match with a valid name such as "a", the name is at fault.
		noun, name, _ := strings.Cut(req.Path, "/")
		if name != "" && b.Route(noun+"/a") != nil {
			return nil, usererror.BadRequest("%s", nameRule)
		}
		return nil, logical.ErrUnsupportedPath
	}
	if strings.Contains(req.Path, "..") { // namePattern allows this, but Vault refuses it in storage keys
		return nil, usererror.BadRequest("%s", nameRule)
	}

	sent, err := parseFields(path, req)
	if err != nil {
		return nil, err
	}

	// The history and the audit record name the caller of a change. That can take a call to Vault, so reads skip it here.
	parsed := request{fields: sent, actor: cmp.Or(req.DisplayName, req.EntityID, "unknown")}
	if isWrite(req.Operation) || req.Operation == logical.DeleteOperation {
		name, entity := identifyCaller(b.System(), req)
		parsed.actor = cmp.Or(name, parsed.actor)
		ctx = store.WithActor(ctx, parsed.actor, entity)
	}

	// The framework gets the request without its data, so the parsed fields reach the operation in the context.
	ctx, cancel := context.WithTimeout(context.WithValue(ctx, requestKey{}, parsed), requestTimeout)
	defer cancel()

	if needsCache(req) {
		if err := b.cache.Load(ctx); err != nil {
			return nil, err
		}
		if err := b.checkReadable(req); err != nil {
			return nil, err
		}
	}
	if err := b.checkNameLength(ctx, req); err != nil {
		return nil, err
	}
	if err := b.checkStillExists(ctx, req); err != nil {
		return nil, err
	}

	answer, err := b.runOperation(ctx, withoutData(req), path)
	switch {
	case !isWrite(req.Operation):
		return answer, err
	case err == nil:
		return withWarnings(answer, unitWarnings(path.Fields, req.Data, sent)), nil
	case slices.ContainsFunc(secretFields, sent.hasValue):
		// Writing the stored secret again succeeds even without a login, so an error tells the caller that a guessed secret is wrong. A
		// failed write leaves no audit event, so it is logged.
		b.Logger().Info("write with a password failed", "path", req.Path, "actor", parsed.actor)
		if slices.ContainsFunc(secretFields, func(field string) bool { return fileNameRegexp.MatchString(get(sent, field, "")) }) {
			err = usererror.WithFileHint(err)
		}
	}

	return answer, err
}

// parseFields checks the names of a request's fields and converts their values. Only a patch may contain null.
func parseFields(path *framework.Path, req *logical.Request) (fields, error) {
	if err := checkNoIgnoredFields(path, req); err != nil {
		return nil, err
	}
	if req.Operation == logical.PatchOperation {
		return readFields(path.Fields, withNullStringsAsNil(req.Data))
	}

	sent, err := readFields(path.Fields, req.Data)
	if err != nil {
		return nil, err
	}
	return sent, sent.checkNoNulls()
}

// needsCache reports whether a request must wait until all of the mount's entries are loaded into the cache. Password reads work without
// the full cache.
func needsCache(req *logical.Request) bool {
	switch noun, _, _ := strings.Cut(req.Path, "/"); noun {
	case nounCreds, nounConnector, "info":
		return req.Operation == logical.ListOperation
	}
	return true
}

// runOperation runs the request's operation. The SDK's framework asks Vault before each operation whether this node is a standby, which
// costs a quarter of a read's time. An operation that any node may run is therefore called directly.
func (b *backend) runOperation(ctx context.Context, req *logical.Request, path *framework.Path) (*logical.Response, error) {
	if handler, found := path.Operations[req.Operation]; found {
		if of := handler.Properties(); !of.ForwardPerformanceStandby && !of.ForwardPerformanceSecondary {
			return handler.Handler()(ctx, req, nil)
		}
	}
	return b.Backend.HandleRequest(ctx, req)
}

// withNullStringsAsNil replaces the string "null" with nil, because "vault patch field=null" sends a string.
func withNullStringsAsNil(data map[string]any) map[string]any {
	read := make(map[string]any, len(data))
	for name, value := range data {
		if value == "null" {
			value = nil
		}
		read[name] = value
	}
	return read
}

// HandleExistenceCheck implements logical.Backend. It hides the request's data, so that no error can quote it.
//
// If storage fails, it reports that the entry exists. Vault then sends the write, which hits the same failure and returns 500 with
// the reason. An error returned from here would reach the client either as a 400 or as a 500 without the reason.
func (b *backend) HandleExistenceCheck(ctx context.Context, req *logical.Request) (checkFound, exists bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	checkFound, exists, err = b.Backend.HandleExistenceCheck(ctx, withoutData(req))
	if err == nil || errors.Is(err, logical.ErrUnsupportedPath) {
		return checkFound, exists, err
	}
	return true, true, nil
}

// checkNameLength refuses a write that would create an entry whose name is too long. Entries that were stored with such a name keep working.
func (b *backend) checkNameLength(ctx context.Context, req *logical.Request) error {
	noun, name, _ := strings.Cut(req.Path, "/")
	if !isWrite(req.Operation) || len(name) <= account.MaxNameLength || strings.Contains(name, "/") {
		return nil
	}

	var stored []string
	var err error
	switch noun {
	case nounIntegrations:
		stored = b.cache.IntegrationNames()
	case nounPolicies:
		stored = b.cache.PolicyNames()
	case nounDirectories:
		stored = b.cache.DirectoryNames()
	case nounSigners:
		stored = b.cache.SignerNames()
	case nounMoves:
		stored, err = b.store.MoveNames(ctx)
	default: // the other paths create nothing
		return nil
	}
	if err != nil || slices.Contains(stored, name) {
		return err
	}
	return usererror.BadRequest("a new name has at most %d characters, but this one has %d: choose a shorter one", account.MaxNameLength, len(name))
}

// checkStillExists refuses an update request for an entry that does not exist. The handler would create the entry, although the caller may lack
// the permission to create. Vault sends such a request if the entry was just deleted, or if storage failed during the existence check.
func (b *backend) checkStillExists(ctx context.Context, req *logical.Request) error {
	if req.Operation != logical.UpdateOperation {
		return nil
	}
	checked, exists, err := b.Backend.HandleExistenceCheck(ctx, withoutData(req))
	if err == nil && checked && !exists {
		return usererror.New(usererror.TryAgain, "nothing was stored, because it was not clear whether this name exists: send the request again")
	}
	return err
}

// existenceCheck returns a callback that reports whether the named entry exists. Vault calls it to decide if a write is a create or an update.
func existenceCheck[T any](b *backend, find func(name string) (T, bool)) framework.ExistenceFunc {
	return func(ctx context.Context, _ *logical.Request, d *framework.FieldData) (bool, error) {
		if err := b.cache.Load(ctx); err != nil {
			return false, err
		}
		name, _ := d.Get("name").(string)
		_, found := find(name)
		return found, nil
	}
}

// matchRequestPath returns the path that matches the request, or nil. The checked result is false for operations such as help, which go
// straight to the SDK's framework.
func (b *backend) matchRequestPath(req *logical.Request) (path *framework.Path, checked bool) {
	switch req.Operation { //nolint:exhaustive // the others belong to the framework
	case logical.CreateOperation, logical.UpdateOperation, logical.PatchOperation, logical.ReadOperation,
		logical.ListOperation, logical.DeleteOperation:
		return b.Route(req.Path), true
	}
	return nil, false
}

func isWrite(operation logical.Operation) bool {
	return operation == logical.CreateOperation || operation == logical.UpdateOperation || operation == logical.PatchOperation
}

func withoutData(req *logical.Request) *logical.Request {
	stripped := *req
	stripped.Data = nil
	return &stripped
}

// request is a Vault request with its parsed fields and the name from its path.
type request struct {
	*logical.Request
	name   string
	actor  string // the caller's name, for the history and the audit record
	fields fields
}

// nounAndName returns the first two segments of a path. Every path that has a name begins with NOUN/NAME.
func nounAndName(path string) (noun, name string) {
	noun, rest, _ := strings.Cut(path, "/")
	name, _, _ = strings.Cut(rest, "/")
	return noun, name
}

// operation handles one kind of request to one path.
type operation func(ctx context.Context, req request) (*logical.Response, error)

// handle adapts an operation to a framework callback.
func handle(do operation) framework.OperationFunc {
	return func(ctx context.Context, req *logical.Request, _ *framework.FieldData) (*logical.Response, error) {
		r, _ := ctx.Value(requestKey{}).(request)
		r.Request = req
		_, r.name = nounAndName(req.Path)

		answer, err := do(ctx, r)
		if err != nil {
			return nil, withQuotedSecretAdvice(withEncodingHint(err, r.fields), r.fields)
		}
		return withQuotedSecretWarning(withNonASCIIWarning(answer, r.fields), r.fields), nil
	}
}
