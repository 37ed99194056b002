//go:build sim

package inbox_test

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// The manual shows the first message of a story, as a mail and as an event.
func TestManualShowsRealMessages(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../docs/receivers.md")
	mounttest.Must(t, err)
	words := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	first := play(t, refusal)[0]

	mail := deliver(t, []receiver.Message{first})[0]
	body, _, _ := strings.Cut(mail.Body, "Sent by")
	if want := "Subject: " + mail.Get("Subject") + "\n\n" + body; !strings.Contains(words(string(page)), words(want)+" ```") {
		t.Errorf("the page does not show:\n%s", want)
	}

	example, err := os.ReadFile("../../../docs/examples/webhook/event.json")
	mounttest.Must(t, err)
	if want := eventOf(t, first); words(string(example)) != words(want) {
		t.Errorf("the example is not:\n%s", want)
	}
}

// eventOf returns what a webhook receives for m, indented.
func eventOf(t *testing.T, m receiver.Message) string {
	bodies := make(chan []byte, 1)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		bodies <- body
	}))
	defer server.Close()

	secretFile := filepath.Join(t.TempDir(), "secret")
	mounttest.Must(t, os.WriteFile(secretFile, bytes.Repeat([]byte("s"), 32), 0o600))
	to, err := receiver.New(config.Receiver{Name: "hook", Type: config.ReceiverWebhook, URL: server.URL, SecretFile: secretFile}, server.Client())
	mounttest.Must(t, err)
	mounttest.Must(t, to.Send(t.Context(), m))

	var event bytes.Buffer
	mounttest.Must(t, json.Indent(&event, <-bodies, "", "  "))
	return event.String()
}
