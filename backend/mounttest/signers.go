package mounttest

import (
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// Application is the one that may name users in the simulated domain.
const Application = "app-0a1b2c"

// NewTokenMount is a mount beside a pod whose identity domain gives tokens, with the integration gl and the signer fin, which the domain trusts.
func NewTokenMount(t *testing.T, switches oraclesim.Switches) *Mount {
	t.Helper()
	m := NewGuardedMount(t, switches)
	m.Write()
	m.Signs(nil)
	return m
}

// Signs gives the mount the signer fin, which the domain trusts.
func (m *Mount) Signs(more map[string]any) {
	m.T.Helper()
	Must(m.T, m.Sim.Pod().Domain.AddApplication(oraclesim.Application{ID: Application}))
	m.Ok(logical.UpdateOperation, "signers/fin", m.Signer(more))
	m.Trusts("fin")
	if state := m.Ok(logical.UpdateOperation, "signers/fin/check", nil).Data["state"]; state != "ok" {
		m.T.Fatalf("the signer is %v: %v", state, m.Read("signers/fin")["message"])
	}
}

// Signer are the fields of a signer at the simulated domain.
func (m *Mount) Signer(more map[string]any) map[string]any {
	return Laid(map[string]any{
		"url": m.domainURL(), "client_id": Application, "scope": m.Sim.Pod().Domain.FusionScope(), "allowed_usernames": "API_*",
		"allowed_server_hosts": m.host(), "ca_cert": string(m.Sim.CACertPEM()),
	}, more)
}

// Trusts imports a signer's newest certificate as a person does in Oracle's console, at both places.
func (m *Mount) Trusts(name string) {
	m.T.Helper()
	certificate := m.Read("signers/" + name + "/certificate")
	alias, _ := certificate["alias"].(string)
	text, _ := certificate["certificate"].(string)
	Must(m.T, m.Sim.Pod().Domain.ImportCertificate(alias, []byte(text)))
	Must(m.T, m.Sim.Pod().Domain.AssignCertificate(Application, alias, []byte(text)))
}
