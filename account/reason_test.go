package account_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
)

// Each check and each line of a report looks up reasons many times.
func TestReasonLookupDoesNotAllocate(t *testing.T) {
	reasons := account.Reasons()
	if allocations := testing.AllocsPerRun(100, func() {
		for _, reason := range reasons {
			reason.ShownAs()
		}
	}); allocations > 0 {
		t.Errorf("looking up %d reasons made %v allocations", len(reasons), allocations)
	}
}
