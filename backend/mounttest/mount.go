// Package mounttest is one mount of the engine beside a simulated Oracle, for the tests that use it as Vault does. What they
// share is here; each of their folders has one subject.
package mounttest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"strings"
	"sync"
	"testing"

	log "github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/helper/testhelpers/schema"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// The integration user.
const (
	User     = "API_GL"
	Password = "Correct-Horse-9"
)

// Mount is one mount of the engine beside a simulated pod.
type Mount struct {
	T       *testing.T
	Sim     *oraclesim.Server
	Backend logical.Backend
	Storage logical.Storage
	Config  *logical.BackendConfig

	// Of a mount in fake time: what it plays on, and its engine's way to Oracle.
	Stage *Stage
	Wire  *Wire
	ended func()

	// Log and Bus get what the engine logs and tells from the next Restart on; nil: nobody does.
	Log io.Writer
	Bus *Bus
}

// podURL is the address of the pod; in fake time one without a name.
func (m *Mount) podURL() string {
	if m.Stage != nil {
		return m.Stage.PodURL()
	}
	return m.Sim.URL()
}

// host is the name or address in podURL.
func (m *Mount) host() string {
	address, err := url.Parse(m.podURL())
	Must(m.T, err)
	return address.Hostname()
}

func (m *Mount) domainURL() string {
	if m.Stage != nil {
		return m.Stage.DomainURL()
	}
	return m.Sim.DomainURL()
}

// NewMount starts an engine and a pod with one user who may use everything.
func NewMount(t *testing.T, users ...oraclesim.User) *Mount {
	t.Helper()
	if len(users) == 0 {
		users = []oraclesim.User{{Name: User, Password: Password}}
	}
	sim, err := oraclesim.Start(oraclesim.Config{Users: users})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(sim.Close)
	m := &Mount{T: t, Sim: sim, Storage: &logical.InmemStorage{}}
	m.Restart()
	m.Ok(logical.UpdateOperation, "config", map[string]any{"allowed_hosts": "localhost,127.0.0.1"})
	return m
}

// Restart gives a new engine on the same storage, as after a process died. Its sweep runs in fake time only.
func (m *Mount) Restart() {
	m.T.Helper()
	m.Config = logical.TestBackendConfig()
	m.Config.StorageView = m.Storage
	m.Config.Logger = log.NewNullLogger()
	if m.Log != nil {
		m.Config.Logger = log.New(&log.LoggerOptions{Output: m.Log, Level: log.Trace})
	}
	if m.Bus != nil {
		m.Config.EventsSender = m.Bus
	}
	options := backend.Options{Version: backend.Version{Name: "test", Version: "v1.2.3"}, OnError: RecordCode}
	if m.Stage != nil {
		m.End()
		m.Wire = &Wire{Client: oracle.NewClient(), stage: m.Stage}
		m.Wire.disk, _ = m.Storage.(*Disk)
		options.Oracle = m.Wire
	}
	b, err := backend.New(options)(m.T.Context(), m.Config)
	if err != nil {
		m.T.Fatal(err)
	}
	m.Backend = b
	if m.Stage == nil {
		m.T.Cleanup(func() { b.Cleanup(context.Background()) })
		return
	}
	wire := m.Wire
	m.ended = sync.OnceFunc(func() {
		b.Cleanup(context.Background())
		wire.Close()
	})
	m.T.Cleanup(m.ended)
	Must(m.T, b.Initialize(context.Background(), &logical.InitializationRequest{Storage: m.Storage}))
}

// End ends the engine of a mount in fake time.
func (m *Mount) End() {
	if m.ended != nil {
		m.ended()
	}
}

// Do makes a request as Vault would: writes are asked about existence first, answers are held against the
// path's response schema.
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
	return answer, err
}

// Bench makes a request that must succeed.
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
	router, ok := m.Backend.(interface {
		Route(path string) *framework.Path
	})
	if !ok {
		m.T.Fatal("the backend does not show its routes")
	}
	schema.ValidateResponse(m.T, schema.GetResponseSchema(m.T, router.Route(req.Path), req.Operation), answer, true)
}

// Ok makes a request that must succeed, and gives its data.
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

// Refused makes a request that must be refused with a status and gives the sentence.
func (m *Mount) Refused(status int, operation logical.Operation, path string, data map[string]any) string {
	m.T.Helper()
	got, text := m.Answered(operation, path, data)
	if got != status {
		m.T.Fatalf("%s %s: got %d %q, want %d", operation, path, got, text, status)
	}
	return text
}

// Answered makes a request, and gives the status of its answer with the sentence of a refusal.
func (m *Mount) Answered(operation logical.Operation, path string, data map[string]any) (status int, text string) {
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

// Fields are those of an integration on the simulated pod.
func (m *Mount) Fields(more ...map[string]any) map[string]any {
	fields := map[string]any{
		"server_url": m.podURL(), "username": User, "password": Password, "ca_cert": string(m.Sim.CACertPEM()),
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

func (m *Mount) Read(path string) map[string]any {
	m.T.Helper()
	return m.Ok(logical.ReadOperation, path, nil).Data
}

// Stored is everything in the mount's storage, as text.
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

// HasFields complains about fields of an answer that differ from what is wanted; nil wants one to be absent.
func HasFields(t *testing.T, got, want map[string]any) {
	t.Helper()
	for name, value := range want {
		if found, shown := got[name]; found != value || shown != (value != nil) {
			t.Errorf("%s is %v, want %v", name, found, value)
		}
	}
}

// VaultPolicy gives the mount's Vault a password policy.
func (m *Mount) VaultPolicy(name string, draw func() (string, error)) {
	m.T.Helper()
	system, ok := m.Config.System.(*logical.StaticSystemView)
	if !ok {
		m.T.Fatal("the mount's Vault is not the SDK's own")
	}
	system.SetPasswordPolicy(name, draw)
}

// SomeUsers gives a pod n users with the same password, API_0 to API_n-1.
func SomeUsers(n int) []oraclesim.User {
	users := make([]oraclesim.User, n)
	for i := range users {
		users[i] = oraclesim.User{Name: fmt.Sprintf("API_%d", i), Password: Password}
	}
	return users
}

// Names are the integrations of a report.
func Names(report map[string]any) string {
	var list []string
	for _, row := range report["integrations"].([]any) {
		list = append(list, row.(map[string]any)["name"].(string))
	}
	return strings.Join(list, " ")
}

// Canary is a text that must show nowhere.
const Canary = "Canary-7Qx9"

// Faults of the pod: a login page in place of an answer, and maintenance.
var (
	SsoPage     = oraclesim.Fault{Kind: oraclesim.FaultSSOPage}
	Unavailable = oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 503}
)

// Must ends a test that could not be set up.
func Must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// AsJSON is an answer as a client sends it back.
func AsJSON(t *testing.T, data map[string]any) map[string]any {
	t.Helper()
	text, err := json.Marshal(data)
	Must(t, err)
	var back map[string]any
	Must(t, json.Unmarshal(text, &back))
	return back
}
