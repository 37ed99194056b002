package users

import (
	"fmt"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/policy"
	"vault-plugin-secrets-oracle-financials/oraclesim/switches"
)

// Values of PasswordChange.By.
const (
	byAdmin  = "admin"
	byReport = "report"
	bySelf   = "self"
	// ByReset marks a reset to a random password. The caller's name follows this prefix.
	ByReset = "reset:"
)

// A PasswordChange records a change of a user's password on the pod, without the password.
type PasswordChange struct {
	// Time is read from the pod's clock.
	Time time.Time `json:"time"`
	// By is the source of the change: "admin" (Pod.SetPassword or the control port), "report" (the Password Expiry Report), "self"
	// (the user, through SCIM or userAccounts), "scim:CALLER", "user_accounts:CALLER", "domain:CLIENT", or "reset:CALLER" (a reset to
	// a random password).
	By string `json:"by"`
}

// PasswordChanges returns the user's last 10,000 password changes, oldest first. It omits changes that had no effect on the pod
// because of Switches.ScimPasswordIgnored or Switches.DomainNotLoginStore. ResetLogs does not clear this history.
func (u *Users) PasswordChanges(user string) []PasswordChange {
	u.mu.Lock()
	defer u.mu.Unlock()
	a, ok := u.accounts[accountKey(user)]
	if !ok {
		return nil
	}
	u.refresh(a, u.now()) // the nightly expiry report may have to replace the password
	return a.changes.All()
}

// ReplacePassword sets the password and logs the change.
func (a *Account) ReplacePassword(password, by string, at time.Time) {
	a.setPassword(password, at)
	a.changes.Add(PasswordChange{Time: at, By: by})
	a.Modified = at
}

// SetByDirectory sets a password on behalf of the SCIM API or the identity domain. Depending on the switches, it may also delay the
// change, require another change, or unlock the user. If Account.Allows rejects the password, nothing changes.
func (a *Account) SetByDirectory(password, by string, now time.Time, s switches.Switches) error {
	if err := a.Allows(password, now, s); err != nil {
		return err
	}

	before := a.effectivePassword(now)
	a.ReplacePassword(password, by, now)
	a.previous = before
	a.effectiveAt = now.Add(s.PasswordDelay)
	a.MustChange = s.ResetForcesChange && by != bySelf
	if s.PatchUnlocks {
		a.Unlock(now, s)
		a.Failed = 0
	}

	return nil
}

// Allows returns an error if setting password would violate the policy, the history or the minimum age.
func (a *Account) Allows(password string, now time.Time, s switches.Switches) error {
	if err := policy.Check(password, s); err != nil {
		return err
	}

	remembered := a.history[max(0, len(a.history)-s.PasswordHistory):]
	if slices.Contains(remembered, DigestOf(password)) {
		return fmt.Errorf("it is one of the last %d passwords", s.PasswordHistory)
	}
	if now.Before(a.PasswordSet.Add(s.PasswordMinAge)) {
		return fmt.Errorf("the current password is younger than %v", s.PasswordMinAge)
	}
	return nil
}

// ByCaller returns a value for PasswordChange.By: "self" if the account is the caller's own, and prefix+caller otherwise.
func ByCaller(prefix, caller string, a *Account) string {
	if caller == a.Name {
		return bySelf
	}
	return prefix + caller
}
