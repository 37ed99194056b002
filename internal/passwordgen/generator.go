package passwordgen

import (
	"bufio"
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// maxTries limits the random candidates drawn for one password. The limit is high because strict rules reject most candidates. The built-in
// rules accept 65%, but requiring four characters of each class in a length of 16 leaves 0.5%. Even at 0.01%, the chance that all tries
// fail is one in 2e11. All tries together take about a second for a 64-character password.
const maxTries = 1 << 18

// maxStrictTries is how many candidates are drawn under one of Rules.variants before the next is tried.
const maxStrictTries = maxTries >> 4

// Password generates a password. It fails if the rules contradict each other or the random source fails.
func Password(rules Rules) (secret.Value, error) { return draw(rand.Reader, rules) }

// draw returns a random password for the first variant of the rules that yields one. If none does, the error is that of the last.
func draw(random io.Reader, rules Rules) (secret.Value, error) {
	rules = rules.builtIn()
	length, err := rules.length()
	if err != nil {
		return secret.Value{}, err
	}

	source := bufio.NewReaderSize(random, 4*maxLengthSetting)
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
		password, findErr := variant.find(source, length, alphabet, tries)
		if findErr != nil || !password.IsZero() {
			return password, findErr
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
func (r Rules) find(source io.ByteReader, length int, a alphabet, tries int) (secret.Value, error) {
	first := a.letters()
	other := a.all()
	words := r.words()
	password := make([]byte, length)
	var err error
	for range tries {
		for i := range password {
			from := other
			if i == 0 {
				from = first
			}
			if password[i], err = r.next(source, from, password[:i]); err != nil {
				return secret.Value{}, fmt.Errorf("read random bytes for a password: %w: try again, and check the machine if this happens again", err)
			}
		}

		if text := string(password); r.violation(text, words) == "" {
			return secret.New(text), nil
		}
	}

	return secret.Value{}, nil
}

// maxPicks limits the attempts to draw a character that is not yet in the password. Even if only one of the 88 characters is left, the
// chance that all attempts fail is below 1e-300.
const maxPicks = 1 << 16

// next draws the next character of a password. If repeats are forbidden, it skips characters that are already used, because almost
// every long candidate would otherwise contain a repeat. All valid passwords remain equally likely.
func (r Rules) next(source io.ByteReader, from string, before []byte) (byte, error) {
	for range maxPicks {
		char, err := pick(source, from)
		if err != nil || r.MaxRepeated != 1 || r.lenientCounts || bytes.IndexByte(before, char) < 0 {
			return char, err
		}
	}
	return 0, errStuck
}

// errStuck means that the random source is broken.
var errStuck = errors.New("the source gives no byte that can be used")

// maxBytes limits the random bytes read for one character. Most byte values are usable, so only a broken source hits the limit.
const maxBytes = 256

// pick chooses uniformly among at most 128 characters. It rejects high byte values to avoid modulo bias.
func pick(source io.ByteReader, from string) (byte, error) {
	usable := 256 - 256%len(from)
	for range maxBytes {
		b, err := source.ReadByte()
		if err != nil {
			return 0, err
		}
		if int(b) < usable {
			return from[int(b)%len(from)], nil
		}
	}

	return 0, errStuck
}
