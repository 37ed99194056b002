//go:build sim

package generator_test

import (
	"reflect"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/generator"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// everything is every printable ASCII character.
const everything = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789~`!@#$%^&*()_-+={}[]|\\:;\"'<>,.?/ "

// ruleSets returns sets of rules that can be satisfied.
func ruleSets() map[string]rules {
	return map[string]rules{
		"the shortest that can be chosen": {Length: 16, Username: user},
		"the default":                     {Length: 24, Username: user},
		"the longest that can be chosen":  {Length: 64, Username: user},

		"a domain's standard policy": {
			Length: 24, Username: user, MinLength: 12, MaxLength: 40, MinLower: 1, MinUpper: 1, MinDigits: 1,
			StartsWithLetter: true,
		},
		"shorter than chosen": {Length: 16, Username: user, MinLength: 8, MaxLength: 10, MinDigits: 2},
		"longer than chosen":  {Length: 16, Username: user, MinLength: 70, MaxLength: 500},
		"some of each kind":   {Length: 16, Username: user, MinLower: 3, MinUpper: 3, MinDigits: 2, MinSpecial: 3},
		"mostly letters":      {Length: 24, Username: user, MinAlphas: 16, MinAlphanumerics: 19, MinSpecial: 2, MaxSpecial: 6},
		"hardly any character twice": {
			Length: 24, Username: user, MinUnique: 18, MaxRepeated: 2, MinNew: 12,
			Previous: secret.New("Abcdefghijklmn0123456789"),
		},
		"some characters, and one required": {
			Length: 24, Username: user, Allowed: "abcdefghijkmnpqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789#-_ä \"<",
			Required: "#",
		},
		"without characters and words": {Length: 24, Username: "e", Forbidden: "O0Il1'`$ü", Names: []string{"Al", "", "Integration", "7", "-_"}},
		"many rules at once": {
			Length: 20, Username: "b@x", MinLength: 14, MaxLength: 18, MinLower: 2, MinUpper: 2, MinDigits: 2, MinSpecial: 2, MaxSpecial: 8,
			MinAlphas: 6, MinAlphanumerics: 10, MinUnique: 8, MaxRepeated: 3, Forbidden: "`", Allowed: everything,
		},
	}
}

// Every password satisfies the rules according to an independent checker, and a simulated domain accepts it under Oracle's
// strictest complexity. For the plainest rules, it is also tested under the other complexities.
func TestEveryPasswordSatisfiesRules(t *testing.T) {
	t.Parallel()
	draws := 100_000 // for each rule set
	if testing.Short() {
		draws /= 10
	}
	for name, r := range ruleSets() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pods := []*oraclesim.Pod{startPod(t, oraclesim.PolicyVeryComplex, r)}
			if reflect.DeepEqual(r, rules{Length: r.Length, Username: user}) {
				pods = append(pods, startPod(t, oraclesim.PolicySimple, r), startPod(t, oraclesim.PolicyComplex, r))
			}
			for range draws {
				password, err := generator.Password(r)
				if fault := rejection(password.Reveal(), r, pods...); err != nil || fault != "" {
					t.Fatalf("%q %s, %v", password.Reveal(), fault, err)
				}
			}
		})
	}
}
