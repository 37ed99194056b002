package store

import (
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
)

// This file records which integration owns an account, so that two integrations never share one.

// Claim reserves an account for the named integration during a write. If the account is taken, Claim returns the owner's name and false.
func (c *Cache) Claim(user account.ID, name string) (owner string, claimed bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if owner, taken := c.integrationNameByAccount[user]; taken && owner != name {
		return owner, false
	}
	c.integrationNameByAccount[user] = name
	return name, true
}

// MayClaim reports whether the account is free or belongs to the named integration, and returns its owner. Unlike Claim, it reserves
// nothing.
func (c *Cache) MayClaim(user account.ID, name string) (owner string, free bool) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	owner, taken := c.integrationNameByAccount[user]
	return owner, !taken || owner == name
}

// ReleaseUnusedAccountClaims frees the accounts that Claim reserved for a write, except for the accounts that the stored entry now uses.
func (c *Cache) ReleaseUnusedAccountClaims(name string, old, next IntegrationEntry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	var held []account.ID
	if k, found := c.integrations[name]; found {
		held = k.Entry.Accounts()
	}
	c.releaseClaimsExcept(name, slices.Concat(old.Accounts(), next.Accounts()), held)
}

// releaseClaimsExcept frees the named integration's claims on accounts, except for the accounts in held. The caller must hold c.mu.
func (c *Cache) releaseClaimsExcept(name string, accounts, held []account.ID) {
	for _, user := range accounts {
		if c.integrationNameByAccount[user] == name && !slices.Contains(held, user) {
			delete(c.integrationNameByAccount, user)
		}
	}
}
