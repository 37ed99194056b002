package passwordgen_test

import (
	"regexp"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/passwordgen"
)

const user = "INT_GL"

type rules = passwordgen.Rules

// This shows only that the random source is not constant.
func TestPasswordsDoNotRepeat(t *testing.T) {
	t.Parallel()
	const draws = 20_000
	seen := make(map[string]bool, draws)
	for range draws {
		seen[mustGenerate(t, rules{Length: 16})] = true
	}
	if len(seen) != draws {
		t.Errorf("%d different passwords in %d draws", len(seen), draws)
	}
}

func TestPasswordsNeedNoEscapeUnlessRulesDo(t *testing.T) {
	t.Parallel()
	plain := regexp.MustCompile(`^[A-Za-z][A-Za-z0-9._-]*$`)
	for name, test := range map[string]struct {
		r     rules
		plain bool
	}{
		"no rules":                  {rules{}, true},
		"three special characters":  {rules{MinSpecial: 3}, true},
		"only one of them allowed":  {rules{Forbidden: "-."}, true},
		"all of them forbidden":     {rules{Forbidden: "-._"}, false},
		"another is required":       {rules{Required: "#"}, false},
		"four different ones":       {rules{MinSpecial: 4, MaxRepeated: 1}, false},
		"after a refusal by Oracle": {rules{Wide: true}, false},
	} {
		test.r.Length = 24
		all := true
		for range 20 {
			all = plain.MatchString(mustGenerate(t, test.r)) && all
		}
		if all != test.plain {
			t.Errorf("%s: all passwords are plain: %t", name, all)
		}
	}
}

// A password contains neither the user name nor another forbidden word, in any case, and is not part of the user name.
func TestPasswordContainsNoName(t *testing.T) {
	t.Parallel()
	short := rules{Length: 16, MaxLength: 8, Allowed: "aAbBsS1#"}
	for name, test := range map[string]struct {
		r     rules
		parts []string // in lower case
	}{
		"a name in capitals":       {rules{Username: "AB"}, []string{"ab"}},
		"a name in small letters":  {rules{Username: "ab"}, []string{"ab"}},
		"a name in mixed case":     {rules{Username: "bA"}, []string{"ba"}},
		"a name of one letter":     {rules{Username: "a"}, []string{"a"}},
		"a name with spaces":       {rules{Username: " aB "}, []string{"ab"}},
		"a first and a last name":  {rules{Username: "1#", Names: []string{"aB", "BBB"}}, []string{"1#", "ab", "bbb"}},
		"a name with a long s":     {rules{Username: "ſ"}, []string{"s"}},
		"no name, and empty words": {rules{Names: []string{"", " "}}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := short
			r.Username, r.Names = test.r.Username, test.r.Names

			for range 5_000 {
				password := strings.ToLower(mustGenerate(t, r))
				for _, part := range test.parts {
					if strings.Contains(password, part) {
						t.Fatalf("%q holds %q", password, part)
					}
				}
				if strings.Contains(strings.ToLower(r.Username), password) {
					t.Fatalf("%q is a part of %q", password, r.Username)
				}
			}
		})
	}
}

// Hardly any 64 random characters are all different, so the generator has to avoid repeats while it draws.
func TestLongPasswordWithoutRepeats(t *testing.T) {
	t.Parallel()
	password := mustGenerate(t, rules{Length: 64, MaxRepeated: 1})
	for _, char := range password {
		if strings.Count(password, string(char)) > 1 {
			t.Fatalf("%q repeats %q, want every character once", password, char)
		}
	}
}

// If the user name contains every possible password, the generator returns an error.
func TestPasswordIsNotPartOfUsername(t *testing.T) {
	t.Parallel()
	r := rules{Length: 16, MaxLength: 8, Allowed: "aA1#", MinDigits: 5}
	var all []string
	for _, word := range everyWord(r.Allowed, 8) {
		if violation(word, r) == "" {
			all = append(all, word)
		}
	}

	r.Username = strings.ToUpper(strings.Join(all, ""))
	if password, err := passwordgen.Password(r); err == nil {
		t.Errorf("%q is a part of the user name", password.Reveal())
	}
}

func mustGenerate(t *testing.T, r rules) string {
	t.Helper()
	password, err := passwordgen.Password(r)
	if err != nil {
		t.Fatal(err)
	}
	return password.Reveal()
}

// everyWord returns all words of the given length over an alphabet.
func everyWord(alphabet string, length int) []string {
	words := []string{""}
	for range length {
		var longer []string
		for _, word := range words {
			for _, char := range alphabet {
				longer = append(longer, word+string(char))
			}
		}
		words = longer
	}
	return words
}
