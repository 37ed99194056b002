package vaultauth_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// The test covers a token's whole lifetime, because the API's own LifetimeWatcher stops waiting between attempts near the expiry.
func TestRenewalsBackOffDuringOutage(t *testing.T) {
	for range 5 {
		synctest.Test(t, func(t *testing.T) {
			v := newFakeVault()
			session, _ := newSession(t, v, approle(t, "secret-id-1"))
			whileRunning(t, session, func() {
				v.set(func(v *fakeVault) { v.sealed = true })
				time.Sleep(2 * time.Hour)
				if tries := v.count("renew-self"); tries < 20 || tries > 60 {
					t.Errorf("%d renewals", tries)
				}
				if tries := v.count("/login"); tries > 100 {
					t.Errorf("%d logins", tries)
				}
			})
		})
	}
}

func TestTokenSurvivesOutageShorterThanTTL(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		session, log := newSession(t, v, approle(t, "secret-id-1"))
		whileRunning(t, session, func() {
			time.Sleep(29 * time.Minute)
			v.set(func(v *fakeVault) { v.down = true })
			time.Sleep(25 * time.Minute)
			v.set(func(v *fakeVault) { v.down = false })
			if failed := failedPolls(t, session, 2*time.Hour); failed != 0 {
				t.Errorf("%d turns failed", failed)
			}
		})

		if v.count("/login") != 1 {
			t.Errorf("%d logins:\n%s", v.count("/login"), log)
		}
	})
}

func TestRefusedRenewalLeadsToLogin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		session, log := newSession(t, v, approle(t, "secret-id-1"))
		whileRunning(t, session, func() {
			// The token was renewable when it was issued.
			v.set(func(v *fakeVault) { v.tokens["hvs.canary-1"].renewable = false })
			if failed := failedPolls(t, session, time.Hour); failed != 0 {
				t.Errorf("%d turns failed", failed)
			}
		})

		if v.count("/login") != 2 || v.count("renew-self") != 1 {
			t.Errorf("%d logins and %d renewals:\n%s", v.count("/login"), v.count("renew-self"), log)
		}
	})
}

func TestRevocationFoundByRenewalLeadsToLogin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		session, log := newSession(t, v, approle(t, "secret-id-1"))
		whileRunning(t, session, func() {
			v.set(func(v *fakeVault) { clear(v.tokens) })
			time.Sleep(41 * time.Minute)
			if err := readReport(t, session); err != nil {
				t.Error(err)
			}
		})

		if !strings.Contains(log.String(), "has revoked it") {
			t.Errorf("the log does not say it:\n%s", log)
		}
	})
}

func TestRenewalResumesAfterFailedAuditDevice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		session, log := newSession(t, v, approle(t, "secret-id-1"))
		whileRunning(t, session, func() {
			time.Sleep(29 * time.Minute)
			v.set(func(v *fakeVault) { v.unaudited = true })
			time.Sleep(25 * time.Minute)
			v.set(func(v *fakeVault) { v.unaudited = false })
			if failed := failedPolls(t, session, 2*time.Hour); failed != 0 {
				t.Errorf("%d requests failed", failed)
			}
		})

		if v.count("/login") != 1 || !strings.Contains(log.String(), "audit device") {
			t.Errorf("%d logins, want one, and a log that names the audit device:\n%s", v.count("/login"), log)
		}
	})
}
