package receiver_test

import (
	"encoding/json"
	"html"
	"slices"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

const longCommand = `(printf 'New  password: ' && IFS= read -rs P && printf %s "$P" | ` +
	`vault patch 'finance=eu/oracle-financials/integrations/gl_prod_*' password=- >/dev/null)`

// shown sends m, and returns each text in the request as a reader would copy it.
func shown(t *testing.T, kind config.ReceiverType, m receiver.Message) (texts []string) {
	t.Helper()
	to, fake := withFake(t, kind)
	if err := to.Send(t.Context(), m); err != nil {
		t.Fatal(kind, err, fake.Problems())
	}

	decoder := json.NewDecoder(strings.NewReader(string(fake.Delivered()[0].Body)))
	for token, err := decoder.Token(); err == nil; token, err = decoder.Token() {
		text, _ := token.(string)
		if kind == config.ReceiverSlack {
			text = html.UnescapeString(strings.TrimPrefix(strings.TrimSuffix(text, "```"), "```"))
		}
		texts = append(texts, text)
	}
	return texts
}

func TestCommandArrivesUnchanged(t *testing.T) {
	t.Parallel()
	for _, command := range []string{longCommand, "vault read 'a```b'"} {
		single, several := locked(), group(2)
		single.RepairCommand, several.GroupMembers[0].RepairCommand = command, command

		for _, kind := range httpTypes() {
			for _, m := range []receiver.Message{single, several} {
				if texts := shown(t, kind, m); !slices.Contains(texts, command) {
					t.Errorf("%s shows %q", kind, texts)
				}
			}
		}
	}
}

func TestCommandThatWouldBeAlteredIsLeftOut(t *testing.T) {
	t.Parallel()
	for _, tail := range []string{"\nrm x", "\u202e", "\xff", strings.Repeat("x", 1000)} {
		m := locked()
		m.RepairCommand = "vault delete " + tail
		for _, kind := range httpTypes() {
			if texts := shown(t, kind, m); strings.Contains(strings.Join(texts, " "), "vault delete") {
				t.Errorf("%s shows %q", kind, texts)
			}
		}
	}
}

func TestVaultPathCanBeRead(t *testing.T) {
	t.Parallel()
	for _, row := range []struct {
		want   string
		change func(*receiver.Message)
	}{
		{"oracle-financials/status/gl-prod", func(*receiver.Message) {}},
		{"oracle-financials/directories/idm", func(m *receiver.Message) { m.Name = "directories/idm" }},
		{"oracle-financials/status/" + group(1).GroupMembers[0].Name, func(m *receiver.Message) { *m = group(1) }},
		{"oracle-financials/report", func(m *receiver.Message) { *m = group(2) }},
		{"", func(m *receiver.Message) { m.Kind, m.State = receiver.Resolved, "" }}, // deleted
		{"", func(m *receiver.Message) { m.Name, m.State = "", receiver.StateSourceDown }},
	} {
		m := locked()
		row.change(&m)
		texts, got := shown(t, config.ReceiverAlertmanager, m), ""
		if at := slices.Index(texts, "vault_path"); at >= 0 {
			got = texts[at+1]
		}

		if got != row.want {
			t.Errorf("got %q, want %q", got, row.want)
		}
	}
}

func TestMisleadingExpiryIsNotShown(t *testing.T) {
	t.Parallel()
	m := locked()
	m.HideExpiry = true
	if body := received(t, m)[0].Body; strings.Contains(body, "2026-12-30") {
		t.Errorf("got\n%s", body)
	}
}

func TestPeopleSeeTheNamespaceAndReadableTimes(t *testing.T) {
	t.Parallel()
	m := locked()
	m.Namespace = "admin/finance"
	m.Text = "The lock ends on 2027-01-09T06:05:00Z."

	for _, kind := range httpTypes() {
		wantTime := "9 Jan 2027, 06:05 UTC"
		if kind == config.ReceiverWebhook { // programs read it
			wantTime = m.Text
		}

		text := strings.Join(shown(t, kind, m), " ")
		for _, want := range []string{m.Namespace, wantTime} {
			if !strings.Contains(text, want) {
				t.Errorf("%s shows %q, want %q in it", kind, text, want)
			}
		}
	}
}
