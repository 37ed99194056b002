package account

import (
	"errors"
	"slices"

	"github.com/ryanuber/go-glob"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// ErrIntegrationNotAllowed reports that a signer or directory is reserved for other integrations.
var ErrIntegrationNotAllowed = errors.New("allowed_integrations does not match the name of this integration: ask an administrator to add it")

// allowsIntegration returns an error unless patterns is empty or one of them matches name. Case matters, as in Vault policies.
func allowsIntegration(patterns []string, name string) error {
	if len(patterns) == 0 || slices.ContainsFunc(patterns, func(pattern string) bool { return glob.Glob(pattern, name) }) {
		return nil
	}
	return ErrIntegrationNotAllowed
}

// servesHost reports whether hosts lists the URL's exact host and port, or has a pattern that matches its host on any port.
func servesHost(hosts []string, serverURL string) bool {
	return listsAddress(hosts, serverURL) || oracle.HostAllowed(hosts, serverURL)
}

// listsAddress reports whether hosts lists the URL's exact host and port. A URL with port 443 matches an entry without a port.
func listsAddress(hosts []string, serverURL string) bool {
	address := oracle.Host(serverURL)
	return slices.ContainsFunc(hosts, func(host string) bool { return host == address || "["+host+"]" == address })
}
