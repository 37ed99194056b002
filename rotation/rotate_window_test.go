package rotation_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// After two hours of failures, the backoff is longer than the rest of the window.
func TestRotationFollowsOutageOnlyWithinItsWindow(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		outage time.Duration // from the start of the window
		want   fields
	}{
		"the outage ends in the window": {3*time.Hour + 50*time.Minute, fields{"credential_version": 3, "reason": "logged_in"}},
		"the outage covers the window":  {4 * time.Hour, fields{"credential_version": 2, "reason": "rotation_stopped"}},
	} {
		runRotation(t, name, fusion, func(f *fixture) {
			f.rotateOnce()
			opens := time.Now().Add(time.Hour).Truncate(time.Minute)
			f.setPolicy(fields{"rotation_schedule": monthlyAt(opens), "rotation_window": "4h", "check_period": "24h"})
			f.run(time.Until(opens))

			mounttest.Must(f.T, f.Sim.Pod().Inject(oraclesim.Fault{Kind: "status", Status: 503}))
			f.run(tt.outage)
			f.Sim.Pod().ClearFaults()
			f.run(day)

			mounttest.AssertFields(f.T, "status", f.Read("status/gl"), tt.want)
		})
	}
}

// A user cannot change its own password after the expiry, and after six hours of failures the backoff is longer than the time that is left.
func TestRotationFollowsOutageBeforeTheExpiry(t *testing.T) {
	t.Parallel()
	runRotation(t, "self", self, func(f *fixture) {
		f.rotateOnce()
		expiry := f.statusTime("password_expiry_time")
		f.Advance(time.Until(expiry) - 6*time.Hour)

		f.failChanges(oraclesim.Fault{Kind: "status", Status: 429})
		f.setPolicy(fields{"rotation_period": "720h"})
		f.run(time.Until(expiry) - 10*time.Minute)
		f.Sim.Pod().ClearFaults()
		f.run(10 * time.Minute)

		mounttest.AssertFields(f.T, "status", f.Read("status/gl"), fields{"credential_version": 3, "reason": "logged_in"})
	})
}
