// Package users holds the accounts of a pod and their rules: passwords, locks, expiry, privileges, roles and logins. The pod's
// clock and its switches are here too, because all these rules depend on them.
package users

import (
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/journal"
	"vault-plugin-secrets-oracle-financials/oraclesim/scim"
	"vault-plugin-secrets-oracle-financials/oraclesim/switches"
)

// Users holds the accounts, the clock and the switches of a pod. The identity domain serves the same accounts, or copies of them.
// Users is safe for concurrent use.
type Users struct {
	mu          sync.Mutex
	base        func() time.Time
	offset      time.Duration
	switches    switches.Switches // defaults filled in
	accounts    map[string]*Account
	created     int            // number of users ever created
	generations map[string]int // number of users ever created with each name
	bearers     journal.Ring[bearerEntry]
}

// New returns an empty set of users. The pod's clock follows base, or time.Now if base is nil.
func New(base func() time.Time, s switches.Switches) (*Users, error) {
	if err := s.Validate(); err != nil {
		return nil, err
	}
	if base == nil {
		base = time.Now
	}

	return &Users{
		base:        base,
		switches:    s.WithDefaults(),
		accounts:    make(map[string]*Account),
		generations: make(map[string]int),
	}, nil
}

// Now returns the time on the pod's clock, in UTC.
func (u *Users) Now() time.Time {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.now()
}

// now returns the time on the pod's clock. The caller must hold u.mu.
func (u *Users) now() time.Time { return u.base().Add(u.offset).UTC() }

// AdvanceClock moves the pod's clock by d. A negative d moves it back but undoes nothing: an expired lock stays expired.
func (u *Users) AdvanceClock(d time.Duration) {
	u.mu.Lock()
	defer u.mu.Unlock()
	// Locks and passwords expire lazily. Update all accounts first, so that moving the clock cannot undo or shift an expiry.
	for _, a := range u.accounts {
		u.refresh(a, u.now())
	}
	u.offset += d
}

// Switches returns the switches in force, with their defaults filled in.
func (u *Users) Switches() switches.Switches {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.switches
}

// SetSwitches replaces all switches, using defaults for zero fields. A lock or APILockLag that has begun keeps its end time.
func (u *Users) SetSwitches(s switches.Switches) error {
	if err := s.Validate(); err != nil {
		return err
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	u.switches = s.WithDefaults()
	return nil
}

// change brings the user's account up to date and calls f on it while holding u.mu.
func (u *Users) change(user string, f func(a *Account, now time.Time)) error {
	u.mu.Lock()
	defer u.mu.Unlock()
	a, ok := u.accounts[accountKey(user)]
	if !ok {
		return fmt.Errorf("user %q: %w", user, ErrUnknownUser)
	}
	now := u.now()
	u.refresh(a, now)
	f(a, now)
	return nil
}

// refresh brings an account up to date. It clears an expired lock and, if the nightly expiry report is enabled, replaces a password
// that had expired by midnight. Doing this on demand makes a background job unnecessary.
func (u *Users) refresh(a *Account, now time.Time) {
	a.refresh(now, u.switches)
	a.domainCopy.refresh(now, u.switches)
	midnight := now.UTC().Truncate(24 * time.Hour)
	if u.switches.DailyExpiryReport && !u.switches.ExpiryReportOff && a.Expired(midnight) {
		a.ReplacePassword(rand.Text(), byReport, midnight)
	}
}

// accountKey returns the map key for a user name, which is case-insensitive.
func accountKey(name string) string { return strings.ToLower(name) }

func (u *Users) sortedAccounts() []*Account {
	accounts := make([]*Account, 0, len(u.accounts))
	for _, a := range u.accounts {
		accounts = append(accounts, a)
	}
	slices.SortFunc(accounts, func(a, b *Account) int { return strings.Compare(a.Name, b.Name) })
	return accounts
}

// Visit refreshes each account that matches the filter and calls f on it, in name order. It reports whether any account matched. A
// filter by ID is compared with the result of idOf. Visit holds u.mu, so f must not call methods of u. Lookups by name or ID do not
// sort the accounts, because clients make thousands of such lookups.
func (u *Users) Visit(wanted scim.Filter, idOf func(*Account) string, f func(a *Account, now time.Time)) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	now := u.now()
	found := u.matching(wanted, idOf)
	for _, a := range found {
		u.refresh(a, now)
		f(a, now)
	}
	return len(found) > 0
}

func (u *Users) matching(wanted scim.Filter, idOf func(*Account) string) []*Account {
	var a *Account
	switch wanted.Attribute {
	case "":
		return u.sortedAccounts()
	case "id":
		a = u.accountWith(wanted.Value, idOf)
	default:
		a = u.accounts[accountKey(wanted.Value)]
	}

	if a == nil {
		return nil
	}
	return []*Account{a}
}

// accountWith returns the account for which idOf returns id, or nil if there is none.
func (u *Users) accountWith(id string, idOf func(*Account) string) *Account {
	for _, a := range u.accounts {
		if strings.EqualFold(idOf(a), id) {
			return a
		}
	}
	return nil
}

// FusionID returns the account's ID in the pod's SCIM and userAccounts APIs.
func FusionID(a *Account) string { return a.ID }

// DomainID returns the account's ID in the identity domain.
func DomainID(a *Account) string { return a.DomainID }

// IsIdentityAdmin reports whether a user may use the SCIM and userAccounts APIs.
func (u *Users) IsIdentityAdmin(user string) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	a, ok := u.accounts[accountKey(user)]
	return ok && a.identityAdmin
}

// AccessTo returns the user's access to a module.
func (u *Users) AccessTo(module Module, user string) Access {
	if module == Common {
		return AccessGranted
	}

	u.mu.Lock()
	defer u.mu.Unlock()

	a, ok := u.accounts[accountKey(user)]
	if !ok {
		return AccessDenied
	}
	if access, ok := a.access[module]; ok {
		return access
	}
	return AccessDenied
}

// ForgetLogins clears the logs of logins and bearer requests, and resets State.RefusedInARowMax.
func (u *Users) ForgetLogins() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.bearers = journal.Ring[bearerEntry]{}
	for _, a := range u.accounts {
		a.logins = journal.Ring[Login]{}
		a.streak = streak{}
	}
}
