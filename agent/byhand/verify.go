package byhand

import (
	"context"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// verifyStepTitle is the title of the fourth step if no password has to be entered.
const verifyStepTitle = "4. Verify the password that is stored in Vault"

// keepStoredPassword tests the stored password, unless Oracle is expected to refuse it.
func (c *passwordChange) keepStoredPassword(context.Context) (step, error) {
	c.person.ShowHeading(verifyStepTitle)
	c.sawRefusalOrLock = true // the person may have ended a lock that no check has met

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
	c.noteRefusalOrLock()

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
		option{"enable", "enable " + c.name + " without a login", c.confirmAndEnable},
		option{"quit", "leave " + c.name + " disabled", nil})...)
}

// askIfUnlockedThenTest is like testStored, but waits first if the user was unlocked.
func (c *passwordChange) askIfUnlockedThenTest(ctx context.Context) (step, error) {
	if err := c.askIfRecentlyUnlocked(ctx); err != nil || c.inUnlockWait() {
		return c.recordUnlockWait, err
	}
	return c.testStored, nil
}

// testStored logs in once with the stored password.
func (c *passwordChange) testStored(ctx context.Context) (step, error) { return c.verify(ctx, false) }

// verify logs in once with the stored password. If unlocked is set, an unlock has reset Oracle's count of failed logins.
func (c *passwordChange) verify(ctx context.Context, unlocked bool) (step, error) {
	// Try without count_reset first. If the guard allows no login, the engine's warning names the field that stands in the way.
	warnings, err := c.release(ctx, false)
	if warningsMentionField(warnings, "count_reset") {
		if !unlocked {
			c.sayf("Four logins in a row have failed, and a fifth may lock the account.")
			if yes, err := c.confirm(ctx, "Has somebody unlocked the user since, or signed in with the right password?"); !yes {
				c.sayf("No login was sent. Sign in once, or lock and unlock the user, and then choose test. To set a password, choose change.")
				return c.askHowToContinue, err
			}
		}
		warnings, err = c.release(ctx, true)
	}
	if warningsMentionField(warnings, "operator_login_budget") { // the engine's own budget may still allow the login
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
		c.warnIfPasswordsEnded()
		c.sayf(stopBeforeUnlockAdvice)
	}
	return c.askHowToContinue, nil
}

// warningsMentionField reports whether a warning names a field. Warnings have no codes, so that is how the guard's denials differ.
func warningsMentionField(warnings []string, field string) bool {
	return slices.ContainsFunc(warnings, func(w string) bool { return strings.Contains(w, field) })
}

// loginAccepted reports whether the answer to a release or check shows that it has logged in.
func loginAccepted(s estate.Status) bool {
	lastCheckWorked := s.LastSuccess != nil && s.LastCheck != nil && s.LastSuccess.Equal(*s.LastCheck)
	return lastCheckWorked && !s.CheckInconclusive && !s.PasswordRefused && s.RotationPhase == account.PhaseIdle
}
