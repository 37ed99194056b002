package store

import (
	"fmt"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file prevents an integration and a directory from using the same OAuth client. An integration serves its client secret to readers,
// who would then have the directory's right to reset any user's password.

// clientOf returns an ID made of the client ID and the identity domain of the OAuth client whose secret an entry holds. It returns "" if
// the entry holds no client secret.
func clientOf(entry Entry) account.ID {
	switch e := entry.(type) {
	case IntegrationEntry:
		if e.Client != nil {
			return account.IDOf(e.Username, e.Client.DomainURL)
		}
	case DirectoryEntry:
		if e.Kind == oracle.IdentityDomain {
			return e.Account()
		}
	}
	return ""
}

// CheckClientNotShared returns an error if a write newly gives an integration and a directory the same client. Entries that an earlier
// release stored like that can still be changed.
func CheckClientNotShared(c *Cache, old, next Entry) error {
	client := clientOf(next)
	if client == clientOf(old) {
		return nil
	}

	c.mu.RLock()
	defer c.mu.RUnlock()

	if _, isDirectory := next.(DirectoryEntry); !isDirectory {
		if directory := c.directoryWithClient(client); directory != "" {
			return usererror.New(usererror.InUse, "nothing was stored, because the directory %q has this client_id, and readers of the "+
				"integration would get its administrative role. Create an application without that role, and send its client_id and client_secret", directory)
		}
	} else if integrations := c.integrationsWithClient(client); len(integrations) > 0 {
		return usererror.New(usererror.InUse, "nothing was stored, because the integration %q has this client_id, and its readers may hold the "+
			"secret. Remove every administrative role from this application, and give the directory an application of its own", integrations[0].Name)
	}
	return nil
}

// directorySharesClientWarnings returns warnings for the status of a stored integration that uses the same OAuth client as a directory, or nil. The
// caller must hold c.mu.
func directorySharesClientWarnings(c *Cache, entry IntegrationEntry) []string {
	directory := c.directoryWithClient(clientOf(entry))
	if directory == "" {
		return nil
	}
	return []string{
		fmt.Sprintf("The directory %s has the same client, so readers of this integration get its administrative role. Give the directory an "+
			"application of its own, and then remove that role from this integration's application.", directory),
		fmt.Sprintf("To store the directory's new application, run `vault patch MOUNT/directories/%s client_id=ID client_secret=@FILE`.", directory),
	}
}

// directoryWithClient returns the name of the first directory that has the client, or "". The caller must hold c.mu.
func (c *Cache) directoryWithClient(client account.ID) string {
	if client == "" || c.directoryCountByAccount[client] == 0 { // avoids the search below, which every snapshot would run
		return ""
	}
	for _, name := range sortedKeys(c.directories) {
		if clientOf(c.directories[name].Entry) == client {
			return name
		}
	}
	return ""
}

// integrationsWithClient returns the integrations that have the client. The caller must hold c.mu.
func (c *Cache) integrationsWithClient(client account.ID) []Reference {
	return c.findLocked(func(entry Entry) bool {
		_, isIntegration := entry.(IntegrationEntry)
		return isIntegration && client != "" && clientOf(entry) == client
	})
}
