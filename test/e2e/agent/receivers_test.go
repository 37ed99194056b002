//go:build e2e

package agent_test

import (
	"fmt"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/receiver/receiverfake"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// agentPage is the external_url in the agent's configuration.
const agentPage = "https://agent.example.com"

// receivers holds one fake receiver of each type. They run in the test's process.
type receivers struct {
	t     *testing.T
	fakes map[string]*receiverfake.Fake
	yaml  string // their part of the agent's configuration
}

// receiverTypes returns every type that is reached over HTTP.
func receiverTypes() []string {
	var types []string
	for _, kind := range config.ReceiverTypes() {
		if kind != config.ReceiverEmail {
			types = append(types, string(kind))
		}
	}
	return types
}

// startReceivers starts the fake receivers, and writes the agent's secret files for them. Each secret URL contains
// e2etest.Marker, so that the test finds it if a log shows it.
func (a *agentProcess) startReceivers() *receivers {
	a.t.Helper()
	signing, routing := "a signing secret of "+e2etest.Marker, strings.Repeat("0123456789abcdef", 2)
	l := &receivers{t: a.t, fakes: map[string]*receiverfake.Fake{}}
	var text strings.Builder
	fmt.Fprintf(&text, "external_url: %s\nstate_dir: ./state\nreceivers:\n", agentPage)

	for _, kind := range receiverTypes() {
		fake := &receiverfake.Fake{Type: kind, Secrets: []string{signing}, RoutingKey: routing}
		server := httptest.NewServer(fake)
		a.t.Cleanup(server.Close)
		l.fakes[kind] = fake
		fmt.Fprintf(&text, "  - name: %s\n    type: %s\n", kind, kind)

		switch kind {
		case "webhook":
			fmt.Fprintf(&text, "    url_file: %s\n    secret_file: %s\n",
				a.writeFile("webhook-url", server.URL+"/"+e2etest.Marker), a.writeFile("webhook-secret", signing))
		case "slack", "teams":
			fmt.Fprintf(&text, "    url_file: %s\n", a.writeFile(kind+"-url", server.URL+"/"+e2etest.Marker))
		case "pagerduty":
			fmt.Fprintf(&text, "    url: %s\n    routing_key_file: %s\n", server.URL, a.writeFile("pagerduty-key", routing))
		case "alertmanager":
			fmt.Fprintf(&text, "    url: %s\n", server.URL)
		default:
			a.t.Fatalf("startReceivers has no settings for the type %s: add them", kind)
		}
	}

	l.yaml = text.String()
	return l
}

// addReceivers adds the receivers to the agent's configuration.
func (a *agentProcess) addReceivers(l *receivers) {
	a.t.Helper()
	a.writeFile("agent.yaml", string(e2etest.ReadAll(a.t, a.dir+"/agent.yaml"))+l.yaml)
}

// messages returns the firing or resolved messages with a title that one receiver got. It drops repeats as the real receiver
// would: a webhook by ID, and PagerDuty and Alertmanager by key. A chat shows every message.
func (l *receivers) messages(kind, title string, resolved bool) []receiverfake.Delivery {
	var heard []receiverfake.Delivery
	for _, d := range l.fakes[kind].Delivered() {
		same := func(other receiverfake.Delivery) bool { return identity(d) != "" && identity(other) == identity(d) }
		if d.Resolved == resolved && l.hasTitle(kind, d, title) && !slices.ContainsFunc(heard, same) {
			heard = append(heard, d)
		}
	}
	return heard
}

// hasTitle reports whether a message is about the title. PagerDuty's resolved message has only a key.
func (l *receivers) hasTitle(kind string, d receiverfake.Delivery, title string) bool {
	if kind != "pagerduty" || !d.Resolved {
		return strings.Contains(d.Title, title)
	}
	return slices.ContainsFunc(l.messages(kind, title, false), func(begun receiverfake.Delivery) bool { return begun.Key == d.Key })
}

func identity(d receiverfake.Delivery) string {
	if d.ID != "" {
		return d.ID
	}
	return d.Key
}

// await waits until every receiver has a message with the title.
func (l *receivers) await(title string, resolved bool) {
	l.t.Helper()
	for _, kind := range receiverTypes() {
		defer func() {
			if l.t.Failed() {
				l.t.Logf("%s took %s", kind, l.titles(kind))
			}
		}()
		e2etest.Await(l.t, fmt.Sprintf("%s to be told of %q (over: %v)", kind, title, resolved), func() bool {
			if problems := l.fakes[kind].Problems(); len(problems) > 0 {
				l.t.Fatalf("%s rejected a message: %s", kind, problems[0])
			}
			return len(l.messages(kind, title, resolved)) > 0
		})
	}
}

func (l *receivers) titles(kind string) (all []string) {
	for _, d := range l.fakes[kind].Delivered() {
		all = append(all, fmt.Sprintf("%q (over: %v)", d.Title, d.Resolved))
	}
	return all
}

// wantOnce checks that each receiver got the message exactly once, except for the types listed in twice.
func (l *receivers) wantOnce(title string, resolved bool, twice ...string) {
	l.t.Helper()
	for _, kind := range receiverTypes() {
		if heard := l.messages(kind, title, resolved); len(heard) != 1 && !slices.Contains(twice, kind) {
			l.t.Errorf("%s heard %d times of %q (over: %v)", kind, len(heard), title, resolved)
		}
	}
}

// wantValid checks that every message had the format that its receiver requires.
func (l *receivers) wantValid() {
	l.t.Helper()
	for kind, fake := range l.fakes {
		for _, problem := range fake.Problems() {
			l.t.Errorf("%s: %s", kind, problem)
		}
		for _, title := range l.titles(kind) {
			if strings.Count(title, "Resolved") > 1 {
				l.t.Errorf("%s says twice that it is over: %s", kind, title)
			}
		}
	}
}
