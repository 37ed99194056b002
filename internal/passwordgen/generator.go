package passwordgen

import (
	"crypto/rand"
	"encoding/binary"
	mathrand "math/rand/v2"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// maxTries limits the random candidates drawn for one password. The limit is high because strict rules reject most candidates. The built-in
// rules accept 65%, but requiring four characters of each class in a length of 16 leaves 0.5%. Even at 0.01%, the chance that all tries
// fail is one in 2e11. All tries together take about a second for a 64-character password.
const maxTries = 1 << 18

// maxStrictTries is how many candidates are drawn under one of Rules.variants before the next is tried.
const maxStrictTries = maxTries >> 4

// Password returns a random password for the first variant of the rules that yields one. If none does, the error is that of the last.
func Password(rules Rules) (secret.Value, error) {
	rules = rules.builtIn()
	length, err := rules.length()
	if err != nil {
		return secret.Value{}, err
	}

	variants := rules.variants()
	for i, variant := range variants {
		alphabet := variant.alphabet()
		if err = variant.contradiction(length, alphabet); err != nil {
			continue
		}

		tries := maxStrictTries
		if i == len(variants)-1 { // no variant is left to fall back on
			tries = maxTries
		}
		if password := variant.find(length, alphabet, tries); !password.IsZero() {
			return password, nil
		}
		err = impossible("hardly any password of length %d satisfies all rules, and none was found in %d tries", length, tries)
	}

	return secret.Value{}, err
}

// variants returns the rules to try, in order: each interpretation, first with plainSpecials and then with all special characters.
func (r Rules) variants() []Rules {
	var all []Rules
	for _, read := range r.interpretations() {
		if !read.Wide {
			all = append(all, read)
		}
		read.Wide = true
		all = append(all, read)
	}
	return all
}

// find draws random passwords and returns the first that satisfies the rules, or the zero value if none does. It discards invalid
// candidates, because repairing them would make some passwords more likely than others.
func (r Rules) find(length int, a alphabet, tries int) secret.Value {
	words := r.words()
	for range tries {
		if text := r.candidate(length, a); r.violation(text, words) == "" {
			return secret.New(text)
		}
	}
	return secret.Value{}
}

// candidate draws a letter, and then any characters of the alphabet. If repeats are forbidden, it draws none twice, because almost every
// long candidate would otherwise contain a repeat. All valid passwords remain equally likely, and contradiction has made sure that the
// characters suffice.
func (r Rules) candidate(length int, a alphabet) string {
	random := mathrand.New(cryptoSource{}) //nolint:gosec // all its bits come from crypto/rand
	password := make([]byte, length)
	from := a.letters()
	unused := a.all()
	for i := range password {
		password[i] = from[random.IntN(len(from))]

		if r.MaxRepeated == 1 && !r.lenientCounts {
			unused = strings.ReplaceAll(unused, string(password[i]), "")
		}
		from = unused
	}
	return string(password)
}

// cryptoSource gives math/rand the bits of crypto/rand. Its IntN is as unbiased as the Int of crypto/rand, and several times as fast.
type cryptoSource struct{}

// Uint64 implements rand.Source.
func (cryptoSource) Uint64() uint64 {
	var bits [8]byte
	_, _ = rand.Read(bits[:]) // it ends the program instead of returning an error
	return binary.LittleEndian.Uint64(bits[:])
}
