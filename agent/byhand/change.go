// Package byhand leads a person through the change of a password or an unlock in Fusion, for the command change-password.
//
// The integration is disabled while Fusion and Vault may have different passwords, so that no application can lock the account. Its
// checks are paused for the same reason. All progress is kept in Vault, so anybody can continue a change that was interrupted.
package byhand

import (
	"context"
	"errors"
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/fleet"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// A passwordChange holds the state of one run of the command change-password.
type passwordChange struct {
	integration
	person   Person
	location estate.Location

	wasAlreadyDisabled   bool // the integration was disabled before this run began
	verified             bool // Oracle has accepted the stored password in this run
	reenabledIntegration bool

	// sawRefusalOrLock records that Oracle may have refused the password or locked the user. It is set if a status shows that, or if the
	// person answers "keep", which suggests an unlock.
	sawRefusalOrLock bool

	awaitsUnlock  bool      // the directory has shown a lock, and the wait after its unlock has not begun
	unlockWaitEnd time.Time // until when Oracle may refuse the right password after an unlock, or zero

	password             secret.Value
	passwordSetAt        time.Time // when password was set in Fusion, or zero if the person must be asked
	oldCredentialVersion int64     // the credential version before password was entered
}

// A step performs one part of a password change. It returns the next step, or nil at the end.
type step func(context.Context) (step, error)

// ChangePassword leads the person through changing the password of the integration with status s, which was read when Vault's clock showed
// now. It ends with a line that says what applications get from Vault, and returns the command's exit code.
func ChangePassword(ctx context.Context, vault Vault, person Person, s estate.Status, now time.Time) int {
	c := &passwordChange{
		person:   person,
		location: s.Location(),
		integration: integration{
			vault:     vault,
			mount:     s.Mount,
			name:      s.Name,
			clockLead: time.Until(now),
		},
	}

	var err error
	for next := step(c.introduceAndConfirm); next != nil && err == nil; {
		next, err = next(ctx)
	}
	return c.conclude(ctx, err)
}

// introduceAndConfirm shows what the change affects, and asks whether to begin.
func (c *passwordChange) introduceAndConfirm(ctx context.Context) (step, error) {
	if err := c.load(ctx); err != nil {
		return nil, err
	}

	s := c.status
	if err := requireChangeablePassword(s); err != nil {
		return nil, err
	}

	c.wasAlreadyDisabled = s.Disabled // an earlier run may have stopped halfway
	c.recordRefusalOrLock()

	c.person.ShowHeading("1. Stop applications")
	c.sayf("%s is the user %s on %s.", c.name, c.settings.Username, s.ServerURL)
	c.sayf("Recent readers in Vault: %s.", readerNames(s.Usage.RecentReaders(c.now())))
	c.warnIfPasswordLoginsEnded()

	if s.PasswordRefused {
		c.sayf("Stop every application now, unless it uses the proxy. Each login with the rejected password brings the account closer to a lock.")
	} else {
		c.sayf("Stop every application, unless it uses the proxy, or reads Vault each minute and stops when that fails.")
	}

	if c.wasAlreadyDisabled {
		return c.resume, nil
	}

	c.sayf(openFusionAdvice)
	c.sayf("Until step 5, even proxies and readers of tokens get nothing. After %.0f minutes, that raises an alert.", estate.PlannedChangeTimeout.Minutes())

	// The change may be needless if Oracle rejects only Vault's logins, or if the engine rotates the password in time.
	if s.PasswordRefused && s.State == account.StateRejected && !s.PasswordExpiredOrReplaced(c.now()) {
		c.sayf("If applications still work, answer no and change nothing: Oracle may be rejecting only Vault. When Oracle accepts Vault's logins "+
			"again, run `%s`. But go on if applications may have a newer password than Vault, as after a restore or a change in Fusion.",
			shell.Mount(c.mount).Write("reconcile/"+c.name, "action=release"))
	}
	if s.RotatesInTime(c.now()) && !s.Critical() {
		c.sayf("The engine rotates this password on %s, so it needs no change by hand. To rotate it now, run `%s` instead.",
			clock.Readable(*s.NextRotation), estate.AgentCommandLine("rotate", c.mount, c.name))
	}

	if yes, err := c.confirm(ctx, "Are the applications stopped, and may "+c.location.Qualify(c.name)+" be disabled now?"); !yes {
		return nil, err
	}
	return c.disableAndAwaitTTL, nil
}

// warnIfPasswordLoginsEnded warns that a new password would not help, if the status shows that Oracle has ended password logins or may have.
func (c *passwordChange) warnIfPasswordLoginsEnded() {
	const useless = "A new password would not help then, and would replace a valid password."
	switch {
	case c.status.PasswordLoginsMaybeEnded:
		c.sayf("%s %s", wording.DeadlineAdvice, useless)
	case c.status.Reason == account.ReasonPasswordLoginsEnded:
		c.sayf("%s %s", wording.SignerDeadlineAdvice, useless)
	}
}

// openFusionAdvice is shown before the integration is disabled, so that the outage of the applications does not include the time that the
// person needs to find the user in Fusion.
const openFusionAdvice = "Open the user in Fusion (Tools > Security Console > Users), but change nothing yet."

// resume continues a password change for an integration that was disabled before this run. If an earlier run recorded a wait after an
// unlock, resume continues that wait. Otherwise it asks what to do, because Fusion's password may differ from the stored one by now.
func (c *passwordChange) resume(ctx context.Context) (step, error) {
	if end := c.storedUnlockWaitEnd(); !end.IsZero() && !c.refusedSince(end) {
		c.unlockWaitEnd = end
		c.person.ShowHeading(verifyStepTitle)
		return c.verifyAfterUnlockDelay, nil
	}

	c.sayf(openFusionAdvice)
	if c.ownsPause() {
		c.sayf("%s is disabled, because a change was begun and not finished. If a colleague is still at it, press Ctrl-C.", c.name)
	} else {
		c.sayf("%s is already disabled. If you did not do that, find out why before you enable it.", c.name)
	}

	yes, err := c.confirm(ctx, "Are the applications stopped, and do you want to store a password for "+c.location.Qualify(c.name)+"?")
	if !yes {
		return c.askHowToContinue, err
	}
	return c.disableAndAwaitTTL, nil
}

// requireChangeablePassword returns an error unless the integration with status s has a password that can be changed by hand.
func requireChangeablePassword(s estate.Status) error {
	switch {
	case s.Unreadable():
		return fmt.Errorf("storage cannot read an entry that %s needs: for the next step, run `%s`", s.Name, estate.AgentCommandLine("status", s.Mount, s.Name))
	case s.Watched():
		return RefuseWatched(s)
	case s.HasClientSecret():
		return fmt.Errorf("%s has a client secret, and no password to change: regenerate it in the identity domain, and run `%s`",
			s.Name, shell.Mount(s.Mount).Patch("integrations/"+s.Name, "client_secret=@FILE"))
	case s.Access == account.AccessToken:
		return fmt.Errorf("%s has only tokens, and no password to change", s.Name)
	case s.Standby != nil && s.PasswordLoginsMaybeEnded:
		return fmt.Errorf("%s is a pair, and Oracle may have ended password logins: for the next step, run `%s`",
			s.Name, estate.AgentCommandLine("status", s.Mount, s.Name))
	case s.Standby != nil && s.RotationOff():
		return fmt.Errorf("%s is a pair, which needs no interruption: make sure that no application keeps a copy of the password of %s, "+
			"which a rotation ends, and run `%s` instead",
			s.Name, s.Standby.Username, s.PairRotationCommand())
	case s.Standby != nil:
		return fmt.Errorf("%s is a pair, which needs no interruption: run `%s` instead", s.Name, estate.AgentCommandLine("rotate", s.Mount, s.Name))
	case s.RotationPhase != account.PhaseIdle:
		return fmt.Errorf("a rotation of %s is not finished: for the next step, run `%s`", s.Name, estate.AgentCommandLine("status", s.Mount, s.Name))
	}
	return nil
}

func readerNames(readers []estate.PasswordReader) string {
	if len(readers) == 0 {
		return "none that Vault knows of"
	}
	var names []string
	for _, reader := range readers {
		names = append(names, reader.Name+" at "+clock.Readable(reader.LastReadAt))
	}
	return fleet.Abbreviate(names)
}

// disableAndAwaitTTL disables the integration, and waits until applications that obey ttl have dropped the password.
func (c *passwordChange) disableAndAwaitTTL(ctx context.Context) (step, error) {
	c.person.ShowHeading("2. Wait until applications have dropped the old password")
	if err := c.disableAndPause(ctx); err != nil {
		return nil, err
	}

	c.sayf("%s is disabled. If no application is running, enter skip.", c.name)
	if err := c.person.Wait(ctx, remainingCacheTime(c.status, c.now())); err != nil {
		return nil, err
	}

	if err := c.refresh(ctx); err != nil {
		return nil, err
	}
	if !c.status.Disabled {
		return nil, errors.New("somebody has enabled the integration meanwhile: change nothing in Fusion, and agree on a time first")
	}
	return c.showFusionInstructions, requireChangeablePassword(c.status)
}

// remainingCacheTime returns how long applications that obey ttl may still use the password of an integration that is disabled now.
func remainingCacheTime(s estate.Status, now time.Time) time.Duration {
	const lastRequests = 2 * time.Second // extra time for requests that are already on their way to Oracle
	left := account.MinCredentialTTL
	// With a scheduled rotation, the last reader may have got the longest ttl. The engine may not know of reads before its process started,
	// so that start counts as a read too.
	for _, read := range []*time.Time{s.Usage.LastRead, s.Usage.ProcessTrackedSince} {
		if read != nil && s.NextRotation != nil {
			left = max(left, read.Add(account.MaxCredentialTTL).Sub(now))
		}
	}
	return left + lastRequests
}

// showFusionInstructions says what to do in Fusion.
func (c *passwordChange) showFusionInstructions(context.Context) (step, error) {
	c.recordRefusalOrLock()

	c.person.ShowHeading("3. Unlock the user or set the password in Fusion")
	how := "with Reset Password"
	// After an administrator's reset, Oracle may demand another change, so the user has to set the final password.
	if c.status.DirectoryView.MustChange {
		how = "by signing in as that user, after Reset Password if nobody knows the old one"
	}
	if !c.passwordExpiredOrReplaced() {
		c.sayf("If %s is only locked or inactive, unlock or activate the user, and answer keep. That tests the password in Vault, "+
			"which you need not know.", c.settings.Username)
	}
	c.sayf("To change the password, give %s a new one %s, unless it has a valid one that you want to store. "+
		"Unlock or activate the user if necessary, and answer done.", c.settings.Username, how)
	if c.sawRefusalOrLock {
		c.sayf("If you set a password, sign in to Fusion once with it, so that Oracle resets its failed-login counter. If you activate the user, " +
			"lock and unlock it for the same reason.")
	}
	return c.askIfDoneInFusion, nil
}

// passwordExpiredOrReplaced reports whether the directory shows that the stored password has expired or was replaced.
func (c *passwordChange) passwordExpiredOrReplaced() bool {
	s := c.status
	return s.DirectoryView.Expired || s.DirectoryView.MustChange || s.DirectoryHasNewerPassword
}

// askIfDoneInFusion waits until the person has finished in Fusion.
func (c *passwordChange) askIfDoneInFusion(ctx context.Context) (step, error) {
	answer, err := c.choose(ctx, "Is that done?", "done", "keep", "quit")
	if err != nil || answer == "quit" {
		return c.askHowToContinue, err
	}

	// An error of refresh is ignored here. If Vault keeps failing, the next request offers a retry or ends the run.
	if c.refresh(ctx) == nil && !c.status.Disabled {
		c.sayf("Somebody has enabled %s meanwhile, so it is being disabled again. Applications may have locked the user.", c.name)
		return c.disableAndAwaitTTL, nil
	}

	c.recordRefusalOrLock()
	if answer == "keep" {
		return c.proceedWithStoredPassword, nil
	}

	c.passwordSetAt = c.now()
	// The password may have been set in Fusion before this run. A zero time makes askSetDateAndUnlock ask for the date.
	if c.sawRefusalOrLock || c.wasAlreadyDisabled {
		c.passwordSetAt = time.Time{}
	}
	return c.beginPasswordEntry, nil
}

// confirmAndEnable enables the integration. It asks first, unless this run has disabled it and Oracle has accepted the password.
func (c *passwordChange) confirmAndEnable(ctx context.Context) (step, error) {
	c.person.ShowHeading("5. Serve the password")
	if !c.verified {
		c.sayf("No login has verified the password in Vault. If Oracle rejects it, applications will lock the account.")
	}
	if c.wasAlreadyDisabled || !c.verified {
		if yes, err := c.confirm(ctx, "Enable "+c.location.Qualify(c.name)+"?"); !yes {
			return nil, err
		}
	}

	if err := c.enable(ctx); err != nil {
		return nil, err
	}
	c.reenabledIntegration = true
	c.sayf("Restart Vault Agent where it is used. Start each application only when its copy has this password.")
	return nil, nil
}

// RefuseWatched returns an error for a watched user. Call it before ChangePassword, whose last line assumes that Vault serves a credential.
func RefuseWatched(s estate.Status) error {
	if !s.Watched() {
		return nil
	}
	return fmt.Errorf("%s is only watched, so Vault has no password to change: change the password in Fusion, and give it to whoever uses it", s.Name)
}
