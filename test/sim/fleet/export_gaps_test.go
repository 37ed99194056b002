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
	m.Put("directories/d", directory)
	m.Patch("integrations/gl", fields{"directory": "d"})
	m.Check()
}

// wantGap checks the summary and the verdicts of a period. An empty reason means that the record must be complete.
func wantGap(m *mounttest.Mount, from, to time.Time, reason account.AuditGapReason) {
	m.T.Helper()
	result, complete := exportOf(m, from, to), reason == ""
	if s := result.Summary[0]; s.Complete != complete || !complete && s.Gaps[0].Reason != reason {
		m.T.Errorf("from %s to %s: complete is %t with the gaps %q, want %q", from, to, s.Complete, s.Gaps, reason)
	}
	for _, u := range result.Inventory {
		if (u.ComplianceReason != export.RecordIncomplete) != complete {
			m.T.Errorf("from %s to %s: the reason for %s is %s", from, to, u.Username, u.ComplianceReason)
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
			m.Patch("integrations/gl", stored)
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
