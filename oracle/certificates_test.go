package oracle_test

import (
	"net/http"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// By default, a domain returns an application with its client secret.
func TestSearchForApplicationAsksOnlyForItsID(t *testing.T) {
	t.Parallel()
	p := domain{token: okJSON(tokenAnswer), users: okJSON(counted(domainUser("", "", inForce))), policy: okJSON(`{}`)}.start(t)
	client, directory := newClient(t), domainAt(p)
	client.LookUp(within(t, patience), directory, someone)
	before := len(p.requests())
	client.RemoveCertificate(within(t, patience), directory, oracle.Certificate{ClientID: "signer", Alias: "alias"})

	searched := false
	for _, r := range p.requests()[before:] {
		searched = searched || strings.HasSuffix(r.URL.Path, "/Apps")
		if r.Method == http.MethodGet && r.URL.Query().Get("attributes") != "id" {
			t.Errorf("%s does not ask only for the ID", r.RequestURI)
		}
	}
	if !searched {
		t.Error("no application was searched for")
	}
}
