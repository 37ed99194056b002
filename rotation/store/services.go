package store

import (
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// A SignerOrDirectory is a stored signer or directory. It serves the accounts that its allowlists permit.
type SignerOrDirectory interface {
	Entry
	Allowlists() account.Allowlists
	// permission returns what the signer or directory may do for one user of the named integration.
	permission(name string, entry IntegrationEntry, username string) permissionLevel
}

// A permissionLevel is the degree to which a signer or directory may serve an account. A higher value allows more.
type permissionLevel int

const (
	notListed      permissionLevel = iota
	listed                         // the allowlists match, but the pod is neither bound to the entry nor listed exactly
	fullyPermitted                 // the entry may also get tokens for that pod, or set passwords there
)

func allowlistPermissionLevel(listErr, addressErr error) permissionLevel {
	switch {
	case listErr != nil:
		return notListed
	case addressErr != nil:
		return listed
	}
	return fullyPermitted
}

// Allowlists returns the signer's allowed_* fields.
func (e SignerEntry) Allowlists() account.Allowlists { return e.Signer.Allowlists() }

func (e SignerEntry) permission(name string, entry IntegrationEntry, username string) permissionLevel {
	return allowlistPermissionLevel(e.Signer.CheckIntegrationAllowed(name, username, entry.ServerURL), e.Signer.CheckAddressAllowed(entry.ServerURL))
}

// Allowlists returns the directory's allowed_* fields.
func (e DirectoryEntry) Allowlists() account.Allowlists { return e.ToAccount("").Allowlists() }

func (e DirectoryEntry) permission(name string, entry IntegrationEntry, username string) permissionLevel {
	directory := e.ToAccount("")
	return allowlistPermissionLevel(checkDirectoryServes(directory, name, entry, username), directory.CheckAddressAllowed(entry.ServerURL))
}

// CheckCrossPodOverwrite returns an error if a write would overwrite a signer or directory that is in use with one meant for another pod,
// because its key or secret could not be restored. It recognises such a write by three signs together: the URL changes, an integration that
// uses the entry loses permission, and an account of some stored integration gains permission.
func CheckCrossPodOverwrite(c *Cache, ref Reference, old, next SignerOrDirectory) error {
	if old.Endpoint().URL == next.Endpoint().URL {
		return nil
	}

	excluded := c.newlyExcludedIntegrations(ref, old, next)
	if len(excluded) == 0 || len(c.integrationsPermittedMoreBy(next, old, c.IntegrationNames())) == 0 {
		return nil
	}
	return usererror.New(usererror.InUse, "nothing was stored, because this write would give the %s %q to another pod, and destroy the "+
		"credential that it uses for %s. Choose another name for the new %[1]s", ref.Noun(), ref.Name, usererror.SomeOf(excluded))
}

// newlyExcludedIntegrations returns the integrations that use the signer or directory at ref, and have an account for which next permits
// less than old.
func (c *Cache) newlyExcludedIntegrations(ref Reference, old, next SignerOrDirectory) []string {
	users := c.NamesWith(func(entry IntegrationEntry) bool { return slices.Contains(entry.References(), ref) })
	return c.integrationsPermittedMoreBy(old, next, users)
}

// integrationsPermittedMoreBy returns those of the named integrations that have an account whose permission is higher with granter than
// with other.
func (c *Cache) integrationsPermittedMoreBy(granter, other SignerOrDirectory, names []string) []string {
	return slices.DeleteFunc(names, func(name string) bool {
		entry, _ := c.EntryOf(name)
		return !slices.ContainsFunc(entry.Logins(), func(login LoginWithFieldNames) bool {
			return granter.permission(name, entry, login.Username) > other.permission(name, entry, login.Username)
		})
	})
}
