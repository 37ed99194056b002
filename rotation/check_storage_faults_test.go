//go:build sim

package rotation_test

import (
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Each storage operation of a check with a refused login fails in turn. No login of the user or of the directory may be sent without a
// stored charge, and no login that Oracle may have counted is forgotten.
func TestStorageFailureLeavesNoLoginUncounted(t *testing.T) {
	t.Parallel()
	type test struct {
		directory mounttest.RotationMode
		arrange   func(*fixture) // makes the directory's own login fail
	}

	each(t, map[string]test{
		"no directory":         {none, nil},
		"fusion":               {fusion, nil},
		"domain":               {domain, nil},
		"directory refused":    {fusion, (*fixture).changeAdminPassword},
		"directory unanswered": {fusion, inject(oraclesim.Fault{Kind: oraclesim.FaultLostReply, User: mounttest.AdminUser})},
	}, func(t *testing.T, tt test) {
		n := 0
		for reached := true; reached && !t.Failed(); {
			n++
			runCheck(t, tt.directory, func(t *testing.T, f *fixture) {
				f.changePassword()
				if tt.arrange != nil {
					tt.arrange(f)
				}
				users := map[mounttest.CallKind]string{mounttest.CallLogin: mounttest.User, mounttest.CallLookUp: mounttest.AdminUser}
				if tt.directory == domain {
					users[mounttest.CallLookUp] = mounttest.ClientID
				}

				f.Client.Before(func(call *mounttest.Call) {
					user, isLogin := users[call.Kind]
					if isLogin && !slices.Contains(f.charges(user), lockout.ChargePending) {
						t.Errorf("operation %d: a login of %s is sent without a stored charge", n, user)
					}
				})

				fail := &mounttest.FailNth{N: n, Reads: true}
				f.storage.SetHook(fail.Hook)
				_, err := f.Do(logical.UpdateOperation, "check/gl", nil)
				f.storage.SetHook(nil)

				reached = fail.Reached()
				if tt.directory == none && reached && err == nil {
					t.Errorf("operation %d: the check hides the failure", n)
				}

				for range 2 {
					f.Advance(time.Hour)
					logins, charges := len(f.pod.Logins(mounttest.User)), f.charges(mounttest.User)
					if logins > 2 || logins != len(charges) {
						t.Errorf("operation %d: %d refused logins, charged as %v", n, logins, charges)
					}
					if tt.arrange != nil && len(f.charges(mounttest.AdminUser)) < f.passwordsSent(mounttest.AdminUser) {
						t.Errorf("operation %d: a failed login of the directory is not charged", n)
					}
					f.Check()
				}
			})
		}

		if n < 6 {
			t.Errorf("a check makes only %d storage operations", n-1)
		}
	})
}
