package passwordgen

import "strings"

// Oracle's documentation leaves some rules ambiguous:
//
//   - In a list such as "#,@", the comma may be a member or only a separator.
//   - Repeated characters may or may not have to be adjacent.
//   - "Unique" may count characters that occur exactly once (1 in "aab"), or distinct characters (2 in "aab").
//   - The difference from the previous password may count new characters, or changed positions.
//
// A generated password satisfies all interpretations if possible, and otherwise the lenient ones. A password from a Vault password policy
// is rejected only if it is invalid under every interpretation. If Oracle refuses a password, the caller generates another.

// interpretations returns the ways to read the ambiguous rules in r, strictest first. The second variant relaxes MinUnique, MaxRepeated and
// MinNew. The third also relaxes Allowed, Forbidden and Required. Variants that would change nothing are left out.
func (r Rules) interpretations() []Rules {
	strict := r.strict()
	lenient := r.lenient()
	all := []Rules{strict}
	if r.MaxRepeated > 0 || r.MinUnique > 0 || r.MinNew > 0 {
		counts := strict
		counts.lenientCounts = true
		all = append(all, counts)
	}

	if strict.Allowed != lenient.Allowed || strict.Forbidden != lenient.Forbidden || strict.Required != lenient.Required {
		all = append(all, lenient)
	}
	return all
}

// strict returns r with each ambiguous rule read in its strictest sense. There is one exception: a comma that would be both required and
// forbidden is read as a list separator, because no password could satisfy both rules.
func (r Rules) strict() Rules {
	r.Required = unseparated(r.Required, " ")
	switch {
	case r.Required == ",":
		r.Forbidden = unseparated(r.Forbidden, ",")
	case strings.Contains(r.Forbidden, ",") || r.Allowed != "":
		r.Required = unseparated(r.Required, ",")
		r.Allowed = unseparated(r.Allowed, ",")
	}
	return r
}

// lenient returns r with each ambiguous rule read in its most permissive sense.
func (r Rules) lenient() Rules {
	r.Required = unseparated(unseparated(r.Required, " "), ",")
	r.Forbidden = unseparated(r.Forbidden, ",")
	r.lenientCounts = true
	return r
}

// unseparated removes separator from list, unless the list contains nothing else.
func unseparated(list, separator string) string {
	if rest := strings.ReplaceAll(list, separator, ""); rest != "" {
		return rest
	}
	return list
}
