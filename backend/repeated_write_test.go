package backend_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestRepeatedWriteRunsACheck(t *testing.T) {
	t.Parallel()
	type fields = map[string]any
	change := func(m *mounttest.Mount) { m.ChangePassword("Other-Horse-3") }

	for name, tc := range map[string]struct {
		before func(m *mounttest.Mount)
		logins int
		want   fields
	}{
		"the password works":       {func(*mounttest.Mount) {}, 1, fields{"state": "ok", "no_result": nil}},
		"Oracle has another one":   {change, 1, fields{"state": "rejected", "severity": "critical", "no_result": nil}},
		"it was rejected before":   {func(m *mounttest.Mount) { change(m); m.Check() }, 0, fields{"state": "rejected", "no_result": true}},
		"the integration disabled": {func(m *mounttest.Mount) { m.Patch("integrations/gl", fields{"disabled": true}) }, 0, fields{"no_result": true}},
		"checks are paused": {func(m *mounttest.Mount) {
			m.Patch("integrations/gl", fields{"paused_until": mounttest.FormatTime(time.Now().Add(time.Hour)), "pause_reason": "close"})
		}, 0, fields{"no_result": true}},
		"the pod is down": {func(m *mounttest.Mount) {
			mounttest.Must(m.T, m.Sim.Pod().Inject(mounttest.Unavailable))
		}, 0, fields{"state": "ok", "no_result": true}},
	} {
		mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			m.Advance(time.Minute)
			tc.before(m)
			m.Sim.Pod().ResetLogs()

			answer := m.Patch("integrations/gl", fields{"password": mounttest.Password})

			mounttest.AssertFields(t, name, answer.Data, tc.want)
			if got := m.Logins(); got != tc.logins || (tc.want["no_result"] == true && len(answer.Warnings) == 0) {
				t.Errorf("%s: got %d logins and the warnings %q, want %d, and a warning with no_result", name, got, answer.Warnings, tc.logins)
			}
		})
	}
}

func TestRepeatedWriteOfARegeneratedSecretIsNotOK(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)
		m.Put("integrations/crm", m.OAuthFields(nil))
		m.Advance(time.Minute)
		mounttest.Must(t, m.Sim.Pod().Domain.SetApplicationSecret(mounttest.OAuthID, "idcscs-second-2c3d"))

		answer := m.Put("integrations/crm", m.OAuthFields(nil))

		mounttest.AssertFields(t, "the write", answer.Data, map[string]any{"severity": "critical"})
	})
}
