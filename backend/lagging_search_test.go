package backend_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestLaggingSearchDoesNotAgeARotatedPassword(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		previous := time.Now()
		m.AddDirectories("domain")
		m.Advance(83 * account.Day)
		m.Client.After(func(call *mounttest.Call) { call.LookUp.Status.PasswordSetAt = previous }, mounttest.CallLookUp, mounttest.CallLookUpByToken)

		m.Put("rotate/gl", nil)
		m.Advance(20 * time.Second)

		mounttest.AssertFields(m.T, "the status", m.Check(), map[string]any{"state": "ok", "days_until_expiry": 89})
	})
}
