package tokens_test

import (
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// wantSigner checks the signer fin, and asserts that it has the state and that its message contains each of places.
func wantSigner(m *mounttest.Mount, what, state string, places ...string) {
	m.T.Helper()
	signer := m.Put("signers/fin/check", nil).Data
	if signer["state"] != state {
		m.T.Errorf("%s: the signer is %v, not %s (%v)", what, signer["state"], state, signer["message"])
	}
	for _, place := range places {
		if !strings.Contains(mounttest.AdviceOf(signer), place) {
			m.T.Errorf("%s: it says %q, without %q", what, signer["message"], place)
		}
	}
}

// An operator must be able to set up in Oracle's order, in which the certificate is needed before the application exists.
func TestSignerCanBeCreatedBeforeApplication(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Write()
	fields := m.SignerFields(nil)
	scope := fields["scope"]
	delete(fields, "client_id")
	delete(fields, "scope")

	created := m.Put("signers/fin", fields).Data
	mounttest.AssertFields(t, "created", created, map[string]any{"state": "unproven", "client_id": nil})
	wantSigner(m, "without an application", "unproven", "signers/fin/certificate", "client_id and scope")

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
	m.Patch("signers/fin", map[string]any{"client_id": mounttest.Application, "scope": scope})
	wantSigner(m, "complete", "ok", "The signer works")
	mounttest.AssertFields(t, "its certificate", m.Read("signers/fin/certificate"), map[string]any{"phase": "current", "alias": certificate["alias"]})
}

// A signer whose allowed_usernames has only patterns knows no user to check with, until the first integration names one.
func TestSignerWithOnlyPatternsIsVerifiedByFirstIntegration(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Put("signers/fin", m.SignerFields(nil))
	mounttest.Must(t, m.Sim.Pod().Domain.AddApplication(oraclesim.Application{ID: mounttest.Application}))
	m.TrustSigner("fin")

	checked := m.Put("signers/fin/check", nil)
	said := strings.Join(checked.Warnings, " ")
	if !strings.Contains(said, "needs a user") || m.CountRequests(func(r oraclesim.Request) bool { return r.Domain }) != 0 {
		t.Errorf("a check that names nobody says %q", said)
	}

	fields := m.Fields(map[string]any{"signer": "fin"})
	delete(fields, "password")
	m.Put("integrations/gl", fields)
	wantSigner(m, "after the first integration", "ok", "The signer works")
}

// After a change that affects tokens, the signer is not ok until the domain has issued one.
func TestChangedSignerIsNotOKUntilChecked(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	changed := m.Patch("signers/fin", map[string]any{"scope": "urn:other"}).Data
	if changed["state"] == "ok" || strings.Contains(changed["message"].(string), "The signer works") {
		t.Errorf("with another scope it is %v: %v", changed["state"], changed["message"])
	}
}

// rotate creates one next key, and keeps the current key until the domain trusts the new one.
func TestSignerRotationKeepsCurrentKeyUntilNextIsTrusted(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	m.Patch("integrations/gl", map[string]any{"signer": "fin"})
	first := m.Read("signers/fin/certificate")["alias"]
	m.Put("signers/fin/rotate", nil)

	next := m.Read("signers/fin/certificate")
	if next["phase"] != "next" || next["alias"] == first {
		t.Fatalf("the certificate is %v, %v", next["phase"], next["alias"])
	}

	m.Put("signers/fin/rotate", nil)
	if again := m.Read("signers/fin/certificate"); again["alias"] != next["alias"] {
		t.Error("a second rotate made a third key, though the second may be on its way into Oracle")
	}
	wantSigner(m, "not imported", "ok", "shows the next certificate ("+next["alias"].(string))

	m.Restart()
	m.Read("token/gl") // signed with the current key
	m.TrustSigner("fin")
	wantSigner(m, "imported", "ok", "The signer works", "Remove the certificate in Oracle's console", first.(string))

	m.Restart()
	m.Read("token/gl")
	if n := len(m.Read("signers/fin")["certificates"].([]any)); n != 2 {
		t.Errorf("it has %d certificates", n)
	}
}

// A signer that is in use cannot be deleted. A withdrawn permission applies to the next read of a token.
func TestSignerPermissionsAndDeletion(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	m.Patch("integrations/gl", map[string]any{"signer": "fin"})
	m.Read("token/gl")
	m.RefusedAs(usererror.InUse, logical.DeleteOperation, "signers/fin", nil, "gl")

	for field, value := range map[string]any{"allowed_usernames": "API_AP", "allowed_server_hosts": "other.example"} {
		m.Patch("signers/fin", map[string]any{field: value, "force": true})
		m.RefusedAs(usererror.NotPermitted, logical.ReadOperation, "token/gl", nil, field)
		status := m.Read("status/gl")["token"].(map[string]any)
		mounttest.AssertFields(t, field, status, map[string]any{"reason": "not_signed", "severity": "critical"})
		m.Patch("signers/fin", map[string]any{field: m.SignerFields(nil)[field]})
		m.Read("token/gl")
	}

	m.RefusedAs(usererror.NotPermitted, logical.UpdateOperation, "integrations/cfo",
		m.Fields(map[string]any{"username": "CFO", "password": "Victim-Horse-1", "signer": "fin"}))

	m.Patch("integrations/gl", map[string]any{"signer": nil})
	m.Delete("signers/fin")
	m.Refused(404, logical.ReadOperation, "signers/fin", nil)
	for key := range m.Stored() {
		if strings.HasPrefix(key, "signer/") {
			t.Errorf("%s is still stored", key)
		}
	}
	m.RefusedAs(usererror.MissingReference, logical.PatchOperation, "integrations/gl", map[string]any{"signer": "fin"})
}

func TestDirectoryUsedBySignerCannotBeDeleted(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	m.Put("directories/idm", m.DomainFields(nil))
	m.Patch("signers/fin", map[string]any{"directory": "idm"})
	m.RefusedAs(usererror.InUse, logical.DeleteOperation, "directories/idm", nil, "fin")
	m.Patch("signers/fin", map[string]any{"directory": nil})
	m.Delete("directories/idm")
}
