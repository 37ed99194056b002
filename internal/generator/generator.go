package generator

import (
	"bufio"
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// maxTries limits the candidates drawn for one password. Four in five satisfy the built-in rules, and one in 200 has four
// characters of each kind in 16. Even at one in 10,000, the search fails only once in 2e11 times. A failed search takes about a
// second at 64 characters.
const maxTries = 1 << 18

// maxStrictTries is the lower limit used while a more lenient interpretation of the rules remains to be tried.
const maxStrictTries = maxTries >> 4

// Password generates a password. It fails if the rules contradict each other or the random source fails.
func Password(rules Rules) (secret.Value, error) { return draw(rand.Reader, rules) }

func draw(random io.Reader, rules Rules) (secret.Value, error) {
	rules = rules.builtIn()
	length, err := rules.length()
	if err != nil {
		return secret.Value{}, err
	}
	source := bufio.NewReaderSize(random, 4*maxChoice)
	interpretations := rules.interpretations()
	for i, read := range interpretations {
		alphabet, tries := read.alphabet(), maxStrictTries
		if i == len(interpretations)-1 {
			tries = maxTries
		}
		if err = read.contradiction(length, alphabet); err != nil {
			continue
		}
		password, failed := read.find(source, length, alphabet, tries)
		if failed != nil || !password.IsZero() {
			return password, failed
		}
		err = impossible("hardly any password of length %d satisfies all rules, and none was found in %d tries", length, tries)
	}
	return secret.Value{}, err
}

// find draws random passwords and returns the first that satisfies the rules, or the zero value if none does. It discards invalid
// candidates, because repairing them would make some passwords more likely than others.
func (r Rules) find(source io.ByteReader, length int, a alphabet, tries int) (secret.Value, error) {
	first, other, words := a.letters(), a.all(), r.words()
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

// maxPicks limits the attempts to draw an unused character. The chance of missing the last of 88 is below 1e-300.
const maxPicks = 1 << 16

// next draws the next character of a password. If repeats are forbidden it skips the characters in before, because almost every
// long candidate would otherwise be discarded. The distribution stays uniform.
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

// maxBytes limits the bytes read for one character. Over half of all byte values are usable, so only a broken source reaches it.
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
