package users

import (
	"slices"
	"strings"
	"time"
)

// State describes a user, including details that a real administrator cannot see. It never contains the password.
type State struct {
	Name string `json:"name"`
	// ID is the user's GUID in SCIM and userAccounts: 32 hexadecimal digits in upper case.
	ID string `json:"id"`
	// DomainID is the user's separate ID in the identity domain: 32 hexadecimal digits in lower case.
	DomainID string `json:"domain_id"`
	// Federated reports whether the user must use single sign-on, in which case every password is refused.
	Federated bool `json:"federated"`
	// IdentityAdmin is the right to use the SCIM and userAccounts APIs.
	IdentityAdmin bool `json:"identity_admin"`
	// Disabled reports whether the user is suspended, which is the documented meaning of "active": false.
	Disabled bool `json:"disabled"`
	// Locked reports whether the user is locked. LockedUntil is when the lock expires.
	Locked      bool      `json:"locked"`
	LockedUntil time.Time `json:"locked_until,omitzero"`
	// APILockedUntil is when the API accepts logins again after an unlock, or zero if it already does.
	APILockedUntil time.Time `json:"api_locked_until,omitzero"`
	// Expired reports whether the password has expired and the Password Expiry Report has not yet replaced it.
	Expired     bool      `json:"expired"`
	PasswordSet time.Time `json:"password_set_time"`
	// PasswordTakenFrom is when the current password becomes effective, or zero if it already is.
	PasswordTakenFrom time.Time `json:"password_taken_from,omitzero"`
	// PasswordExpiry is zero for a password that never expires.
	PasswordExpiry time.Time `json:"password_expiry_time,omitzero"`
	// MustChange is true when the password has to be changed at the next sign-in.
	MustChange bool `json:"must_change"`
	// FailedInARow counts consecutive refused logins. As in Oracle, an accepted login or the end of a lock resets it.
	FailedInARow int `json:"failed_in_a_row"`
	// RefusedInARowMax is the longest streak of refused logins since the user was created or ResetLogs was called. The end of a lock
	// does not break a streak.
	RefusedInARowMax int `json:"refused_in_a_row_max"`
	// Locks is the number of times the user has been locked, by failed logins or by an administrator.
	Locks int `json:"locks"`
	// Roles lists the roles that the SCIM API shows for the user.
	Roles []Role `json:"roles"`
	// Access is the user's access to each module. Unlisted modules are denied.
	Access map[Module]Access `json:"access"`
}

// State returns the current state of a user.
func (u *Users) State(user string) (State, error) {
	var s State
	err := u.change(user, func(a *Account, now time.Time) { s = a.state(now) })
	return s, err
}

// States returns the states of all users, sorted by name.
func (u *Users) States() []State {
	u.mu.Lock()
	defer u.mu.Unlock()
	now := u.now()
	states := make([]State, 0, len(u.accounts))
	for _, a := range u.accounts {
		u.refresh(a, now)
		states = append(states, a.state(now))
	}
	slices.SortFunc(states, func(a, b State) int { return strings.Compare(a.Name, b.Name) })
	return states
}

// FailedInARow returns the user's State.FailedInARow, or zero for an unknown user.
func (u *Users) FailedInARow(user string) int {
	s, err := u.State(user)
	if err != nil {
		return 0
	}
	return s.FailedInARow
}

// A streak counts consecutive refused logins for tests. Unlike Account.Failed, it is not reset when a lock ends.
type streak struct{ current, longest int }

func (s *streak) add(accepted bool) {
	if accepted {
		s.current = 0
		return
	}
	s.current++
	s.longest = max(s.longest, s.current)
}
