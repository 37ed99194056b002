//go:build sim

package passwordgen_test

import (
	"reflect"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/passwordgen"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oraclesim"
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
				password, err := passwordgen.Password(r)
				if fault := rejection(password.Reveal(), r, pods...); err != nil || fault != "" {
					t.Fatalf("%q %s, %v", password.Reveal(), fault, err)
				}
			}
		})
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

// interpretations returns the ways in which a domain may interpret its password policy.
func interpretations() map[string]oraclesim.Switches {
	return map[string]oraclesim.Switches{
		"as documented":                           {},
		"commas are characters":                   {CommaIsCharacter: true},
		"repeats must be adjacent":                {RepeatedInARow: true, UniqueIsDifferent: true},
		"commas are characters, repeats adjacent": {CommaIsCharacter: true, RepeatedInARow: true, UniqueIsDifferent: true},
	}
}

// A domain accepts the generated passwords under each interpretation of its policy that allows any password.
func TestPasswordIsAcceptedUnderEveryInterpretation(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		r         rules
		literal   bool // whether any password is possible if commas count as characters
		scattered bool // whether any password is possible if repeats count across the whole password
	}{
		"required":                       {rules{Length: 24, Required: "#,@"}, true, true},
		"required, a comma too":          {rules{Length: 24, Required: "#,,,@"}, true, true},
		"required, with spaces":          {rules{Length: 24, Required: "#, @"}, false, true},
		"forbidden":                      {rules{Length: 64, Forbidden: "<,>,&,#"}, true, true},
		"required and forbidden":         {rules{Length: 64, Required: "#,@", Forbidden: "<,>,&"}, false, true},
		"required and a comma forbidden": {rules{Length: 64, Required: "#@", Forbidden: ","}, true, true},
		"a comma required, forbidden":    {rules{Length: 64, Required: ",", Forbidden: "<,>,&"}, false, true},
		"allowed":                        {rules{Length: 24, Allowed: "a,b,c,A,B,C,1,2,3,#,@"}, true, true},
		"allowed and required":           {rules{Length: 24, Allowed: "a,b,c,A,B,C,1,2,3,#,@", Required: "#,@"}, false, true},
		"none repeated":                  {rules{Length: 64, MaxRepeated: 1}, true, true},
		"none repeated, too long":        {rules{Length: 64, MinLength: 90, MaxRepeated: 1}, true, false},
		"many unique ones":               {rules{Length: 24, MinUnique: 20}, true, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for reading, switches := range interpretations() {
				if switches.CommaIsCharacter && !test.literal || !switches.RepeatedInARow && !test.scattered {
					continue
				}
				pod := startPod(t, oraclesim.PolicyVeryComplex, test.r)
				switches.PasswordPolicy = oraclesim.PolicyVeryComplex
				if err := pod.SetSwitches(switches); err != nil {
					t.Fatal(err)
				}

				for range 200 {
					password := mustGenerate(t, test.r)
					if err := pod.Domain.JudgePassword(user, password); err != nil {
						t.Fatalf("%s: %q: %v", reading, password, err)
					}
				}
			}
		})
	}
}
