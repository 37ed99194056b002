package passwordgen

import "strings"

// A kind is a class of characters that a password policy can require, such as digits.
type kind int

const (
	upper kind = iota
	lower
	digit
	special // neither a letter nor a digit
	kinds   // the number of kinds
)

func everyKind() []kind { return []kind{upper, lower, digit, special} }

func (k kind) String() string {
	return [kinds]string{"upper case letter", "lower case letter", "digit", "special character"}[k]
}

// characters returns the ASCII characters of kind k that a generated password may contain. It omits the space and : " \ < > &,
// which are special in a Basic header, JSON, HTML or XML, and could reach the pod altered.
func (k kind) characters() string {
	return [kinds]string{
		"ABCDEFGHIJKLMNOPQRSTUVWXYZ", "abcdefghijklmnopqrstuvwxyz", "0123456789", "!#$%'()*+,-./;=?@[]^_`{|}~",
	}[k]
}

// plainSpecials are the special characters that need no escape in a shell's quotes, a URL or a configuration file.
const plainSpecials = "-._"

// kindOf returns the kind of a printable ASCII character.
func kindOf(char byte) kind {
	switch {
	case 'A' <= char && char <= 'Z':
		return upper
	case 'a' <= char && char <= 'z':
		return lower
	case '0' <= char && char <= '9':
		return digit
	}
	return special
}

// An alphabet holds the permitted characters of each kind.
type alphabet [kinds]string

func (r Rules) alphabet() alphabet {
	forbidden := r.Forbidden
	for _, word := range r.words() {
		if len(word) == 1 { // if a forbidden word is a single letter, exclude that letter in upper and lower case
			forbidden += word + strings.ToUpper(word)
		}
	}

	var a alphabet
	for _, k := range everyKind() {
		a[k] = without(k.characters(), forbidden, r.Allowed)
	}

	if !r.Wide {
		a[special] = without(a[special], "", plainSpecials)
	}
	return a
}

// without removes the forbidden characters. If an allowed set is given, it also removes all characters outside that set.
func without(characters, forbidden, allowed string) string {
	if !strings.ContainsAny(characters, forbidden) && allowed == "" {
		return characters
	}
	return strings.Map(func(char rune) rune {
		if strings.ContainsRune(forbidden, char) || (allowed != "" && !strings.ContainsRune(allowed, char)) {
			return -1
		}
		return char
	}, characters)
}

func (a alphabet) letters() string { return a[upper] + a[lower] }

func (a alphabet) all() string { return a.letters() + a[digit] + a[special] }
