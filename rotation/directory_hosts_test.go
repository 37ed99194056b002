package rotation_test

import (
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A write replaces allowed_hosts instead of extending it, so a warning names the entries whose host was left out.
func TestRemovingHostWarnsOfAffectedEntries(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Put("directories/d", m.FusionFields(nil))
	m.Write()

	for _, step := range []struct {
		operation logical.Operation
		sent      map[string]any
		warns     bool
	}{
		{logical.UpdateOperation, map[string]any{"allowed_hosts": "efgh.fa.us2.oraclecloud.com"}, true},
		{logical.UpdateOperation, map[string]any{"max_concurrent_checks": 5}, false},
		{logical.UpdateOperation, map[string]any{"allowed_hosts": "efgh.fa.us2.oraclecloud.com,localhost"}, false},
		{logical.DeleteOperation, nil, true},
	} {
		text := strings.Join(m.Ok(step.operation, "config", step.sent).Warnings, " ")
		if !step.warns && text != "" {
			t.Errorf("%v: it warns %q", step.sent, text)
		}
		if step.warns && (!strings.Contains(text, "integrations gl") || !strings.Contains(text, "directories d")) {
			t.Errorf("%v: it warns %q", step.sent, text)
		}
	}
}
