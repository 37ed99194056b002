package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"
	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/agent/engine/enginetest"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/output"
	"vault-plugin-secrets-oracle-financials/agent/setup"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A watchedMount is the real engine with the integration gl. It records what the commands ask and get.
type watchedMount struct {
	*mounttest.Mount
	older    bool              // responses lack api_level
	onStderr func(text string) // if not nil, sees what a command writes to its standard error

	mu     sync.Mutex
	writes []string
	reads  int
	bytes  int // of all responses
}

func newWatchedMount(t *testing.T) *watchedMount {
	return &watchedMount{Mount: mounttest.NewRotatingMount(t, mounttest.ThroughDomain, oraclesim.Switches{})}
}

func (m *watchedMount) serve(ctx context.Context, request *logical.Request) (*logical.Response, error) {
	response, err := enginetest.Serve(ctx, m.Backend, m.Storage, request)
	if response != nil && request.Path == "info" {
		response.Data["name"] = setup.PluginName
	}
	if response != nil && m.older {
		delete(response.Data, "api_level")
	}
	text, _ := json.Marshal(response)

	m.mu.Lock()
	defer m.mu.Unlock()
	m.bytes += len(text)
	if request.Operation == logical.ReadOperation || request.Operation == logical.ListOperation {
		m.reads++
	} else {
		m.writes = append(m.writes, request.Path)
	}
	return response, err
}

// Write passes a command's standard error to onStderr.
func (m *watchedMount) Write(text []byte) (int, error) {
	if m.onStderr != nil {
		m.onStderr(string(text))
	}
	return len(text), nil
}

// run runs a command line in this process, and returns its standard error and exit code. The records begin anew.
func (m *watchedMount) run(t *testing.T, in *os.File, line string) (stderr string, code int) {
	m.writes, m.reads, m.bytes = nil, 0, 0
	token := filepath.Join(t.TempDir(), "token")
	mounttest.Must(t, os.WriteFile(token, []byte(canary), 0o600))
	environ := map[string]string{
		"ORACLE_FINANCIALS_AGENT_VAULT_AUTH_METHOD":     "token_file",
		"ORACLE_FINANCIALS_AGENT_VAULT_AUTH_TOKEN_FILE": token,
	}

	var out, errs strings.Builder
	vault := enginetest.NewVault(t, estate.DefaultMount, m.serve)
	code = run(t.Context(), append(strings.Fields(line), "--address", enginetest.Address), process{
		environ: func(name string) string { return environ[name] },
		in:      in,
		out:     &out,
		err:     io.MultiWriter(&errs, m),
		wrap:    func(http.RoundTripper) http.RoundTripper { return vault },
	})
	return errs.String(), code
}

// wantRefusalOfOlderEngine checks that a command line fails in one sentence, and writes nothing.
func (m *watchedMount) wantRefusalOfOlderEngine(t *testing.T, in *os.File, line string) {
	t.Helper()
	const sentence = "the engine at oracle-financials is older than this agent: upgrade the engine first\n"
	m.older = true

	stderr, code := m.run(t, in, line)

	if code != output.ExitUnknown || !strings.HasSuffix(stderr, sentence) || strings.Count(stderr, "\n") != 1 {
		t.Errorf("%s: got exit code %d and %q, want 3 and one line that ends with %q", line, code, stderr, sentence)
	}
	if len(m.writes) > 0 {
		t.Errorf("%s wrote to %v, want no write", line, m.writes)
	}
}

// TestEveryCommandRefusesOlderEngine fails for a new command until it has arguments here, or a reason to have none.
func TestEveryCommandRefusesOlderEngine(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	users := filepath.Join(folder, "users.csv")
	mounttest.Must(t, os.WriteFile(users, []byte("server_url,username,password\n"), 0o600))

	arguments := map[string][]string{
		"check":   {"gl", "GL gl", "oracle-financials/gl", "--all", "gl --dry-run"},
		"export":  {filepath.Join(folder, "export"), "--dry-run"},
		"history": {"gl"},
		"import":  {users, "--kv secret/oracle"},
		"move":    {"pod --yes"},
		"plan":    {""},
		"recover": {"gl --before now --yes", "--all --before now --yes"},
		"release": {"gl", "--all"},
		"replace": {"gl --before now --yes", "--all --before now --yes"},
		"retire":  {"gl --yes", "--all --yes"},
		"rotate":  {"gl --yes", "gl --before now --yes", "--all --yes"},
		"set":     {"gl owner=x", "--all owner=x"},
		"setup":   {"--pod localhost --user API_USER --config " + filepath.Join(folder, "agent.yaml")},
		"status":  {"", "gl", "g*", "--output nagios"},
		"sweep":   {"", "--dry-run"},

		"change-password": nil, // needs a terminal; see TestChangePasswordRefusesOlderEngine
		"run":             nil, // keeps running; see run_older_engine.txtar
		"proxy":           nil, // refuses no engine, because that would stop applications

		// These do not ask the engine.
		"docs":           nil,
		"docs man":       nil,
		"notify":         nil,
		"notify digests": nil,
		"notify test":    nil,
		"reload":         nil,
		"policy":         nil,
		"validate":       nil,
		"version":        nil,
	}

	m := newWatchedMount(t)
	var walk func(*cobra.Command)
	walk = func(parent *cobra.Command) {
		for _, cmd := range parent.Commands() {
			name := strings.TrimPrefix(cmd.CommandPath(), program+" ")
			lines, known := arguments[name]
			if !known {
				t.Errorf("the command %s has no entry in this test", name)
			}
			for _, line := range lines {
				m.wantRefusalOfOlderEngine(t, nil, name+" "+line)
			}
			walk(cmd)
		}
	}
	walk(rootCommand(&settings{}))
}

func TestUnreadableIntegrationIsNoOlderEngine(t *testing.T) {
	t.Parallel()
	m := newWatchedMount(t)
	m.Corrupt(m.OnlyKey("integration/"))

	for _, line := range []string{"status gl", "check gl", "set gl owner=x"} {
		if stderr, code := m.run(t, nil, line); code != output.ExitCritical {
			t.Errorf("%s: got exit code %d and %q, want 2", line, code, stderr)
		}
	}
}

func TestCommandForExactNameDoesNotGrowWithMount(t *testing.T) {
	t.Parallel()
	lines := []string{
		"status gl", "history gl", "check gl", "check gl --dry-run", "set gl owner=x --dry-run", "release gl", "retire gl --dry-run",
		"rotate gl --before now --yes --output json", "replace gl --before now --dry-run", "recover oracle-financials/gl --before now --dry-run",
	}
	alone, crowded := newWatchedMount(t), newWatchedMount(t)
	for i := range 100 {
		crowded.Put(fmt.Sprint("integrations/other-", i), map[string]any{
			"server_url": crowded.Sim.URL(), "username": fmt.Sprint("OTHER_", i), "password": "Other-Horse-1", "verify_connection": false,
		})
	}

	for _, line := range lines {
		for _, m := range []*watchedMount{alone, crowded} {
			if stderr, code := m.run(t, nil, line); code == output.ExitUnknown {
				t.Fatalf("%s did not start: %s", line, stderr)
			}
		}

		if crowded.reads != alone.reads || !slices.Equal(crowded.writes, alone.writes) {
			t.Errorf("%s: got %d reads and the writes %v, want %d and %v as without other integrations",
				line, crowded.reads, crowded.writes, alone.reads, alone.writes)
		}
		if crowded.bytes > alone.bytes+500 {
			t.Errorf("%s: got %d bytes, want about %d as without other integrations", line, crowded.bytes, alone.bytes)
		}
	}
}

func TestInexactNameIsLookedUpInWholeMount(t *testing.T) {
	t.Parallel()
	m := newWatchedMount(t)

	if stderr, code := m.run(t, nil, "set GL owner=x"); code != output.ExitOK {
		t.Errorf("a name in another case: got exit code %d and %q, want 0", code, stderr)
	}

	stderr, code := m.run(t, nil, "set gl nobody owner=y")
	if code != output.ExitUnknown || !strings.Contains(stderr, "NAME number 2 matches none") || len(m.writes) > 0 {
		t.Errorf("an unknown name: got exit code %d, %q and the writes %v, want 3, its position and no write", code, stderr, m.writes)
	}
}
