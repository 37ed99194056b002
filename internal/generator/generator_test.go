package generator_test

import (
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/generator"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

const user = "INT_GL"

type rules = generator.Rules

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

// Rules that few passwords satisfy need more tries, but the result is just as valid.
func TestTightRulesAreSatisfied(t *testing.T) {
	t.Parallel()
	for name, r := range map[string]rules{
		"minimums fill the length":              {Length: 16, MaxLength: 16, MinLower: 4, MinUpper: 4, MinDigits: 4, MinSpecial: 4},
		"none twice":                            {Length: 32, MaxRepeated: 1, MinUnique: 32},
		"none twice, maximum length":            {Length: 64, MaxRepeated: 1},
		"six that are required":                 {Length: 24, Required: "##Xy1-+"},
		"one special character":                 {Length: 24, MaxSpecial: 1},
		"one character of each kind, and short": {Length: 16, MaxLength: 8, Allowed: "aA1#", Required: "aA1#"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pod := startPod(t, oraclesim.PolicyVeryComplex, r)
			for range 50 {
				password := mustGenerate(t, r)
				if fault := rejection(password, r, pod); fault != "" {
					t.Fatalf("%q %s", password, fault)
				}
			}
		})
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
	if password, err := generator.Password(r); err == nil {
		t.Errorf("%q is a part of the user name", password.Reveal())
	}
}

func mustGenerate(t *testing.T, r rules) string {
	t.Helper()
	password, err := generator.Password(r)
	if err != nil {
		t.Fatal(err)
	}
	return password.Reveal()
}

// rejection returns why this package's checker or one of the pods rejects the password, or "" if none does.
func rejection(password string, r rules, pods ...*oraclesim.Pod) string {
	if fault := violation(password, r); fault != "" {
		return fault
	}
	for _, pod := range pods {
		if err := pod.Domain.JudgePassword(user, password); err != nil {
			return "is refused by a pod: " + err.Error()
		}
	}
	return ""
}

// startPod returns a pod with one of Oracle's complexities, and with the rules r in its domain.
func startPod(t *testing.T, complexity oraclesim.PasswordPolicy, r rules) *oraclesim.Pod {
	t.Helper()
	sim, err := oraclesim.Start(oraclesim.Config{
		Users:    []oraclesim.User{{Name: user, Password: "Welcome1#"}},
		Switches: oraclesim.Switches{PasswordPolicy: complexity},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(sim.Close)
	sim.Pod().Domain.SetDomainRules(oraclesim.DomainRules{
		MinLength: r.MinLength, MaxLength: r.MaxLength, MinLowerCase: r.MinLower, MinUpperCase: r.MinUpper, MinNumerals: r.MinDigits,
		MinSpecialChars: r.MinSpecial, MaxSpecialChars: r.MaxSpecial, MinAlphas: r.MinAlphas, MinAlphaNumerals: r.MinAlphanumerics,
		MinUniqueChars: r.MinUnique, MaxRepeatedChars: r.MaxRepeated, StartsWithAlphabet: r.StartsWithLetter,
		AllowedChars: r.Allowed, DisallowedChars: r.Forbidden, RequiredChars: r.Required, UserNameDisallowed: true,
	})
	return sim.Pod()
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
