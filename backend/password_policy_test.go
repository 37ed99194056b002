package backend_test

import (
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// A Vault password policy whose passwords Oracle cannot take shows at the write, and not in the night of the first rotation.
func TestAPasswordPolicyThatOracleCannotTake(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	for name, test := range map[string]struct {
		drawn   []string // in turn
		refused bool
		warns   string
	}{
		"fits":                {drawn: []string{"Abcdefgh-123"}},
		"short":               {drawn: []string{"Ab-1234"}, refused: true},
		"spaced":              {drawn: []string{"Abcd efgh 123"}, refused: true},
		"letters":             {drawn: []string{"abcdefghijkl"}, warns: "without a digit"},
		"digits":              {drawn: []string{"123456789012"}},
		"letters-at-times":    {drawn: []string{"abcdefghijkl", "Abcdefghijk1"}},
		"short-but-for-a-few": {drawn: []string{"Ab-1234", "Ab-1235", "Abcdefgh-123"}},
	} {
		next := 0
		m.VaultPolicy(name, func() (string, error) {
			next++
			return test.drawn[(next-1)%len(test.drawn)], nil
		})
		sent := map[string]any{"password_policy": name}
		if test.refused {
			text := m.RefusedAs(usererror.BadPasswordPolicy, logical.UpdateOperation, "policies/"+name, sent, "password_policy")
			if strings.Contains(text, test.drawn[0]) {
				t.Errorf("%s: it says %q", name, text)
			}
			continue
		}
		text := strings.Join(m.Ok(logical.UpdateOperation, "policies/"+name, sent).Warnings, " ")
		if (text == "") != (test.warns == "") || !strings.Contains(text, test.warns) || strings.Contains(text, test.drawn[0]) {
			t.Errorf("%s: it warns %q, want %q", name, text, test.warns)
		}
	}
}
