package store

import (
	"context"
	"slices"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// NoFirstPod takes the first place in the pods of a directory whose own address has changed. It matches no address, so no pod becomes
// the directory's own by accepting a login.
const NoFirstPod = ""

// OwnPods returns the addresses that a directory has stored, or will store, as its own pods.
func (c *Cache) OwnPods(name string) []string {
	pods, found := c.firstPods(name)
	if directory, _ := c.Directory(name); !found {
		pods = directory.Entry.Pods
	}
	return slices.DeleteFunc(append([]string{}, pods...), func(address string) bool { return address == NoFirstPod })
}

// OnOtherPods returns the integrations for which a directory sets no password because of their address, and those addresses.
func (c *Cache) OnOtherPods(name string) (integrations, addresses []string) {
	for _, integration := range c.usersOfDirectory(name) {
		if s, _ := c.Snapshot(integration); s.Integration.NotOwnPod != nil {
			integrations = append(integrations, integration)
			addresses = append(addresses, oracle.Host(s.Integration.ServerURL))
		}
	}
	slices.Sort(addresses)
	return integrations, slices.Compact(addresses)
}

// PinPods stores the first pods of a directory, unless it has some. They follow from its integrations, so call PinPods before an
// integration is written or deleted, and after one may have logged in.
func (s *Store) PinPods(ctx context.Context, name string) error {
	if _, found := s.cache.firstPods(name); !found {
		return nil
	}
	return s.Update(ctx, DirectoryRef(name), func(tx *EntryWriter) error {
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
		s.vault.Logger().Error("failed to store which pods the directory serves", "directory", name, "error", err)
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

// AddPod adds the target of a move to the pods of an identity domain, if the move began at one of them. It does nothing for another
// directory, or for none. The caller must hold the directory's lock.
func (tx *EntryWriter) AddPod(ctx context.Context, name, fromURL, toURL string) error {
	directory, _ := tx.store.cache.Directory(name)
	pods := directory.Entry.Pods
	address := oracle.Host(toURL)
	fromOwnPod := len(pods) > 0 && directory.Entry.ToAccount(name).PermitsAddress(fromURL) == nil
	if !fromOwnPod || slices.Contains(pods, address) {
		return nil
	}
	return tx.putPods(ctx, name, slices.Concat(pods, []string{address}))
}

// putPods stores a directory's pods. It leaves Revision alone, so that it fails no concurrent write of the directory.
func (tx *EntryWriter) putPods(ctx context.Context, name string, pods []string) error {
	entry, err := tx.store.Directory(ctx, name)
	if err != nil {
		return err
	}
	entry.Pods = pods
	return tx.PutDirectory(ctx, name, entry)
}
