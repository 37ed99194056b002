package backend_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

func TestOnlyAnUnknownAuthorityAsksForACA(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTLSMount(t)
	plain := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(plain.Close)

	for name, tt := range map[string]struct {
		fields map[string]any
		wantCA bool
	}{
		"a private CA":      {map[string]any{"ca_cert": ""}, true},
		"a plain HTTP port": {map[string]any{"server_url": plain.Listener.Addr().String()}, false},
	} {
		got := m.Refused(400, logical.UpdateOperation, "integrations/gl", m.Fields(tt.fields))

		if !strings.Contains(got, "TLS") || strings.Contains(got, "ca_cert") != tt.wantCA {
			t.Errorf("the error for %s is %q, want a TLS error that names ca_cert: %t", name, got, tt.wantCA)
		}
	}
}
