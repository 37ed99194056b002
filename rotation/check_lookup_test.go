package rotation_test

import (
	"sync"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A check looks the user up before its login. It does so again afterwards only if that can show something new.
func TestLookupsAroundLogin(t *testing.T) {
	t.Parallel()
	type test struct {
		directory      mounttest.RotationMode
		before, during func(*fixture) // before the check, and just before its login
		force          bool
		logins         int
		lookups        int
		foreign        any  // failed logins of other clients; nil if unknown
		counted        bool // the directory's count rose with the engine's refused login
	}

	others := func(n int) func(*fixture) { return func(f *fixture) { f.FailLogins(mounttest.User, n) } }
	refused := (*fixture).changePassword
	each(t, map[string]test{
		"accepted":                  {directory: domain, logins: 1, lookups: 1, foreign: 0},
		"accepted after others":     {directory: domain, before: others(2), logins: 1, lookups: 2, foreign: 2},
		"refused":                   {directory: domain, during: refused, logins: 1, lookups: 2, foreign: 0, counted: true},
		"refused after another":     {directory: domain, before: others(1), during: refused, logins: 1, lookups: 2, foreign: 1, counted: true},
		"refused, others meanwhile": {directory: domain, before: refused, during: others(2), logins: 1, lookups: 2, foreign: 2, counted: true},
		"no answer":                 {directory: domain, during: inject(oraclesim.Fault{Kind: oraclesim.FaultReset}), logins: 1, lookups: 1, foreign: 0},
		"no connection after others": {
			directory: domain, before: others(2), during: inject(oraclesim.Fault{Kind: oraclesim.FaultDrop}), logins: 1, lookups: 1,
			foreign: 2,
		},
		"one attempt left, forced": {directory: domain, before: others(4), force: true, lookups: 1, foreign: 4},
		"locked, forced":           {directory: domain, before: others(5), force: true, lookups: 1, foreign: 5},
		"fusion, accepted":         {directory: fusion, logins: 1, lookups: 1},
		"fusion, refused":          {directory: fusion, during: refused, logins: 1, lookups: 2},
		"fusion, inactive":         {directory: fusion, before: (*fixture).disable, lookups: 1},
		"fusion, inactive, forced": {directory: fusion, before: (*fixture).disable, force: true, logins: 1, lookups: 2},
	}, func(t *testing.T, tt test) {
		runCheck(t, tt.directory, func(t *testing.T, f *fixture) {
			if tt.before != nil {
				tt.before(f)
			}

			logins, lookups := 0, 0
			f.Client.Before(func(call *mounttest.Call) {
				if call.Is(mounttest.CallLookUpByToken) {
					lookups++
				}

				if call.Is(mounttest.CallLogin) {
					logins++
					if tt.during != nil {
						tt.during(f)
					}
				}
			})

			status := f.Put("check/gl", fields{"force": tt.force}).Data
			mounttest.AssertFields(t, "after the check", status, fields{"foreign_failed_logins": tt.foreign})
			if logins != tt.logins || lookups != tt.lookups {
				t.Errorf("%d logins and %d lookups, want %d and %d", logins, lookups, tt.logins, tt.lookups)
			}
			if ledger := f.ledger(mounttest.User); ledger.DirectoryCountedRefusal != tt.counted || ledger.DirectorySeesLogins != (tt.directory == domain) {
				t.Errorf("the ledger is %+v", ledger)
			}
		})
	})
}

// Another process logs in during the first lookup. The two lookups then differ for that reason, which proves nothing about the engine's
// own login.
func TestOutdatedLookupIsNotCompared(t *testing.T) {
	t.Parallel()
	runCheck(t, domain, func(t *testing.T, f *fixture) {
		f.FailLogins(mounttest.User, 2)
		f.before(mounttest.CallLookUpByToken, sync.OnceFunc(func() {
			f.editLedger(mounttest.User, func(l *lockout.Ledger) { *l = lockout.Ledger{Revision: 70} })
		}))
		f.Check()
		if ledger := f.ledger(mounttest.User); ledger.DirectorySeesLogins || ledger.Revision != 71 {
			t.Errorf("the ledger is %+v", ledger)
		}
	})
}

// The directory's count would not include a login that may still reach Oracle.
func TestNoLookupWhileLoginIsInFlight(t *testing.T) {
	t.Parallel()
	runCheck(t, domain, func(t *testing.T, f *fixture) {
		f.editLedger(mounttest.User, func(l *lockout.Ledger) { *l = l.WithCharge(accounttest.Login("x", time.Now())) })
		f.forceCheck()
		if requests := f.pod.Requests(); len(requests) != 0 {
			t.Errorf("the check sent %v", requests)
		}
		f.Advance(35 * time.Second)
		mounttest.AssertFields(t, "after the login's deadline", f.forceCheck(), fields{"no_result": nil})
	})
}

func TestLookupIsDatedByItsAnswer(t *testing.T) {
	t.Parallel()
	runCheck(t, domain, func(t *testing.T, f *fixture) {
		f.lock()
		answered := time.Now()
		f.before(mounttest.CallLookUpByToken, func() { f.storage.SetHook(mounttest.On(mounttest.Get, "ledger/", delay(3*time.Second))) })
		f.Check()
		if got := f.ledger(mounttest.User).Observation.ObservedAt; !got.Equal(answered) || time.Since(answered) < 3*time.Second {
			t.Errorf("the answer of %v is dated %v", answered, got)
		}
	})
}

// Another process has changed the directory. The check goes on without it.
func TestDirectoryWithoutPermissionIsNotAsked(t *testing.T) {
	t.Parallel()
	change := func(changed fields) func(*fixture) {
		return func(f *fixture) { f.overwriteFields("directory/idm", changed) }
	}
	cases := map[string]func(*fixture){
		"other users":           change(fields{"allowed_usernames": []string{"OTHER_*"}}),
		"no users":              change(fields{"allowed_usernames": nil}),
		"other hosts":           change(fields{"url": "https://127.0.0.2:1", "allowed_server_hosts": []string{"127.0.0.2"}}),
		"deleted and recreated": change(fields{"id": "another"}),
		"unreadable":            func(f *fixture) { f.storage.SetHook(mounttest.On(mounttest.Get, "directory/", mounttest.Fail)) },
	}

	test := func(t *testing.T, directory mounttest.RotationMode, arrange func(*fixture)) {
		runCheck(t, directory, func(t *testing.T, f *fixture) {
			arrange(f)
			before := f.Client.Count(mounttest.CallLookUpByToken)
			f.CheckAndAssert("after the check", fields{"state": "ok", "no_result": nil})
			if n := f.Client.Count(mounttest.CallLookUpByToken) - before; n != 0 {
				t.Errorf("%d lookups", n)
			}
			f.assertErrorsLogged(1)
		})
	}

	each(t, cases, func(t *testing.T, arrange func(*fixture)) {
		test(t, fusion, arrange)
		test(t, domain, arrange)
	})
	t.Run("the directory's own user", func(t *testing.T) { test(t, fusion, change(fields{"user": " api_gl"})) })
}
