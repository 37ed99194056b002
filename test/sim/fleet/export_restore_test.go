//go:build sim

package fleet_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

func TestRestoreLeavesGapButRestartDoesNot(t *testing.T) {
	t.Parallel()
	rotate := func(path string) func(*mounttest.Mount) {
		return func(m *mounttest.Mount) { _, _ = m.Do(write, path, nil) } // a rotation may fail after the restore
	}
	check := func(m *mounttest.Mount) { m.Check() }

	domain := func(m *mounttest.Mount) { useDirectory(m, m.DomainFields(nil)) }
	fusion := func(m *mounttest.Mount) { useDirectory(m, m.FusionFields(nil)) }
	for name, c := range map[string]struct {
		setUp, lost, first func(m *mounttest.Mount)
		want               account.AuditGapReason
	}{
		"lookup after the start": {domain, rotate("rotate/gl"), func(m *mounttest.Mount) {
			m.Put("config", fields{"disable_automated_sweep": false})
			m.Restart()
			m.Advance(time.Minute)
		}, account.GapPasswordChanged},
		"rotation without a check": {domain, rotate("rotate/gl"), rotate("rotate/gl"), account.GapPasswordChanged},
		"fusion directory":         {fusion, rotate("rotate/gl"), check, account.GapPasswordRefused},
		"standby": {func(m *mounttest.Mount) {
			addStandby(m)
			m.Rotate()
		}, rotate("rotate/gl"), check, account.GapPasswordRefused},
		"directory's own password": {fusion, rotate("directories/d/rotate"), check, account.GapPasswordRefused},
		"no directory": {check, func(m *mounttest.Mount) {
			m.Patch("integrations/gl", setByHand(m, mounttest.User, "By-Hand-1234"))
		}, check, account.GapPasswordRefused},
		"signer": {func(m *mounttest.Mount) {
			m.AddSigner(nil)
			m.Put("directories/d", m.DomainFields(nil))
			m.Patch("signers/fin", fields{"directory": "d"})
			m.Patch("integrations/gl", fields{"signer": "fin"})
		}, func(m *mounttest.Mount) {
			m.Put("signers/fin/rotate", nil)
			m.Put("config", fields{"disable_automated_sweep": false}) // the engine removes the old certificate by itself
			m.Advance(day)
			m.Put("config", fields{"disable_automated_sweep": true})
		}, check, account.GapKeyRefused},
	} {
		for _, restored := range []bool{true, false} {
			t.Run(name, func(t *testing.T) {
				withAuditedMount(t, func(m *mounttest.Mount) {
					c.setUp(m)
					m.Advance(2 * day)
					m.Check()
					taken, snapshot, want := time.Now(), m.Stored(), c.want
					m.Advance(day)
					c.lost(m)
					m.Advance(day)
					if !restored {
						snapshot, want = m.Stored(), ""
					}

					m.RestoreSnapshot(snapshot)
					m.Advance(time.Minute)
					c.first(m)
					m.Advance(2 * day)

					wantGap(m, open, open, want)
					wantGap(m, taken.Add(time.Hour), taken.Add(2*time.Hour), want)
					wantGap(m, open, taken.Add(-day), "")
					wantGap(m, time.Now().Add(-day), open, "")
				})
			})
		}
	}
}
