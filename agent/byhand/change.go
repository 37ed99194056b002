// Package byhand leads a person through the change of a password in Fusion, for the command change-password.
//
// The integration is disabled while Fusion and Vault may have different passwords, so that no application can lock the account. Its
// checks are paused for the same reason. All progress is kept in Vault, so anybody can continue a change that was interrupted.
package byhand

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/fleet"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// A change holds the state of one run.
type change struct {
	integration
	person Person

	resumed  bool // the integration was already disabled
	troubled bool // the password may have been set earlier, and the user may have been locked
	verified bool // Oracle has accepted the stored password in this run
	enabled  bool // this run has enabled the integration

	password secret.Value
	setAt    time.Time // when password was set in Fusion, or zero if the person has to say
	replaces int64     // the credential version before password was entered
}

// A step does a part of the change, and returns the next one, or nil at the end.
type step func(context.Context) (step, error)

// Change leads the person through the change of the password of s, whose status was read when Vault's clock showed now. It ends with a
// line that says what applications get, and returns the command's exit code.
func Change(ctx context.Context, vault Vault, person Person, s estate.Status, now time.Time) int {
	c := &change{person: person, integration: integration{vault: vault, mount: s.Mount, name: s.Name, clockLead: time.Until(now)}}
	var err error
	for next := step(c.introduce); next != nil && err == nil; {
		next, err = next(ctx)
	}
	return c.conclude(ctx, err)
}

// introduce shows what the change affects, and asks whether to begin.
func (c *change) introduce(ctx context.Context) (step, error) {
	if err := c.load(ctx); err != nil {
		return nil, err
	}
	s := c.status
	if err := checkApplies(s); err != nil {
		return nil, err
	}
	c.resumed = s.Disabled
	c.troubled = s.Disabled
	c.person.Step("1. Stop programs that keep a copy of the password")
	c.sayf("%s is the user %s on %s.", c.name, c.entry.Username, s.ServerURL)
	c.sayf("Recent readers of its password: %s.", readerNames(s.Usage.RecentReaders(c.now())))
	c.sayf("While it is disabled, applications, proxies and readers of tokens get nothing from Vault, and the agent's receivers get an alert.")
	c.sayf("Stop programs that keep a copy yourself, including those that read a file from Vault Agent.")
	if c.resumed {
		c.sayf("%s is already disabled. If you did not do that, find out why before you enable it.", c.name)
		if c.entry.PauseReason == pauseForChange {
			c.sayf("This command has disabled it. If a colleague is still running it, choose quit: the password may be about to change.")
		}
		return c.decide, nil
	}
	if s.RotatesInTime(c.now()) && !s.Critical() {
		c.sayf("The engine rotates this password on %s, so it needs no change by hand. To rotate it now, run `%s` instead.",
			clock.Stamp(*s.NextRotation), estate.Command("rotate", c.mount, c.name))
	}
	if yes, err := c.confirm(ctx, "Are those programs stopped, and may "+c.name+" be disabled now?"); !yes {
		return nil, err
	}
	return c.withdraw, nil
}

// checkApplies returns an error if the password of s cannot be changed by hand.
func checkApplies(s estate.Status) error {
	switch {
	case s.Access == account.AccessToken:
		return fmt.Errorf("%s has only tokens, and no password to change", s.Name)
	case s.Standby != nil:
		return fmt.Errorf("%s is a pair, which needs no interruption: run `%s` instead", s.Name, estate.Command("rotate", s.Mount, s.Name))
	case s.Phase != account.PhaseIdle:
		return fmt.Errorf("a rotation of %s is not finished: for the next step, run `%s`", s.Name, estate.Command("status", s.Mount, s.Name))
	}
	return nil
}

func readerNames(readers []estate.Reader) string {
	if len(readers) == 0 {
		return "none that Vault knows of"
	}
	var names []string
	for _, reader := range readers {
		names = append(names, reader.Name+" at "+clock.Stamp(reader.Time))
	}
	return fleet.Abbreviate(names)
}

// withdraw disables the integration, and waits until applications that obey ttl have dropped the password.
func (c *change) withdraw(ctx context.Context) (step, error) {
	c.person.Step("2. Wait until applications have dropped the old password")
	if err := c.disable(ctx); err != nil {
		return nil, err
	}
	c.sayf("%s is disabled. Wait before your next step in Fusion.", c.name)
	if err := c.person.Wait(ctx, cachedFor(c.status, c.now())); err != nil {
		return nil, err
	}
	if err := c.refresh(ctx); err != nil {
		return nil, err
	}
	if !c.status.Disabled {
		return nil, errors.New("somebody has enabled the integration meanwhile: change nothing in Fusion, and agree on a time first")
	}
	return c.setInFusion, checkApplies(c.status)
}

// cachedFor returns how long applications that obey ttl may still use the password of an integration that is disabled now.
func cachedFor(s estate.Status, now time.Time) time.Duration {
	const lastRequests = 2 * time.Second // for requests that are on their way to Oracle
	left := account.MinCredentialTTL
	for _, read := range []*time.Time{s.Usage.LastRead, s.Usage.Since} { // reads before the engine's start may be unknown
		if read != nil && s.NextRotation != nil {
			left = max(left, read.Add(account.MaxCredentialTTL).Sub(now))
		}
	}
	return left + lastRequests
}

// setInFusion waits until the person has set the password.
func (c *change) setInFusion(ctx context.Context) (step, error) {
	s := c.status
	c.troubled = c.troubled || s.PasswordRefused || s.Held || s.View.Locked
	c.person.Step("3. Set the password in Fusion")
	c.sayf("Set a new password for %s, unless it has a valid one that you want to store. Unlock the user if it is locked.", c.entry.Username)
	if c.troubled {
		c.sayf("Then sign in to Fusion once with that password, so that Oracle counts failed logins from 0 again.")
	}
	answer, err := c.choose(ctx, "Is that done?", "done", "quit")
	if answer != "done" {
		return c.decide, err
	}
	c.setAt = c.now()
	if c.troubled {
		c.setAt = time.Time{}
	}
	if c.refresh(ctx) == nil && !c.status.Disabled { // after an error, the write of the password offers a retry
		c.sayf("Somebody has enabled %s meanwhile, so it is being disabled again. Applications may have locked the user.", c.name)
		c.troubled = true
		return c.withdraw, nil
	}
	return c.enter, nil
}

// enter asks for the password, and for its date if that is not known.
func (c *change) enter(ctx context.Context) (next step, err error) {
	c.person.Step("4. Store the password in Vault")
	c.replaces = c.status.Version
	c.verified = false
	if c.password, err = c.askPassword(ctx); err != nil {
		return nil, err
	}
	if c.setAt.IsZero() { // asked last, so that nobody types the password here from habit
		c.setAt, err = c.askDate(ctx)
	}
	return c.storeVerified, err
}

// storeVerified stores the password if Oracle accepts it. After an unlock it sends no login.
func (c *change) storeVerified(ctx context.Context) (step, error) {
	if unlocked, err := c.askUnlocked(ctx); unlocked || err != nil {
		return c.storeAfterUnlock, err
	}
	loggedIn, err := c.store(ctx, true)
	switch {
	case err != nil:
		return c.afterFailure(ctx, err)
	case !loggedIn:
		return c.testStored, nil
	}
	c.verified = true
	c.sayf("Oracle has accepted the password, and Vault has stored it.")
	return c.serve, nil
}

// store writes the password, and then its date if it differs from the stored password. It reports whether the write has logged in,
// which a write of the stored password does not.
func (c *change) store(ctx context.Context, verify bool) (loggedIn bool, err error) {
	written, err := c.writePassword(ctx, c.password, verify)
	if err != nil {
		return false, err
	}
	setDate := shell.Mount(c.mount).Patch("integrations/"+c.name, "password_set_time="+clock.Stamp(c.setAt))
	if c.status.Version == c.replaces {
		c.sayf("Vault already has this password, so it keeps its date. If it was set again in Fusion, run `%s`.", setDate)
	} else if err := c.writeDate(ctx, c.setAt); err != nil {
		c.sayf("The password is stored, but not its date (%v). Run `%s`.", err, setDate)
	}
	return written && verify, nil
}

// afterFailure asks what to do about a password that was not stored.
func (c *change) afterFailure(ctx context.Context, failure error) (step, error) {
	c.troubled = true
	c.sayf("That failed: %v", failure)
	return c.menu(ctx,
		option{"retype", "enter the password again", c.enter},
		option{"retry", "send the same password again, which may cost a failed login", c.storeVerified},
		option{"store", "store it without a login (verify_connection=false)", c.storeUnverified},
		option{"quit", "give up this password", c.decide})
}

func (c *change) storeUnverified(ctx context.Context) (step, error) {
	if unlocked, err := c.askUnlocked(ctx); unlocked || err != nil {
		return c.storeAfterUnlock, err
	}
	if _, err := c.store(ctx, false); err != nil {
		return c.afterFailure(ctx, err)
	}
	c.sayf("The password is stored without a login.")
	return c.decide, nil
}

// storeAfterUnlock stores the password without a login, and ends this run.
func (c *change) storeAfterUnlock(ctx context.Context) (step, error) {
	err := c.pauseAfterUnlock(ctx)
	if err == nil {
		_, err = c.store(ctx, false)
	}
	if err != nil {
		return c.afterFailure(ctx, err)
	}
	c.sayf("The password is stored without a login, because Oracle can refuse it after an unlock. Keep all programs stopped.")
	return nil, nil
}

// decide asks what to do while the integration is disabled, and its stored password is not verified.
func (c *change) decide(ctx context.Context) (step, error) {
	if err := c.refresh(ctx); err != nil {
		return nil, err
	}
	if set := c.status.PasswordSet; set != nil {
		c.sayf("The password in Vault is dated %s.", clock.Stamp(*set))
	}
	if until := c.unlockEnds(); !until.IsZero() {
		c.sayf("The user was unlocked, so until %s a test may fail, and applications may lock it again.", clock.Stamp(until))
	} else if c.status.PasswordRefused {
		c.sayf("Oracle refused it at the last login.")
	}
	return c.menu(ctx,
		option{"change", "store another password", c.withdraw},
		option{"test", "log in with the password in Vault, if Fusion has the same one", c.testStored},
		option{"enable", "enable " + c.name + " without a login", c.serve},
		option{"quit", "leave " + c.name + " disabled", nil})
}

// testStored logs in once with the stored password.
func (c *change) testStored(ctx context.Context) (step, error) {
	warnings, err := c.release(ctx, false)
	if namesField(warnings, "count_reset") {
		c.sayf("Four logins in a row have failed, and a fifth may lock the account.")
		if yes, err := c.confirm(ctx, "Has somebody unlocked the user since, or signed in with the right password?"); !yes {
			return c.decide, err
		}
		warnings, err = c.release(ctx, true)
	}
	if namesField(warnings, "operator_login_budget") { // the engine's own budget may still allow the login
		_, err = c.logIn(ctx, "check", nil)
	}
	c.verified = err == nil && loginAccepted(c.status)
	switch {
	case c.verified:
		c.sayf("Oracle has accepted the password in Vault.")
		return c.serve, nil
	case err != nil:
		c.sayf("That failed: %v", err)
	case c.status.NoResult:
		c.sayf("The password is not verified: %s", strings.Join(warnings, "; "))
	default:
		c.sayf("The login failed, and about five failed logins lock the account. Look at the user in Fusion before you try again.")
	}
	c.troubled = true
	return c.decide, nil
}

// namesField reports whether a warning names a field. Warnings have no codes, so that is how the guard's denials differ.
func namesField(warnings []string, field string) bool {
	return slices.ContainsFunc(warnings, func(w string) bool { return strings.Contains(w, field) })
}

// loginAccepted reports whether the answer to a release or check shows that it has logged in.
func loginAccepted(s estate.Status) bool {
	lastCheckWorked := s.LastSuccess != nil && s.LastCheck != nil && s.LastSuccess.Equal(*s.LastCheck)
	return lastCheckWorked && !s.NoResult && !s.PasswordRefused && s.Phase == account.PhaseIdle
}

// serve enables the integration. It asks first, unless this run has disabled it and Oracle has accepted the password.
func (c *change) serve(ctx context.Context) (step, error) {
	c.person.Step("5. Serve the password")
	if !c.verified {
		c.sayf("No login has verified the password in Vault. If Oracle refuses it, applications will lock the account.")
	}
	if c.resumed || !c.verified {
		if yes, err := c.confirm(ctx, "Enable "+c.name+"?"); !yes {
			return nil, err
		}
	}
	if err := c.enable(ctx); err != nil {
		return nil, err
	}
	c.enabled = true
	c.sayf("Start each stopped program only when its copy has this password. Vault Agent can need another minute to write it.")
	return nil, nil
}
