package passwordgen_test

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
)

// specials lists the special characters of the alphabet, independently of the generator's own definition.
const specials = "~`!@#$%^*()_-+={}[]|;',.?/"

// violation returns a built-in or domain rule that the password breaks under any interpretation, or "" if there is none. It
// shares no code with the generator, and is simple instead of fast.
func violation(password string, r rules) string { return findViolation(password, r, false) }

// certainViolation returns a rule that the password breaks under every interpretation, or "" if there is none.
func certainViolation(password string, r rules) string { return findViolation(password, r, true) }

func findViolation(password string, r rules, all bool) string {
	length := max(r.MinLength, r.Length)
	if r.MaxLength > 0 && length > r.MaxLength {
		length = r.MaxLength
	}

	if len(password) != length {
		return fmt.Sprintf("has %d characters, not %d", len(password), length)
	}

	is := func(test func(rune) bool) (n int) {
		for _, char := range password {
			if test(char) {
				n++
			}
		}
		return n
	}

	lowers, uppers, digits := is(unicode.IsLower), is(unicode.IsUpper), is(unicode.IsDigit)
	special := is(func(char rune) bool { return strings.ContainsRune(specials, char) })
	if lowers+uppers+digits+special != length || is(func(char rune) bool { return char > unicode.MaxASCII }) > 0 {
		return "has a character that is not in the alphabet"
	}
	if lowers == 0 || uppers == 0 || digits == 0 || special == 0 || is(unicode.IsLetter) == 0 || !unicode.IsLetter(rune(password[0])) {
		return "lacks a kind, or does not begin with a letter"
	}

	once, fresh := 0, 0
	for i, char := range password {
		repeats, first := strings.Count(password, string(char)), strings.IndexRune(password, char) == i
		if repeats == 1 || all && first {
			once++
		}
		if r.MaxRepeated > 0 && repeats > r.MaxRepeated && (!all || strings.Contains(password, strings.Repeat(string(char), r.MaxRepeated+1))) {
			return fmt.Sprintf("repeats %q", char)
		}

		before := r.Previous.Reveal()
		if all && (i >= len(before) || before[i] != password[i]) || !all && first && !strings.ContainsRune(before, char) {
			fresh++
		}
		if r.Allowed != "" && !strings.ContainsRune(r.Allowed, char) || strings.ContainsRune(r.Forbidden, char) && (!all || !isSeparator(char, r.Forbidden)) {
			return fmt.Sprintf("has %q", char)
		}
	}

	if extra := len(r.Previous.Reveal()) - len(password); all && extra > 0 {
		fresh += extra
	}

	for _, counted := range []struct {
		what       string
		has, least int
	}{
		{"lower", lowers, r.MinLower},
		{"upper", uppers, r.MinUpper},
		{"digits", digits, r.MinDigits},
		{"special", special, r.MinSpecial},
		{"letters", lowers + uppers, r.MinAlphas},
		{"alphanumerics", length - special, r.MinAlphanumerics},
		{"unique", once, r.MinUnique},
		{"new", fresh, r.MinNew},
	} {
		if counted.has < counted.least {
			return fmt.Sprintf("has %d %s of %d", counted.has, counted.what, counted.least)
		}
	}

	if r.MaxSpecial > 0 && special > r.MaxSpecial {
		return "has too many special characters"
	}

	for _, char := range r.Required {
		if strings.Count(password, string(char)) == 0 && (!all || !isSeparator(char, r.Required)) {
			return fmt.Sprintf("lacks %q", char)
		}
	}
	return nameViolation(password, r)
}

// isSeparator reports whether char may be in the list only to separate the other characters.
func isSeparator(char rune, list string) bool {
	return char == ',' && strings.Trim(list, ", ") != "" || char == ' ' && strings.Trim(list, " ") != ""
}

// nameViolation reports a name that the password contains, ignoring case, or that the password is part of the user name. It
// returns "" if there is none.
func nameViolation(password string, r rules) string {
	small := strings.ToLower(password)
	for _, word := range append(slices.Clone(r.Names), r.Username) {
		word = strings.ToLower(strings.TrimSpace(word))
		if word != "" && strings.Contains(small, word) {
			return "holds " + word
		}
	}
	if strings.Contains(strings.ToLower(r.Username), small) {
		return "is in the user name"
	}
	return ""
}
