package rotation_test

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func (f *fixture) assertDirectory(state string) {
	f.T.Helper()
	mounttest.AssertFields(f.T, "the directory", f.Read("directories/idm"), fields{"state": state})
}

func (f *fixture) changeAdminPassword() {
	f.must(f.pod.SetPassword(mounttest.AdminUser, "Another-Horse-7"))
}

func TestDirectoryLoginIsChargedAndItsOutcomeStored(t *testing.T) {
	t.Parallel()
	type test struct {
		arrange func(*fixture)
		charges []lockout.ChargeState
		state   string
	}

	each(t, map[string]test{
		"accepted":  {func(*fixture) {}, nil, "ok"},
		"forbidden": {func(f *fixture) { f.must(f.pod.SetIdentityAdmin(mounttest.AdminUser, false)) }, nil, "forbidden"},
		"refused":   {(*fixture).changeAdminPassword, []lockout.ChargeState{lockout.ChargeRefused}, "held"},
		"no answer": {
			inject(oraclesim.Fault{Kind: oraclesim.FaultReset, User: mounttest.AdminUser}),
			[]lockout.ChargeState{lockout.ChargeUnanswered},
			"unreachable",
		},
		"503": {inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 503, User: mounttest.AdminUser}), nil, "unreachable"},
	}, func(t *testing.T, tt test) {
		runCheck(t, fusion, func(t *testing.T, f *fixture) {
			tt.arrange(f)
			f.before(mounttest.CallLookUp, func() {
				if charges := f.ledger(mounttest.AdminUser).Charges; len(charges) != 1 || charges[0].By != lockout.ByEngine {
					t.Errorf("the login is sent with the charges %+v", charges)
				}
			})

			f.CheckAndAssert("the integration", fields{"state": "ok", "no_result": nil})
			f.assertCharges(mounttest.AdminUser, tt.charges...)
			f.assertDirectory(tt.state)
		})
	})
}

// A hold stops logins with the client secret, but a cached token needs none.
func TestHeldDirectoryUsesCachedToken(t *testing.T) {
	t.Parallel()
	runCheck(t, domain, func(_ *testing.T, f *fixture) {
		f.editLedger(mounttest.ClientID, func(l *lockout.Ledger) { *l = accounttest.Spent(accounttest.EngineRefused, accounttest.EngineRefused) })
		f.lock()
		f.CheckAndAssert("after the check", fields{"state": "locked"})
		f.assertCharges(mounttest.ClientID, lockout.ChargeRefused, lockout.ChargeRefused)
	})
}

// A lookup with the cached token would prove nothing about the secret.
func TestDirectoryWriteIgnoresCachedToken(t *testing.T) {
	t.Parallel()
	runCheck(t, domain, func(t *testing.T, f *fixture) {
		f.Put("directories/second", f.DomainFields(nil))
		if n := f.passwordsSent(mounttest.ClientID); n != 1 {
			t.Errorf("the secret was sent %d times, want 1", n)
		}
	})
}

// The check waits eight seconds. The directory's login is not canceled then, because it would count as unanswered.
func TestSlowDirectoryDelaysCheckOnlyBriefly(t *testing.T) {
	t.Parallel()
	each(t, map[string]mounttest.RotationMode{"at its login": fusion, "with a token": domain}, func(t *testing.T, directory mounttest.RotationMode) {
		runCheck(t, directory, func(t *testing.T, f *fixture) {
			state := "ok"
			f.before(mounttest.CallLookUp, func() { time.Sleep(20 * time.Second) })
			if directory == domain {
				f.Client.Hang(mounttest.CallLookUpByToken)
				state = "unreachable"
			}

			began := time.Now()
			f.CheckAndAssert("after the check", fields{"state": "ok", "no_result": nil})
			if took := time.Since(began); took != 8*time.Second {
				t.Errorf("the check took %v", took)
			}

			f.Advance(time.Minute)
			f.assertDirectory(state)
			f.assertCharges(mounttest.AdminUser)
			if directory == fusion && len(f.pod.Logins(mounttest.AdminUser)) == 0 {
				t.Error("the directory's login was canceled")
			}
		})
	})
}

func TestParallelChecksLogInToDirectoryOneAtATime(t *testing.T) {
	t.Parallel()
	runCheck(t, fusion, func(t *testing.T, f *fixture) {
		names := f.addIntegrations(12, fusion)
		var running, logins atomic.Int32
		f.before(mounttest.CallLookUp, func() {
			logins.Add(1)
			if running.Add(1) > 1 {
				t.Error("two logins of the directory overlap")
			}
			time.Sleep(time.Second)
			running.Add(-1)
		})

		began := time.Now()
		var checks sync.WaitGroup
		for _, name := range names {
			checks.Go(func() {
				mounttest.AssertFields(t, name, f.Put("check/"+name, nil).Data, fields{"state": "ok"})
			})
		}
		checks.Wait()

		if took := time.Since(began); took > 10*time.Second {
			t.Errorf("the checks took %v", took)
		}

		f.Advance(time.Minute)
		if n := logins.Load(); n < 7 || n > 9 {
			t.Errorf("%d logins, want about 8: none for a check that has stopped waiting", n)
		}
		f.assertCharges(mounttest.AdminUser)
	})
}

func TestDirectoryOutageCostsOneLogin(t *testing.T) {
	t.Parallel()
	runCheck(t, domain, func(t *testing.T, f *fixture) {
		f.Advance(2 * time.Hour) // the cached token expires
		f.must(f.pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultReset, Domain: true}))

		for range 3 {
			f.Check()
			f.assertDirectory("unreachable")
			f.Advance(time.Hour)
		}

		if n := f.passwordsSent(mounttest.ClientID); n != 1 {
			t.Errorf("the secret was sent %d times, want 1", n)
		}

		f.pod.ClearFaults()
		f.Check()
		f.assertDirectory("ok")
		f.assertCharges(mounttest.ClientID)
	})
}

// The Fusion directory's administrator is also an integration, whose own directory has shown a lock.
func TestDirectoryDoesNotLogInAsLockedUser(t *testing.T) {
	t.Parallel()
	runCheck(t, fusion, func(t *testing.T, f *fixture) {
		f.Put("directories/domain", f.DomainFields(fields{"allowed_usernames": "VAULT_*"}))
		f.Put("integrations/admin", f.Fields(fields{
			"username": mounttest.AdminUser, "password": mounttest.AdminSecret, "directory": "domain",
		}))
		f.must(f.pod.Lock(mounttest.AdminUser))
		f.Put("check/admin", nil)
		f.pod.ResetLogs()
		f.Check()
		if n := f.passwordsSent(mounttest.AdminUser); n != 0 || !f.ledger(mounttest.AdminUser).SeenLocked {
			t.Errorf("%d logins of the locked user, whose ledger is %+v", n, f.ledger(mounttest.AdminUser))
		}

		// Without the integration nothing would notice an unlock, so the lock no longer counts.
		f.Delete("integrations/admin")
		f.Check()
		if n := f.passwordsSent(mounttest.AdminUser); n != 1 {
			t.Errorf("%d logins after the integration was deleted, want 1", n)
		}
	})
}

// Only an operator's write is stopped by an earlier refusal of the same secret. For a lookup, the lockout guard alone decides.
func TestLookupMayRetryRefusedSecret(t *testing.T) {
	t.Parallel()
	runCheck(t, fusion, func(t *testing.T, f *fixture) {
		f.editLedger(mounttest.AdminUser, func(l *lockout.Ledger) { *l = l.WithRejectedPassword(l.AcceptedPassword, time.Now()) })
		f.Check()
		if n := f.passwordsSent(mounttest.AdminUser); n != 1 {
			t.Errorf("the secret was sent %d times, want 1", n)
		}
	})
}

func TestFailedPingUpdatesDirectoryHealth(t *testing.T) {
	t.Parallel()
	runCheck(t, fusion, func(_ *testing.T, f *fixture) {
		f.editLedger(mounttest.AdminUser, func(l *lockout.Ledger) { l.PingFirst = true })
		f.must(f.pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultReset}))
		f.Check()
		f.assertDirectory("unreachable")
	})
}

// A lookup that a hold prevents is no error, and must not replace the refusal as the directory's last answer.
func TestHeldDirectoryKeepsItsLastAnswer(t *testing.T) {
	t.Parallel()
	runCheck(t, fusion, func(t *testing.T, f *fixture) {
		f.changeAdminPassword()
		f.Check()
		f.storage.SetHook(mounttest.On(mounttest.Put, "health/", func(op *mounttest.Op) error {
			t.Error("the directory's health was stored during the hold")
			return op.Do()
		}))
		f.Advance(time.Hour)
		f.Check()
		f.assertErrorsLogged(0)
	})
}
