package mounttest

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Application is the ID of the application that may request user tokens from the simulated identity domain.
const Application = "app-0a1b2c"

// NewTokenMount returns a mount with the integration gl and the signer fin, which the pod's identity domain trusts.
func NewTokenMount(t *testing.T, switches oraclesim.Switches) *Mount {
	t.Helper()
	m := NewDomainMount(t, switches)
	m.Write()
	m.AddSigner(nil)
	return m
}

// AddSigner creates the signer fin, and makes the identity domain trust it.
func (m *Mount) AddSigner(more map[string]any) {
	m.T.Helper()
	Must(m.T, m.Sim.Pod().Domain.AddApplication(oraclesim.Application{ID: Application}))
	m.Put("signers/fin", m.SignerFields(more))
	m.TrustSigner("fin")
	if state := m.Put("signers/fin/check", nil).Data["state"]; state != "ok" {
		m.T.Fatalf("the signer is %v: %v", state, m.Read("signers/fin")["message"])
	}
}

// SignerFields returns the fields of a signer for the simulated identity domain, overridden by more.
func (m *Mount) SignerFields(more map[string]any) map[string]any {
	return Merge(map[string]any{
		"url": m.Sim.DomainURL(), "client_id": Application, "scope": m.Sim.Pod().Domain.FusionScope(), "allowed_usernames": "API_*",
		"allowed_server_hosts": "localhost", "ca_cert": string(m.Sim.CACertPEM()),
	}, more)
}

// TrustSigner imports a signer's newest certificate into the identity domain and assigns it to the application, as a person does in
// Oracle's console.
func (m *Mount) TrustSigner(name string) {
	m.T.Helper()
	certificate := m.Read("signers/" + name + "/certificate")
	alias, _ := certificate["alias"].(string)
	text, _ := certificate["certificate"].(string)
	Must(m.T, m.Sim.Pod().Domain.ImportCertificate(alias, []byte(text)))
	Must(m.T, m.Sim.Pod().Domain.AssignCertificate(Application, alias, []byte(text)))
}
