package store

import (
	"cmp"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// UserFacts returns the audit's facts about the password of each user of an integration: first the current user, then a pair's standby.
func UserFacts(entry IntegrationEntry, snapshot account.Snapshot) []account.UserAuditFacts {
	if entry.Client != nil {
		return []account.UserAuditFacts{clientSecretAuditFacts(entry, snapshot)}
	}

	var users []account.UserAuditFacts
	for _, p := range entry.passwords() {
		user := entry.snapshotOf(p, &snapshot)
		rules := cmp.Or(user, &snapshot).ExpiryAndLockRules()
		facts := account.UserAuditFacts{
			Username:            p.Username,
			MaxAgeSeconds:       int64(rules.MaxAge / time.Second),
			MaxAgeFromDirectory: rules.MaxAgeFromDirectory,
		}

		// A user without a stored password has no password age, unless its retired password may still be valid in Oracle.
		if age := entry.observedAgeOf(p, user); !age.FirstStoredAt.IsZero() {
			facts.SetTime = age.SetTime()
			facts.SetSource = age.Source
			facts.FirstStoredAt = age.FirstStoredAt
			facts.WithdrawnSetTime = age.Withdrawn
			facts.Unverified = !entry.NoPassword && !p.StoredPasswordEverWorked
			facts.Retired = entry.NoPassword
		}
		users = append(users, facts)
	}
	return users
}

// passwordFacts returns the policy, the users and the password age of a cached integration.
func passwordFacts(c *Cache, name string) account.PasswordAuditFacts {
	cached, found := c.Integration(name)
	if !found || cached.Entry.ServerURL == "" { // the entry has never been read
		return account.PasswordAuditFacts{}
	}

	snapshot := c.SnapshotOfCached(name, cached)
	facts := snapshot.Policy.AuditFacts(cached.Entry.Policy)
	facts.ServerURL = cached.Entry.ServerURL
	facts.Users = UserFacts(cached.Entry, snapshot)

	current := facts.Users[0]
	facts.MaxAgeSeconds = current.MaxAgeSeconds
	facts.MaxAgeFromDirectory = current.MaxAgeFromDirectory
	if cached.Entry.NoPassword {
		return facts
	}

	// The facts also have one date for the whole integration. Early events have only that date, so every event has it in one place.
	// A pair is as old as its older password. If the age of either is only assumed, so is that of the pair.
	for _, user := range facts.Users {
		if facts.SetTime.IsZero() || user.SetTime.Before(facts.SetTime) {
			facts.SetTime = user.SetTime
		}
		if facts.SetSource != SetAssumed {
			facts.SetSource = user.SetSource
		}
	}
	return facts
}
