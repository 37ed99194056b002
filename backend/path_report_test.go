package backend_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestSweepTimesAreOldOnlyWhileWorkWaits(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		wantTimes := func(what string, want time.Time) {
			m.T.Helper()
			sweep, _ := m.Read("report")["sweep"].(map[string]any)
			mounttest.AssertFields(m.T, what, sweep, map[string]any{"last_started_time": clock.Stamp(want), "last_finished_time": clock.Stamp(want)})
		}

		m.Put("config", map[string]any{"disable_automated_sweep": true})
		wantTimes("before any sweep", time.Now())
		m.Advance(30 * time.Second)
		lastIdle := time.Now()
		wantTimes("with nothing due", lastIdle)

		m.Advance(25 * time.Hour)
		wantTimes("with a check that nobody starts", lastIdle)
	})
}
