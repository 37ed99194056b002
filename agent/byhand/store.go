package byhand

import (
	"context"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// stopBeforeUnlockAdvice is shown whenever Oracle has refused a password. If an application has locked the user and keeps running, it would
// lock the user again after the unlock.
const stopBeforeUnlockAdvice = "An application with the old password may have locked the user. Look in Fusion, and stop that application " +
	"before you unlock the user."

// beginPasswordEntry asks for the password.
func (c *passwordChange) beginPasswordEntry(ctx context.Context) (next step, err error) {
	c.person.ShowHeading("4. Store the password in Vault")
	c.oldCredentialVersion = c.status.CredentialVersion
	c.verified = false
	c.password, err = c.askPassword(ctx)
	if err == nil && c.password.IsZero() {
		c.sayf("You entered no password. To test the one in Vault, answer keep. To enter another, answer done.")
		return c.askIfDoneInFusion, nil
	}
	return c.verifyAndStore, err
}

// verifyAndStore stores the entered password if Oracle accepts a login with it. During the wait after an unlock, Oracle may refuse the right
// password, so verifyAndStore leaves the write to storeUnverified, which sends no login.
func (c *passwordChange) verifyAndStore(ctx context.Context) (step, error) {
	if err := c.askSetDateAndUnlock(ctx); err != nil || c.inUnlockWait() {
		return c.storeUnverified, err
	}

	differed, err := c.store(ctx, true)
	if engine.FaultOf(err).Denial == string(lockout.DenyRefusedInARow) {
		return c.storeAfterCountReset, nil
	}
	if err != nil {
		return c.askAfterStoreFailure(ctx, err)
	}
	if !differed { // the engine does not verify an unchanged password, so test it separately
		return c.testStored, nil
	}

	c.verified = true
	c.sayf("Oracle has accepted the password, and Vault has stored it.")
	return c.confirmAndEnable, nil
}

// storeAfterCountReset handles a password that the guard does not let a write test, because four logins have failed. If Oracle's count was
// reset since, it stores the password, and tests it with that confirmation.
func (c *passwordChange) storeAfterCountReset(ctx context.Context) (step, error) {
	reset, err := c.confirmCountReset(ctx)
	if err != nil {
		return nil, err
	}
	if !reset {
		c.sayf("No login was sent. Sign in once with the right password, or lock and unlock the user, and then choose retry.")
		c.sawRefusalOrLock = true
		return c.askWhatToDoWithPassword, nil
	}

	if _, err := c.store(ctx, false); err != nil {
		return c.askAfterStoreFailure(ctx, err)
	}
	return c.verify(ctx, true)
}

// askBeforeUnverifiedStore asks for the password's date and about a recent unlock, if needed. The next step stores the password without a login.
func (c *passwordChange) askBeforeUnverifiedStore(ctx context.Context) (step, error) {
	return c.storeUnverified, c.askSetDateAndUnlock(ctx)
}

// storeUnverified stores the password without a login.
func (c *passwordChange) storeUnverified(ctx context.Context) (step, error) {
	if _, err := c.store(ctx, false); err != nil {
		return c.askAfterStoreFailure(ctx, err)
	}
	c.sayf("The password is stored without a login.")

	if c.inUnlockWait() {
		return c.verifyAfterUnlockDelay, nil
	}
	return c.askHowToContinue, nil
}

// askSetDateAndUnlock asks when the password was set, if that is not known, and then about a recent unlock. These questions come after the
// password prompt, so that nobody types the password from habit at a prompt that echoes it.
func (c *passwordChange) askSetDateAndUnlock(ctx context.Context) error {
	if c.passwordSetAt.IsZero() {
		set, err := c.askPasswordSetDate(ctx)
		if err != nil {
			return err
		}
		c.passwordSetAt = set
	}
	return c.askIfRecentlyUnlocked(ctx)
}

// store writes the entered password to Vault and, if it is new, the time when it was set in Fusion. It reports whether this write has
// changed the stored password.
func (c *passwordChange) store(ctx context.Context, verify bool) (differed bool, err error) {
	differed, err = c.writePassword(ctx, c.password, verify, c.unlockWaitEnd)
	if err != nil {
		return false, err
	}

	setDate := shell.Mount(c.mount).Patch("integrations/"+c.name, "password_set_time="+clock.Stamp(c.passwordSetAt))
	if c.status.CredentialVersion == c.oldCredentialVersion {
		c.sayf("Vault already has this password, so it keeps its date. If it was set again in Fusion, run `%s`.", setDate)
	} else if err := c.writePasswordSetTime(ctx, c.passwordSetAt); err != nil {
		c.sayf("The password is stored, but not its date (%v). Run `%s`.", err, setDate)
	}
	return differed, nil
}

// askAfterStoreFailure shows why the entered password could not be stored, and asks the person how to continue.
func (c *passwordChange) askAfterStoreFailure(ctx context.Context, failure error) (step, error) {
	c.sayf("That failed: %s", strings.TrimSuffix(failure.Error(), usererror.FileHint))

	dateAssumed := !c.sawRefusalOrLock && !c.wasAlreadyDisabled
	if c.refresh(ctx) == nil {
		c.recordRefusalOrLock()
	}
	if c.sawRefusalOrLock {
		c.warnIfPasswordLoginsEnded()
		c.sayf(stopBeforeUnlockAdvice)
		if dateAssumed {
			c.passwordSetAt = time.Time{}
		}
	}
	return c.askWhatToDoWithPassword, nil
}

// askWhatToDoWithPassword asks how to continue with an entered password that is not stored.
func (c *passwordChange) askWhatToDoWithPassword(ctx context.Context) (step, error) {
	return c.menu(ctx,
		option{"retype", "enter the password again", c.beginPasswordEntry},
		option{"retry", "send the same password again, which may cost a failed login", c.verifyAndStore},
		option{"store", "store it without a login (verify_connection=false)", c.askBeforeUnverifiedStore},
		option{"quit", "give up this password", c.askHowToContinue})
}
