package passwordgen_test

import (
	"math"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/passwordgen"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// Rules that no password can satisfy cause a one-sentence error that names the conflict and says what to do.
func TestContradictoryRulesAreRejected(t *testing.T) {
	t.Parallel()
	letters := "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
	for name, test := range map[string]struct {
		r    rules
		says string
	}{
		"no length":                             {rules{}, "password_length is 0: choose one from 16 to 64"},
		"negative length":                       {rules{Length: -1}, "password_length is -1"},
		"a length that is too short":            {rules{Length: 15, MaxLength: 12}, "password_length is 15"},
		"a length that is too long":             {rules{Length: 65, MinLength: 70}, "password_length is 65"},
		"domain minimum above Oracle's maximum": {rules{Length: 24, MinLength: 501}, "501 characters, but Oracle accepts at most 500"},
		"domain maximum below 8":                {rules{Length: 24, MaxLength: 7}, "only 7 characters, but Oracle's own complexities require 8"},
		"minimum above maximum":                 {rules{Length: 24, MinLength: 20, MaxLength: 19}, "20 characters, but may have only 19"},

		"no upper case letter":           {rules{Length: 24, Allowed: "abc123#"}, "may use no upper case letter"},
		"no lower case letter":           {rules{Length: 24, Allowed: "ABC123#"}, "may use no lower case letter"},
		"no digit":                       {rules{Length: 24, Forbidden: "0123456789"}, "may use no digit"},
		"no special character":           {rules{Length: 24, Allowed: letters + "0123456789"}, "may use no special character"},
		"only unsafe special characters": {rules{Length: 24, Allowed: letters + `0123456789: "\<>&`}, "may use no special character"},
		"allowed and forbidden":          {rules{Length: 24, Allowed: "aA1#", Forbidden: "#"}, "may use no special character"},
		"one letter, which is a name":    {rules{Length: 24, Allowed: "aA1#-", Username: "A"}, "may use no upper case letter"},
		"one digit, which is a name":     {rules{Length: 24, Allowed: "aA1#-", Names: []string{"x", "1"}}, "may use no digit"},

		"required, but not in the alphabet": {rules{Length: 24, Required: "a<"}, "a required character is one that the built-in generator may not use"},
		"required, and no ASCII":            {rules{Length: 24, Required: "ä"}, "a required character is one"},
		"required and forbidden":            {rules{Length: 24, Required: "#", Forbidden: "#"}, "a required character is one"},
		"required and not allowed":          {rules{Length: 24, Required: "z", Allowed: "aA1#"}, "a required character is one"},
		"more required than the length":     {rules{Length: 16, Required: letters}, "need more than the length of 16"},

		"too many digits":      {rules{Length: 16, MinDigits: 14}, "need more than the length of 16"},
		"the sum of all kinds": {rules{Length: 16, MinLower: 5, MinUpper: 4, MinDigits: 4, MinSpecial: 4}, "need more than the length of 16"},
		"too many letters":     {rules{Length: 16, MinAlphas: 15}, "need more than the length of 16"},
		"letters and digits":   {rules{Length: 16, MinAlphanumerics: 16}, "need more than the length of 16"},
		"letters plus digits":  {rules{Length: 16, MinAlphas: 10, MinDigits: 6}, "need more than the length of 16"},
		"all minimums overflow": {rules{
			Length: 16, MinLower: math.MaxInt, MinUpper: math.MaxInt, MinAlphas: math.MaxInt, MinAlphanumerics: math.MaxInt,
		}, "need more than the length of 16"},
		"letters overflow":                {rules{Length: 16, MinAlphas: math.MaxInt}, "need more than the length of 16"},
		"two kinds overflow":              {rules{Length: 16, MinLower: math.MaxInt, MinUpper: math.MaxInt}, "need more than the length of 16"},
		"alphanumerics overflow":          {rules{Length: 16, MinAlphanumerics: math.MaxInt}, "need more than the length of 16"},
		"special minimum above maximum":   {rules{Length: 24, MinSpecial: 3, MaxSpecial: 2}, "more special characters than the 2 that are allowed"},
		"required specials above maximum": {rules{Length: 24, Required: "#-+", MaxSpecial: 2}, "more special characters than the 2 that are allowed"},

		"more unique than the length":   {rules{Length: 16, MinUnique: 17}, "17 characters must be different, but there are only 88, and the length is 16"},
		"more unique than the alphabet": {rules{Length: 24, Allowed: "abA1#", MinUnique: 6}, "6 characters must be different, but there are only 5"},
		"more new than the length":      {rules{Length: 16, MinNew: 17}, "17 characters must differ from the previous password"},
		"more new than either password": {
			rules{Length: 16, MinNew: 21, Previous: secret.New("abcdefghijklmnopqrst")},
			"21 characters must differ from the previous password",
		},
		"too unlikely to be found": {rules{Length: 64, MinDigits: 50}, "none was found in 262144 tries"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			password, err := passwordgen.Password(test.r)
			if err == nil || !password.IsZero() {
				t.Fatalf("a password, and the error %v", err)
			}

			said := err.Error()
			if !strings.Contains(said, test.says) {
				t.Errorf("says %q, want %q", said, test.says)
			}
			if strings.ContainsAny(said, "\n.") || !strings.Contains(said, "password_length") || !strings.Contains(said, ": ") {
				t.Errorf("%q is not one sentence that says what to do", said)
			}
		})
	}
}

// Rules at the edge of a contradiction can be satisfied. The test above would also pass if the generator refused too much.
func TestBarelySatisfiableRules(t *testing.T) {
	t.Parallel()
	for name, r := range map[string]rules{
		"the shortest":                  {Length: 16, MaxLength: 8},
		"the longest":                   {Length: 16, MinLength: 500},
		"exact length":                  {Length: 24, MinLength: 20, MaxLength: 20},
		"one of each kind":              {Length: 16, Allowed: "aA1#"},
		"all but two are letters":       {Length: 16, MaxLength: 10, MinAlphas: 8},
		"all but one alphanumeric":      {Length: 16, MaxLength: 10, MinAlphanumerics: 9},
		"nearly all required":           {Length: 16, MaxLength: 8, Allowed: "abA12#", Required: "bA12#"},
		"nearly all unique":             {Length: 16, MaxLength: 8, Allowed: "abcdAB12#", MinUnique: 7},
		"just enough new characters":    {Length: 16, Allowed: "abA1#", MinNew: 3, Previous: secret.New("ab")},
		"each at its repeat limit":      {Length: 16, MaxLength: 8, Allowed: "aA1#", MaxRepeated: 2},
		"one digit at its repeat limit": {Length: 16, MaxLength: 8, Forbidden: "123456789", MinDigits: 2, MaxRepeated: 2},
		"exact number of specials":      {Length: 16, MinSpecial: 3, MaxSpecial: 3},
		"negative limits": {
			Length: 16, MinLength: -1, MaxLength: -1, MinLower: -1, MinSpecial: -1, MaxSpecial: -1, MinUnique: -1,
			MaxRepeated: -1, MinNew: -1,
		},
		"huge maximums":            {Length: 16, MaxRepeated: math.MaxInt, MaxSpecial: math.MaxInt, MaxLength: math.MaxInt},
		"very long forbidden word": {Length: 16, Names: []string{strings.Repeat("x", 1000)}},
		"duplicates in required":   {Length: 16, Required: "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			password := mustGenerate(t, r)

			checked := r
			checked.MaxLength, checked.MinLength = max(0, r.MaxLength), max(0, r.MinLength)
			if fault := violation(password, checked); fault != "" {
				t.Errorf("%q %s", password, fault)
			}
		})
	}
}

// If no password satisfies every interpretation of the rules, the generator satisfies one, and leaves the decision to Oracle.
func TestRulesSatisfiableUnderOneInterpretation(t *testing.T) {
	t.Parallel()
	for name, r := range map[string]rules{
		"few new in the alphabet":     {Length: 16, Allowed: "abA1#", MinNew: 4, Previous: secret.New("ab")},
		"repeat limit against length": {Length: 24, Allowed: "abA1#", MaxRepeated: 4},
		"repeat limit against digits": {Length: 24, Forbidden: "123456789", MinDigits: 3, MaxRepeated: 2},
		"longer than the alphabet":    {Length: 64, MinLength: 100, MaxRepeated: 1},
		"many unique characters":      {Length: 64, MinUnique: 50},
		"comma is the only special":   {Length: 24, Allowed: "aA1,"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			password := mustGenerate(t, r)
			if fault := certainViolation(password, r); fault != "" {
				t.Errorf("%q %s", password, fault)
			}
		})
	}
}

// No error contains the previous password.
func TestRuleErrorsContainNoSecret(t *testing.T) {
	t.Parallel()
	for _, r := range []rules{
		{Length: 3, Previous: secret.New("Canary-7Zq!")},
		{Length: 24, MinNew: 80, Previous: secret.New("Canary-7Zq!")},
	} {
		if _, err := passwordgen.Password(r); err == nil || strings.Contains(err.Error(), "Canary") {
			t.Errorf("error = %v", err)
		}
	}
}
