package receiver_test

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// The proxy refuses either a forwarded request or a tunnel.
func TestProxyRefusalIsExplained(t *testing.T) {
	t.Parallel()
	for _, row := range []struct {
		scheme string
		status int
		says   string
	}{
		{"https", http.StatusForbidden, "allow it to connect to this host"},
		{"https", http.StatusProxyAuthRequired, "user and password"},
		{"https", http.StatusBadGateway, "returned 502"},
		{"http", http.StatusProxyAuthRequired, "user and password"},
	} {
		proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(row.status) }))
		t.Cleanup(proxy.Close)
		address, err := url.Parse(proxy.URL)
		if err != nil {
			t.Fatal(err)
		}
		address.User = url.UserPassword("egress", "canary")
		client := receiver.NewClient()
		client.Transport.(*http.Transport).Proxy = http.ProxyURL(address)

		err = newReceiver(t, settings(t, config.ReceiverWebhook, row.scheme+"://hooks.example.com/x"), client).Send(t.Context(), locked())

		if err == nil {
			t.Fatalf("%s, %d: got nil, want an error", row.scheme, row.status)
		}
		for _, want := range []string{"the proxy", row.says, "NO_PROXY"} {
			if !strings.Contains(err.Error(), want) {
				t.Errorf("%s, %d: error = %q, want %q in it", row.scheme, row.status, err, want)
			}
		}
		if strings.Contains(err.Error(), "canary") {
			t.Errorf("%s, %d: error = %q, want no password in it", row.scheme, row.status, err)
		}
	}
}
