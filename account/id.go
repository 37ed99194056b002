package account

import (
	"strings"
	"unicode"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// An ID identifies one Oracle user on one pod. Oracle counts refused logins separately for each such account.
type ID string

// IDOf returns the ID of an account. It ignores the case of the user name, as Oracle does when it counts failed logins.
func IDOf(username, serverURL string) ID {
	return ID(folded(username) + "@" + oracle.Host(serverURL))
}

// Pod returns the host of the account's pod.
func (id ID) Pod() string { return string(id[strings.LastIndexByte(string(id), '@')+1:]) }

// folded returns a user name in the form used for comparison: trimmed and with Unicode case folding applied, so that ſ equals s.
func folded(username string) string {
	return strings.ToLower(strings.Map(func(r rune) rune {
		smallest := r
		for other := unicode.SimpleFold(r); other != r; other = unicode.SimpleFold(other) {
			smallest = min(smallest, other)
		}
		return smallest
	}, strings.TrimSpace(username)))
}
