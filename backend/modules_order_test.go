package backend_test

import (
	"fmt"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// Terraform shows a difference in every plan if a list is read back in a different order than it was written in.
func TestModulesKeepTheirOrder(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write(map[string]any{"modules": "AP,General Ledger,ap"})
	m.Sim.Pod().ResetLogs()

	for _, modules := range []string{"AP GL", "GL AP", "AP GL"} {
		m.Patch("integrations/gl", map[string]any{"modules": strings.ReplaceAll(modules, " ", ",")})
		if got := fmt.Sprint(m.Read("integrations/gl")["modules"]); got != "["+modules+"]" {
			t.Errorf("written as %s, the modules are %s", modules, got)
		}
	}

	if n := len(m.Sim.Pod().Requests()); n != 0 {
		t.Errorf("another order of the same modules made %d requests", n)
	}
}
