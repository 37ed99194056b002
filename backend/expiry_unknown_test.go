package backend_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

var (
	expiryUnknown = map[string]any{"state": "ok", "severity": "warning", "reason": "expiry_unknown", "password_expiry_unknown": true}
	expiryKnown   = map[string]any{"severity": "ok", "password_expiry_unknown": nil}
)

func TestExpiryIsUnknownAfterOneDayWithoutDate(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Put("policies/default", map[string]any{"check_period": "7d"})
		m.Advance(account.Day - time.Second)
		mounttest.AssertFields(t, "on the first day", m.Read("status/gl"), expiryKnown)
		revision := m.Read("report")["revision"]

		m.Advance(time.Second)
		mounttest.AssertFields(t, "report", m.ReadSince(revision)["integrations"].([]any)[0].(map[string]any), expiryUnknown)
		mounttest.AssertFields(t, "list", m.List("status/")["key_info"].(map[string]any)["gl"].(map[string]any), expiryUnknown)
	})
}

func TestWhatEndsAnUnknownExpiry(t *testing.T) {
	t.Parallel()
	patch := func(fields map[string]any) func(*mounttest.Mount) {
		return func(m *mounttest.Mount) { m.Patch("integrations/gl", fields) }
	}
	connect := func(directory string) func(*mounttest.Mount) {
		return func(m *mounttest.Mount) {
			m.AddDirectories("")
			m.Patch("integrations/gl", map[string]any{"directory": directory})
			m.Check()
		}
	}

	for name, tt := range map[string]struct {
		change func(*mounttest.Mount)
		want   map[string]any
	}{
		"a date":             {patch(map[string]any{"password_set_time": "2026-11-20"}), expiryKnown},
		"null":               {patch(map[string]any{"password_set_time": nil}), expiryKnown},
		"an identity domain": {connect("domain"), expiryKnown},
		"an identity domain that is removed again": {func(m *mounttest.Mount) {
			connect("domain")(m)
			m.Patch("integrations/gl", map[string]any{"directory": nil})
		}, expiryKnown},
		"a new password": {func(m *mounttest.Mount) {
			m.ChangePassword("Second-Horse-9")
			m.Patch("integrations/gl", map[string]any{"password": "Second-Horse-9"})
		}, expiryKnown},
		"a rotation": {func(m *mounttest.Mount) {
			connect("fusion")(m)
			m.Rotate()
		}, expiryKnown},
		"passwords that never expire": {func(m *mounttest.Mount) { m.Put("policies/default", map[string]any{"password_max_age": 0}) }, expiryKnown},
		"readers of tokens": {func(m *mounttest.Mount) {
			m.AddSigner(nil)
			m.Patch("integrations/gl", map[string]any{"signer": "fin"})
			m.Read("token/gl")
		}, expiryKnown},

		"a fusion directory": {connect("fusion"), expiryUnknown},
		"a repeated write":   {func(m *mounttest.Mount) { m.Write() }, expiryUnknown},
		"a deletion and the same write": {func(m *mounttest.Mount) {
			m.Delete("integrations/gl")
			m.Write()
		}, expiryUnknown},
		"a mistyped password that is taken back": {func(m *mounttest.Mount) {
			m.Patch("integrations/gl", map[string]any{"password": "Mistyped-Horse-9", "verify_connection": false})
			m.Write()
		}, expiryUnknown},
		"a pause": {
			patch(map[string]any{"paused_until": "2027-01-01T00:00:00Z", "pause_reason": "update"}),
			map[string]any{"reason": "paused", "password_expiry_unknown": true},
		},
		"a lock": {func(m *mounttest.Mount) {
			m.ChangePassword("Second-Horse-9")
			m.Check()
		}, map[string]any{"severity": "critical", "password_expiry_unknown": true}},
		"failing storage": {func(m *mounttest.Mount) {
			m.WrapStorage(mounttest.FailPuts(""))
		}, map[string]any{"reason": "storage_failing", "password_expiry_unknown": true}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				m.Advance(2 * account.Day)
				mounttest.AssertFields(t, "before", m.Read("status/gl"), expiryUnknown)

				tt.change(m)
				m.Advance(2 * account.Day)
				mounttest.AssertFields(t, "two days later", m.Read("status/gl"), tt.want)
			})
		})
	}
}

func TestCorrectedFirstPasswordHasUnknownExpiry(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		user := map[string]any{"username": mounttest.StandbyUser, "password": "Mistyped-Horse-9", "verify_connection": false}
		m.Put("integrations/ap", m.Fields(user))
		m.Advance(time.Hour)
		m.Patch("integrations/ap", map[string]any{"password": mounttest.StandbyPassword})

		m.Advance(account.Day)
		mounttest.AssertFields(t, "status", m.Read("status/ap"), expiryUnknown)
	})
}

func TestWhatEndsAnUnknownExpiryOfDirectory(t *testing.T) {
	t.Parallel()
	patch := func(fields map[string]any) func(*mounttest.Mount) {
		return func(m *mounttest.Mount) { m.Patch("directories/d", fields) }
	}

	for name, tt := range map[string]struct {
		change func(*mounttest.Mount)
		want   string
	}{
		"a date":              {patch(map[string]any{"password_set_time": "2026-11-20"}), "logged_in"},
		"the assumed date":    {patch(map[string]any{"password_set_time": "2026-12-01T09:30:00Z"}), "logged_in"},
		"null":                {patch(map[string]any{"password_set_time": nil}), "logged_in"},
		"a rotation":          {func(m *mounttest.Mount) { m.Put("directories/d/rotate", nil) }, "logged_in"},
		"no password_max_age": {func(m *mounttest.Mount) { m.Put("policies/default", map[string]any{"password_max_age": 0}) }, "logged_in"},
		"a new password": {func(m *mounttest.Mount) {
			mounttest.Must(m.T, m.Sim.Pod().SetPassword(mounttest.AdminUser, "Second-Horse-9"))
			m.Patch("directories/d", map[string]any{"password": "Second-Horse-9"})
		}, "logged_in"},

		"another field":    {patch(map[string]any{"allowed_usernames": "API_*,INT_*"}), "expiry_unknown"},
		"a repeated write": {func(m *mounttest.Mount) { m.Put("directories/d", m.FusionFields(nil)) }, "expiry_unknown"},
		"a read that is sent back": {func(m *mounttest.Mount) {
			m.Put("directories/d", mounttest.AsJSON(m.T, m.Read("directories/d")))
		}, "expiry_unknown"},
		"a mistyped password that is taken back": {func(m *mounttest.Mount) {
			m.Patch("directories/d", map[string]any{"password": "Mistyped-Horse-9", "verify_connection": false})
			m.Put("directories/d", m.FusionFields(nil))
		}, "expiry_unknown"},
		"a restart": {(*mounttest.Mount).Restart, "expiry_unknown"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				m.Put("directories/d", m.FusionFields(nil))
				m.Advance(account.Day - time.Second)
				mounttest.AssertFields(m.T, "on the first day", m.Read("directories/d"), map[string]any{"severity": "ok"})
				m.Advance(time.Second)
				mounttest.AssertFields(m.T, "after a day", m.Read("directories/d"), map[string]any{"severity": "warning", "reason": "expiry_unknown"})

				tt.change(m)
				m.Advance(2 * account.Day)
				mounttest.AssertFields(m.T, "two days later", m.Read("directories/d"), map[string]any{"reason": tt.want})
			})
		})
	}
}
