package estate

import (
	"cmp"
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// A NewIntegration describes an integration that setup or import is about to create.
type NewIntegration struct {
	Name      string
	ServerURL string
	Usernames []string // the user, and a pair's standby
	Watched   bool
}

// PodDirectories returns the names of the directories that allow the new integration and are known to belong to its pod. Only an identity
// domain can serve a watched user.
func PodDirectories(directories []Directory, n NewIntegration) (names []string) {
	for _, stored := range directories {
		d := stored.ToAccount()
		refuses := func(username string) bool { return d.CheckIntegrationAllowed(n.Name, username, n.ServerURL) != nil }
		fitsKind := !n.Watched || d.Kind == oracle.IdentityDomain
		if fitsKind && d.BelongsToPod(n.ServerURL) && !slices.ContainsFunc(n.Usernames, refuses) {
			names = append(names, d.Name)
		}
	}
	return names
}

// ToAccount returns the settings that decide whom the directory serves.
func (d Directory) ToAccount() account.Directory {
	return account.Directory{
		Name:                d.Name,
		Kind:                oracle.DirectoryKind(d.Type),
		URL:                 d.URL,
		UserOrClientID:      cmp.Or(d.ClientID, d.Username),
		AllowedUsernames:    d.AllowedUsernames,
		AllowedServerHosts:  d.AllowedServerHosts,
		AllowedIntegrations: d.AllowedIntegrations,
		BoundPodURLs:        d.OwnPods,
	}
}
