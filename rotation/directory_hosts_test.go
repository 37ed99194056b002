package rotation_test

import (
	"strings"
	"testing"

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
		sent  map[string]any
		warns bool
	}{
		{map[string]any{"allowed_hosts": "efgh.fa.us2.oraclecloud.com", "force": true}, true},
		{map[string]any{"max_concurrent_checks": 5}, false},
		{map[string]any{"allowed_hosts": "efgh.fa.us2.oraclecloud.com,localhost"}, false},
	} {
		text := strings.Join(m.Put("config", step.sent).Warnings, " ")
		if !step.warns && text != "" {
			t.Errorf("%v: it warns %q", step.sent, text)
		}
		if step.warns && (!strings.Contains(text, "integrations gl") || !strings.Contains(text, "directories d")) {
			t.Errorf("%v: it warns %q", step.sent, text)
		}
	}
}
