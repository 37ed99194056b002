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

// block is a block of code of the documentation, of which there is one in the language.
func block(t *testing.T, language string) string {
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

// TestTheDocumentedEventIsWhatIsSent to the letter.
func TestTheDocumentedEventIsWhatIsSent(t *testing.T) {
	t.Parallel()
	to, fake := open(t, config.ReceiverWebhook)
	if err := to.Send(t.Context(), locked()); err != nil {
		t.Fatal(err)
	}
	var pretty bytes.Buffer
	if err := json.Indent(&pretty, fake.Delivered()[0].Body, "", "  "); err != nil {
		t.Fatal(err)
	}
	if got := pretty.String() + "\n"; got != block(t, "json") {
		t.Errorf("it is\n%s", got)
	}
}
