package crashes_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// The pod accepts a new password only some seconds after it has confirmed it. Even after the first rotation, applications must
// read the valid password, and no account may come near a lock, whoever started the rotation.
func TestFirstRotationWithDelayedPassword(t *testing.T) {
	t.Parallel()
	for _, w := range []mounttest.RotationMode{mounttest.ThroughFusion, mounttest.ThroughDomain, mounttest.SelfManaged} {
		for _, by := range []string{"a person", "the schedule"} {
			t.Run(string(w)+", by "+by, func(t *testing.T) {
				t.Parallel()
				late := oraclesim.Switches{PasswordDelay: 4 * time.Second}
				newSnapshot(t, w, late, func(tr *trial) {
					if by == "a person" {
						tr.Put("rotate/gl", nil)
					} else {
						tr.Put("policies/default", map[string]any{"rotation_period": "1h", "check_period": "6h"})
						tr.advance(time.Hour)
					}

					time.Sleep(15 * time.Second)
					served := tr.Read("creds/gl")
					if version := served["credential_version"]; version != 2 || !tr.pod().HasPassword(mounttest.User, served["password"].(string)) {
						t.Errorf("version %v is served, and is not the live one", version)
					}
					if state, _ := tr.pod().State(mounttest.User); state.RefusedInARowMax > 1 {
						t.Errorf("%d logins in a row were refused", state.RefusedInARowMax)
					}
				})
			})
		}
	}
}
