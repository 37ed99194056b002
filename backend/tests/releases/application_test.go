package releases_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// application registers the signer's application, and returns its scope and a function that imports a certificate.
func application(t *testing.T, sim *oraclesim.Server) (scope string, trust func(alias string, certificate []byte)) {
	t.Helper()
	must(t, sim.Pod().AddApplication(oraclesim.Application{ID: "app"}))
	return sim.Pod().FusionScope(), func(alias string, certificate []byte) {
		must(t, sim.Pod().ImportCertificate(alias, certificate))
		must(t, sim.Pod().AssignCertificate("app", alias, certificate))
	}
}
