package backend_test

import (
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

func TestMissingPrivilegeNamesTheModule(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	mounttest.Must(t, m.Sim.Pod().SetPrivilege(mounttest.User, "GL", "denied"))
	m.RefusedAs(usererror.NoPrivilege, logical.UpdateOperation, "integrations/gl", m.Fields(), "GL (General Ledger)", "modules=AP", "default")

	for _, modules := range []string{"GL", "GL,AP"} {
		fields := m.Fields(map[string]any{"modules": modules})
		text := m.RefusedAs(usererror.NoPrivilege, logical.UpdateOperation, "integrations/gl", fields, "GL (General Ledger)")
		if strings.Contains(text, "default") {
			t.Errorf("%q calls modules=%s the default", text, modules)
		}
	}

	m.Write(map[string]any{"modules": "AP"})
}
