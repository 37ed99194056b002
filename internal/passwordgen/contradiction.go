package passwordgen

import "strings"

// contradiction returns an error if the character counts that r requires are impossible with this length and alphabet. The rules
// must be a result of Rules.builtIn.
func (r Rules) contradiction(length int, a alphabet) error {
	for _, k := range everyKind() {
		if a[k] == "" {
			return impossible("the built-in generator may use no %s", k)
		}
	}

	// The minimums overlap: letters include both cases, and alphanumerics include letters and digits.
	// Each is capped at length+1, which is still too many, so that the sums cannot overflow.
	need, hasRequired := r.need(a, length)
	letters := max(min(r.MinAlphas, length+1), need[upper]+need[lower])
	shortestLength := max(min(r.MinAlphanumerics, length+1), letters+need[digit]) + need[special]
	alphabetSize := len(a.all())

	previous := r.Previous.Reveal()
	tooShortToDiffer := r.MinNew > max(length, len(previous))
	tooFewNewCharacters := !r.lenientCounts && r.MinNew > 0 && r.MinNew > min(length, unseen(a.all(), previous))

	switch {
	case !hasRequired:
		return impossible("a required character is one that the built-in generator may not use")
	case r.MaxSpecial > 0 && r.MaxSpecial < need[special]:
		return impossible("it needs more special characters than the %d that are allowed", r.MaxSpecial)
	case shortestLength > length:
		return impossible("the required letters, digits and special characters need more than the length of %d", length)
	case r.MinUnique > min(length, alphabetSize):
		return impossible("%d characters must be different, but there are only %d, and the length is %d", r.MinUnique, alphabetSize, length)
	case tooShortToDiffer, tooFewNewCharacters:
		return impossible("%d characters must differ from the previous password, which is impossible", r.MinNew)
	case r.lenientCounts: // MaxRepeated then limits only runs, so the tests below do not apply
		return nil
	case r.MaxRepeated > 0 && alphabetSize*min(r.MaxRepeated, length) < length:
		return impossible("%d characters may each occur %d times, which is not enough for a length of %d", alphabetSize, r.MaxRepeated, length)
	}

	for _, k := range everyKind() {
		if r.MaxRepeated > 0 && len(a[k])*min(r.MaxRepeated, length) < need[k] {
			return impossible("there are too few characters of the kind %s (%d) if each may occur only %d times", k, len(a[k]), r.MaxRepeated)
		}
	}
	return nil
}

// need returns the minimum number of characters of each kind, and reports whether the alphabet has all required characters.
// Minimums are capped at length+1, so that their sum cannot overflow.
func (r Rules) need(a alphabet, length int) (need [kinds]int, found bool) {
	least := [kinds]int{upper: r.MinUpper, lower: r.MinLower, digit: r.MinDigits, special: r.MinSpecial}
	for _, k := range everyKind() {
		for _, char := range a[k] {
			if strings.ContainsRune(r.Required, char) {
				need[k]++
			}
		}
		need[k] = max(need[k], min(least[k], length+1))
	}

	all := a.all()
	return need, !strings.ContainsFunc(r.Required, func(char rune) bool { return !strings.ContainsRune(all, char) })
}
