package passwordgen

// SatisfiesAllInterpretations reports whether a short search finds a password that satisfies every interpretation of the rules.
// It reports false if one interpretation requires a comma that another forbids.
func SatisfiesAllInterpretations(rules Rules) bool {
	rules = rules.builtIn()
	length, err := rules.length()
	strict := rules.strict()
	if err != nil || strict.Required != unseparated(rules.Required, " ") || strict.contradiction(length, strict.alphabet()) != nil {
		return false
	}
	return !strict.find(length, strict.alphabet(), maxStrictTries>>4).IsZero()
}
