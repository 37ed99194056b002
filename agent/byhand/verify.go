package byhand

import (
	"context"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// verifyStepTitle is the title of the fourth step if no password has to be entered.
const verifyStepTitle = "4. Verify the password that is stored in Vault"

// proceedWithStoredPassword handles the answer "keep". It goes on to test the stored password, unless the directory shows that this password has
// expired or was replaced.
func (c *passwordChange) proceedWithStoredPassword(context.Context) (step, error) {
	c.person.ShowHeading(verifyStepTitle)
	// The answer suggests that the person has unlocked the user, even if no check has seen the lock.
	c.sawRefusalOrLock = true

	if c.passwordExpiredOrReplaced() {
		c.sayf("The directory has shown that this password has expired or was replaced, so an unlock is not enough: choose change.")
		return c.askHowToContinue, nil
	}
	return c.askIfUnlockedThenTest, nil
}

// askHowToContinue asks what to do while the integration is disabled, and its stored password is not verified.
func (c *passwordChange) askHowToContinue(ctx context.Context) (step, error) {
	if err := c.refresh(ctx); err != nil {
		return nil, err
	}
	c.recordRefusalOrLock()

	if set := c.status.PasswordSet; set != nil {
		c.sayf("The password in Vault is dated %s.", clock.Readable(*set))
	}
	logins := []option{{"test", "log in with the password in Vault, if Fusion has the same one", c.askIfUnlockedThenTest}}
	if c.inUnlockWait() {
		c.sayf("Until %s, Oracle may reject the right password, and failed logins can lock the user again.", clock.Readable(c.unlockWaitEnd))
		logins = []option{
			{"wait", "log in then with the password in Vault", c.recordUnlockWait},
			{"test", "log in now, although that may fail", c.testStored},
		}
	} else if c.status.PasswordRefused {
		c.sayf("Oracle rejected it at the last login.")
	}

	return c.menu(ctx, append(logins,
		option{"change", "store another password", c.disableAndAwaitTTL},
		option{"enable", "enable " + c.location.Qualify(c.name) + " without a login", c.confirmAndEnable},
		option{"quit", "leave " + c.name + " disabled", nil})...)
}

// askIfUnlockedThenTest asks about a recent unlock, if needed. The next steps wait out the unlock delay if there was an unlock, and then
// log in once with the stored password.
func (c *passwordChange) askIfUnlockedThenTest(ctx context.Context) (step, error) {
	if err := c.askIfRecentlyUnlocked(ctx); err != nil || c.inUnlockWait() {
		return c.recordUnlockWait, err
	}
	return c.testStored, nil
}

// testStored logs in once with the stored password.
func (c *passwordChange) testStored(ctx context.Context) (step, error) { return c.verify(ctx, false) }

// verify makes the engine log in once with the stored password. The argument countReset says that Oracle's count of failed logins is known
// to have been reset, as by an unlock, so the person need not confirm that.
func (c *passwordChange) verify(ctx context.Context, countReset bool) (step, error) {
	// Try a release without count_reset first.
	warnings, err := c.release(ctx, false)
	if err == nil && c.status.Denial == lockout.DenyRefusedInARow {
		if !countReset {
			if yes, err := c.confirmCountReset(ctx); !yes {
				c.sayf("No login was sent. Sign in once, or lock and unlock the user, and then choose test. To set a password, choose change.")
				return c.askHowToContinue, err
			}
		}
		warnings, err = c.release(ctx, true)
	}
	// The operators' budget of failed logins is used up. A check counts against the engine's budget, which may still allow a login.
	if err == nil && c.status.Denial == lockout.DenyOperatorBudget {
		_, err = c.triggerOracleLogin(ctx, "check", nil)
	}

	c.verified = err == nil && loginAccepted(c.status)
	switch {
	case c.verified:
		c.sayf("Oracle has accepted the password in Vault.")
		return c.confirmAndEnable, nil
	case err != nil:
		c.sayf("That failed: %v", err)
	case c.status.CheckInconclusive:
		c.sayf("The password is not verified: %s", strings.Join(warnings, "; "))
	default:
		c.sayf("The login failed, and about five failed logins lock the account.")
		c.warnIfPasswordLoginsEnded()
		c.sayf(stopBeforeUnlockAdvice)
	}
	return c.askHowToContinue, nil
}

// confirmCountReset asks whether Oracle counts the user's failed logins from 0 again.
func (c *passwordChange) confirmCountReset(ctx context.Context) (bool, error) {
	c.sayf("Four logins in a row have failed, and a fifth may lock the account.")
	return c.confirm(ctx, "Has somebody unlocked the user since, or signed in with the right password?")
}

// loginAccepted reports whether s, the response to a release or a check, shows that Oracle accepted the login.
func loginAccepted(s estate.Status) bool {
	lastCheckWorked := s.LastSuccess != nil && s.LastCheck != nil && s.LastSuccess.Equal(*s.LastCheck)
	return lastCheckWorked && !s.CheckInconclusive && !s.PasswordRefused && s.RotationPhase == account.PhaseIdle
}
