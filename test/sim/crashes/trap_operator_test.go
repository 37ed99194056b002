package crashes_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Two unverified writes would push the valid password out of storage, if the engine did not keep the last one that logged in.
func TestTrap09UnverifiedWritesKeepValidPassword(t *testing.T) {
	runAfterRotation(t, oraclesim.Switches{}, mounttest.RotationModes(), func(t *testing.T, tr *trial) {
		field := map[bool]string{false: "password", true: "standby_password"}[tr.way == mounttest.AsPair]
		live := tr.target()
		for _, wrong := range []string{"Wrong-Horse-1", "Wrong-Horse-2"} {
			tr.Patch("integrations/gl", map[string]any{field: wrong, "verify_connection": false})
		}
		if got := tr.target(); got.Password != "Wrong-Horse-2" || got.Previous != live.Password {
			t.Error("the last password that logged in is not kept")
		}

		tr.advance(6*time.Hour + time.Minute)
		tr.wantStatus("neither is right", map[string]any{"state": "rejected"})
		if did := tr.follow(); did != "use_previous" {
			t.Errorf("a person does %q", did)
		}
		tr.wantHealthy("stated")
		if tr.target().Password != live.Password {
			t.Error("it is not the stored one again")
		}
	})
}
