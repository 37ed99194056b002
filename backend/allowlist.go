package backend

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/vault/sdk/framework"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// allowlist points to the fields of a directory or signer that limit which users, hosts and integrations it serves.
type allowlist struct {
	usernames, hosts, integrations *[]string
}

func allowedIntegrationsField() *framework.FieldSchema {
	return &framework.FieldSchema{
		Type:        framework.TypeCommaStringSlice,
		Description: "Names of the only integrations that may use it. * matches any characters, and case matters. Empty for all (default).",
	}
}

var integrationPattern = regexp.MustCompile(`^[\w*][\w.*-]*$`)

// merge applies the request's allowed_* fields, and returns warnings about patterns that match too much.
func (a allowlist) merge(f fields) (warnings []string, err error) {
	stored := *a.usernames
	set(f, "allowed_usernames", a.usernames, nil)
	if err := checkUsernames(*a.usernames); err != nil {
		return nil, usererror.BadRequest("allowed_usernames %v", err)
	}

	for _, pattern := range *a.usernames {
		if err := checkVisible("allowed_usernames", pattern); err != nil && !slices.Contains(stored, pattern) {
			return nil, err
		}
	}

	set(f, "allowed_server_hosts", a.hosts, nil)
	if *a.hosts, err = parseServerHosts(*a.hosts); err != nil {
		return nil, usererror.BadRequest("allowed_server_hosts: %v", err)
	}

	set(f, "allowed_integrations", a.integrations, nil)
	invalid := func(pattern string) bool {
		return len(pattern) > maxUsername || !integrationPattern.MatchString(pattern)
	}
	if len(*a.integrations) > maxPatterns || slices.ContainsFunc(*a.integrations, invalid) {
		return nil, usererror.BadRequest(
			"allowed_integrations must be at most %d names of integrations in which * matches any characters, such as gl-*", maxPatterns)
	}

	switch {
	case slices.ContainsFunc(*a.usernames, matchesAll):
		warnings = append(warnings, "allowed_usernames matches every user, "+
			"so everybody who can write integrations can have any user of the pod read and changed: list only the integration users")
	case slices.ContainsFunc(*a.usernames, matchesMostUsers):
		warnings = append(warnings, "a pattern in allowed_usernames also matches people, so an operator could name their accounts: "+
			"list the integration users, or a prefix that only they have")
	}

	if slices.ContainsFunc(*a.hosts, matchesAll) {
		warnings = append(warnings, "allowed_server_hosts matches every host: list the hosts of your pods")
	}
	return warnings, nil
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
		if !isLine(pattern, maxUsername) || strings.TrimSpace(pattern) != pattern {
			return fmt.Errorf("must be user names in which * matches any characters, each with at most %d characters", maxUsername)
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
