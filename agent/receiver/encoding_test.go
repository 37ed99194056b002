package receiver_test

import (
	"net/http/httptest"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/receiver/receiverfake"
)

// The fake checks the signature, the routing key and the path.
func TestSecretFilesAcceptCommonEncodings(t *testing.T) {
	t.Parallel()
	for name, save := range map[string]func(string) string{
		"with a byte-order mark": func(text string) string { return "\uFEFF" + text + "\r\n" },
		"with empty lines":       func(text string) string { return "\n" + text + "\r\n\r\n\n" },
		"as UTF-16": func(text string) string {
			wide, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text + "\r\n")
			return wide
		},
	} {
		for _, kind := range httpTypes() {
			fake := &receiverfake.Fake{Type: string(kind), Secrets: []string{signingSecret}, RoutingKey: routingKey}
			server := httptest.NewServer(fake)
			t.Cleanup(server.Close)
			cfg := settings(t, kind, server.URL)

			for _, path := range []*string{&cfg.URLFile, &cfg.SecretFile, &cfg.RoutingKeyFile} {
				if *path != "" {
					text := map[*string]string{&cfg.URLFile: server.URL, &cfg.SecretFile: signingSecret, &cfg.RoutingKeyFile: routingKey}[path]
					*path = file(t, save(text))
				}
			}

			if err := newReceiver(t, cfg, nil).Send(t.Context(), locked()); err != nil {
				t.Errorf("%s, %s: %v %s", kind, name, err, fake.Problems())
			}
		}
	}

	cfg := settings(t, config.ReceiverSlack, "")
	cfg.URLFile = file(t, "\uFEFF\r\n")
	if err := newReceiver(t, cfg, nil).Send(t.Context(), locked()); err == nil || !strings.Contains(err.Error(), "is empty") {
		t.Errorf("nothing but a mark: %v", err)
	}
}
