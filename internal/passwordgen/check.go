package passwordgen

import (
	"fmt"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// Check validates a password from a Vault password policy. Some of Oracle's rules are ambiguous, so Check returns an error only if the
// password breaks their most lenient interpretation. The error never quotes the password.
//
// Check adds only two requirements to the given rules. The password must have Oracle's minimum length. It must also be printable
// ASCII without spaces, because servers disagree on how to decode other characters in a Basic header. Any further limits on length
// and character classes are up to the author of the Vault policy.
func Check(password secret.Value, rules Rules) error {
	if violation := rules.lenient().violation(password.Reveal(), rules.words()); violation != "" {
		return fmt.Errorf("the password %s: change the Vault password policy that password_policy names, or remove password_policy to use the "+
			"built-in generator", violation)
	}
	return nil
}

// maxChoices limits how many passwords Choose requests. The limit is high because the rules may reject most passwords. For example, only
// one in 230 passwords has no repeated character (length 24, alphabet of 59). Even then, Choose succeeds 99.98% of the time.
const maxChoices = 1 << 11

// Choose calls ask until it gets a password that satisfies even the strictest interpretation of the rules. Usually ask runs a Vault
// password policy. After maxChoices calls, Choose settles for the first password that passed Check. Errors come from ask or Check.
func Choose(ask func() (secret.Value, error), rules Rules) (secret.Value, error) {
	strict := rules.strict()
	words := rules.words()

	var fallback secret.Value
	var lastErr error
	for range maxChoices {
		password, err := ask()
		if err != nil {
			return secret.Value{}, err
		}
		if strict.violation(password.Reveal(), words) == "" {
			return password, nil
		}

		if err := Check(password, rules); err != nil {
			lastErr = err
		} else if fallback.IsZero() {
			fallback = password
		}
	}

	if fallback.IsZero() {
		return secret.Value{}, lastErr
	}
	return fallback, nil
}

// violation describes the first rule that password breaks, such as "is too short", or returns "". The words argument holds the forbidden
// words from r.words(). It is a parameter so that callers can compute it once for many passwords.
func (r Rules) violation(password string, words []string) string {
	if strings.ContainsFunc(password, func(char rune) bool { return char <= ' ' || char > '~' }) {
		return "has a space or another character that is not printable ASCII"
	}

	// "Unique" and "repeated" each have a strict and a lenient meaning; see tally.
	counts := count(password)
	unique := counts.once
	repeated := counts.most
	if r.lenientCounts {
		unique = counts.different
		repeated = counts.run
	}

	switch {
	case len(password) < max(shortest, r.MinLength):
		return "is too short"
	case r.MaxLength > 0 && len(password) > r.MaxLength:
		return "is longer than the identity domain allows"
	case r.StartsWithLetter && kindOf(password[0]) != upper && kindOf(password[0]) != lower:
		return "does not begin with a letter, as the identity domain requires"
	case counts.kinds[lower] < r.MinLower:
		return "has fewer lower case letters than the identity domain requires"
	case counts.kinds[upper] < r.MinUpper:
		return "has fewer upper case letters than the identity domain requires"
	case counts.kinds[upper]+counts.kinds[lower] < r.MinAlphas:
		return "has fewer letters than the identity domain requires"
	case counts.kinds[digit] < r.MinDigits:
		return "has fewer digits than the identity domain requires"
	case len(password)-counts.kinds[special] < r.MinAlphanumerics:
		return "has fewer letters and digits than the identity domain requires"
	case counts.kinds[special] < r.MinSpecial:
		return "has fewer special characters than the identity domain requires"
	case r.MaxSpecial > 0 && counts.kinds[special] > r.MaxSpecial:
		return "has more special characters than the identity domain allows"
	case unique < r.MinUnique:
		return "has fewer unique characters than the identity domain requires"
	case r.MaxRepeated > 0 && repeated > r.MaxRepeated:
		return "repeats a character more often than the identity domain allows"
	}

	return r.contentViolation(password, words)
}

// contentViolation is like violation for the rules about particular characters and words.
func (r Rules) contentViolation(password string, words []string) string {
	switch {
	case r.Allowed != "" && strings.Trim(password, r.Allowed) != "": // Trim stops at a character that is not allowed
		return "has a character that the identity domain does not allow"
	case strings.ContainsAny(password, r.Forbidden):
		return "has a character that the identity domain forbids"
	case strings.ContainsFunc(r.Required, func(char rune) bool { return !strings.ContainsRune(password, char) }):
		return "lacks a character that the identity domain requires"
	case r.MinNew > 0 && r.countNew(password) < r.MinNew:
		return "has too many characters in common with the previous password"
	}

	same := strings.ToLower(password)
	if slices.ContainsFunc(words, func(word string) bool { return strings.Contains(same, word) }) {
		return "contains the user name or another forbidden word"
	}
	if len(password) <= len(r.Username) && strings.Contains(folded(r.Username), same) {
		return "is a part of the user name"
	}
	return ""
}

// A tally holds the character counts of a password.
type tally struct {
	kinds     [kinds]int // characters of each kind
	once      int        // characters that occur exactly once: 1 in "aab"
	different int        // distinct characters: 2 in "aab"
	most      int        // occurrences of the most frequent character
	run       int        // length of the longest run of one character
}

// count returns the tally of an ASCII password.
func count(password string) tally {
	var counts tally
	var occurrences [1 << 7]int
	run := 0
	for i := range len(password) {
		char := password[i]
		run++
		if i > 0 && password[i-1] != char {
			run = 1
		}
		counts.run = max(counts.run, run)
		counts.kinds[kindOf(char)]++

		occurrences[char]++
		counts.most = max(counts.most, occurrences[char])
		switch occurrences[char] {
		case 1:
			counts.once++
			counts.different++
		case 2: // it was counted as occurring once
			counts.once--
		}
	}

	return counts
}

// countNew measures how much password differs from the previous password. It returns the number of distinct characters that are new. If
// r.lenientCounts is set, it instead returns the number of changed positions, which is at least as large.
func (r Rules) countNew(password string) int {
	before := r.Previous.Reveal()
	if !r.lenientCounts {
		return unseen(password, before)
	}

	n := max(len(password), len(before))
	for i := range min(len(password), len(before)) {
		if password[i] == before[i] {
			n--
		}
	}
	return n
}

// unseen returns the number of distinct characters of the ASCII string text that do not occur in earlier.
func unseen(text, earlier string) int {
	var counted [1 << 7]bool
	n := 0
	for i := range len(text) {
		if char := text[i]; !counted[char] && strings.IndexByte(earlier, char) < 0 {
			counted[char] = true
			n++
		}
	}
	return n
}
