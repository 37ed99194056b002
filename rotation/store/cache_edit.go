package store

import (
	"crypto/rand"
	"reflect"
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
)

// A cacheEdit changes the cache and returns the affected entries. The caller must hold Cache.mu. Writes, loads and invalidations all
// use the same edits.
type cacheEdit func(*Cache) []Reference

func (c *Cache) apply(edit cacheEdit) []Reference {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.writes++
	return edit(c)
}

// markRefsChanged marks the integrations in refs as changed for incremental reports, and returns refs. The caller must hold c.mu.
func (c *Cache) markRefsChanged(refs []Reference) []Reference {
	for _, ref := range refs {
		if ref.Kind == KindIntegration {
			c.markChangedForReportLocked([]string{ref.Name})
		}
	}
	return refs
}

func setConfig(settings Config) cacheEdit {
	return func(c *Cache) []Reference {
		c.config = settings
		return c.markRefsChanged(c.findLocked(func(Entry) bool { return true }))
	}
}

// setPolicy caches a policy, or removes it if policy is nil.
func setPolicy(name string, policy *account.Policy) cacheEdit {
	return func(c *Cache) []Reference {
		delete(c.policies, name)
		if policy != nil {
			c.policies[name] = *policy
		}
		return c.markRefsChanged(c.findLocked(refersTo(PolicyRef(name))))
	}
}

// setSigner returns an edit that caches a signer, or removes it if entry is nil. A working signer is stored again every hour, so the edit
// marks the signer's integrations as changed only if the signer is unhealthy or has really changed.
func setSigner(name string, entry *SignerEntry) cacheEdit {
	return func(c *Cache) []Reference {
		before := c.signers[name]
		delete(c.signers, name)
		if entry != nil {
			c.signers[name] = entry.withoutSecrets()
		}

		after := c.signers[name]
		affected := append(after.References(), SignerRef(name))
		if isHealthyAndUnchanged(before.ToAccount(), after.ToAccount()) {
			return affected
		}
		return c.markRefsChanged(slices.Concat(affected, c.findLocked(refersTo(SignerRef(name)))))
	}
}

// isHealthyAndUnchanged reports whether a signer works before and after a change, with the same settings and the same certificate.
func isHealthyAndUnchanged(before, after account.Signer) bool {
	seenByIntegrations := func(s account.Signer) account.Signer {
		s.Keys = []account.SigningKey{{NotAfter: s.CertificateEnds()}}
		s.Health = account.SignerHealth{State: s.State(), Since: s.Health.Since}
		return s
	}
	return before.State() == account.SignerOK && reflect.DeepEqual(seenByIntegrations(before), seenByIntegrations(after))
}

// setDirectory returns an edit that caches a directory, or removes it if next is nil. The affected entries include any integration with the
// same Oracle user or OAuth client as the directory.
func setDirectory(name string, next *CachedDirectory) cacheEdit {
	return func(c *Cache) []Reference {
		var before, after account.ID
		if old, found := c.directories[name]; found {
			before = old.Entry.Account()
			c.directoryCountByAccount[before]--
		}

		delete(c.directories, name)
		if next != nil {
			after = next.Entry.Account()
			c.directories[name] = CachedDirectory{next.Entry.withoutSecret(), next.Health}
			c.directoryCountByAccount[after]++
		}

		affected := append([]Reference{DirectoryRef(name)}, c.findLocked(refersTo(DirectoryRef(name)))...)
		if before == after {
			return c.markRefsChanged(affected)
		}

		for _, user := range []account.ID{before, after} {
			if owner, owned := c.integrationNameByAccount[user]; owned {
				affected = append(affected, IntegrationRef(owner))
			}
			affected = append(affected, c.integrationsWithClient(user)...)
		}
		return c.markRefsChanged(affected)
	}
}

func setHealth(name string, health account.DirectoryHealth) cacheEdit {
	return func(c *Cache) []Reference {
		cached, found := c.directories[name]
		if !found {
			return nil
		}
		c.directories[name] = CachedDirectory{cached.Entry, health}
		if health.State != cached.Health.State {
			// The status messages of the directory's integrations mention its state, so mark them as changed.
			c.markRefsChanged(c.findLocked(refersTo(DirectoryRef(name))))
		}
		if health.State == account.DirectoryUnreachable || cached.Health.State == account.DirectoryUnreachable {
			// An unreachable directory is retried, so the engine must schedule or cancel that retry.
			return []Reference{DirectoryRef(name)}
		}
		return nil
	}
}

// setLedger returns an edit that caches a user's login ledger. The affected entries are those that log in as the user.
func setLedger(user account.ID, ledger lockout.Ledger) cacheEdit {
	return func(c *Cache) (affected []Reference) {
		c.ledgers[user] = ledger
		if owner, owned := c.integrationNameByAccount[user]; owned {
			affected = append(affected, IntegrationRef(owner))
		}

		if c.directoryCountByAccount[user] > 0 {
			for name, directory := range c.directories {
				if directory.Entry.Account() == user {
					affected = append(affected, DirectoryRef(name))
				}
			}
		}
		return c.markRefsChanged(affected)
	}
}

func editIntegration(name string, change func(*CachedIntegration)) cacheEdit {
	return func(c *Cache) []Reference {
		k := c.integrations[name]
		old := k.Entry
		before := old.Accounts()
		change(&k)
		c.markChangedForReportLocked(updateUserIndex(c.signedUsers, name, old.signerUserKeys(), k.Entry.signerUserKeys()))
		namesakes := c.indexDirectoryUsersLocked(name, old, k.Entry)
		k.Entry = k.Entry.withoutSecretsOrAudit()
		k.revision = c.advanceRevision(name)
		c.integrations[name] = k
		c.markChangedForReportLocked(c.lastPodLogins.recordIntegrationLogins(name, k))
		held := k.Entry.Accounts()
		c.releaseClaimsExcept(name, before, held)

		for _, user := range held {
			c.integrationNameByAccount[user] = name
		}
		delete(c.deletionRevisions, name)
		return append([]Reference{IntegrationRef(name)}, namesakes...)
	}
}

func removeIntegration(name string) cacheEdit {
	return func(c *Cache) []Reference {
		affected := []Reference{IntegrationRef(name)}
		if k, found := c.integrations[name]; found {
			delete(c.integrations, name)
			delete(c.lastPodLogins.loginsEndedURLByIntegration, name)
			c.markChangedForReportLocked(updateUserIndex(c.signedUsers, name, k.Entry.signerUserKeys(), nil))
			affected = append(affected, c.indexDirectoryUsersLocked(name, k.Entry, IntegrationEntry{})...)
			c.releaseClaimsExcept(name, k.Entry.Accounts(), nil)
			if len(c.deletionRevisions) >= maxTombstones {
				c.epoch = rand.Text()[:8]
				c.deletionRevisions = map[string]int64{}
			}
			c.deletionRevisions[name] = c.advanceRevision(name)
		}

		return affected
	}
}

// updateUserIndex updates an index that maps users to the sorted names of their integrations. It removes the named integration under the
// keys in before, and adds it under those in after. Unless before and after are equal, it returns the other integrations under the keys in
// before, which shared a user with the named one.
func updateUserIndex[Key comparable](index map[Key][]string, name string, before, after []Key) (others []string) {
	if slices.Equal(before, after) {
		return nil
	}

	for _, user := range before {
		index[user] = slices.DeleteFunc(index[user], func(holder string) bool { return holder == name })
		others = append(others, index[user]...)
		if len(index[user]) == 0 {
			delete(index, user)
		}
	}

	for _, user := range after {
		index[user] = append(index[user], name)
		slices.Sort(index[user])
	}
	return others
}
