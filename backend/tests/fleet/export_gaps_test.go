package fleet_test

import (
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/export"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

func useDirectory(m *mounttest.Mount, directory fields) {
	m.T.Helper()
	m.Ok(write, "directories/d", directory)
	m.Ok(patch, "integrations/gl", fields{"directory": "d"})
	m.Check()
}

// wantGap checks the summary and the verdicts of a period. An empty reason means that the record must be complete.
func wantGap(m *mounttest.Mount, from, to time.Time, reason account.GapReason) {
	m.T.Helper()
	result, complete := exportOf(m, from, to), reason == ""
	if s := result.Summary[0]; s.Complete != complete || !complete && s.Gaps[0].Reason != reason {
		m.T.Errorf("from %s to %s: complete is %t with the gaps %q, want %q", from, to, s.Complete, s.Gaps, reason)
	}
	for _, u := range result.Inventory {
		if (u.Reason != export.RecordIncomplete) != complete {
			m.T.Errorf("from %s to %s: the reason for %s is %s", from, to, u.Username, u.Reason)
		}
	}
}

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
		want               account.GapReason
	}{
		"lookup after the start": {domain, rotate("rotate/gl"), func(m *mounttest.Mount) {
			m.Ok(write, "config", fields{"disable_automated_sweep": false})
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
			m.Ok(patch, "integrations/gl", setByHand(m, mounttest.User, "By-Hand-1234"))
		}, check, account.GapPasswordRefused},
		"signer": {func(m *mounttest.Mount) {
			m.AddSigner(nil)
			m.Ok(write, "directories/d", m.DomainFields(nil))
			m.Ok(patch, "signers/fin", fields{"directory": "d"})
			m.Ok(patch, "integrations/gl", fields{"signer": "fin"})
		}, func(m *mounttest.Mount) {
			m.Ok(write, "signers/fin/rotate", nil)
			m.Ok(write, "config", fields{"disable_automated_sweep": false}) // the engine removes the old certificate by itself
			m.Advance(day)
			m.Ok(write, "config", fields{"disable_automated_sweep": true})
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

func TestChangeInOracleWhileRunningIsNoGap(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"fusion", "identity_domain"} {
		withAuditedMount(t, func(m *mounttest.Mount) {
			useDirectory(m, m.DirectoryKinds()[kind])
			m.Advance(day)
			m.Restart()
			m.Check()
			m.Advance(day)
			stored := setByHand(m, mounttest.User, "By-Hand-1234")
			m.Check()
			m.Advance(2 * time.Hour)
			m.Restart()
			m.Check()
			m.Ok(patch, "integrations/gl", stored)
			wantGap(m, open, open, "")
		})
	}
}

func TestGapIsStoredWhenStorageRecovers(t *testing.T) {
	t.Parallel()
	withAuditedMount(t, func(m *mounttest.Mount) {
		m.Advance(day)
		setByHand(m, mounttest.User, "By-Hand-1234")
		storage := m.WrapStorage(nil)
		storage.SetHook(mounttest.On(mounttest.Put, "audit/", func(*mounttest.Op) error { return logical.ErrReadOnly }))
		m.Check()
		m.Advance(5 * time.Minute)
		storage.SetHook(nil)
		m.Advance(5 * time.Minute)
		m.Restart()
		wantGap(m, open, open, account.GapPasswordRefused)
	})
}
