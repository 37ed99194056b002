package passwordgen_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/passwordgen"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// Among the passwords from a Vault password policy, Choose takes the first that every interpretation accepts, or else the first
// that some interpretation accepts.
func TestChoose(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		r     rules
		drawn []string // the last one repeats for ever
		want  string
		says  string
	}{
		"the first":                  {rules{}, []string{"abcdefgh", "hgfedcba"}, "abcdefgh", ""},
		"skips invalid ones":         {rules{MaxRepeated: 1}, []string{"aabcdefg", "abcdefga", "abcdefgh"}, "abcdefgh", ""},
		"prefers the strict reading": {rules{Required: "#,@"}, []string{"abcdefgh", "abcdef#@", "abcde,#@"}, "abcde,#@", ""},
		"falls back to lenient":      {rules{MaxRepeated: 1}, []string{"aabcdefg", "abcdefga", "bcdefgab"}, "abcdefga", ""},
		"none":                       {rules{MaxRepeated: 1}, []string{"aabcdefg"}, "", "repeats a character"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			asked := 0
			got, err := passwordgen.Choose(func() (secret.Value, error) {
				asked++
				return secret.New(test.drawn[min(asked, len(test.drawn))-1]), nil
			}, test.r)
			if got.Reveal() != test.want || (err == nil) != (test.says == "") || !strings.Contains(fmt.Sprint(err), test.says) {
				t.Errorf("chose %q, %v", got.Reveal(), err)
			}
			if asked > 5000 {
				t.Errorf("asked %d times", asked)
			}
		})
	}

	gone := errors.New("gone")
	if got, err := passwordgen.Choose(func() (secret.Value, error) { return secret.Value{}, gone }, rules{}); !errors.Is(err, gone) || !got.IsZero() {
		t.Errorf("without a password: %v", err)
	}
}
