package backend_test

import (
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// inSydney runs body at 09:30 in Sydney, which is 22:30 of the day before in UTC.
func inSydney(t *testing.T, body func(m *mounttest.Mount, today string)) {
	t.Helper()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Advance(13 * time.Hour)
		body(m, time.Now().In(time.FixedZone("", 11*3600)).Format(time.DateOnly))
	})
}

func TestTodayEastOfUTCStandsForTheFirstWrite(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		path, field string
		fields      func(*mounttest.Mount) map[string]any
	}{
		"a password":  {"integrations/gl", "password_set_time", func(m *mounttest.Mount) map[string]any { return m.Fields() }},
		"a directory": {"directories/d", "password_set_time", func(m *mounttest.Mount) map[string]any { return m.FusionFields(nil) }},
		"a client secret": {"integrations/app", "client_secret_set_time", func(m *mounttest.Mount) map[string]any {
			m.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)
			return m.OAuthFields(nil)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			inSydney(t, func(m *mounttest.Mount, today string) {
				fields := mounttest.Merge(test.fields(m), map[string]any{test.field: today})
				want := map[string]any{test.field: mounttest.FormatTime(time.Now())}

				for _, later := range []time.Duration{0, time.Hour, 5 * time.Hour, 2 * account.Day} {
					m.Advance(later)
					m.Put(test.path, fields)
					mounttest.AssertFields(t, "the write after "+later.String(), m.Read(test.path), want)

					m.Patch(test.path, map[string]any{test.field: today})
					mounttest.AssertFields(t, "only the date after "+later.String(), m.Read(test.path), want)
				}
			})
		})
	}
}

func TestTodayEastOfUTCConfirmsAnAssumedDate(t *testing.T) {
	t.Parallel()
	inSydney(t, func(m *mounttest.Mount, today string) {
		m.ChangePassword("Newer-12345x")
		m.Patch("integrations/gl", map[string]any{"password": "Newer-12345x"})

		m.Patch("integrations/gl", map[string]any{"password_set_time": today})

		want := map[string]any{"password_set_time": mounttest.FormatTime(time.Now()), "password_set_source": account.DateFromOperator}
		mounttest.AssertFields(t, "status", m.Read("status/gl"), want)
	})
}

// A playbook keeps sending the date of its first password.
func TestDateFromEastOfUTCDoesNotAgeALaterPassword(t *testing.T) {
	t.Parallel()
	inSydney(t, func(m *mounttest.Mount, today string) {
		m.Write(map[string]any{"password_set_time": today})
		m.Advance(3 * account.Day)
		m.ChangePassword("Newer-12345x")
		want := map[string]any{"password_set_time": mounttest.FormatTime(time.Now())}

		for _, write := range []string{"the first write", "its repetition"} {
			m.Write(map[string]any{"password": "Newer-12345x", "password_set_time": today})
			mounttest.AssertFields(t, write, m.Read("integrations/gl"), want)
			m.Advance(time.Hour)
		}
	})
}

func TestSecondPasswordOfADayEastOfUTCGetsItsOwnTime(t *testing.T) {
	t.Parallel()
	for _, later := range []time.Duration{time.Hour, 90 * time.Minute} {
		inSydney(t, func(m *mounttest.Mount, today string) {
			m.Write(map[string]any{"password_set_time": today})
			m.Advance(later)
			m.ChangePassword("Newer-12345x")
			want := map[string]any{"password_set_time": mounttest.FormatTime(time.Now())}

			for _, write := range []string{"the first write", "its repetition"} {
				m.Write(map[string]any{"password": "Newer-12345x", "password_set_time": today})
				mounttest.AssertFields(t, write, m.Read("integrations/gl"), want)
				m.Advance(2 * account.Day)
			}

			m.Patch("integrations/gl", map[string]any{"password_set_time": today})
			mounttest.AssertFields(t, "only the date", m.Read("integrations/gl"), want)
		})
	}
}

func TestWhatIsInTheFutureEverywhereIsRefused(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		tomorrow := time.Now().UTC().Add(account.Day).Format(time.DateOnly) // begins in 14 hours and 30 minutes
		for _, date := range []string{tomorrow, mounttest.FormatTime(time.Now().Add(time.Hour))} {
			m.RefusedAs(usererror.Invalid, logical.PatchOperation, "integrations/gl", map[string]any{"password_set_time": date})
		}

		m.Advance(30 * time.Minute)
		m.Patch("integrations/gl", map[string]any{"password_set_time": tomorrow})
	})
}
