package releases_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// clientIDs returns the applications with clientSecret. Each is also a user of the pod.
func clientIDs() []string {
	return []string{"API_CLIENT", "API_CLIENT_2", "API_CLIENT_3", "API_CLIENT_4", "API_CLIENT_5"}
}

// application registers the signer's application and those of clientIDs. It returns their scope, and a function that
// imports a certificate.
func application(t *testing.T, sim *oraclesim.Server) (scope string, trust func(alias string, certificate []byte)) {
	t.Helper()
	must(t, sim.Pod().Domain.AddApplication(oraclesim.Application{ID: "app"}))
	for _, id := range clientIDs() {
		must(t, sim.Pod().Domain.AddApplication(oraclesim.Application{ID: id, Secret: clientSecret}))
	}

	return sim.Pod().Domain.FusionScope(), func(alias string, certificate []byte) {
		must(t, sim.Pod().Domain.ImportCertificate(alias, certificate))
		must(t, sim.Pod().Domain.AssignCertificate("app", alias, certificate))
	}
}
