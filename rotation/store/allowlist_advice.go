package store

import (
	"net"
	"net/url"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// A write replaces a whole allowlist, so an operator who sends only a new value removes all other values. The functions in this file
// therefore suggest commands that have both the old values and the new one. Only responses to writes contain these commands, because a
// caller with only read access must not learn the lists.

// extendAllowlistAdvice returns the end of an error message: a command that adds the values in lacking to the allowlists of a signer or
// directory, so that it permits the integration. The result is "" if there are no such values, or if the vault command would misread one.
func extendAllowlistAdvice(ref Reference, service SignerOrDirectory, lacking account.Allowlists, old IntegrationEntry) string {
	for i, username := range lacking.Usernames {
		if !HasUser(old, username) {
			lacking.Usernames[i] = input.Placeholder
		} else if !shell.Literal(username) {
			return ""
		}
	}

	lists := service.Allowlists()
	command, ok := lists.PatchCommand(ref.Path(), lists.With(lacking))
	if !ok {
		return ""
	}

	advice := ", as in `" + command + "`"
	if slices.Contains(lacking.Usernames, input.Placeholder) {
		advice += " with the user's name in place of the dots"
	}
	if len(lacking.ServerHosts) > 0 {
		return advice + ". If the pod's domain is not " + oracle.Host(service.Endpoint().URL) + ", the pod needs a " + ref.Noun() + " of its own instead"
	}
	return advice + ". If you get several such commands, merge them into one, because each undoes the others"
}

// HasUser reports whether the entry has a user or client of this name. No error repeats any other name, because it may be a password that
// was sent in the wrong field.
func HasUser(entry Entry, username string) bool {
	return slices.ContainsFunc(entry.Logins(), func(login LoginWithFieldNames) bool { return strings.EqualFold(login.Username, username) })
}

// NewHostNotAllowedError returns the error for a field whose address has a host that is not among the allowed hosts.
func NewHostNotAllowedError(hosts []string, field, address string) error {
	host := hostName(address)
	place := ""
	if !isHostSafeToPrint(host) {
		host = input.Placeholder
		place = " with that host in place of the dots"
	}
	return usererror.New(usererror.HostNotAllowed, "allowed_hosts does not allow the host of %s: if the host is yours, ask an administrator to "+
		"add it by writing the whole list, as in `%s`%s", field,
		shell.AnyMount.Write("config", hostsField(hosts, host)), place)
}

// isHostSafeToPrint reports whether host is clearly a host name or an IP address, and not a password sent in the wrong field.
func isHostSafeToPrint(host string) bool {
	return strings.HasSuffix(host, ".oraclecloud.com") || host == "localhost" || net.ParseIP(host) != nil
}

// hostsField returns the argument of the vault command that writes allowed_hosts with further hosts at its end.
func hostsField(hosts []string, more ...string) string {
	return "allowed_hosts=" + shell.Quote(strings.Join(slices.Concat(hosts, more), ","))
}

// hostName returns the host of a valid address without its port.
func hostName(address string) string {
	parsed, err := url.Parse(address)
	if err != nil {
		return ""
	}
	return parsed.Hostname()
}
