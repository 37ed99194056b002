package backend

import (
	"cmp"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// This file warns of a request that postpones the expiry of a password as a side effect, as another policy or directory can.

// A datedPassword identifies a stored password. A request that replaces it or states its date makes it another one.
type datedPassword struct {
	entryID string
	user    account.ID // without the pod, whose address may change
	set     int64      // the stored date, in Unix nanoseconds
}

func datedPasswordOf(s account.Snapshot) datedPassword {
	i := s.Integration
	return datedPassword{entryID: i.ID, user: account.IDOf(i.Username, ""), set: i.PasswordSet.UnixNano()}
}

// accountsWith returns the accounts of the integrations that match.
func accountsWith(cache *store.Cache, match func(store.IntegrationEntry) bool) (accounts []account.Snapshot) {
	for _, name := range cache.NamesWith(match) {
		s, _ := cache.Snapshot(name)
		accounts = append(accounts, s.Accounts()...)
	}
	return accounts
}

// accountsOfPolicy returns the accounts of the integrations and directories that have the named policy.
func accountsOfPolicy(cache *store.Cache, policy string) []account.Snapshot {
	accounts := accountsWith(cache, func(e store.IntegrationEntry) bool { return e.Policy == policy })
	for _, name := range cache.DirectoryNames() {
		if d, _ := cache.Directory(name); cmp.Or(d.Entry.Policy, store.DefaultPolicyName) == policy {
			accounts = append(accounts, cache.DirectorySnapshot(name, d))
		}
	}
	return accounts
}

// accountsOfDirectory returns the named directory's own account, and those of its integrations.
func accountsOfDirectory(cache *store.Cache, name string) []account.Snapshot {
	accounts := accountsWith(cache, func(e store.IntegrationEntry) bool { return e.Directory == name })
	d, _ := cache.Directory(name)
	return append(accounts, cache.DirectorySnapshot(name, d))
}

// postponedWarnings compares accounts before and after a request, and returns one warning if unchanged passwords expire later.
func postponedWarnings(before, after []account.Snapshot) []string {
	expiries := map[datedPassword]time.Time{}
	for _, s := range before {
		expiries[datedPasswordOf(s)] = s.Expiry()

		// A write that removes an identity domain stores the date that it showed.
		s.Integration.PasswordSet, _ = s.PasswordSet()
		expiries[datedPasswordOf(s)] = s.Expiry()
	}

	postponed := slices.DeleteFunc(slices.Clone(after), func(s account.Snapshot) bool {
		was := expiries[datedPasswordOf(s)]
		later := s.Expiry().IsZero() || s.Expiry().After(was.Add(clock.MaxStep))
		return was.IsZero() || !later || s.Integration.NoPassword
	})
	if len(postponed) == 0 {
		return nil
	}

	var users []string
	for _, s := range postponed {
		users = append(users, s.Integration.Username)
	}

	first := postponed[0]
	warning := "this postpones the expiry for " + usererror.SomeOf(users) + " without a new password: that of " + users[0] +
		" was to expire on " + clock.Stamp(expiries[datedPasswordOf(first)]) + ", and now " + expiresText(first)
	if first.Rules().FromDirectory {
		return []string{warning + ", as the identity domain shows"}
	}
	return []string{warning + "; unless Oracle agrees, correct the policy's password_max_age, or password_set_time"}
}

func expiresText(s account.Snapshot) string {
	if s.Expiry().IsZero() {
		return "never expires"
	}
	return "expires on " + s.ExpiryText()
}
