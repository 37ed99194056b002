//go:build sim

package steps

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/net/html"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/page"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// agent holds one report of the engine for the page.
type agent struct{ mount estate.Mount }

func (a agent) Snapshot() estate.Snapshot {
	return estate.Snapshot{Mounts: []estate.Mount{a.mount}, Taken: clock.Now()}
}

func (agent) History(context.Context, string, string) ([]estate.Event, error) { return nil, nil }

// render returns a page that shows the engine's present report.
func render(m *mounttest.Mount, target string) *html.Node {
	m.T.Helper()
	raw, err := json.Marshal(m.Read("report"))
	mounttest.Must(m.T, err)
	report, err := estate.ParseReportPage("oracle-financials", raw)
	mounttest.Must(m.T, err)
	a := agent{estate.Mount{Path: "oracle-financials", ReadAt: clock.Now()}.WithReport(report)}

	w := httptest.NewRecorder()
	page.New(a, a, hclog.NewNullLogger()).ServeHTTP(w, httptest.NewRequest(http.MethodGet, target, nil))
	if w.Code != http.StatusOK {
		m.T.Fatalf("%s answers %d, want 200", target, w.Code)
	}

	document, err := html.Parse(w.Body)
	mounttest.Must(m.T, err)
	return document
}

// stepsByLabel returns the steps that the page's filter offers.
func stepsByLabel(m *mounttest.Mount) map[string]estate.MigrationStep {
	m.T.Helper()
	steps := map[string]estate.MigrationStep{}
	for option := range having(render(m, "/"), "name", "step")[0].ChildNodes() {
		// The other options select several steps.
		if value := attribute(option, "value"); !slices.Contains([]string{"", "open", "needed"}, value) {
			steps[textOf(option)] = estate.MigrationStep(value)
		}
	}
	return steps
}

// shownStep returns the step of gl, with its commands and its whole text. It takes them from the list of steps, because the integration's
// own page leaves out a command that stands at its top.
func shownStep(m *mounttest.Mount) (step estate.MigrationStep, commands []string, text string) {
	m.T.Helper()
	own := having(render(m, "/integrations/oracle-financials/gl"), "class", "onward")[0]
	step = stepsByLabel(m)[textOf(having(own, "class", "mark")[0])]

	for _, heading := range having(render(m, "/?step="+string(step)), "role", "rowheader") {
		if strings.HasPrefix(textOf(heading), "gl") {
			cell := having(heading.Parent, "class", "wide")[0]
			for _, command := range having(cell, "class", "command") {
				commands = append(commands, textOf(command))
			}
			return step, commands, textOf(cell)
		}
	}

	m.T.Fatalf("the list of the step %q lacks gl, whose page says: %s", step, textOf(own))
	return "", nil, ""
}

// having returns the elements below root that have a word in an attribute.
func having(root *html.Node, key, word string) (found []*html.Node) {
	for n := range root.Descendants() {
		if slices.Contains(strings.Fields(attribute(n, key)), word) {
			found = append(found, n)
		}
	}
	return found
}

func attribute(n *html.Node, key string) string {
	for _, a := range n.Attr {
		if a.Key == key {
			return a.Val
		}
	}
	return ""
}

func textOf(root *html.Node) string {
	var text strings.Builder
	for n := range root.Descendants() {
		if n.Type == html.TextNode {
			text.WriteString(n.Data)
		}
	}
	return strings.TrimSpace(text.String())
}

// run sends the request of a command line, after replacing the guide's variables as a shell would. It fails the test if the engine refuses
// the request.
func run(m *mounttest.Mount, line string) {
	m.T.Helper()
	command, ok := mounttest.ParseCommand(line)
	if !ok {
		m.T.Fatalf("the page offers %q, want a vault command", line)
	}

	values := map[any]any{
		`"$ID"`:       mounttest.OAuthID,
		"@secret.txt": mounttest.OAuthSecret,
		`"$DOMAIN"`:   m.Sim.DomainURL(),
		`"$SCOPE"`:    m.Sim.Pod().Domain.FusionScope(),
		"null":        nil, // as vault patch sends it
	}
	for name, text := range command.Fields {
		if value, found := values[text]; found {
			command.Fields[name] = value
		}
	}

	if status, text := m.StatusOf(command.Operation, command.Path, command.Fields); status != http.StatusOK {
		m.T.Errorf("the engine answers %q with %d: %s", line, status, text)
	}
}
