package store

import (
	"fmt"
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// An identity domain has only one user of each name. If the mount holds that name for two pods through one domain, a new password for either
// pod ends the other pod's password. This file finds such namesakes.

// checkNoNamesakeLocked returns an error if another pod's integration has one of the entry's user names, and a directory for the same
// identity domain. One such user stops both accounts of a pair, because rotations alternate between them. The caller must hold c.mu.
func (c *Cache) checkNoNamesakeLocked(directory account.Directory, name string, entry IntegrationEntry) error {
	if entry.Watched() || directory.Kind != oracle.IdentityDomain {
		return nil
	}

	for _, user := range entry.directoryUserKeys() {
		for _, otherName := range c.directoryUsers[user] {
			other := c.integrations[otherName].Entry
			if otherName != name && other.ServerURL != entry.ServerURL && c.directories[other.Directory].Entry.URL == directory.URL {
				return fmt.Errorf("the integration %s has a user of the same name on %s, through the same identity domain. A new password for one "+
					"pod would end the other's, so the engine sets neither. Give each pod the directory of its own identity domain or, if the pods "+
					"really share a domain, give each pod its own Oracle user", otherName, oracle.Host(other.ServerURL))
			}
		}
	}
	return nil
}

// directoryUserKeys returns the entry's keys in Cache.directoryUsers, which are its user names without a pod. It returns none for an entry
// without a directory.
func (e IntegrationEntry) directoryUserKeys() []account.ID {
	if e.Directory == "" {
		return nil
	}

	users := []account.ID{account.IDOf(e.Username, "")}
	if e.Standby != nil {
		users = append(users, account.IDOf(e.Standby.Username, ""))
	}
	return users
}

// indexDirectoryUsersLocked updates c.directoryUsers for an integration whose entry changes from before to after. It returns the
// integration's earlier and new namesakes, whose rotations the change may allow or stop. The caller must hold c.mu.
func (c *Cache) indexDirectoryUsersLocked(name string, before, after IntegrationEntry) (namesakes []Reference) {
	oldUsers, newUsers := before.directoryUserKeys(), after.directoryUserKeys()
	if slices.Equal(oldUsers, newUsers) && before.Directory == after.Directory && before.ServerURL == after.ServerURL {
		return nil
	}

	updateUserIndex(c.directoryUsers, name, oldUsers, newUsers)
	for _, user := range slices.Concat(oldUsers, newUsers) {
		for _, other := range c.directoryUsers[user] {
			if other != name {
				namesakes = append(namesakes, IntegrationRef(other))
			}
		}
	}
	return c.markRefsChanged(namesakes)
}
