package passwordgen

import (
	"bufio"
	"crypto/rand"
	"io"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// This file exports internals for the tests: generating from another random source, and picking one character.

const (
	MaxBytes = maxBytes
	MaxTries = maxTries
)

func PasswordFrom(random io.Reader, rules Rules) (secret.Value, error) { return draw(random, rules) }

// SatisfiesAllInterpretations reports whether a short search finds a password that satisfies every interpretation of the rules.
// It reports false if one interpretation requires a comma that another forbids.
func SatisfiesAllInterpretations(rules Rules) bool {
	rules = rules.builtIn()
	length, err := rules.length()
	strict := rules.strict()
	if err != nil || strict.Required != unseparated(rules.Required, " ") || strict.contradiction(length, strict.alphabet()) != nil {
		return false
	}
	password, err := strict.find(bufio.NewReader(rand.Reader), length, strict.alphabet(), maxStrictTries>>4)
	return err == nil && !password.IsZero()
}

func Pick(source io.ByteReader, from string) (byte, error) { return pick(source, from) }
