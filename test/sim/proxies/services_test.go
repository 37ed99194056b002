package proxies_test

import (
	"context"
	"crypto/x509"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/proxy"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// A fixedVault answers each path with the given data, and has nothing at other paths.
type fixedVault map[string]map[string]any

func (v fixedVault) ReadWithContext(_ context.Context, path string) (*api.Secret, error) {
	return &api.Secret{Data: v[path]}, nil
}

// These are the services that docs/proxy.md lists as tested against the simulator.
func TestProxyReachesServicesWithAPasswordAndWithAToken(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTLSMount(t)
	m.Write()
	m.AddSigner(nil)
	m.Patch("integrations/gl", map[string]any{"signer": "fin"})
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(m.Sim.CACertPEM())

	envelope := func(body string) string {
		return `<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Body>` + body + `</s:Body></s:Envelope>`
	}
	for _, path := range []string{"creds/gl", "token/gl"} {
		data := m.Read(path)
		for name, value := range data {
			if n, ok := value.(int64); ok {
				data[name] = int(n)
			}
		}

		p, err := proxy.New(proxy.Options{
			Config: config.Proxy{Mount: "m", Integration: "gl"}, Vault: fixedVault{"m/" + path: data},
			Transport: proxy.NewTransport(roots), Log: hclog.NewNullLogger(),
		})
		mounttest.Must(t, err)
		server := httptest.NewServer(p)
		t.Cleanup(server.Close)

		for _, c := range []struct{ method, target, body, want string }{
			{"GET", "/fscmRestApi/resources/latest/ledgersLOV?limit=1", "", `"items"`},
			{"POST", "/fscmService/ErpIntegrationService", envelope("<getESSJobStatus/>"), "received"},
			{"POST", "/xmlpserver/services/v2/ReportService", envelope("<runReport><userID>OLD</userID><password>old</password></runReport>"), "reportBytes"},
		} {
			request, _ := http.NewRequest(c.method, server.URL+c.target, strings.NewReader(c.body))
			request.Header.Set("Content-Type", "text/xml")
			request.SetBasicAuth("OLD", "old")
			response, err := server.Client().Do(request)
			mounttest.Must(t, err)
			body, _ := io.ReadAll(response.Body)
			response.Body.Close()

			if response.StatusCode != http.StatusOK || !strings.Contains(string(body), c.want) {
				t.Errorf("%s, %s: got %d %.300s", path, c.target, response.StatusCode, body)
			}
		}
	}
}
