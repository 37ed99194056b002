package account

import (
	"errors"
	"slices"
	"strings"

	"github.com/ryanuber/go-glob"

	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// MaxAllowlistEntries limits the length of an allowlist. Longer lists should use wildcards.
const MaxAllowlistEntries = 100

// askForWholeList is the advice that ends an error about an allowlist. It mentions the present entries, because a write replaces the list,
// so writing only the new value would drop all other values.
const askForWholeList = "Ask " + forWholeList

const forWholeList = "a Vault administrator to extend that list, and to keep its present entries"

// askIfSameDomain is the advice that ends an error about a host that is not allowed. It asks for the host only if its pod uses the same
// identity domain, because another domain may have different users with the same names.
const askIfSameDomain = "If the pod uses the same identity domain, ask " + forWholeList

// ErrIntegrationNotAllowed reports that a signer or directory is reserved for other integrations.
var ErrIntegrationNotAllowed = errors.New("allowed_integrations does not match the name of this integration. " + askForWholeList)

// checkIntegrationAllowed returns an error unless patterns is empty or one of them matches name. Case matters, as in Vault policies.
func checkIntegrationAllowed(patterns []string, name string) error {
	if len(patterns) == 0 || slices.ContainsFunc(patterns, func(pattern string) bool { return glob.Glob(pattern, name) }) {
		return nil
	}
	return ErrIntegrationNotAllowed
}

// servesHost reports whether hosts lists the URL's exact host and port, or has a pattern that matches its host on any port.
func servesHost(hosts []string, serverURL string) bool {
	return listsExactAddress(hosts, serverURL) || oracle.HostAllowed(hosts, serverURL)
}

// listsExactAddress reports whether hosts lists the URL's exact host and port. A URL with port 443 matches an entry without a port.
func listsExactAddress(hosts []string, serverURL string) bool {
	address := oracle.Host(serverURL)
	return slices.ContainsFunc(hosts, func(host string) bool { return host == address || "["+host+"]" == address })
}

// Allowlists holds the allowed_* fields of a signer or directory, or values to add to them.
type Allowlists struct {
	Usernames    []string
	ServerHosts  []string
	Integrations []string // in a signer's or directory's own lists, empty allows all integrations
}

// missingEntries returns the user names that the lists do not allow, and the integration's name if they do not allow it.
func (a Allowlists) missingEntries(integration string, usernames []string) (missing Allowlists) {
	for _, username := range usernames {
		if !matchesAny(a.Usernames, username) {
			missing.Usernames = append(missing.Usernames, username)
		}
	}
	if checkIntegrationAllowed(a.Integrations, integration) != nil {
		missing.Integrations = []string{integration}
	}
	return missing
}

// With returns the lists with the values of more at their ends. It repeats no value.
func (a Allowlists) With(more Allowlists) Allowlists {
	add := func(list, values []string) []string {
		list = slices.Clone(list)
		for _, value := range values {
			if !slices.Contains(list, value) {
				list = append(list, value)
			}
		}
		return list
	}

	return Allowlists{
		Usernames:    add(a.Usernames, more.Usernames),
		ServerHosts:  add(a.ServerHosts, more.ServerHosts),
		Integrations: add(a.Integrations, more.Integrations),
	}
}

// Union returns lists that allow everything that a or other allows.
func (a Allowlists) Union(other Allowlists) Allowlists {
	union := a.With(other)
	if len(a.Integrations) == 0 || len(other.Integrations) == 0 {
		union.Integrations = nil
	}
	return union
}

// PatchCommand returns the vault command that changes the allowlists of the entry at path from a to next. It reports false if a and next are
// equal, or if the command would misread a value.
func (a Allowlists) PatchCommand(path string, next Allowlists) (command string, ok bool) {
	fields := a.ChangedFields(next)
	return shell.AnyMount.Patch(path, fields...), len(fields) > 0
}

// ChangedFields returns the arguments of the vault command that change the allowlists from a to next. It returns none if the command would
// misread a value.
func (a Allowlists) ChangedFields(next Allowlists) []string {
	var fields []string
	for _, list := range []struct {
		field    string
		from, to []string
	}{
		{"allowed_usernames", a.Usernames, next.Usernames},
		{"allowed_server_hosts", a.ServerHosts, next.ServerHosts},
		{"allowed_integrations", a.Integrations, next.Integrations},
	} {
		if slices.Equal(list.from, list.to) {
			continue
		}
		if slices.ContainsFunc(list.to, unsafeInCommand) {
			return nil
		}
		fields = append(fields, list.field+"="+shell.Quote(strings.Join(list.to, ",")))
	}

	return fields
}

// unsafeInCommand reports whether the vault command would misread a pattern, or a backtick in it would end the command within a message.
func unsafeInCommand(pattern string) bool {
	return !shell.Literal(strings.ReplaceAll(pattern, "*", "x")) || strings.Contains(pattern, "`")
}
