package backend

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// This file warns if a request postpones a password's expiry as a side effect, for example by changing its policy or its directory.

// A storedPasswordIdentity identifies a stored password across a request. It changes if the request replaces the password or sets its date.
type storedPasswordIdentity struct {
	entryID       string
	user          account.ID // the user name only, because a request may change the pod's URL
	setAtUnixNano int64      // the password's stored date, password_set_time
}

func storedPasswordKeyOf(s account.Snapshot) storedPasswordIdentity {
	i := s.Integration
	return storedPasswordIdentity{entryID: i.ID, user: account.IDOf(i.Username, ""), setAtUnixNano: i.PasswordSetAt.UnixNano()}
}

// accountsWith returns a snapshot of each account of the matching integrations, and then of each named directory's own account. It yields
// one snapshot at a time, because holding all those of a large mount would double the plugin's memory.
func accountsWith(cache *store.Cache, match func(store.IntegrationEntry) bool, directories ...string) iter.Seq[account.Snapshot] {
	return func(yield func(account.Snapshot) bool) {
		for _, name := range cache.NamesWith(match) {
			s, _ := cache.Snapshot(name)
			if !yield(s) || (s.Standby != nil && !yield(*s.Standby)) {
				return
			}
		}

		for _, name := range directories {
			d, _ := cache.Directory(name)
			if !yield(cache.DirectorySnapshot(name, d)) {
				return
			}
		}
	}
}

// accountsOfPolicy returns the accounts of the integrations and directories that have the named policy.
func accountsOfPolicy(cache *store.Cache, policy string) iter.Seq[account.Snapshot] {
	directories := slices.DeleteFunc(cache.DirectoryNames(), func(name string) bool {
		d, _ := cache.Directory(name)
		return cmp.Or(d.Entry.Policy, store.DefaultPolicyName) != policy
	})
	return accountsWith(cache, func(e store.IntegrationEntry) bool { return e.Policy == policy }, directories...)
}

// accountsOfDirectory returns the named directory's own account, and those of its integrations.
func accountsOfDirectory(cache *store.Cache, name string) iter.Seq[account.Snapshot] {
	return accountsWith(cache, func(e store.IntegrationEntry) bool { return e.Directory == name }, name)
}

// expiriesOf returns when the passwords of the accounts expire.
func expiriesOf(accounts iter.Seq[account.Snapshot]) map[storedPasswordIdentity]time.Time {
	expiries := map[storedPasswordIdentity]time.Time{}
	for s := range accounts {
		expiries[storedPasswordKeyOf(s)] = s.Expiry()

		// If a write detaches an identity domain, the password's date as the domain showed it becomes the stored date, which changes the
		// key. Record the expiry under that key too.
		s.Integration.PasswordSetAt, _ = s.PasswordSet()
		expiries[storedPasswordKeyOf(s)] = s.Expiry()
	}
	return expiries
}

// postponedExpiryWarnings compares the expiries before a request with the accounts after it, and returns one warning if unchanged passwords
// expire later.
func postponedExpiryWarnings(before map[storedPasswordIdentity]time.Time, after iter.Seq[account.Snapshot]) []string {
	var first account.Snapshot
	var users []string
	for s := range after {
		was := before[storedPasswordKeyOf(s)]
		later := s.Expiry().IsZero() || s.Expiry().After(was.Add(clock.MaxStep))
		if was.IsZero() || !later || s.Integration.NoPassword {
			continue
		}

		if len(users) == 0 {
			first = s
		}
		users = append(users, s.Integration.Username)
	}
	if len(users) == 0 {
		return nil
	}

	warning := "this postpones the expiry for " + usererror.SomeOf(users) + " without a new password. The password of " + users[0] + " was to " +
		"expire on " + clock.Stamp(before[storedPasswordKeyOf(first)]) + ", and now " + expiresText(first)
	if first.ExpiryAndLockRules().MaxAgeFromDirectory {
		return []string{warning + ", as the identity domain shows"}
	}
	return []string{warning + ". Unless Oracle really expires the password that late, correct the policy's password_max_age, or password_set_time"}
}

func expiresText(s account.Snapshot) string {
	if s.Expiry().IsZero() {
		return "never expires"
	}
	return "expires on " + s.ExpiryTimeText()
}
