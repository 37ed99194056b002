// Package policy checks new passwords against the rules of a pod and of its identity domain.
package policy

import (
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"vault-plugin-secrets-oracle-financials/oraclesim/switches"
)

// Requirements holds the minimum character counts of a password, as an identity domain reports them.
type Requirements struct{ Length, Upper, Digits, Special int }

// Required returns the requirements of s.PasswordPolicy.
func Required(s switches.Switches) Requirements {
	switch s.PasswordPolicy {
	case switches.PolicyComplex:
		return Requirements{Length: switches.MinPasswordLength, Upper: 1, Digits: 1}
	case switches.PolicyVeryComplex:
		return Requirements{Length: switches.MinPasswordLength, Upper: 1, Digits: 1, Special: 1}
	case switches.PolicyCustom:
		return Requirements{Length: s.PasswordMinLength}
	case switches.PolicySimple:
	}
	return Requirements{Length: switches.MinPasswordLength, Digits: 1}
}

// Check returns an error if password violates the policy in s. The error never quotes the password.
func Check(password string, s switches.Switches) error {
	need := Required(s)
	var upper, digits, special int
	for _, char := range password {
		switch {
		case unicode.IsUpper(char):
			upper++
		case unicode.IsDigit(char):
			digits++
		case !unicode.IsLetter(char):
			special++
		}
	}

	switch {
	case password == "" || utf8.RuneCountInString(password) < need.Length:
		return fmt.Errorf("it has fewer than %d characters", need.Length)
	case upper < need.Upper || digits < need.Digits || special < need.Special:
		return errors.New("it lacks an upper case letter, a digit or a special character")
	case strings.ContainsAny(password, parseCharList(s.ForbiddenCharacters, s)):
		return errors.New("it holds a character that is not allowed")
	}
	return nil
}
