//go:build sim

package vaultauth_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// Four agents that started at different times still have a secret ID that was replaced.
func TestFourAgentsWithOutdatedSecretIDDoNotLockRole(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		ctx, cancel := context.WithCancel(t.Context())
		for range 4 {
			session, _ := newSession(t, v, approle(t, "outdated"))
			go session.Run(ctx)
			time.Sleep(7 * time.Minute)
		}

		time.Sleep(24 * time.Hour)
		assertRoleNotLocked(t, v, 4*15)

		cancel()
		synctest.Wait()
	})
}

// A job keeps writing wrong secret IDs. Each new one is tried at once, unless that could lock the role.
func TestSeriesOfWrongSecretIDsDoesNotLockRole(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newFakeVault()
		auth := approle(t, "wrong")
		session, _ := newSession(t, v, auth)
		whileRunning(t, session, func() {
			for n := range 24 * 60 {
				writeFile(t, auth.SecretIDFile, fmt.Sprintf("wrong-%d", n))
				time.Sleep(time.Minute)
				if _, err := session.Client(); n == 5 && (err == nil || !strings.Contains(err.Error(), "rejected 3 logins in a row with the method approle")) {
					t.Errorf("the session says %v", err)
				}
			}

			assertRoleNotLocked(t, v, 100)
			writeFile(t, auth.SecretIDFile, "secret-id-1")
			time.Sleep(20 * time.Minute)
			if err := readReport(t, session); err != nil {
				t.Errorf("with the right one at last: %v", err)
			}
		})
	})
}
