package generator_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/generator"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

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
			got, err := generator.Choose(func() (secret.Value, error) {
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
	if got, err := generator.Choose(func() (secret.Value, error) { return secret.Value{}, gone }, rules{}); !errors.Is(err, gone) || !got.IsZero() {
		t.Errorf("without a password: %v", err)
	}
}
