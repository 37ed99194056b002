//go:build sim

package sequences_test

import (
	"strings"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// secretMarks are strings that reveal a leaked secret. The first is part of every secret that the test invents. The others begin
// the Basic authorization headers of the user and the administrator.
var secretMarks = []string{"-Horse-", "QVBJX0dM", "VkFVTFRfQURNSU46"}

// A leakFinder is a log destination that reports every secret written to it.
type leakFinder struct{ checker *checker }

// Write implements io.Writer.
func (l leakFinder) Write(line []byte) (int, error) {
	l.checker.findSecret("the log", string(line))
	return len(line), nil
}

// findSecret reports a failure if text contains a secret that the test invented or the engine generated (promise 8).
func (c *checker) findSecret(where, text string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, marks := range [][]string{secretMarks, c.generated} {
		for _, mark := range marks {
			if strings.Contains(text, mark) {
				c.failures = append(c.failures, "promise 8: a secret in "+where+": "+text)
			}
		}
	}
}

// addGenerated remembers a password if the engine generated it.
func (c *checker) addGenerated(password string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, known := range append(c.generated, passwords...) {
		if password == known || password == "" || strings.Contains(password, "-Horse-") {
			return
		}
	}
	c.generated = append(c.generated, password)
}

// numFixedPasswords is how many of the known passwords the engine did not generate. They come first.
var numFixedPasswords = len((&checker{}).known())

// known returns all passwords that the test has seen.
func (c *checker) known() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	fixed := []string{mounttest.AdminSecret, mounttest.StandbyPassword, "By-Hand-Horse-6", "Admin-Horse-88", "Adopted-Horse-7"}
	return append(append(fixed, passwords...), c.generated...)
}

// knownToOperators returns the user's password in Oracle if operators can know it, and otherwise "". They know a generated
// password only if creds/ has served it.
func (w *world) knownToOperators(name string) string {
	live := w.live(name)
	w.Lock()
	known := w.user(name).served[live]
	w.Unlock()
	if live == "" || strings.Contains(live, "-Horse-") || known {
		return live
	}
	return ""
}

// knownOrReset is like knownToOperators, but sets a new password by hand if operators cannot know the valid one.
func (w *world) knownOrReset(name string) string {
	password := w.knownToOperators(name)
	if password == "" {
		password = "By-Hand-Horse-6"
		must(w.rt, w.pod.SetPassword(name, password))
	}
	return password
}

// live returns the user's password in Oracle, or "" if the test does not know it.
func (w *world) live(name string) string {
	for _, password := range w.checker.known() {
		if w.pod.HasPassword(name, password) {
			return password
		}
	}
	return ""
}
