package backend_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestOnlyAVerifiedRotationIsReportedAsRotated(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Put("directories/idm", m.FusionFields(nil))
		m.Write(map[string]any{"directory": "idm"})

		assertRotated := func(want any, path string, data map[string]any) {
			m.T.Helper()
			mounttest.AssertExactFields(m.T, m.Put(path, data).Data, map[string]any{"rotated": want})
		}
		assertRotated(nil, "rotate/gl", map[string]any{"dry_run": true})
		assertRotated(true, "rotate/gl", nil)
		assertRotated(true, "directories/idm/rotate", nil)
		assertRotated(nil, "check/gl", nil)

		m.Client.Hang(mounttest.CallLogin)
		assertRotated(nil, "rotate/gl", nil)
	})
}
