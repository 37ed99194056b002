package receiver_test

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"os"
	"regexp"
	"strings"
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

// The test computes the signatures as the section "Verify a message" describes, from the request that arrived.
func TestSentSignaturesHaveDocumentedFormat(t *testing.T) {
	t.Parallel()
	const unprefixed = "another secret, as it stands"
	decoded, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(signingSecret, "whsec_"))
	if err != nil {
		t.Fatal(err)
	}
	_, fake := withFake(t, config.ReceiverWebhook)
	cfg := settings(t, config.ReceiverWebhook, "")
	cfg.URL = serve(t, fake, new(string))
	cfg.SecretFile = file(t, unprefixed+"\n"+signingSecret)
	if err := newReceiver(t, cfg, nil).Send(t.Context(), hostileMessage(1)); err != nil {
		t.Fatal(err)
	}
	sent := fake.Delivered()[0]
	signed := sent.Header.Get("webhook-id") + "." + sent.Header.Get("webhook-timestamp") + "." + string(sent.Body)
	sign := func(key []byte) string {
		mac := hmac.New(sha256.New, key)
		mac.Write([]byte(signed))
		return "v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))
	}
	want := sign([]byte(unprefixed)) + " " + sign(decoded)
	if got := sent.Header.Get("webhook-signature"); got != want {
		t.Errorf("webhook-signature is %q, want %q", got, want)
	}
}
