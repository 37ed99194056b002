package store

import (
	"context"
	"errors"
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// NoFirstPod is a placeholder that replaces DirectoryEntry.BoundPodURLs when an identity domain's URL changes. It matches no address but keeps the
// list from being empty, so the directory is not bound to the next pod that accepts a login.
const NoFirstPod = ""

// DirectoryPodAddresses returns the addresses of the pods to which a directory is bound, or to which BindDirectoryPods would bind it.
func (c *Cache) DirectoryPodAddresses(name string) []string {
	pods, found := c.podsForUnboundDirectory(name)
	if directory, _ := c.Directory(name); !found {
		pods = directory.Entry.BoundPodURLs
	}
	return slices.DeleteFunc(append([]string{}, pods...), func(address string) bool { return address == NoFirstPod })
}

// ForeignPodsOfDirectory returns the integrations whose passwords a directory refuses to set because their pod is not one of its own,
// and the addresses of those pods.
func (c *Cache) ForeignPodsOfDirectory(name string) (integrations, addresses []string) {
	for _, integration := range c.integrationsUsingDirectory(name) {
		if s, _ := c.Snapshot(integration); errors.Is(s.Integration.DirectoryWrongPodErr, account.ErrNotOwnPod) {
			integrations = append(integrations, integration)
			addresses = append(addresses, oracle.Host(s.Integration.ServerURL))
		}
	}
	slices.Sort(addresses)
	return integrations, slices.Compact(addresses)
}

// BindDirectoryPods stores which pods belong to a directory, unless it already has pods. They are derived from the integrations that use
// the directory, so call BindDirectoryPods before an integration is written or deleted, and after an integration may have logged in.
func (s *Store) BindDirectoryPods(ctx context.Context, name string) error {
	if _, found := s.cache.podsForUnboundDirectory(name); !found {
		return nil
	}
	return s.Update(ctx, DirectoryRef(name), func(tx *EntryWriter) error {
		pods, found := s.cache.podsForUnboundDirectory(name)
		if !found {
			return nil
		}
		return tx.putDirectoryPods(ctx, name, pods)
	})
}

// TryBindDirectoryPods stores which pods belong to a directory, like BindDirectoryPods, but only logs a failure. The next check or write
// tries again.
func (s *Store) TryBindDirectoryPods(ctx context.Context, name string) {
	if err := s.BindDirectoryPods(ctx, name); err != nil {
		s.vault.Logger().Error("failed to store which pods the directory serves", "directory", name, "error", err)
	}
}

// podsForUnboundDirectory returns the pods to store for an identity domain that has none stored, and reports whether they are known yet. If an
// earlier release wrote the directory, they are the addresses of all its integrations. Otherwise the only pod is the address of the first
// of its integrations that has logged in.
func (c *Cache) podsForUnboundDirectory(name string) (pods []string, found bool) {
	directory, _ := c.Directory(name)
	if directory.Entry.Kind != oracle.IdentityDomain || len(directory.Entry.BoundPodURLs) > 0 {
		return nil, false
	}

	// Watched users never log in, so a directory with only such users stays unbound, and each call would read the snapshots of all of them.
	upgraded := directory.Entry.BoundPodURLs == nil
	pods = []string{}
	for _, integration := range c.NamesWith(func(e IntegrationEntry) bool { return e.Directory == name && !e.Watched() }) {
		entry, _ := c.EntryOf(integration)
		snapshot, _ := c.Snapshot(integration)
		loggedIn := slices.ContainsFunc(entry.Logins(), func(l LoginWithFieldNames) bool { return l.AnyPasswordEverWorked }) ||
			!snapshot.TokenRecord().LastSuccess.IsZero()
		switch address := oracle.Host(entry.ServerURL); {
		case upgraded && !slices.Contains(pods, address):
			pods = append(pods, address)
		case !upgraded && loggedIn:
			return []string{address}, true
		}
	}

	return pods, upgraded
}

// AddPodToDirectory adds toURL, the new address of a moved pod, to the pods of an identity domain, if the directory was permitted to set
// passwords at fromURL. It does nothing if the directory is of another type, has no pods or does not exist. The caller must hold the
// directory's lock.
func (tx *EntryWriter) AddPodToDirectory(ctx context.Context, name, fromURL, toURL string) error {
	directory, _ := tx.store.cache.Directory(name)
	pods := directory.Entry.BoundPodURLs
	address := oracle.Host(toURL)
	fromOwnPod := len(pods) > 0 && directory.Entry.ToAccount(name).CheckAddressAllowed(fromURL) == nil
	if !fromOwnPod || slices.Contains(pods, address) {
		return nil
	}
	return tx.putDirectoryPods(ctx, name, slices.Concat(pods, []string{address}))
}

// putDirectoryPods stores a directory's pods. It does not increment Revision, which would make a concurrent write of the directory fail.
func (tx *EntryWriter) putDirectoryPods(ctx context.Context, name string, pods []string) error {
	entry, err := tx.store.Directory(ctx, name)
	if err != nil {
		return err
	}
	entry.BoundPodURLs = pods
	return tx.PutDirectory(ctx, name, entry)
}
