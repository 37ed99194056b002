package releases_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// application registers the signer's application and two with clientSecret. It returns their scope, and a function that
// imports a certificate.
func application(t *testing.T, sim *oraclesim.Server) (scope string, trust func(alias string, certificate []byte)) {
	t.Helper()
	must(t, sim.Pod().Domain.AddApplication(oraclesim.Application{ID: "app"}))
	for _, id := range []string{"API_CLIENT", "API_CLIENT_2"} {
		must(t, sim.Pod().Domain.AddApplication(oraclesim.Application{ID: id, Secret: clientSecret}))
	}

	return sim.Pod().Domain.FusionScope(), func(alias string, certificate []byte) {
		must(t, sim.Pod().Domain.ImportCertificate(alias, certificate))
		must(t, sim.Pod().Domain.AssignCertificate("app", alias, certificate))
	}
}
