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
	// permission returns what the service may do for a user of the named integration on a pod.
	permission(integration, username, serverURL string) permission
}

// A permission says how far a service's settings allow an account. A higher one allows more.
type permission int

const (
	notListed      permission = iota
	listed                    // the allowlists match, but the pod is not the service's own and is not listed exactly
	fullyPermitted            // the service may also get tokens for that pod, or set passwords there
)

func permissionOf(listErr, addressErr error) permission {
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

func (e SignerEntry) permission(integration, username, serverURL string) permission {
	return permissionOf(e.Signer.Serves(integration, username, serverURL), e.Signer.PermitsAddress(serverURL))
}

// Allowlists returns the directory's allowed_* fields.
func (e DirectoryEntry) Allowlists() account.Allowlists { return e.ToAccount("").Allowlists() }

func (e DirectoryEntry) permission(integration, username, serverURL string) permission {
	directory := e.ToAccount("")
	return permissionOf(directory.Serves(integration, username, serverURL), directory.PermitsAddress(serverURL))
}

// CheckCrossPodOverwrite returns an error if a write would overwrite the key or secret of a service that is in use with that of another pod.
// Such a write changes the URL, excludes an integration that uses the service, and permits another stored account. It cannot be undone.
func CheckCrossPodOverwrite(c *Cache, ref Reference, old, next SignerOrDirectory) error {
	if old.Endpoint().URL == next.Endpoint().URL {
		return nil
	}

	excluded := c.newlyExcludedIntegrations(ref, old, next)
	if len(excluded) == 0 || len(c.integrationsPermittedMoreBy(next, old, c.Names())) == 0 {
		return nil
	}
	return usererror.New(usererror.InUse, "nothing was stored, because this write would give the %s %q to another pod, "+
		"and destroy the credential that it uses for %s: choose another name for the new %[1]s", ref.Noun(), ref.Name, usererror.SomeOf(excluded))
}

// AllowlistExclusionWarnings returns a warning with the command that restores the allowlists, if a write has excluded integrations that use the
// service. After a change of the URL it returns none, because their users may belong to the old identity domain.
func (c *Cache) AllowlistExclusionWarnings(ref Reference, old, next SignerOrDirectory) []string {
	excluded := c.newlyExcludedIntegrations(ref, old, next)
	if len(excluded) == 0 || old.Endpoint().URL != next.Endpoint().URL {
		return nil
	}

	warning := "a write replaces the whole list, so this one has excluded " + usererror.SomeOf(excluded) + ": if you meant to add values, "
	if command, ok := next.Allowlists().PatchCommand(ref.Path(), next.Allowlists().Union(old.Allowlists())); ok {
		return []string{warning + "run `" + command + "`"}
	}
	return []string{warning + "write the earlier ones again with them"}
}

// newlyExcludedIntegrations returns the integrations that use the service, and have an account for which next permits less than old.
func (c *Cache) newlyExcludedIntegrations(ref Reference, old, next SignerOrDirectory) []string {
	users := c.NamesWith(func(entry IntegrationEntry) bool { return slices.Contains(entry.References(), ref) })
	return c.integrationsPermittedMoreBy(old, next, users)
}

// integrationsPermittedMoreBy returns those of the named integrations that have an account for which service permits more than other.
func (c *Cache) integrationsPermittedMoreBy(service, other SignerOrDirectory, names []string) []string {
	return slices.DeleteFunc(names, func(name string) bool {
		entry, _ := c.EntryOf(name)
		return !slices.ContainsFunc(entry.Logins(), func(login LoginWithFieldNames) bool {
			return service.permission(name, login.Username, entry.ServerURL) > other.permission(name, login.Username, entry.ServerURL)
		})
	})
}
