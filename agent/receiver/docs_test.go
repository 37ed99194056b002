package receiver_test

import (
	"bytes"
	"encoding/json"
	"os"
	"regexp"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

const docs = "../../docs/receivers.md"

// codeBlock returns the documentation's only code block in the given language.
func codeBlock(t *testing.T, language string) string {
	t.Helper()
	text, err := os.ReadFile(docs)
	if err != nil {
		t.Fatal(err)
	}
	found := regexp.MustCompile("(?s)```"+language+"\n(.*?)\n```").FindAllSubmatch(text, -1)
	if len(found) != 1 {
		t.Fatalf("%d blocks of %s", len(found), language)
	}
	return string(found[0][1]) + "\n"
}

func TestDocumentedEventMatchesSentEvent(t *testing.T) {
	t.Parallel()
	to, fake := withFake(t, config.ReceiverWebhook)
	if err := to.Send(t.Context(), locked()); err != nil {
		t.Fatal(err)
	}
	var pretty bytes.Buffer
	if err := json.Indent(&pretty, fake.Delivered()[0].Body, "", "  "); err != nil {
		t.Fatal(err)
	}
	if got := pretty.String() + "\n"; got != codeBlock(t, "json") {
		t.Errorf("it is\n%s", got)
	}
}
