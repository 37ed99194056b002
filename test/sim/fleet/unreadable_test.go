package fleet_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestExportJudgesNothingUnreadable(t *testing.T) {
	t.Parallel()
	for _, key := range []string{"integration/gl", "policy/own"} {
		t.Run(key, func(t *testing.T) {
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				dated := fields{"password_set_time": "2026-12-01"}
				m.Put("policies/own", nil)
				m.Patch("integrations/gl", mounttest.Merge(fields{"policy": "own"}, dated))
				m.Put("integrations/ap", m.Fields(fields{"username": mounttest.StandbyUser, "password": mounttest.StandbyPassword}, dated))
				m.Advance(time.Hour)
				from := time.Now()

				m.Corrupt(key)
				m.Advance(time.Minute)
				wantRow(m, from, open, "gl", mounttest.User, "unknown record_incomplete 0")
				wantRow(m, from, open, "ap", mounttest.StandbyUser, "compliant within_policy 0")
			})
		})
	}
}
