package passwordgen

import (
	"fmt"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// Rules constrain a password. A zero field imposes no constraint.
//
// The fields from MinLength on mirror an identity domain's policy, and their comments name Oracle's attributes (OCI SDK,
// identity_domains PasswordPolicy). See interpretation.go for the ambiguous ones. Dictionary and history rules are omitted, because
// a random password satisfies them.
type Rules struct {
	Length   int      // 16 to 64 characters; used only by the Password function
	Wide     bool     // Password uses all special characters, even if plainSpecials would satisfy the rules
	Username string   // neither the user name nor the password may contain the other, ignoring case
	Names    []string // personal names and disallowedSubstrings, which must not occur, ignoring case

	MinLength        int    // minLength
	MaxLength        int    // maxLength
	MinLower         int    // minLowerCase
	MinUpper         int    // minUpperCase
	MinDigits        int    // minNumerals
	MinSpecial       int    // minSpecialChars
	MaxSpecial       int    // maxSpecialChars
	MinAlphas        int    // minAlphas: letters
	MinAlphanumerics int    // minAlphaNumerals: letters and digits
	MinUnique        int    // minUniqueChars: "aab" has one unique character (strict) or two (lenient)
	MaxRepeated      int    // maxRepeatedChars: occurrences of one character in total (strict), or in a row (lenient)
	StartsWithLetter bool   // startsWithAlphabet
	Allowed          string // allowedChars: no other character may occur
	Forbidden        string // disallowedChars: none may occur
	Required         string // requiredChars: each must occur

	MinNew   int          // distinctCharacters: characters not in Previous (strict), or changed positions (lenient)
	Previous secret.Value // the password that the new one replaces

	lenientCounts bool // use the lenient interpretation of MinUnique, MaxRepeated and MinNew
}

// Lengths of a password, in characters.
const (
	shortest         = 8  // minimum at every predefined complexity level (Oracle Applications, password policy of a user category)
	minLengthSetting = 16 // smallest password_length
	maxLengthSetting = 64
	maxDomainLength  = 500 // the most that a domain's policy allows (OCI IAM, modify a custom password policy)
)

// length returns r.Length, clamped to the identity domain's limits.
func (r Rules) length() (int, error) {
	switch {
	case r.Length < minLengthSetting || r.Length > maxLengthSetting:
		return 0, fmt.Errorf("password_length is %d: choose one from %d to %d", r.Length, minLengthSetting, maxLengthSetting)
	case r.MinLength > maxDomainLength:
		return 0, impossible("it must have %d characters, but Oracle accepts at most %d", r.MinLength, maxDomainLength)
	case r.MaxLength > 0 && r.MaxLength < shortest:
		return 0, impossible("it may have only %d characters, but Oracle's own complexities require %d", r.MaxLength, shortest)
	case r.MaxLength > 0 && r.MaxLength < r.MinLength:
		return 0, impossible("it must have %d characters, but may have only %d", r.MinLength, r.MaxLength)
	case r.MaxLength > 0:
		return min(max(r.Length, r.MinLength), r.MaxLength), nil
	}

	return max(r.Length, r.MinLength), nil
}

// builtIn returns r with at least one character of each kind required. That satisfies Oracle's complexity levels "simple", "complex"
// and "very complex" (Oracle Applications, password policy of a user category).
func (r Rules) builtIn() Rules {
	r.MinLower = max(1, r.MinLower)
	r.MinUpper = max(1, r.MinUpper)
	r.MinDigits = max(1, r.MinDigits)
	r.MinSpecial = max(1, r.MinSpecial)
	return r
}

// words returns the case-folded words that a password must not contain.
func (r Rules) words() []string {
	var words []string
	for _, word := range append([]string{r.Username}, r.Names...) {
		word = folded(word)
		if word != "" {
			words = append(words, word)
		}
	}
	return words
}

// folded returns text trimmed and case-folded. It converts to upper case first, because some letters have two lower-case forms.
func folded(text string) string { return strings.ToLower(strings.ToUpper(strings.TrimSpace(text))) }

// impossible returns the error for rules under which no password can be generated.
func impossible(why string, figures ...any) error {
	return fmt.Errorf("no password can be generated, because %s: change password_length or the identity domain's password policy, "+
		"or name a Vault password policy in password_policy", fmt.Sprintf(why, figures...))
}
