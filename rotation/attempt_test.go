package rotation_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// The login that settles a change without an answer ends a rotation too, so the old password counts as replaced by one.
func TestSettledRotationMarksOldPasswordAsReplaced(t *testing.T) {
	t.Parallel()
	runRotation(t, "reply lost", fusion, func(f *fixture) {
		f.failChanges(lostReply)
		f.rotateOnSchedule()
		f.run(time.Minute)
		f.expectInOracle(f.name(f.stored().Password))

		f.setInOracle("manual")
		f.Patch("integrations/gl", fields{"password": f.password("manual")})
		f.pod.ResetLogs()
		f.RefusedAs(usererror.PasswordReplaced, patch, "integrations/gl", fields{"password": f.password("old")})
		f.AssertLogins(0)
	})
}

// Choosing the stored password is a release, and Oracle may refuse logins for unlock_delay after an unlock.
func TestRefusedChoiceOfStoredPasswordIsRetriedAfterUnlockDelay(t *testing.T) {
	t.Parallel()
	runRotation(t, "use_current", fusion, func(f *fixture) {
		f.setInOracle("other")
		f.Check()
		f.RefusedAs(usererror.LoginRefused, write, "reconcile/gl", f.action("use_current"))
		f.setInOracle("old")
		f.pod.ResetLogs()
		f.run(time.Hour + time.Minute)
		f.expect("+", "idle | old")
	})
}

func TestRetryWithCASSendsNoLoginWhileDirectoryShowsCause(t *testing.T) {
	t.Parallel()
	runRotation(t, "expired", domain, func(f *fixture) {
		f.setInOracle("manual")
		f.must(f.pod.Expire(f.user))
		sent := fields{"password": f.password("manual"), "retry_refused": true, "cas": 1}
		f.RefusedAs(usererror.LoginRefused, patch, "integrations/gl", sent)
		f.RefusedAs(usererror.LoginHeld, patch, "integrations/gl", sent)
		f.expect("-", "idle | old")
	})
}
