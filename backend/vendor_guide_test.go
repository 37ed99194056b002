package backend_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestValuesFromVendorGuideAreAccepted(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	host := strings.TrimPrefix(m.Sim.URL(), "https://")

	for _, tt := range []struct{ field, sent, want string }{
		{"server_url", host, m.Sim.URL()},
		{"server_url", " " + host + "/", m.Sim.URL()},
		{"server_url", host + "/fscmRestApi/resources/latest/", m.Sim.URL()},
		{"modules", "General Ledger (GL), Accounts Payable (AP)", "[GL AP]"},
		{"modules", "☐ Accounts Receivable (AR);fa (Fixed Assets);Cash Management(CM)", "[AR FA CM]"},
		{"probes", "GL=/fscmRestApi/resources/latest/ledgersLOV?limit=1", "map[GL:latest/ledgersLOV?limit=1]"},
		{"probes", "General Ledger (GL)=fscmRestApi/resources/latest/ledgersLOV", "map[GL:latest/ledgersLOV]"},
		{"api_token", "", "<nil>"},
		{"oracle-financials-api-token", "\r\n", "<nil>"},
	} {
		m.Write(map[string]any{tt.field: tt.sent})

		if got := fmt.Sprint(m.Read("integrations/gl")[tt.field]); got != tt.want {
			t.Errorf("%s=%q is read as %s, want %s", tt.field, tt.sent, got, tt.want)
		}
		m.Delete("integrations/gl")
	}
}

func TestContradictoryModuleLabelIsRefused(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	for _, label := range []string{"General Ledger (AP)", "Expenses (GL)", "Expenses (EX)"} {
		m.RefusedAs(usererror.Invalid, logical.UpdateOperation, "integrations/gl", m.Fields(map[string]any{"modules": label}), "modules")
	}
}

func TestPublicProbeProvesNoLogin(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTLSMount(t)
	server := startFixedServer(t, http.StatusOK, `{"items":[{"version":"11.13.18.05"}],"count":1}`)

	for probe, instead := range map[string]string{
		"latest":                         "latest/ledgersLOV?limit=1",
		"latest/.?limit=1":               "latest/ledgersLOV?limit=1",
		"/fscmRestApi/resources/latest/": "latest/ledgersLOV?limit=1",
		"latest/suppliers/%64escribe":    "latest/ledgersLOV?limit=1",
		"latest/suppliers/describe":      "latest/suppliers?limit=1",
	} {
		fields := m.Fields(server.fields(), map[string]any{"probes": "GL=" + probe})
		m.RefusedAs(usererror.Unreachable, logical.UpdateOperation, "integrations/gl", fields, instead)
	}

	// This collection only has the name of the catalogue.
	m.Write(server.fields(), map[string]any{"probes": "GL=latest/projects/1/child/Resources"})
}

func TestWarningNamesWhatAModuleLacks(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	mounttest.Must(t, m.Sim.Pod().RemoveModule(oraclesim.FixedAssets))

	got := fmt.Sprint(m.Write(map[string]any{"modules": "GL,AP,FA", "probes": "AP=latest/invoices/describe"}).Warnings)

	for _, want := range []string{"/fscmRestApi/resources/11.13.18.05/fixedAssetBooksLOV", "latest/invoices?limit=1"} {
		if !strings.Contains(got, want) {
			t.Errorf("the warnings are %s, want %s in them", got, want)
		}
	}
}
