package estate

import (
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file tells from a report what the engine lets a directory do for an integration.

// DirectoryOf returns the directory of an integration, and reports whether the mount has it.
func (m Mount) DirectoryOf(status *Status) (Directory, bool) {
	i := slices.IndexFunc(m.Directories, func(d Directory) bool { return d.Name == status.Directory })
	if i < 0 {
		return Directory{}, false
	}
	return m.Directories[i], true
}

// Allows reports whether the directory's allowlists cover one user of an integration. Otherwise the engine refuses each write that leaves
// the user in the integration.
func (d Directory) Allows(status *Status, username string) bool {
	return d.toAccount().CheckIntegrationAllowed(status.Name, username, status.ServerURL) == nil
}

func (d Directory) toAccount() account.Directory {
	return account.Directory{
		Kind:                oracle.DirectoryKind(d.Type),
		URL:                 d.URL,
		UserOrClientID:      d.Username + d.ClientID, // a directory has only one of them
		AllowedUsernames:    d.AllowedUsernames,
		AllowedServerHosts:  d.AllowedServerHosts,
		AllowedIntegrations: d.AllowedIntegrations,
		BoundPodURLs:        d.OwnPods,
	}
}

// MaySetPasswords reports whether the engine lets the directory set the passwords of all users of an integration. It does not if the pod is
// not the directory's own, or if a new password would also end that of another entry.
func (m Mount) MaySetPasswords(d Directory, status *Status) bool {
	if d.toAccount().CheckAddressAllowed(status.ServerURL) != nil {
		return false
	}

	return !slices.ContainsFunc(status.Accounts(), func(a Status) bool {
		return !d.Allows(status, a.Username) || m.directoryLogsInAs(account.IDOf(a.Username, status.ServerURL)) ||
			m.domainHasNamesake(d, status, a.Username)
	})
}

func (m Mount) directoryLogsInAs(user account.ID) bool {
	return slices.ContainsFunc(m.Directories, func(d Directory) bool { return d.Username != "" && account.IDOf(d.Username, d.URL) == user })
}

// domainHasNamesake reports whether the mount holds the user name for another pod too, through the identity domain of d.
func (m Mount) domainHasNamesake(d Directory, status *Status, username string) bool {
	return slices.ContainsFunc(m.namesakes(status, username), func(other *Status) bool {
		theirs, _ := m.DirectoryOf(other)
		return theirs.URL == d.URL
	})
}

// namesakes returns the integrations of other pods that have a user of this name.
func (m Mount) namesakes(status *Status, username string) (others []*Status) {
	for i := range m.Statuses {
		other := &m.Statuses[i]
		if other.ServerURL == status.ServerURL {
			continue
		}
		if strings.EqualFold(other.Username, username) || (other.Standby != nil && strings.EqualFold(other.Standby.Username, username)) {
			others = append(others, other)
		}
	}
	return others
}
