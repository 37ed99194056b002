package backend_test

import (
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// A Vault password policy whose passwords Oracle would refuse is reported at the write, not at the first rotation.
func TestUnsuitablePasswordPolicyIsReportedOnWrite(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	for name, test := range map[string]struct {
		generated []string // what the policy generates, in turn
		refused   bool
		warns     string
	}{
		"fits":              {generated: []string{"Abcdefgh-123"}},
		"short":             {generated: []string{"Ab-1234"}, refused: true},
		"spaced":            {generated: []string{"Abcd efgh 123"}, refused: true},
		"letters":           {generated: []string{"abcdefghijkl"}, warns: "without a digit"},
		"digits":            {generated: []string{"123456789012"}},
		"sometimes-letters": {generated: []string{"abcdefghijkl", "Abcdefghijk1"}},
		"mostly-short":      {generated: []string{"Ab-1234", "Ab-1235", "Abcdefgh-123"}},
	} {
		next := 0
		m.VaultPolicy(name, func() (string, error) {
			next++
			return test.generated[(next-1)%len(test.generated)], nil
		})

		sent := map[string]any{"password_policy": name}
		if test.refused {
			text := m.RefusedAs(usererror.BadPasswordPolicy, logical.UpdateOperation, "policies/"+name, sent, "password_policy")
			if strings.Contains(text, test.generated[0]) {
				t.Errorf("%s: it says %q", name, text)
			}
			continue
		}

		text := strings.Join(m.Put("policies/"+name, sent).Warnings, " ")
		if (text == "") != (test.warns == "") || !strings.Contains(text, test.warns) || strings.Contains(text, test.generated[0]) {
			t.Errorf("%s: it warns %q, want %q", name, text, test.warns)
		}
	}
}
