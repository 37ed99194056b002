package store

import (
	"context"
	"slices"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// NoFirstPod takes the first place in the pods of a directory whose own address has changed. It matches no address, so no pod becomes
// the directory's own by accepting a login.
const NoFirstPod = ""

// DirectoryPodAddresses returns the addresses that a directory has stored, or will store, as its own pods.
func (c *Cache) DirectoryPodAddresses(name string) []string {
	pods, found := c.initialDirectoryPods(name)
	if directory, _ := c.Directory(name); !found {
		pods = directory.Entry.Pods
	}
	return slices.DeleteFunc(append([]string{}, pods...), func(address string) bool { return address == NoFirstPod })
}

// IntegrationsOnForeignPods returns the integrations for which a directory sets no password because of their address, and those addresses.
func (c *Cache) IntegrationsOnForeignPods(name string) (integrations, addresses []string) {
	for _, integration := range c.integrationsUsingDirectory(name) {
		if s, _ := c.Snapshot(integration); s.Integration.ForeignPodErr != nil {
			integrations = append(integrations, integration)
			addresses = append(addresses, oracle.Host(s.Integration.ServerURL))
		}
	}
	slices.Sort(addresses)
	return integrations, slices.Compact(addresses)
}

// BindDirectoryPods stores the first pods of a directory, unless it has some. They follow from its integrations, so call BindDirectoryPods before an
// integration is written or deleted, and after one may have logged in.
func (s *Store) BindDirectoryPods(ctx context.Context, name string) error {
	if _, found := s.cache.initialDirectoryPods(name); !found {
		return nil
	}
	return s.Update(ctx, DirectoryRef(name), func(tx *EntryWriter) error {
		pods, found := s.cache.initialDirectoryPods(name)
		if !found {
			return nil
		}
		return tx.putDirectoryPods(ctx, name, pods)
	})
}

// TryBindDirectoryPods is like BindDirectoryPods, but only logs a failure. The next check or write tries again.
func (s *Store) TryBindDirectoryPods(ctx context.Context, name string) {
	if err := s.BindDirectoryPods(ctx, name); err != nil {
		s.vault.Logger().Error("failed to store which pods the directory serves", "directory", name, "error", err)
	}
}

// initialDirectoryPods returns the pods of an identity domain that has stored none, and reports whether they are known. For a directory of an
// earlier release, these are all addresses in use. Otherwise it is the first address that has accepted a login.
func (c *Cache) initialDirectoryPods(name string) (pods []string, found bool) {
	directory, _ := c.Directory(name)
	if directory.Entry.Kind != oracle.IdentityDomain || len(directory.Entry.Pods) > 0 {
		return nil, false
	}

	upgraded := directory.Entry.Pods == nil
	pods = []string{}
	for _, integration := range c.integrationsUsingDirectory(name) {
		entry, _ := c.EntryOf(integration)
		snapshot, _ := c.Snapshot(integration)
		loggedIn := slices.ContainsFunc(entry.Logins(), func(l LoginWithFieldNames) bool { return l.AnyPasswordWorked }) || !snapshot.TokenRecord().LastSuccess.IsZero()
		switch address := oracle.Host(entry.ServerURL); {
		case upgraded && !slices.Contains(pods, address):
			pods = append(pods, address)
		case !upgraded && loggedIn:
			return []string{address}, true
		}
	}

	return pods, upgraded
}

// AddPodToDirectory adds the target of a move to the pods of an identity domain, if the move began at one of them. It does nothing for another
// directory, or for none. The caller must hold the directory's lock.
func (tx *EntryWriter) AddPodToDirectory(ctx context.Context, name, fromURL, toURL string) error {
	directory, _ := tx.store.cache.Directory(name)
	pods := directory.Entry.Pods
	address := oracle.Host(toURL)
	fromOwnPod := len(pods) > 0 && directory.Entry.ToAccount(name).PermitsAddress(fromURL) == nil
	if !fromOwnPod || slices.Contains(pods, address) {
		return nil
	}
	return tx.putDirectoryPods(ctx, name, slices.Concat(pods, []string{address}))
}

// putDirectoryPods stores a directory's pods. It leaves Revision alone, so that it fails no concurrent write of the directory.
func (tx *EntryWriter) putDirectoryPods(ctx context.Context, name string, pods []string) error {
	entry, err := tx.store.Directory(ctx, name)
	if err != nil {
		return err
	}
	entry.Pods = pods
	return tx.PutDirectory(ctx, name, entry)
}
