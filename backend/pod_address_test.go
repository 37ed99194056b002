package backend_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// restPath is the path of a REST request whose query holds a secret.
const restPath = "/fscmRestApi/resources/latest/ledgersLOV?jwt=" + mounttest.Canary

func TestRESTAddressIsShortenedToThePod(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	pod := m.Sim.URL()
	const other = "https://localhost:1"

	for _, test := range []struct {
		path, field, want string
		data              map[string]any
	}{
		{"integrations/gl", "server_url", pod, m.Fields()},
		{"directories/fusion", "url", pod, m.FusionFields(nil)},
		{"moves/from", "server_url", pod, map[string]any{"new_ca_cert": string(m.Sim.CACertPEM())}},
		{"moves/to", "new_server_url", other, map[string]any{"server_url": "https://localhost:2"}},
		{"release", "server_url", pod, map[string]any{}},
	} {
		test.data[test.field] = test.want + restPath
		warnings := m.Put(test.path, test.data).Warnings

		named := slices.ContainsFunc(warnings, func(w string) bool { return strings.HasPrefix(w, test.field) && strings.Contains(w, test.want) })
		if !named || strings.Contains(strings.Join(warnings, " "), mounttest.Canary) {
			t.Errorf("%s warns %q, want the field and the address without its path", test.path, warnings)
		}
		if test.path != "release" {
			mounttest.AssertExactFields(t, m.Read(test.path), map[string]any{test.field: test.want})
		}
	}
}

func TestRESTAddressIsRefusedForADomainOrWithALogin(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	asDomain := map[string]any{"url": m.Sim.URL() + restPath}
	for path, data := range map[string]map[string]any{
		"directories/domain": m.DomainFields(asDomain),
		"signers/fin":        m.SignerFields(asDomain),
		"integrations/gl":    m.Fields(map[string]any{"server_url": "https://u:" + mounttest.Canary + "@localhost" + restPath}),
	} {
		if text := m.RefusedAs(usererror.Invalid, logical.UpdateOperation, path, data, "url"); strings.Contains(text, mounttest.Canary) {
			t.Errorf("%s repeats a value: %q", path, text)
		}
	}
}
