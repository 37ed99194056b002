package backend_test

import (
	"slices"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestStateBeginsWhenSignerChanges(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		change func(*mounttest.Mount)
		reason string
	}{
		"disabled": {func(m *mounttest.Mount) { m.Patch("signers/fin", map[string]any{"disabled": true}) }, "signer_disabled"},
		"user dropped": {func(m *mounttest.Mount) {
			m.Patch("signers/fin", map[string]any{"allowed_usernames": "other", "force": true})
		}, "not_signed"},
		"refused": {func(m *mounttest.Mount) {
			mounttest.Must(t, m.Sim.Pod().Domain.SetApplicationActive(mounttest.Application, false))
			m.Put("signers/fin/check", nil)
		}, "signer_trouble"},
	} {
		mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			m.AddSigner(nil)
			m.Write(map[string]any{"signer": "fin"})
			m.Patch("integrations/gl", map[string]any{"password": nil, "replace_user": true})
			m.Advance(5 * time.Minute)

			changed := mounttest.FormatTime(time.Now())
			tt.change(m)
			m.Advance(time.Minute)
			m.Restart()

			mounttest.AssertFields(t, name, m.Read("status/gl"), map[string]any{"reason": tt.reason, "state_since": changed})
			events := m.Events()
			if !slices.ContainsFunc(events, func(e map[string]any) bool { return e["reason"] == tt.reason && e["time"] == changed }) {
				t.Errorf("%s: the history has no event at %s: %v", name, changed, events)
			}
		})
	}
}

func TestHistoryDatesChangeOfDirectory(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddDirectories("fusion")
		m.Advance(5 * time.Minute)

		changed := mounttest.FormatTime(time.Now())
		m.Patch("directories/fusion", map[string]any{"allowed_usernames": "other", "force": true})
		m.Advance(time.Minute)

		events := m.Events()
		mounttest.AssertFields(t, "the last event", events[len(events)-1], map[string]any{"reason": "configuration_trouble", "time": changed})
	})
}
