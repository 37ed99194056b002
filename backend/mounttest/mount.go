// Package mounttest starts a mount of the engine and a simulated Oracle, for tests that call the engine as Vault does.
package mounttest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"

	log "github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/helper/testhelpers/schema"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// The credentials of the integration user.
const (
	User     = "API_GL"
	Password = "Correct-Horse-9"
)

// Mount is one process of the engine, with its storage and its simulated pod.
type Mount struct {
	T       *testing.T
	Sim     *oraclesim.Server
	Storage logical.Storage
	// Sweeps makes Restart stop the previous engine, and start the new one's sweep. It needs a synctest bubble.
	Sweeps bool

	// Each of these may be nil. Restart passes them to the new engine.
	Log    io.Writer
	Bus    *Bus
	System logical.SystemView
	Jitter func() float64
	Hook   CallHook

	// Restart sets these.
	Backend logical.Backend
	Config  *logical.BackendConfig
	Client  *Client
	stop    func()
}

// NewMount starts an engine, and a pod with the given users. The default is User, who may use every module.
func NewMount(t *testing.T, users ...oraclesim.User) *Mount {
	t.Helper()
	if len(users) == 0 {
		users = []oraclesim.User{{Name: User, Password: Password}}
	}
	return start(&Mount{T: t, Sim: NewPod(t, oraclesim.Switches{}, users...), Storage: &logical.InmemStorage{}})
}

// start starts the engine of a new mount, and allows the pod's host under both of its names.
func start(m *Mount) *Mount {
	m.T.Helper()
	m.Restart()
	m.Ok(logical.UpdateOperation, "config", map[string]any{"allowed_hosts": "localhost,127.0.0.1"})
	return m
}

// OtherProcess starts another engine for the same pod. Neither engine is told about the other's writes.
func (m *Mount) OtherProcess(storage logical.Storage) *Mount {
	m.T.Helper()
	other := &Mount{T: m.T, Sim: m.Sim, Storage: storage, Sweeps: m.Sweeps}
	other.Restart()
	return other
}

// Restart starts a new engine on the same storage, as after a crash.
func (m *Mount) Restart() {
	m.T.Helper()
	if m.Sweeps {
		m.Stop()
	}
	client := NewClient(m.Sim, m.Hook)
	client.process, _ = m.Storage.(*ProcessStorage)
	options := backend.Options{Version: backend.Version{Name: "test", Version: "v1.2.3"}, Oracle: client, Jitter: m.Jitter, OnError: RecordCode}
	m.Config = m.backendConfig()
	b, err := backend.New(options)(m.T.Context(), m.Config)
	Must(m.T, err)
	m.Backend = b
	m.Client = client
	m.stop = sync.OnceFunc(func() { b.Cleanup(context.Background()) })
	m.T.Cleanup(m.stop)
	if m.Sweeps {
		Must(m.T, b.Initialize(context.Background(), &logical.InitializationRequest{Storage: m.Storage}))
	}
}

func (m *Mount) backendConfig() *logical.BackendConfig {
	config := logical.TestBackendConfig()
	config.StorageView = m.Storage
	config.Logger = log.NewNullLogger()
	if m.Log != nil {
		config.Logger = log.New(&log.LoggerOptions{Output: m.Log, Level: log.Trace})
	}
	if m.Bus != nil {
		config.EventsSender = m.Bus
	}
	if m.System != nil {
		config.System = m.System
	}
	return config
}

// Stop stops the engine, as Vault does. It does nothing if the engine is not running.
func (m *Mount) Stop() {
	if m.stop != nil {
		m.stop()
	}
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

// Fields returns the fields of an integration on the simulated pod, overridden by more.
func (m *Mount) Fields(more ...map[string]any) map[string]any {
	fields := map[string]any{
		"server_url": m.Sim.URL(), "username": User, "password": Password, "ca_cert": string(m.Sim.CACertPEM()),
		"retry_attempts": 0,
	}
	for _, extra := range more {
		for name, value := range extra {
			fields[name] = value
		}
	}
	return fields
}

// Write stores the integration gl.
func (m *Mount) Write(more ...map[string]any) *logical.Response {
	m.T.Helper()
	return m.Ok(logical.UpdateOperation, "integrations/gl", m.Fields(more...))
}

// Read reads a path, which must succeed, and returns the data.
func (m *Mount) Read(path string) map[string]any {
	m.T.Helper()
	return m.Ok(logical.ReadOperation, path, nil).Data
}

// Stored returns the content of the mount's storage, by key.
func (m *Mount) Stored() map[string]string {
	m.T.Helper()
	keys, err := logical.CollectKeys(m.T.Context(), m.Storage)
	if err != nil {
		m.T.Fatal(err)
	}
	all := map[string]string{}
	for _, key := range keys {
		entry, err := m.Storage.Get(m.T.Context(), key)
		if err != nil {
			m.T.Fatal(err)
		}
		all[key] = string(entry.Value)
	}
	return all
}

// AssertExactFields checks that each field of want has the same type and value in got. A nil value means that it must be absent.
func AssertExactFields(t *testing.T, got, want map[string]any) {
	t.Helper()
	for name, value := range want {
		if found, shown := got[name]; found != value || shown != (value != nil) {
			t.Errorf("%s is %v, want %v", name, found, value)
		}
	}
}

// VaultPolicy adds a password policy to the mount's Vault.
func (m *Mount) VaultPolicy(name string, draw func() (string, error)) {
	m.T.Helper()
	system, ok := m.Config.System.(*logical.StaticSystemView)
	if !ok {
		m.T.Fatal("the mount's Vault is not the SDK's own")
	}
	system.SetPasswordPolicy(name, draw)
}

// SomeUsers returns n users with the same password, API_0 to API_n-1.
func SomeUsers(n int) []oraclesim.User {
	users := make([]oraclesim.User, n)
	for i := range users {
		users[i] = oraclesim.User{Name: fmt.Sprintf("API_%d", i), Password: Password}
	}
	return users
}

// ReadSince returns the report of what has changed since a revision.
func (m *Mount) ReadSince(revision any) map[string]any {
	m.T.Helper()
	return m.Ok(logical.ReadOperation, "report", map[string]any{"since": revision}).Data
}

// LoginAccepted reports whether a status means that the last login was accepted.
func LoginAccepted(status map[string]any) bool {
	switch status["state"] {
	case "ok", "expiring", "limited":
		return true
	}
	return false
}

// ReportNames returns the names of a report's integrations, separated by spaces.
func ReportNames(report map[string]any) string {
	var list []string
	for _, row := range report["integrations"].([]any) {
		list = append(list, row.(map[string]any)["name"].(string))
	}
	return strings.Join(list, " ")
}

// Canary is a secret that tests search for in output, where it must never appear.
const Canary = "Canary-7Qx9"

// Faults of the pod: a login page in place of an answer, and maintenance.
var (
	SsoPage     = oraclesim.Fault{Kind: oraclesim.FaultSSOPage}
	Unavailable = oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 503}
)

// Must fails the test at once if err is not nil.
func Must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// AsJSON returns data after a round trip through JSON, as a client would send it back.
func AsJSON(t *testing.T, data map[string]any) map[string]any {
	t.Helper()
	text, err := json.Marshal(data)
	Must(t, err)
	var back map[string]any
	Must(t, json.Unmarshal(text, &back))
	return back
}
