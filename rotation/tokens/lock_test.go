//go:build sim

package tokens_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// If tokens keep working, a lock looks like the end of password logins. The engine must notice by itself when the lock is over,
// and never cause another one.
func TestRecoveryAfterLockMistakenForEndOfPasswordLogins(t *testing.T) {
	t.Parallel()
	for name, with := range map[string]struct {
		directory func(*mounttest.Mount) map[string]any
		sees      bool          // the engine can see the lock
		after     time.Duration // how soon after the end of the lock the status is ok
	}{
		"without a directory":         {nil, false, 30 * time.Hour},
		"with the domain's directory": {func(m *mounttest.Mount) map[string]any { return m.DomainFields(nil) }, true, 4 * time.Hour},
		"with Fusion's directory":     {func(m *mounttest.Mount) map[string]any { return m.FusionFields(nil) }, false, 30 * time.Hour},
	} {
		for lock, lasts := range map[string]time.Duration{"a night": 13 * time.Hour, "a day": day} {
			t.Run(name+", "+lock, func(t *testing.T) {
				t.Parallel()
				mounttest.InFakeTime(t, oraclesim.Switches{DomainLockedUserGetsToken: true, LockDuration: lasts}, func(m *mounttest.Mount) {
					if with.directory != nil {
						m.Put("directories/idm", with.directory(m))
						m.Patch("integrations/gl", map[string]any{"directory": "idm"})
					}
					addSigner(m, nil)
					m.Patch("integrations/gl", map[string]any{"password_set_time": time.Now().Format(time.RFC3339)})
					m.Put("policies/default", map[string]any{"check_period": "1h"})
					m.Advance(2 * day)
					mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
					m.Sim.Pod().ResetLogs()
					m.Advance(2 * time.Hour)

					status := m.Read("status/gl")
					if ended := status["reason"] == string(account.ReasonPasswordLoginsEnded); status["state"] == "ok" || ended == with.sees {
						t.Errorf("locked, it is %v, %v", status["state"], status["reason"])
					}

					m.Advance(lasts - 2*time.Hour + with.after)
					mounttest.AssertFields(t, "after it", m.Read("status/gl"), map[string]any{"state": "ok", "reason": "logged_in", "refused_logins": 0})
					if state, err := m.Sim.Pod().State(mounttest.User); err != nil || state.Locks != 1 {
						t.Errorf("the user was locked %d times (%v)", state.Locks, err)
					}
				})
			})
		}
	}
}

func TestLockOfOnlyUserDoesNotCountAgainstKey(t *testing.T) {
	t.Parallel()
	for _, directory := range []any{"domain", nil} {
		mounttest.InFakeTime(t, oraclesim.Switches{LockDuration: 48 * time.Hour}, func(m *mounttest.Mount) {
			want := func(when, signer, reason string) {
				t.Helper()
				m.Put("check/gl", nil)
				mounttest.AssertFields(t, when, m.Read("signers/fin"), map[string]any{"state": signer})
				mounttest.AssertFields(t, when, m.Read("status/gl"), map[string]any{"reason": reason})
			}
			locked := map[any]string{"domain": "account_locked", nil: "token_denied"}[directory]
			m.AddDirectories("")
			m.AddSigner(nil)
			m.Patch("integrations/gl", map[string]any{"signer": "fin", "directory": directory})
			m.Patch("integrations/gl", map[string]any{"password": nil, "replace_user": true})

			mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
			m.Advance(5 * time.Hour)
			want("after the lock", "ok", locked)

			mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 503, Domain: true}))
			m.Advance(2 * time.Hour)
			want("during an outage", "unreachable", "signer_trouble")
			m.Sim.Pod().ClearFaults()
			m.Advance(2 * time.Hour)
			want("after the outage", "ok", locked)

			if directory != nil {
				mounttest.AssertFields(t, "a check of the signer", m.Put("signers/fin/check", nil).Data, map[string]any{"state": "ok"})
			}

			// The lock does not hide that the domain has lost the certificate.
			alias, _ := m.Read("signers/fin/certificate")["alias"].(string)
			mounttest.Must(t, m.Sim.Pod().Domain.RemoveCertificate(alias))
			mounttest.AssertFields(t, "without the certificate", m.Put("signers/fin/check", nil).Data, map[string]any{"state": "refused"})
		})
	}
}
