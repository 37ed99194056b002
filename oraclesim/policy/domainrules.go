package policy

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"vault-plugin-secrets-oracle-financials/oraclesim/switches"
)

// DomainRules holds rules for passwords that are set through the domain, in addition to the rules in the switches. The field names
// are Oracle's (OCI SDK, identity_domains PasswordPolicy). A zero field adds no rule.
//
// AllowedChars, DisallowedChars and RequiredChars are comma-separated lists, such as "#,@". A comma between two separators is itself
// a member ("#,,,@"). In a string without separators, every character is a member.
//
// Oracle does not say whether "unique" means distinct or occurring once, nor whether "repeated" means consecutive. Switches select
// both meanings. Oracle also does not say whether a disallowed name may be a substring of the password; here it may not.
type DomainRules struct {
	MinLength            int      `json:"minLength,omitempty"`
	MaxLength            int      `json:"maxLength,omitempty"`
	MinLowerCase         int      `json:"minLowerCase,omitempty"`
	MinUpperCase         int      `json:"minUpperCase,omitempty"`
	MinNumerals          int      `json:"minNumerals,omitempty"`
	MinSpecialChars      int      `json:"minSpecialChars,omitempty"`
	MaxSpecialChars      int      `json:"maxSpecialChars,omitempty"`
	MinAlphas            int      `json:"minAlphas,omitempty"`
	MinAlphaNumerals     int      `json:"minAlphaNumerals,omitempty"`
	MinUniqueChars       int      `json:"minUniqueChars,omitempty"`
	MaxRepeatedChars     int      `json:"maxRepeatedChars,omitempty"`
	StartsWithAlphabet   bool     `json:"startsWithAlphabet,omitempty"`
	AllowedChars         string   `json:"allowedChars,omitempty"`
	DisallowedChars      string   `json:"disallowedChars,omitempty"`
	RequiredChars        string   `json:"requiredChars,omitempty"`
	DisallowedSubstrings []string `json:"disallowedSubstrings,omitempty"`
	UserNameDisallowed   bool     `json:"userNameDisallowed,omitempty"`
}

// Attributes returns the non-zero rules as attributes of a password policy.
func (r DomainRules) Attributes() map[string]any {
	text, err := json.Marshal(r)
	if err != nil {
		return nil // strings and numbers always marshal
	}
	var attributes map[string]any
	_ = json.Unmarshal(text, &attributes)
	return attributes
}

// Allow returns an error if the rules forbid password for the named user. The error never quotes the password.
func (r DomainRules) Allow(password, name string, s switches.Switches) error {
	var letters, lowers, uppers, numerals, specials int
	for _, char := range password {
		switch {
		case unicode.IsLower(char):
			lowers++
		case unicode.IsUpper(char):
			uppers++
		case unicode.IsDigit(char):
			numerals++
		default:
			specials++
		}
	}

	single, most := countRepeats(password, s)
	letters = lowers + uppers
	length := utf8.RuneCountInString(password)
	for _, low := range []struct{ has, needs int }{
		{length, r.MinLength},
		{lowers, r.MinLowerCase},
		{uppers, r.MinUpperCase},
		{numerals, r.MinNumerals},
		{specials, r.MinSpecialChars},
		{letters, r.MinAlphas},
		{letters + numerals, r.MinAlphaNumerals},
		{single, r.MinUniqueChars},
	} {
		if low.has < low.needs {
			return fmt.Errorf("it has %d characters of a kind and needs %d", low.has, low.needs)
		}
	}

	for _, high := range []struct{ has, may int }{{length, r.MaxLength}, {specials, r.MaxSpecialChars}, {most, r.MaxRepeatedChars}} {
		if high.may > 0 && high.has > high.may {
			return fmt.Errorf("it has %d characters of a kind and may have %d", high.has, high.may)
		}
	}
	return r.allowContent(password, name, s)
}

// countRepeats returns the number of unique characters in password, and the highest repeat count of any character.
func countRepeats(password string, s switches.Switches) (unique, repeated int) {
	run := 0
	before := utf8.RuneError
	for i, char := range password {
		run++
		if char != before {
			run = 1
			before = char
		}

		times := strings.Count(password, string(char))
		if times == 1 || (s.UniqueIsDifferent && strings.IndexRune(password, char) == i) {
			unique++
		}
		if s.RepeatedInARow {
			times = run
		}
		repeated = max(repeated, times)
	}

	return unique, repeated
}

// parseCharList returns the members of a character list such as "#,@".
func parseCharList(list string, s switches.Switches) string {
	if s.CommaIsCharacter {
		return list
	}

	chars := []rune(strings.ReplaceAll(list, " ", ""))
	if len(chars)%2 == 0 { // not a list like "a,b,c", whose length is always odd
		return string(chars)
	}

	var named []rune
	for i, char := range chars {
		switch {
		case i%2 == 0:
			named = append(named, char)
		case char != ',':
			return string(chars)
		}
	}

	return string(named)
}

// allowContent checks the rules about particular characters and substrings.
func (r DomainRules) allowContent(password, name string, s switches.Switches) error {
	first, _ := utf8.DecodeRuneInString(password)
	allowed := parseCharList(r.AllowedChars, s)
	disallowed := parseCharList(r.DisallowedChars, s)
	for _, char := range password {
		if (allowed != "" && !strings.ContainsRune(allowed, char)) || strings.ContainsRune(disallowed, char) {
			return errors.New("it holds a character that is not allowed")
		}
	}

	for _, char := range parseCharList(r.RequiredChars, s) {
		if !strings.ContainsRune(password, char) {
			return errors.New("it lacks a required character")
		}
	}

	if r.StartsWithAlphabet && !unicode.IsLetter(first) {
		return errors.New("it does not start with a letter")
	}

	banned := r.DisallowedSubstrings
	if r.UserNameDisallowed && utf8.RuneCountInString(name) > maxIgnoredName {
		banned = append([]string{name}, banned...)
	}

	for _, part := range banned {
		if strings.Contains(strings.ToLower(password), strings.ToLower(part)) {
			return errors.New("it holds a text that is not allowed")
		}
	}
	return nil
}

// maxIgnoredName exempts user names of up to this many characters from the rule userNameDisallowed (OCI SDK).
const maxIgnoredName = 3
