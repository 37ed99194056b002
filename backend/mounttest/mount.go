// Package mounttest starts a mount of the engine and a simulated Oracle, for tests that call the engine as Vault does.
package mounttest

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"strings"
	"sync"
	"testing"

	log "github.com/hashicorp/go-hclog"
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

// start starts the engine of a new mount, and allows the pod's host under both of its names. It clears password_end_date, so that no
// test in real time depends on the calendar.
func start(m *Mount) *Mount {
	m.T.Helper()
	m.Restart()
	m.Put("config", map[string]any{"allowed_hosts": "localhost,127.0.0.1", "password_end_date": ""})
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

// Fields returns the fields of an integration on the simulated pod, overridden by more.
func (m *Mount) Fields(more ...map[string]any) map[string]any {
	fields := map[string]any{
		"server_url": m.Sim.URL(), "username": User, "password": Password, "ca_cert": string(m.Sim.CACertPEM()),
		"retry_attempts": 0,
	}
	for _, extra := range more {
		maps.Copy(fields, extra)
	}
	return fields
}

// Write stores the integration gl.
func (m *Mount) Write(more ...map[string]any) *logical.Response {
	m.T.Helper()
	return m.Put("integrations/gl", m.Fields(more...))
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
	return m.ReadWith("report", map[string]any{"since": revision})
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
