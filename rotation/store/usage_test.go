package store_test

import (
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestUsageCountsReadsOfLast24Hours(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()

	synctest.Test(t, func(t *testing.T) {
		inside := &mounttest.Mount{T: t, Sim: m.Sim, Storage: m.Storage}
		inside.Restart()

		usage := func() any {
			return inside.Read("status/gl")["usage"].(map[string]any)["reads_24h"]
		}
		for hour := 1; hour <= 50; hour++ {
			inside.Read("creds/gl")
			inside.Read("creds/gl")
			if got, want := usage(), int64(2*min(hour, 24)); got != want {
				t.Fatalf("after %d hours with two reads each, %v reads are reported of the last 24, want %d", hour, got, want)
			}
			time.Sleep(time.Hour)
		}

		time.Sleep(10 * time.Hour)
		if got := usage(); got != int64(2*13) {
			t.Errorf("after ten hours without a read, %v reads are reported", got)
		}

		time.Sleep(24 * time.Hour)
		if got := usage(); got != int64(0) {
			t.Errorf("after a day without a read, %v reads are reported", got)
		}
	})
}

func TestReadsOfPasswordAndClientSecretAreCountedApart(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)
		wantReads := func(when string, want int) {
			m.T.Helper()
			usage := m.Read("status/gl")["usage"].(map[string]any)
			mounttest.AssertFields(m.T, when, usage, map[string]any{"reads_24h": want, "readers_24h": want})
			if _, got := usage["last_read_time"]; got != (want > 0) {
				m.T.Errorf("%s: the usage has last_read_time: %t, want %t", when, got, want > 0)
			}
		}
		m.Read("creds/gl")

		m.Patch("integrations/gl", m.OAuthFields(map[string]any{"password": nil, "replace_user": true}))
		wantReads("after the switch from the password", 0)

		m.Read("creds/gl")
		wantReads("after a read of the secret", 1)

		mounttest.Must(m.T, m.Sim.Pod().Domain.SetApplicationSecret(mounttest.OAuthID, "idcscs-second-2c3d"))
		m.Patch("integrations/gl", map[string]any{"client_secret": "idcscs-second-2c3d"})
		wantReads("after a new secret", 1)

		m.Patch("integrations/gl", m.Fields(map[string]any{"client_secret": nil, "replace_user": true}))
		wantReads("after the way back to a password", 0)
	})
}

func TestOnlyFirstReadOfClientSecretChangesTheReport(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)
		m.Put("integrations/ap", m.OAuthFields(nil))
		m.Advance(time.Minute)

		for i, want := range []string{"ap", ""} {
			revision := m.Read("report")["revision"]
			m.Read("creds/ap")
			if got := mounttest.ReportNames(m.ReadSince(revision)); got != want {
				m.T.Errorf("after read %d, the report of changes has %q, want %q", i+1, got, want)
			}
		}
	})
}
