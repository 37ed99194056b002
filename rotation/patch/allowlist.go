package patch

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

const maxPatterns = account.MaxAllowlistEntries

var integrationPattern = regexp.MustCompile(`^[\w*][\w.*-]*$`)

// Allowlist holds the allowed_* fields, which limit the users, hosts and integrations that a directory or signer serves.
type Allowlist struct {
	Usernames    Field[[]string]
	ServerHosts  Field[[]string]
	Integrations Field[[]string]
}

// apply changes the three lists of an entry, and returns warnings about patterns that match too much.
func (p Allowlist) apply(usernames, hosts, integrations *[]string) (warnings []string, err error) {
	stored := *usernames
	p.Usernames.Apply(usernames, nil)
	if err := checkUsernames(*usernames); err != nil {
		return nil, usererror.BadRequest("allowed_usernames %v", err)
	}
	for _, pattern := range *usernames {
		// A pattern that is already stored is accepted. Otherwise every later write to its entry would fail.
		if slices.Contains(stored, pattern) {
			continue
		}
		if strings.Contains(pattern, input.Placeholder) {
			return nil, usererror.BadRequest("allowed_usernames still has the placeholder %s: put the user's name in its place", input.Placeholder)
		}
		if err := input.CheckVisible("allowed_usernames", pattern); err != nil {
			return nil, err
		}
	}

	p.ServerHosts.Apply(hosts, nil)
	if *hosts, err = parseServerHosts(*hosts); err != nil {
		return nil, usererror.BadRequest("allowed_server_hosts: %v", err)
	}

	p.Integrations.Apply(integrations, nil)
	if len(*integrations) > maxPatterns || slices.ContainsFunc(*integrations, isInvalidIntegrationPattern) {
		return nil, usererror.BadRequest(
			"allowed_integrations must be at most %d names of integrations in which * matches any characters, such as gl-*", maxPatterns)
	}

	return broadPatternWarnings(*usernames, *hosts), nil
}

func isInvalidIntegrationPattern(pattern string) bool {
	return len(pattern) > account.MaxUsernameLength || !integrationPattern.MatchString(pattern)
}

func broadPatternWarnings(usernames, hosts []string) (warnings []string) {
	switch {
	case slices.ContainsFunc(usernames, matchesAll):
		warnings = append(warnings, "allowed_usernames matches every user, so everybody who can write integrations can make the engine read and "+
			"change any user of the pod. List only the integration users")
	case slices.ContainsFunc(usernames, matchesMostUsers):
		warnings = append(warnings, "a pattern in allowed_usernames also matches people, so an operator could name their accounts: list the "+
			"integration users, or a prefix that only integration users have")
	}

	if slices.ContainsFunc(hosts, matchesAll) {
		warnings = append(warnings, "allowed_server_hosts matches every host: list the hosts of your pods")
	}
	return warnings
}

func matchesAll(pattern string) bool { return strings.Trim(pattern, "*") == "" }

// matchesMostUsers reports whether a user name pattern is as broad as "a*" or "*@example.com": the part before any "@" has a wildcard and
// at most one letter or digit.
func matchesMostUsers(pattern string) bool {
	local, _, _ := strings.Cut(pattern, "@")
	return strings.Contains(local, "*") && len(strings.Trim(local, "*._-")) < 2
}

// checkUsernames validates user name patterns. Its error completes the sentence "allowed_usernames …".
func checkUsernames(patterns []string) error {
	if len(patterns) == 0 {
		return errors.New("is required: list the users that it may serve, such as API_GL or INT_*")
	}
	if len(patterns) > maxPatterns {
		return fmt.Errorf("must have at most %d patterns", maxPatterns)
	}

	for _, pattern := range patterns {
		if !input.IsLine(pattern, account.MaxUsernameLength) || strings.TrimSpace(pattern) != pattern {
			return fmt.Errorf("must be user names in which * matches any characters, each with at most %d characters", account.MaxUsernameLength)
		}
		if breaksSCIMFilter(pattern) {
			return errors.New("must not contain a quotation mark or a backslash, because directories cannot look such a user up")
		}
		if pattern == "" {
			return errors.New("must not contain an empty pattern")
		}
	}

	return nil
}

// parseServerHosts returns the host patterns and host:port values in canonical form, without duplicates.
func parseServerHosts(patterns []string) ([]string, error) {
	if len(patterns) > maxPatterns {
		return nil, fmt.Errorf("must have at most %d patterns", maxPatterns)
	}

	var hosts []string
	for _, pattern := range patterns {
		host, err := oracle.ParseHostPattern(pattern)
		if err != nil {
			address, err := oracle.ParseServerURL("https://" + strings.TrimSpace(pattern))
			if err != nil || strings.Contains(pattern, "/") {
				return nil, errors.New("an allowed host is a host name in which * matches any characters, or an exact host with its port, without scheme")
			}
			host = oracle.Host(address)
		}
		if !slices.Contains(hosts, host) {
			hosts = append(hosts, host)
		}
	}

	return hosts, nil
}

// breaksSCIMFilter reports whether a user name contains a character that has a special meaning in a SCIM filter.
func breaksSCIMFilter(name string) bool { return strings.ContainsAny(name, `"\`) }
