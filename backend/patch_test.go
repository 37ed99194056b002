package backend_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// A patch changes a map key by key (RFC 7396), and any other write replaces it.
func TestProbesArePatchedKeyByKey(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	const gl, ap, other = "11.13.18.05/ledgersLOV?limit=1", "11.13.18.05/invoices?limit=1", "11.13.18.05/payablesPayments?limit=1"
	m.Write(map[string]any{"probes": map[string]any{"GL": gl}, "modules": "GL,AP"})

	for _, step := range []struct {
		operation logical.Operation
		sent      any
		want      any
	}{
		{logical.PatchOperation, map[string]any{"AP": ap}, map[string]string{"GL": gl, "AP": ap}},
		{logical.PatchOperation, map[string]any{"Accounts Payable": other}, map[string]string{"GL": gl, "AP": other}},
		{logical.PatchOperation, map[string]any{}, map[string]string{"GL": gl, "AP": other}},
		{logical.PatchOperation, map[string]any{"payables": nil, "PA": nil}, map[string]string{"GL": gl}},
		{logical.PatchOperation, "AP=" + ap, map[string]string{"GL": gl, "AP": ap}},
		{logical.UpdateOperation, map[string]any{"AP": other}, map[string]string{"AP": other}},
		{logical.PatchOperation, map[string]any{"AP": nil}, nil},
		{logical.PatchOperation, map[string]any{"GL": gl}, map[string]string{"GL": gl}},
		{logical.PatchOperation, nil, nil},
	} {
		m.Ok(step.operation, "integrations/gl", map[string]any{"probes": step.sent, "verify_connection": false})
		if got := m.Read("integrations/gl")["probes"]; !cmp.Equal(got, step.want) {
			t.Errorf("after %s %v the probes are %v, want %v", step.operation, step.sent, got, step.want)
		}
	}

	m.RefusedAs(usererror.Invalid, logical.UpdateOperation, "integrations/gl", map[string]any{"probes": map[string]any{"GL": nil}}, "probes")
}
