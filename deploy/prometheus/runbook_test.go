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
	// publishedRunbook is the start of every runbook_url. Users replace it by the address of their copy.
	publishedRunbook = "https://example.com/oracle-financials/runbook/"
)

// alertSections returns the sections of the runbook that name an alert, by their links, as in "logins.md#the-account-is-locked".
func alertSections(t *testing.T) map[string]string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(runbook, "[a-z]*.md")) // all but README.md, the index
	if err != nil {
		t.Fatal(err)
	}

	punctuation := regexp.MustCompile(`[^\w -]`)
	all := map[string]string{}
	for _, file := range files {
		page := filepath.Base(file)
		for _, section := range strings.Split(readRunbook(t, page), "\n## ")[1:] {
			heading, _, _ := strings.Cut(section, "\n")
			anchor := strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(heading), ""), " ", "-")
			if namedAlert.MatchString(section) {
				all[page+"#"+anchor] = section
			}
		}
	}

	return all
}

var namedAlert = regexp.MustCompile("`(OracleFinancials\\w+)`")

func readRunbook(t *testing.T, page string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(runbook, page))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// An alert links to the section that names it first, and so does its row in the index.
func TestEachAlertLinksToItsHeading(t *testing.T) {
	t.Parallel()
	sections, index := alertSections(t), readRunbook(t, "README.md")
	for _, r := range alerts(t) {
		link, found := strings.CutPrefix(r.Annotations["runbook_url"], publishedRunbook)
		if !found || namedAlert.FindString(sections[link]) != "`"+r.Alert+"`" {
			t.Errorf("%s links to %s, which is not its section of the runbook", r.Alert, link)
		}

		listed := slices.ContainsFunc(strings.Split(index, "\n"), func(row string) bool {
			return strings.Contains(row, "("+link+")") && strings.Contains(row, strings.TrimPrefix(r.Alert, "OracleFinancials")+"`")
		})
		if !listed {
			t.Errorf("the index does not link %s to %s", r.Alert, link)
		}
	}
}

func TestRunbookNamesOnlyShippedAlerts(t *testing.T) {
	t.Parallel()
	shipped := alertNames(t)
	for link, section := range alertSections(t) {
		for _, name := range namedAlert.FindAllStringSubmatch(section, -1) {
			if _, found := shipped[name[1]]; !found {
				t.Errorf("%s names %s, and there is no such alert", link, name[1])
			}
		}
	}
}

// agentCommands are the agent's commands that the runbook may use.
var agentCommands = []string{"run", "sweep", "plan", "check", "status", "history", "rotate", "validate", "notify", "policy", "version"}

var (
	ofVault = regexp.MustCompile(`\bvault (read|write|patch|list|delete)((?: -[\w=]+)*) (\S+)(.*)`)
	ofAgent = regexp.MustCompile(`(?:^ *|Start with: )oracle-financials-agent (\w+)`)
	given   = regexp.MustCompile(`(?:^|[ '])(\w+)=(\S*)`)
)

// The engine and the agent accept the commands in the runbook and in the alerts' descriptions.
func TestRunbookCommandsExist(t *testing.T) {
	t.Parallel()
	engine := newEngine(t)
	texts := alertSections(t)
	for _, r := range alerts(t) {
		name := r.Alert
		texts[name] += "\n" + strings.NewReplacer(
			"{{ $labels.mount }}", "$MOUNT", "{{ $labels.name }}", "gl-prod",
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

	if said < len(alerts(t)) {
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
	path, ours := strings.CutPrefix(strings.Trim(path, `"`), "$MOUNT/")
	if !ours {
		t.Errorf("%s: vault %s %s does not take its mount from MOUNT or from the alert", where, verb, path)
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
