package rotation_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

func TestPlaybookWithCASGetsOneTry(t *testing.T) {
	t.Parallel()
	for name, replace := range map[string]step{
		"by hand":       func(f *fixture) { f.changeByHand("second") },
		"by a rotation": func(f *fixture) { f.Put("rotate/gl", nil) },
	} {
		runRotation(t, name, fusion, func(f *fixture) {
			replace(f)
			playbook := fields{"cas": 2, "verify_connection": false}

			f.storeFails(usererror.PasswordReplaced, "old", fields{"cas": nil, "verify_connection": false})
			f.storeFails(usererror.LoginRefused, "old", playbook, "disabled=true")
			for range 30 {
				f.run(70 * time.Minute)
				f.storeFails(usererror.PasswordReplaced, "old", playbook, "retry_refused=true")
			}
			f.storeFails(usererror.PasswordReplaced, "old", mounttest.Merge(playbook, fields{"dry_run": true}))

			if n := f.refusedLogins(); n != 1 {
				f.T.Errorf("got %d failed logins, want 1", n)
			}
		})
	}
}

func TestUnverifiedPlaybookGetsOneTryDuringALock(t *testing.T) {
	t.Parallel()
	for _, mode := range []mounttest.RotationMode{fusion, pair, directoryUser} {
		runRotation(t, "after a change by hand", mode, func(f *fixture) {
			f.changeByHand("second")
			mounttest.Must(f.T, f.pod.Lock(f.user))
			if mode == directoryUser {
				f.RefusedAs(usererror.LoginRefused, write, "directories/idm/reconcile", fields{"action": "release"})
			} else {
				f.Check()
			}

			f.storeFails(usererror.LoginRefused, "old", noLogin)
			for range 4 {
				f.run(70 * time.Minute)
				f.storeFails(usererror.PasswordReplaced, "old", noLogin)
			}
		})
	}
}

func TestEarlierPasswordWithoutALoginNeedsADisabledIntegration(t *testing.T) {
	t.Parallel()
	runRotation(t, "while the domain shows a lock", domain, func(f *fixture) {
		f.changeByHand("second")
		mounttest.Must(f.T, f.pod.Lock(f.user))
		f.Check()

		for _, dryRun := range []bool{true, false} {
			data := fields{"cas": 2, "verify_connection": false, "dry_run": dryRun}
			f.storeFails(usererror.LoginHeld, "old", data, "disabled=true")
			f.store("old", mounttest.Merge(data, fields{"disabled": true}))
		}

		if n := f.refusedLogins(); n != 0 {
			f.T.Errorf("got %d failed logins, want none", n)
		}
	})
}

func TestEarlierPasswordNeedsALoginAfterADeletion(t *testing.T) {
	t.Parallel()
	runRotation(t, "a renamed playbook", fusion, func(f *fixture) {
		f.changeByHand("second")
		f.Delete("integrations/gl")

		f.RefusedAs(usererror.LoginRefused, write, "integrations/renamed", f.Fields(noLogin, fields{"password": f.password("old")}))

		mounttest.Must(f.T, f.pod.Inject(mounttest.Unavailable))
		f.Put("integrations/renamed", f.Fields(noLogin, fields{"password": f.password("second")}))
	})
}
