package tokens_test

import (
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const day = 24 * time.Hour

// addSigner creates the signer fin, and assigns it to gl.
func addSigner(m *mounttest.Mount, more map[string]any) {
	m.T.Helper()
	m.AddSigner(more)
	m.Patch("integrations/gl", map[string]any{"signer": "fin"})
}

// shortLived has the fields for certificates that last 20 days and are renewed 5 days before they expire.
var shortLived = map[string]any{"certificate_ttl": "20d", "renew_before": "5d"}

// addManagedSigner creates the signer fin with a directory that imports its certificates, assigns it to gl, and removes gl's
// password. It needs no step in Oracle's console.
func addManagedSigner(m *mounttest.Mount) {
	m.T.Helper()
	mounttest.Must(m.T, m.Sim.Pod().Domain.AddApplication(oraclesim.Application{ID: mounttest.Application}))
	m.Put("directories/idm", m.DomainFields(nil))
	m.Put("signers/fin", m.SignerFields(mounttest.Merge(map[string]any{"directory": "idm"}, shortLived)))
	m.Advance(5 * time.Minute)
	mounttest.AssertFields(m.T, "by its directory", m.Read("signers/fin"), map[string]any{"state": "ok"})
	m.Patch("integrations/gl", map[string]any{"signer": "fin"})
	m.Patch("integrations/gl", map[string]any{"password": nil, "replace_user": true})
}

// trustedAliases returns the aliases of the domain's certificates, separated by spaces.
func trustedAliases(m *mounttest.Mount) string {
	var all []string
	for _, c := range m.Sim.Pod().Domain.Certificates() {
		all = append(all, c.Alias)
	}
	return strings.Join(all, " ")
}
