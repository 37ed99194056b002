package prometheus_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend"
)

const (
	runbook = "../../docs/runbook"
	index   = "README.md"
)

// pages returns the pages of the runbook, by alert name.
func pages(t *testing.T) map[string]string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(runbook, "[A-Z]*.md")) // pages in lower case are for incidents without an alert
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]string{}
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if name := filepath.Base(file); name != index {
			all[strings.TrimSuffix(name, ".md")] = string(content)
		}
	}
	return all
}

func TestEachAlertHasAPage(t *testing.T) {
	t.Parallel()
	all, written := alertNames(t), pages(t)
	for name := range all {
		if _, found := written[name]; !found {
			t.Errorf("%s has no page in the runbook", name)
		}
	}
	for name := range written {
		if _, found := all[name]; !found {
			t.Errorf("the runbook has a page %s, and there is no such alert", name)
		}
	}
}

// agentCommands are the agent's commands that the runbook may use.
var agentCommands = []string{"run", "sweep", "plan", "check", "status", "rotate", "validate", "notify", "policy", "version"}

var (
	ofVault = regexp.MustCompile(`\bvault (read|write|patch|list|delete)((?: -[\w=]+)*) (\S+)(.*)`)
	ofAgent = regexp.MustCompile(`(?:^ *|Start with: )oracle-financials-agent (\w+)`)
	given   = regexp.MustCompile(`(?:^|[ '])(\w+)=(\S*)`)
)

// The engine and the agent accept the commands in the runbook and in the alerts' descriptions.
func TestRunbookCommandsExist(t *testing.T) {
	t.Parallel()
	engine := newEngine(t)
	texts := pages(t)
	for _, r := range alerts(t) {
		name := r.Alert
		texts[name] += "\n" + strings.NewReplacer(
			"{{ $labels.mount }}", "oracle-financials", "{{ $labels.name }}", "gl-prod",
			"{{ $labels.directory }}", "prod", "{{ $labels.signer }}", "fin",
		).Replace(r.Annotations["description"])
	}
	said := 0
	for name, text := range texts {
		for line := range strings.Lines(text) {
			line, _, _ = strings.Cut(line, "  #")
			if found := ofVault.FindStringSubmatch(line); found != nil {
				said++
				engine.wantAccepted(t, name, found[1], strings.Trim(found[3], "`."), found[4])
			}
			if found := ofAgent.FindStringSubmatch(line); found != nil {
				said++
				if !slices.Contains(agentCommands, found[1]) {
					t.Errorf("%s: %s: the agent has no command %s", name, strings.TrimSpace(line), found[1])
				}
			}
		}
	}
	if said < len(texts) {
		t.Errorf("only %d commands were found", said)
	}
}

// engine is a real backend, whose help shows its paths and fields.
type engine struct{ logical.Backend }

func newEngine(t *testing.T) engine {
	t.Helper()
	b, err := backend.New(backend.Options{})(t.Context(), &logical.BackendConfig{
		StorageView: &logical.InmemStorage{}, System: &logical.StaticSystemView{},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { b.Cleanup(t.Context()) })
	return engine{b}
}

// wantAccepted checks that the engine has the path, and the fields in arguments.
func (e engine) wantAccepted(t *testing.T, where, verb, path, arguments string) {
	t.Helper()
	path, ours := strings.CutPrefix(path, "oracle-financials/")
	if !ours {
		t.Errorf("%s: vault %s %s is not of the mount of the examples", where, verb, path)
		return
	}
	if verb == "list" {
		path += "/"
	}
	answer, err := e.HandleRequest(t.Context(), &logical.Request{Operation: logical.HelpOperation, Path: path, Storage: &logical.InmemStorage{}})
	if err != nil || answer == nil {
		t.Errorf("%s: vault %s %s: the engine has no such path: %v", where, verb, path, err)
		return
	}
	help, _ := answer.Data["help"].(string)
	for _, field := range given.FindAllStringSubmatch(arguments, -1) {
		if !strings.Contains(help, "\n    "+field[1]+" (") {
			t.Errorf("%s: vault %s %s has no field %s", where, verb, path, field[1])
		}
		if field[1] == "action" && !strings.Contains(help, strings.TrimRight(field[2], "`.")) {
			t.Errorf("%s: vault %s %s has no action %s", where, verb, path, field[2])
		}
	}
}
