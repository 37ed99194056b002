package users

import (
	"crypto/rand"
	"fmt"
	"slices"
	"time"
)

// SetPassword sets a password as an administrator does, which resets its age and clears MustChange. It does not affect a lock,
// APILockLag or the count of failed logins. No policy is checked, so the new password may equal the old password.
func (u *Users) SetPassword(user, password string) error {
	if password == "" {
		return fmt.Errorf("user %q needs a password", user)
	}
	return u.change(user, func(a *Account, now time.Time) { a.ReplacePassword(password, byAdmin, now) })
}

// HasPassword reports whether password is the user's current password. It is not counted or logged as a login.
func (u *Users) HasPassword(user, password string) bool {
	has := false
	err := u.change(user, func(a *Account, _ time.Time) { has = a.password == DigestOf(password) })
	return err == nil && has
}

// TryPassword returns the outcome that a login at the pod would have now. It is not counted or logged, so it cannot lock the user.
func (u *Users) TryPassword(user, password string) (Reason, error) {
	reason := ReasonPasswordLoginsEnded
	err := u.change(user, func(a *Account, now time.Time) {
		if !u.switches.PasswordLoginsEnded {
			tried := *a
			reason = tried.login(password, now, u.switches)
		}
	})
	return reason, err
}

// SetPrivilege sets the user's access to a module.
func (u *Users) SetPrivilege(user string, module Module, access Access) error {
	if err := validateAccess(module, access); err != nil {
		return err
	}
	return u.change(user, func(a *Account, _ time.Time) { a.access[module] = access })
}

// Lock locks a user for Switches.LockDuration, as an administrator does.
func (u *Users) Lock(user string) error {
	return u.change(user, func(a *Account, now time.Time) { a.LockByAdmin(now, u.switches) })
}

// Unlock unlocks a user and clears the failure count, as an administrator does in the Security Console. The API keeps refusing logins
// for Switches.APILockLag. Unlock does nothing if the user is not locked.
func (u *Users) Unlock(user string) error {
	return u.change(user, func(a *Account, now time.Time) { a.Unlock(now, u.switches) })
}

// Disable suspends a user: every login is refused.
func (u *Users) Disable(user string) error {
	return u.change(user, func(a *Account, _ time.Time) { a.Disabled = true })
}

// Enable ends a suspension.
func (u *Users) Enable(user string) error {
	return u.change(user, func(a *Account, _ time.Time) { a.Disabled = false })
}

// SetIdentityAdmin grants or revokes the right to use the SCIM and userAccounts APIs.
func (u *Users) SetIdentityAdmin(user string, granted bool) error {
	return u.change(user, func(a *Account, _ time.Time) { a.identityAdmin = granted })
}

// SetFederated sets whether the user's password logins are refused, as when a sign-on policy requires a second factor.
func (u *Users) SetFederated(user string, federated bool) error {
	return u.change(user, func(a *Account, _ time.Time) { a.federated = federated })
}

// SetMustChange sets whether the user must change the password at the next sign-in. Until then logins are refused, unless
// Switches.MustChangeAccepted is set.
func (u *Users) SetMustChange(user string, must bool) error {
	return u.change(user, func(a *Account, _ time.Time) { a.MustChange = must })
}

// Expire makes the user's password expire now, even if it had no expiry.
func (u *Users) Expire(user string) error {
	return u.change(user, func(a *Account, now time.Time) { a.PasswordExpiry = now })
}

// RunExpiryReport simulates Oracle's scheduled Password Expiry Report and returns the sorted names of the affected users. It replaces
// each expired password with an unknown random one, so the old password is then refused as wrong (Oracle Applications, Password
// Expiry Report: "automatically resets the password").
func (u *Users) RunExpiryReport() []string {
	u.mu.Lock()
	defer u.mu.Unlock()

	var replaced []string
	if u.switches.ExpiryReportOff {
		return replaced
	}

	now := u.now()
	for _, a := range u.accounts {
		if a.Expired(now) {
			a.ReplacePassword(rand.Text(), byReport, now)
			replaced = append(replaced, a.Name)
		}
	}

	slices.Sort(replaced)
	return replaced
}
