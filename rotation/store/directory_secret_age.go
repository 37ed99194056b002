package store

import (
	"cmp"
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// The client secret of a directory has an account.AuditAge, like that of an integration. It has no second date that a write could reset, so
// the status and the audit count from the same time.

// SameClientSecret reports whether both entries hold the same secret of the same client, at whatever address.
func (e DirectoryEntry) SameClientSecret(other DirectoryEntry) bool {
	return e.Passwords().samePassword(new(other.Passwords()))
}

// RecallDirectorySecretAge returns the age of the client secret in next, which is about to replace old. A secret that Vault holds in another
// entry, or has held before, keeps the age that it had there.
func (s *Store) RecallDirectorySecretAge(ctx context.Context, old, next DirectoryEntry) (account.AuditAge, error) {
	if next.Kind != oracle.IdentityDomain || next.SameClientSecret(old) {
		return next.SecretAge, nil
	}

	age, err := s.passwordAgeWhenRemoved(ctx, new(next.Passwords()), old.Audit)
	if err != nil {
		return account.AuditAge{}, err
	}
	for _, name := range s.cache.DirectoryNames() {
		if cached, _ := s.cache.Directory(name); cached.Entry.UserOrClientID != next.UserOrClientID {
			continue
		}
		other, err := s.Directory(ctx, name)
		if StorageFailed(err) {
			return account.AuditAge{}, err
		}
		if next.SameClientSecret(other) {
			age = other.SecretAge
		}
	}

	if age.FirstStoredAt.IsZero() {
		return next.SecretAge, nil
	}
	return age.WithDate(next.SecretAge.SetTime(), next.SecretAge.Source, clock.Now()), nil
}

// directorySecretRemovedByWrite returns the client secret of old as a former password, unless next holds it too. For a deletion, next is empty.
func (s *Store) directorySecretRemovedByWrite(ctx context.Context, old, next *DirectoryEntry) ([]account.FormerPassword, error) {
	if old.Kind != oracle.IdentityDomain || old.SameClientSecret(*next) {
		return nil, nil
	}
	return s.passwordsRemovedByWrite(ctx, []passwordWithAge{{new(old.Passwords()), old.SecretAge}}, &IntegrationEntry{})
}

// DirectoryAuditFacts returns what the audit knows about a directory's client secret and its limit, or zero if it has no client secret.
func (c *Cache) DirectoryAuditFacts(name string) account.PasswordAuditFacts {
	cached, _ := c.Directory(name)
	entry := cached.Entry
	if entry.Kind != oracle.IdentityDomain {
		return account.PasswordAuditFacts{}
	}

	age := entry.SecretAge
	limit := int64(c.DirectoryPolicy(entry).ClientSecretMaxAge / time.Second)
	worked := cached.Health.LoginRevision == entry.LoginRevision && !cached.Health.LastSuccess.IsZero()
	return account.PasswordAuditFacts{
		Policy:              cmp.Or(entry.Policy, DefaultPolicyName),
		SecretMaxAgeSeconds: limit,
		ServerURL:           entry.URL,
		Users:               []account.UserAuditFacts{secretAuditFacts(entry.UserOrClientID, age, limit, worked)},
	}
}
