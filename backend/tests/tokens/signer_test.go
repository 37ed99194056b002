package tokens_test

import (
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// says holds the message of fin after a check against what it has to name.
func says(m *mounttest.Mount, what, state string, places ...string) {
	m.T.Helper()
	signer := m.Ok(logical.UpdateOperation, "signers/fin/check", nil).Data
	if signer["state"] != state {
		m.T.Errorf("%s: the signer is %v, not %s (%v)", what, signer["state"], state, signer["message"])
	}
	for _, place := range places {
		if !strings.Contains(signer["message"].(string), place) {
			m.T.Errorf("%s: it says %q, without %q", what, signer["message"], place)
		}
	}
}

// From nothing to the first token, in the order in which a person can do it: the certificate comes before the application.
func TestASignerBeforeItsApplication(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Write()
	fields := m.SignerFields(nil)
	scope := fields["scope"]
	delete(fields, "client_id")
	delete(fields, "scope")
	created := m.Ok(logical.UpdateOperation, "signers/fin", fields).Data
	mounttest.AssertFields(t, "created", created, map[string]any{"state": "unproven", "client_id": nil})
	says(m, "without an application", "unproven", "signers/fin/certificate", "client_id and scope")
	certificate := m.Read("signers/fin/certificate")
	mounttest.AssertFields(t, "its certificate", certificate, map[string]any{"phase": "next"})
	steps := ""
	for _, step := range certificate["steps"].([]string) {
		steps += step + "\n"
	}
	for _, part := range []string{"Trusted partner certificates", certificate["alias"].(string), "Trusted", "signers/fin client_id=", "signers/fin/check"} {
		if !strings.Contains(steps, part) {
			t.Errorf("the steps lack %q:\n%s", part, steps)
		}
	}
	m.RefusedAs(usererror.SignerUntrusted, logical.PatchOperation, "integrations/gl", map[string]any{"signer": "fin"}, "signers/fin")
	if n := m.CountRequests(func(r oraclesim.Request) bool { return r.Domain }); n != 0 {
		t.Errorf("the domain was asked %d times", n)
	}
	mounttest.Must(t, m.Sim.Pod().Domain.AddApplication(oraclesim.Application{ID: mounttest.Application}))
	m.TrustSigner("fin")
	m.Ok(logical.PatchOperation, "signers/fin", map[string]any{"client_id": mounttest.Application, "scope": scope})
	says(m, "complete", "ok", "The signer works")
	mounttest.AssertFields(t, "its certificate", m.Read("signers/fin/certificate"), map[string]any{"phase": "current", "alias": certificate["alias"]})
}

// A signer that may name users by a pattern only has nobody to name before the first integration. That one brings the user.
func TestTheFirstUserOfAPattern(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Ok(logical.UpdateOperation, "signers/fin", m.SignerFields(nil))
	mounttest.Must(t, m.Sim.Pod().Domain.AddApplication(oraclesim.Application{ID: mounttest.Application}))
	m.TrustSigner("fin")
	checked := m.Ok(logical.UpdateOperation, "signers/fin/check", nil)
	if said := strings.Join(checked.Warnings, " "); !strings.Contains(said, "needs a user") || m.CountRequests(func(r oraclesim.Request) bool { return r.Domain }) != 0 {
		t.Errorf("a check that names nobody says %q", said)
	}
	fields := m.Fields(map[string]any{"signer": "fin"})
	delete(fields, "password")
	m.Ok(logical.UpdateOperation, "integrations/gl", fields)
	says(m, "after the first integration", "ok", "The signer works")
}

// Whatever is wrong in Oracle's console, the message names the place, for a first key as for one that worked.
func TestWhatADomainRefuses(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		spoil  func(m *mounttest.Mount, alias string) error
		places []string
	}{
		"not a trusted partner certificate": {func(m *mounttest.Mount, alias string) error { return m.Sim.Pod().Domain.RemoveCertificate(alias) }, []string{"trusted partner certificates"}},
		"not in the application": {func(m *mounttest.Mount, alias string) error {
			return m.Sim.Pod().Domain.UnassignCertificate(mounttest.Application, alias)
		}, []string{"both in the application"}},
		"the application is not active": {func(m *mounttest.Mount, _ string) error {
			return m.Sim.Pod().Domain.SetApplicationActive(mounttest.Application, false)
		}, []string{"application is active"}},
		"another application": {func(m *mounttest.Mount, _ string) error {
			m.Ok(logical.PatchOperation, "signers/fin", map[string]any{"client_id": "other"})
			return nil
		}, []string{"client_id is right"}},
		"another scope": {func(m *mounttest.Mount, _ string) error {
			m.Ok(logical.PatchOperation, "signers/fin", map[string]any{"scope": "urn:other"})
			return nil
		}, []string{"scope", "copy it again"}},
		"a user who is not there": {func(m *mounttest.Mount, _ string) error {
			m.Ok(logical.PatchOperation, "signers/fin", map[string]any{"allowed_usernames": "NOBODY"})
			return nil
		}, []string{"the user NOBODY exists in this domain"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewTokenMount(t, oraclesim.Switches{})
			mounttest.Must(t, row.spoil(m, m.Read("signers/fin/certificate")["alias"].(string)))
			says(m, "one that worked", "refused", row.places...)

			first := mounttest.NewDomainMount(t, oraclesim.Switches{})
			first.Write()
			mounttest.Must(t, first.Sim.Pod().Domain.AddApplication(oraclesim.Application{ID: mounttest.Application}))
			first.Ok(logical.UpdateOperation, "signers/fin", first.SignerFields(nil))
			first.TrustSigner("fin")
			mounttest.Must(t, row.spoil(first, first.Read("signers/fin/certificate")["alias"].(string)))
			says(first, "the first one", "unproven", row.places...)
		})
	}
}

// A change of what tokens depend on is not called well before the domain was asked.
func TestAChangedSignerIsNotCalledWell(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	changed := m.Ok(logical.PatchOperation, "signers/fin", map[string]any{"scope": "urn:other"}).Data
	if changed["state"] == "ok" || strings.Contains(changed["message"].(string), "The signer works") {
		t.Errorf("with another scope it is %v: %v", changed["state"], changed["message"])
	}
}

// rotate makes one next key, and keeps the current one until the domain trusts it.
func TestRotateASigner(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"signer": "fin"})
	first := m.Read("signers/fin/certificate")["alias"]
	m.Ok(logical.UpdateOperation, "signers/fin/rotate", nil)
	next := m.Read("signers/fin/certificate")
	if next["phase"] != "next" || next["alias"] == first {
		t.Fatalf("the certificate is %v, %v", next["phase"], next["alias"])
	}
	m.Ok(logical.UpdateOperation, "signers/fin/rotate", nil)
	if again := m.Read("signers/fin/certificate"); again["alias"] != next["alias"] {
		t.Error("a second rotate made a third key, though the second may be on its way into Oracle")
	}
	says(m, "not imported", "ok", "Import the next certificate, "+next["alias"].(string))
	m.Restart()
	m.Read("token/gl") // by the current one
	m.TrustSigner("fin")
	says(m, "imported", "ok", "The signer works", "remove it in Oracle's console", first.(string))
	m.Restart()
	m.Read("token/gl")
	if n := len(m.Read("signers/fin")["certificates"].([]any)); n != 2 {
		t.Errorf("it has %d certificates", n)
	}
}

// What is used stays; what is withdrawn binds the next token.
func TestPermissionsOfASigner(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"signer": "fin"})
	m.Read("token/gl")
	m.RefusedAs(usererror.InUse, logical.DeleteOperation, "signers/fin", nil, "gl")
	for field, value := range map[string]any{"allowed_usernames": "API_AP", "allowed_server_hosts": "other.example"} {
		m.Ok(logical.PatchOperation, "signers/fin", map[string]any{field: value})
		m.RefusedAs(usererror.NotPermitted, logical.ReadOperation, "token/gl", nil, field)
		status := m.Read("status/gl")["token"].(map[string]any)
		mounttest.AssertFields(t, field, status, map[string]any{"reason": "not_signed", "severity": "critical"})
		m.Ok(logical.PatchOperation, "signers/fin", map[string]any{field: m.SignerFields(nil)[field]})
		m.Read("token/gl")
	}
	m.RefusedAs(usererror.NotPermitted, logical.UpdateOperation, "integrations/cfo", m.Fields(map[string]any{"username": "CFO", "password": "Victim-Horse-1", "signer": "fin"}))
	m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"signer": nil})
	m.Ok(logical.DeleteOperation, "signers/fin", nil)
	m.Refused(404, logical.ReadOperation, "signers/fin", nil)
	for key := range m.Stored() {
		if strings.HasPrefix(key, "signer/") {
			t.Errorf("%s is still stored", key)
		}
	}
	m.RefusedAs(usererror.MissingReference, logical.PatchOperation, "integrations/gl", map[string]any{"signer": "fin"})
}

// A directory that a signer names stays.
func TestADirectoryOfASigner(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	m.Ok(logical.UpdateOperation, "directories/idm", m.DomainFields(nil))
	m.Ok(logical.PatchOperation, "signers/fin", map[string]any{"directory": "idm"})
	m.RefusedAs(usererror.InUse, logical.DeleteOperation, "directories/idm", nil, "fin")
	m.Ok(logical.PatchOperation, "signers/fin", map[string]any{"directory": nil})
	m.Ok(logical.DeleteOperation, "directories/idm", nil)
}
