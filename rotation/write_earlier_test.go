package rotation_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// These tests play a playbook that keeps writing the password "old" after a person has replaced it.

// passwordWrite returns the path and the fields that store the named password for the fixture's user.
func (f *fixture) passwordWrite(name string, more fields) (path string, data fields) {
	path, field := "integrations/gl", "password"
	if f.mode == directoryUser {
		path = "directories/idm"
	}
	if f.mode == pair {
		field = "standby_password"
		name = strings.Replace(name, "old", "old2", 1)
	}
	return path, mounttest.Merge(fields{field: f.password(name)}, more)
}

func (f *fixture) store(name string, more fields) {
	f.T.Helper()
	path, data := f.passwordWrite(name, more)
	f.Patch(path, data)
}

func (f *fixture) storeFails(code usererror.Code, name string, more fields, names ...string) {
	f.T.Helper()
	path, data := f.passwordWrite(name, more)
	f.RefusedAs(code, logical.PatchOperation, path, data, names...)
}

func (f *fixture) changeByHand(name string) {
	f.T.Helper()
	f.setInOracle(name)
	f.store(name, nil)
}

// refusedLogins returns how many logins of the user the pod has refused.
func (f *fixture) refusedLogins() (n int) {
	for _, login := range f.pod.Logins(f.user) {
		if !login.Accepted {
			n++
		}
	}
	return n
}

var noLogin = fields{"verify_connection": false}

func TestRepeatedWriteTriesEarlierPasswordOnce(t *testing.T) {
	t.Parallel()
	for _, mode := range []mounttest.RotationMode{domain, fusion, pair, directoryUser} {
		runRotation(t, "two changes by hand", mode, func(f *fixture) {
			f.changeByHand("second")
			f.changeByHand("third")
			f.storeFails(usererror.PasswordReplaced, "old", noLogin, "action=adopt")
			f.storeFails(usererror.LoginRefused, "old", nil)

			for range 5 {
				f.run(25 * time.Hour) // a check clears the failed login
				f.Restart()
				f.storeFails(usererror.PasswordReplaced, "old", nil, "action=adopt")
				f.storeFails(usererror.PasswordReplaced, "old", noLogin)
			}

			if n := f.refusedLogins(); n != 1 {
				f.T.Errorf("%d failed logins, want 1", n)
			}
		})
	}
}

func TestPasswordThatNeverWorkedStaysReplaced(t *testing.T) {
	t.Parallel()
	runRotation(t, "the playbook's password is wrong", fusion, func(f *fixture) {
		f.store("wrong", noLogin)
		f.changeByHand("second")
		f.storeFails(usererror.PasswordReplaced, "wrong", noLogin, "cas=3")
		f.storeFails(usererror.LoginRefused, "wrong", nil)
		f.run(25 * time.Hour)
		f.storeFails(usererror.PasswordReplaced, "wrong", nil, "retry_refused=true")
	})
}

func TestUnverifiedRepairStays(t *testing.T) {
	t.Parallel()
	runRotation(t, "stored without a login", fusion, func(f *fixture) {
		f.setInOracle("second")
		f.store("second", noLogin)
		f.storeFails(usererror.PasswordReplaced, "old", noLogin, "cas=2")
		f.storeFails(usererror.LoginRefused, "old", nil)
		f.run(25 * time.Hour)
		f.storeFails(usererror.PasswordReplaced, "old", nil)
		f.expect("-+", "idle | second previous=old")
	})
}

func TestChangingBackRightAfterTheRefusal(t *testing.T) {
	t.Parallel()
	for _, mode := range []mounttest.RotationMode{fusion, pair, directoryUser} {
		runRotation(t, "as the error advises", mode, func(f *fixture) {
			f.changeByHand("second")
			f.storeFails(usererror.LoginRefused, "old", nil)
			_, data := f.passwordWrite("old", nil)
			for _, password := range data {
				mounttest.Must(f.T, f.pod.SetPassword(f.user, password.(string)))
			}
			f.storeFails(usererror.PasswordReplaced, "old", nil, "retry_refused=true")
			f.store("old", fields{"retry_refused": true})
		})
	}
}

func TestChangingBackToEarlierPassword(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		triedBefore bool // a playbook has used up the password's try
		store       step
	}{
		"a verified write": {false, func(f *fixture) { f.store("old", nil) }},
		"retry_refused":    {true, func(f *fixture) { f.store("old", fields{"retry_refused": true}) }},
		"cas":              {false, func(f *fixture) { f.store("old", fields{"cas": 2, "verify_connection": false}) }},
		"adopt": {true, func(f *fixture) {
			f.Put("reconcile/gl", fields{"action": "adopt", "password": f.password("old")})
		}},
		"after a check":            {true, func(f *fixture) { f.Check(); f.store("old", nil) }},
		"unverified after a check": {true, func(f *fixture) { f.Check(); f.store("old", noLogin) }},
	} {
		runRotation(t, name, fusion, func(f *fixture) {
			f.changeByHand("second")
			if tt.triedBefore {
				f.storeFails(usererror.LoginRefused, "old", nil)
				f.run(25 * time.Hour)
			}
			f.setInOracle("old")
			tt.store(f)
			f.run(25 * time.Hour)
			mounttest.AssertFields(f.T, "creds", f.Read("creds/gl"), fields{"password": f.password("old")})
			mounttest.AssertFields(f.T, "status", f.Read("status/gl"), fields{"state": "ok"})

			f.changeByHand("third")
			f.storeFails(usererror.LoginRefused, "old", nil) // it has worked since, so it has another try
		})
	}
}
