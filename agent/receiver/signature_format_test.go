package receiver_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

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
