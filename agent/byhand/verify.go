package byhand

import (
	"context"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// verifyStep is the title of the fourth step if no password has to be entered.
const verifyStep = "4. Verify the password that is stored in Vault"

// keep tests the stored password, unless Oracle is expected to refuse it.
func (c *change) keep(context.Context) (step, error) {
	c.person.Step(verifyStep)
	c.sawRefusalOrLock = true // the person may have ended a lock that no check has met

	if c.storedPasswordEnded() {
		c.sayf("The directory has shown that this password has expired or was replaced, so an unlock is not enough: choose change.")
		return c.decide, nil
	}
	return c.askAndTest, nil
}

// decide asks what to do while the integration is disabled, and its stored password is not verified.
func (c *change) decide(ctx context.Context) (step, error) {
	if err := c.refresh(ctx); err != nil {
		return nil, err
	}
	c.noteRefusalOrLock()

	if set := c.status.PasswordSet; set != nil {
		c.sayf("The password in Vault is dated %s.", clock.Readable(*set))
	}
	logins := []option{{"test", "log in with the password in Vault, if Fusion has the same one", c.askAndTest}}
	if c.mustWait() {
		c.sayf("Until %s, Oracle may reject the right password, and failed logins can lock the user again.", clock.Readable(c.waitEnds))
		logins = []option{
			{"wait", "log in then with the password in Vault", c.beginWait},
			{"test", "log in now, although that may fail", c.testStored},
		}
	} else if c.status.PasswordRefused {
		c.sayf("Oracle rejected it at the last login.")
	}

	return c.menu(ctx, append(logins,
		option{"change", "store another password", c.withdraw},
		option{"enable", "enable " + c.name + " without a login", c.serve},
		option{"quit", "leave " + c.name + " disabled", nil})...)
}

// askAndTest is like testStored, but waits first if the user was unlocked.
func (c *change) askAndTest(ctx context.Context) (step, error) {
	if err := c.askUnlock(ctx); err != nil || c.mustWait() {
		return c.beginWait, err
	}
	return c.testStored, nil
}

// testStored logs in once with the stored password.
func (c *change) testStored(ctx context.Context) (step, error) { return c.verify(ctx, false) }

// verify logs in once with the stored password. If unlocked is set, an unlock has reset Oracle's count of failed logins.
func (c *change) verify(ctx context.Context, unlocked bool) (step, error) {
	// Try without count_reset first. If the guard allows no login, the engine's warning names the field that stands in the way.
	warnings, err := c.release(ctx, false)
	if namesField(warnings, "count_reset") {
		if !unlocked {
			c.sayf("Four logins in a row have failed, and a fifth may lock the account.")
			if yes, err := c.confirm(ctx, "Has somebody unlocked the user since, or signed in with the right password?"); !yes {
				c.sayf("No login was sent. Sign in once, or lock and unlock the user, and then choose test. To set a password, choose change.")
				return c.decide, err
			}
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
		c.sayf("The login failed, and about five failed logins lock the account.")
		c.sayDeadline()
		c.sayf(stopBeforeUnlock)
	}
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
