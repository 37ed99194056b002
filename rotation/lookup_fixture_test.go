package rotation_test

import (
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const otherPassword = "Production-Horse-9"

// withDirectory gives the integration gl a directory of the given type, and checks it.
func withDirectory(m *mounttest.Mount, kind string) {
	m.T.Helper()
	m.Put("directories/idm", m.DirectoryKinds()[kind])
	m.Patch("integrations/gl", fields{"directory": "idm"})
	m.Check()
}

func setSwitches(m *mounttest.Mount, s oraclesim.Switches) {
	m.T.Helper()
	mounttest.Must(m.T, m.Sim.Pod().SetSwitches(s))
}

func wantStatus(m *mounttest.Mount, when string, want fields) fields {
	m.T.Helper()
	status := m.Read("status/gl")
	mounttest.AssertFields(m.T, when, status, want)
	return status
}
