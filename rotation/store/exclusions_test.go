package store_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// Damaged settings have lost their hosts, so their deletion cannot keep them.
func TestDeletionOfDamagedConfigNamesTheExcludedEntries(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	m.Corrupt("config")
	m.Restart()

	warnings := m.Delete("config").Warnings

	if diff := cmp.Diff([]string{"*.oraclecloud.com"}, m.Read("config")["allowed_hosts"]); diff != "" {
		t.Errorf("allowed_hosts (-want +got):\n%s", diff)
	}
	if len(warnings) != 1 {
		t.Errorf("got the warnings %q, want one about gl", warnings)
	}
}
