package store

import (
	"context"
	"slices"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// PinPods stores the first pods of a directory, unless it has some. They follow from its integrations, so call PinPods before an
// integration is written or deleted, and after one may have logged in.
func (s *Store) PinPods(ctx context.Context, name string) error {
	if _, found := s.cache.firstPods(name); !found {
		return nil
	}
	return s.Update(ctx, DirectoryRef(name), func(tx *Tx) error {
		pods, found := s.cache.firstPods(name)
		if !found {
			return nil
		}
		return tx.putPods(ctx, name, pods)
	})
}

// TryPinPods is like PinPods, but only logs a failure. The next check or write tries again.
func (s *Store) TryPinPods(ctx context.Context, name string) {
	if err := s.PinPods(ctx, name); err != nil {
		s.vault.Logger().Error("the pods of a directory could not be stored", "directory", name, "error", err)
	}
}

// firstPods returns the pods of an identity domain that has stored none, and reports whether they are known. For a directory of an
// earlier release, these are all addresses in use. Otherwise it is the first address that has accepted a login.
func (c *Cache) firstPods(name string) (pods []string, found bool) {
	directory, _ := c.Directory(name)
	if directory.Entry.Kind != oracle.IdentityDomain || len(directory.Entry.Pods) > 0 {
		return nil, false
	}
	upgraded := directory.Entry.Pods == nil
	pods = []string{}
	for _, integration := range c.usersOfDirectory(name) {
		entry, _ := c.EntryOf(integration)
		snapshot, _ := c.Snapshot(integration)
		loggedIn := slices.ContainsFunc(entry.Logins(), func(l Login) bool { return l.KnownUser }) || !snapshot.TokenRecord().LastSuccess.IsZero()
		switch address := oracle.Host(entry.ServerURL); {
		case upgraded && !slices.Contains(pods, address):
			pods = append(pods, address)
		case !upgraded && loggedIn:
			return []string{address}, true
		}
	}
	return pods, upgraded
}

// AddPod adds the target of a move to the pods of an identity domain. It does nothing for another directory, or for none. The caller
// must hold the directory's lock.
func (tx *Tx) AddPod(ctx context.Context, name, serverURL string) error {
	directory, _ := tx.store.cache.Directory(name)
	pods, address := directory.Entry.Pods, oracle.Host(serverURL)
	if directory.Entry.Kind != oracle.IdentityDomain || slices.Contains(pods, address) {
		return nil
	}
	return tx.putPods(ctx, name, slices.Concat(pods, []string{address}))
}

// putPods stores a directory's pods. It leaves Revision alone, so that it fails no concurrent write of the directory.
func (tx *Tx) putPods(ctx context.Context, name string, pods []string) error {
	entry, err := tx.store.Directory(ctx, name)
	if err != nil {
		return err
	}
	entry.Pods = pods
	return tx.PutDirectory(ctx, name, entry)
}
