package store

import (
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// A write replaces a whole list, and people who mean to add a value send only that one. This file finds the stored entries that such a write
// would cut off.

// CheckNoneExcluded returns an error if a write of a signer or directory would exclude integrations that use it.
func CheckNoneExcluded(c *Cache, ref Reference, old, next SignerOrDirectory) error {
	excluded := c.newlyExcludedIntegrations(ref, old, next)
	if len(excluded) == 0 {
		return nil
	}

	// With another URL, the excluded users may belong to the old identity domain, so the old lists are no repair.
	var lists []string
	if old.Endpoint().URL == next.Endpoint().URL {
		lists = next.Allowlists().ChangedFields(next.Allowlists().Union(old.Allowlists()))
	}
	return errExcluded("the "+ref.Noun()+" would no longer serve "+usererror.SomeOf(excluded), lists)
}

// CheckNoHostExcluded returns an error if the list of hosts next would exclude a stored entry that old allows.
func CheckNoHostExcluded(c *Cache, old, next []string) error {
	var hosts []string
	refs := c.Find(func(entry Entry) bool {
		before := disallowedEndpoints(old, entry)
		newly := slices.DeleteFunc(disallowedEndpoints(next, entry), func(e Endpoint) bool { return slices.Contains(before, e) })
		for _, address := range newly {
			hosts = append(hosts, hostName(address.URL))
		}
		return len(newly) > 0
	})
	if len(refs) == 0 {
		return nil
	}

	slices.Sort(hosts)
	return errExcluded("allowed_hosts would no longer allow the hosts of "+entriesText(refs), []string{hostsField(next, slices.Compact(hosts)...)})
}

// DisallowedHostsWarnings returns a warning if stored entries have hosts that are not in allowed_hosts.
func (c *Cache) DisallowedHostsWarnings() []string {
	allowed := c.Config().AllowedHosts
	refs := c.Find(func(entry Entry) bool {
		return entry.Endpoint().URL != "" && len(disallowedEndpoints(allowed, entry)) > 0 // an unreadable entry has no URL
	})
	if len(refs) == 0 {
		return nil
	}
	return []string{"allowed_hosts no longer allows the hosts of " + entriesText(refs) +
		", so the engine neither checks nor rotates them, and requests no tokens there"}
}

// entriesText names the first entries of each kind, as in "integrations gl, ap and signers fin".
func entriesText(refs []Reference) string {
	var kinds []string
	for _, kind := range []EntryKind{KindIntegration, KindDirectory, KindSigner} {
		var names []string
		for _, ref := range refs {
			if ref.Kind == kind {
				names = append(names, ref.Name)
			}
		}
		if len(names) > 0 {
			kinds = append(kinds, Reference{Kind: kind}.collectionPath()+" "+usererror.SomeOf(names))
		}
	}
	return strings.Join(kinds, " and ")
}

// errExcluded returns the error for a write whose list would cut stored entries off. It offers only the lists that keep them, and no whole
// command, which would lose the write's other fields.
func errExcluded(effect string, lists []string) error {
	repair := "repeat the write with the earlier values too"
	if len(lists) > 0 {
		repair = "repeat the write with " + strings.Join(lists, " ")
	}
	return usererror.New(usererror.ExcludesEntry, "nothing was stored, because a write replaces the whole list, and %s. If you mean to cut them "+
		"off, add force=true. Otherwise %s", effect, repair)
}
