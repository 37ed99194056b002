package byhand

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// recordRefusalOrLock records a refusal, a lock or an unlock that the current status shows. A later status may no longer show them: the
// reason of a disabled integration is always disabled_in_vault, and a directory shows a lock only until the unlock.
func (c *passwordChange) recordRefusalOrLock() {
	s := c.status
	if s.PasswordRefused || s.RefusedLogins > 0 || s.Held || s.DirectoryView.Locked {
		c.sawRefusalOrLock = true
	}

	// A directory may still show a lock that has expired, so the lock counts only if the engine also holds the account indefinitely.
	if s.DirectoryView.Locked && s.Held && s.HeldUntil == nil {
		c.awaitsUnlock = true
	}

	// After a refused release, the engine waits only in case somebody has unlocked the user. The person knows that better, and is asked.
	if s.Reason == account.ReasonUnlockedWaiting && s.HeldUntil != nil && !s.RefusedAfterRelease {
		c.unlockWaitEnd = *s.HeldUntil
	}
}

// inUnlockWait reports whether Oracle may still refuse the right password after an unlock.
func (c *passwordChange) inUnlockWait() bool { return c.now().Before(c.unlockWaitEnd) }

// askIfRecentlyUnlocked asks whether the user was unlocked within the policy's unlock_delay, and if so sets unlockWaitEnd. It asks only if
// this run has seen a refusal or a lock.
func (c *passwordChange) askIfRecentlyUnlocked(ctx context.Context) error {
	if !c.sawRefusalOrLock || c.unlockDelay == 0 {
		return nil
	}

	period := "minute"
	if c.unlockDelay > time.Minute {
		period = fmt.Sprintf("%.0f minutes", math.Ceil(c.unlockDelay.Minutes()))
	}
	c.sayf("Oracle can reject the right password of a user who was just unlocked or activated.")
	unlocked, err := c.confirm(ctx, "Did somebody unlock or activate the user in the last "+period+"?")
	if err != nil {
		return err
	}

	if c.awaitsUnlock && !unlocked {
		c.sayf("The directory has shown a lock. Unlock the user if it is still locked.")
		if answer, err := c.choose(ctx, "Is that done?", "done", "quit"); answer != "done" {
			return cmp.Or(err, context.Canceled) // quit ends the run as Ctrl-C does
		}
		unlocked = true
	}

	if unlocked {
		// Round up to a whole second, because the end of the wait is stored in paused_until, which has no fractions of a second.
		c.unlockWaitEnd = c.now().Add(c.unlockDelay + time.Second).Truncate(time.Second)
		c.awaitsUnlock = false
	}
	return nil
}

// recordUnlockWait records the wait in Vault, for a password that is already stored.
func (c *passwordChange) recordUnlockWait(ctx context.Context) (step, error) {
	if err := c.refresh(ctx); err != nil {
		return nil, err
	}
	return c.verifyAfterUnlockDelay, c.patchKeepingDisabled(ctx, c.unlockPauseFields(c.unlockWaitEnd))
}

// verifyAfterUnlockDelay waits until Oracle accepts logins after an unlock, and then verifies the stored password.
func (c *passwordChange) verifyAfterUnlockDelay(ctx context.Context) (step, error) {
	if err := c.refresh(ctx); err != nil {
		return nil, err
	}

	// Remember the version and the pause reason, to detect whether somebody else changes the integration during the wait.
	version := c.status.CredentialVersion
	reason := c.settings.PauseReason

	if c.inUnlockWait() {
		c.sayf("The login follows at %s. Keep the applications stopped.", clock.Readable(c.unlockWaitEnd))
		c.sayf("You can leave with Ctrl-C and run the command again, or enter skip for other choices.")
		if err := c.person.Wait(ctx, c.unlockWaitEnd.Sub(c.now())); err != nil {
			return nil, err
		}
	}
	if c.unlockWaitEnd.Sub(c.now()) > time.Second { // time is left, so the person has entered skip
		return c.askHowToContinue, nil
	}

	if err := c.refresh(ctx); err != nil {
		return nil, err
	}
	if !c.status.Disabled || c.status.CredentialVersion != version || c.settings.PauseReason != reason {
		return nil, errors.New("somebody else has changed the integration during the wait")
	}

	// Keep the checks paused during the login, but replace unlockPauseReason. A later run that found that reason would resume the wait and
	// log in without asking, even if this login has failed.
	if err := c.patchKeepingDisabled(ctx, c.pauseFields(c.now().Add(estate.PlannedChangeTimeout), changePauseReason)); err != nil {
		return nil, err
	}
	c.unlockWaitEnd = time.Time{}
	c.awaitsUnlock = false
	return c.verify(ctx, true)
}

// refusedSince reports whether Oracle has refused the stored password in a check at or after the given time.
func (c *passwordChange) refusedSince(at time.Time) bool {
	s := c.status
	return s.PasswordRefused && s.LastCheck != nil && !s.LastCheck.Before(at)
}
