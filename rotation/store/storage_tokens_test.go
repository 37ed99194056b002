package store_test

import (
	"encoding/base64"
	"encoding/json"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// trustStoredCertificates makes the identity domain trust every stored certificate of the signer fin, except those in phase next.
func trustStoredCertificates(m *mounttest.Mount) {
	m.T.Helper()
	var signer struct {
		Keys []struct{ Alias, Phase, Certificate string }
	}
	mounttest.Must(m.T, json.Unmarshal([]byte(m.Stored()["signer/fin"]), &signer))
	mounttest.Must(m.T, m.Sim.Pod().Domain.AddApplication(oraclesim.Application{ID: mounttest.Application}))

	for _, k := range signer.Keys {
		if k.Phase == "next" {
			continue
		}
		der, err := base64.StdEncoding.DecodeString(k.Certificate)
		mounttest.Must(m.T, err)
		mounttest.Must(m.T, m.Sim.Pod().Domain.ImportCertificate(k.Alias, der))
		mounttest.Must(m.T, m.Sim.Pod().Domain.AssignCertificate(mounttest.Application, k.Alias, der))
	}
}

// Storage format 2 adds signers, and integrations that use one. All of it keeps working.
func TestStorageOfFormat2Opens(t *testing.T) {
	t.Parallel()
	m, _ := openGolden(t, "testdata/storage-2.json")
	trustStoredCertificates(m)

	signer := m.Read("signers/fin")
	mounttest.AssertFields(t, "the signer", signer, map[string]any{"state": "ok", "client_id": mounttest.Application, "allowed_usernames": "[API_*]"})
	if n := len(signer["certificates"].([]any)); n != 2 {
		t.Errorf("the signer has %d certificates", n)
	}

	for name, access := range map[string]string{"gl": "both", "ap": "token"} {
		mounttest.AssertFields(t, name+" is opened", m.Read("status/"+name), map[string]any{"state": "ok", "access": access})
		mounttest.AssertFields(t, name+" is checked", m.Put("check/"+name, nil).Data, map[string]any{"state": "ok", "access": access})
		m.Read("token/" + name)
	}

	if creds := m.Read("creds/gl"); !m.Sim.Pod().HasPassword(mounttest.User, creds["password"].(string)) {
		t.Error("creds/gl has a password that is not the live one")
	}

	m.TrustSigner("fin") // the pending certificate
	mounttest.AssertFields(t, "imported", m.Put("signers/fin/check", nil).Data, map[string]any{"state": "ok"})
	mounttest.AssertFields(t, "imported", m.Read("signers/fin/certificate"), map[string]any{"phase": "current"})

	m.Restart()
	m.Read("token/ap")
}

// A mount that has only passwords can be opened by a release that knows only format 1, whatever was done with it. So can a mount whose
// last signer was deleted.
func TestPasswordsStayInFormat1(t *testing.T) {
	t.Parallel()
	assertFormat1 := func(m *mounttest.Mount, what string) {
		t.Helper()
		for key, text := range m.Stored() {
			var entry map[string]any
			if json.Unmarshal([]byte(text), &entry) == nil && entry["storage_version"] != 1.0 {
				t.Errorf("%s: %s is of version %v", what, key, entry["storage_version"])
			}
		}
	}

	for _, w := range mounttest.RotationModes() {
		m := mounttest.NewRotatingMount(t, w, oraclesim.Switches{})
		m.Put("policies/p", map[string]any{"check_period": "2h"})
		m.Rotate()
		m.Check()
		mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Somebody-Elses-1"))
		m.Check()
		assertFormat1(m, string(w))
	}

	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	m.Patch("integrations/gl", map[string]any{"signer": "fin"})
	for key, text := range m.Stored() {
		if later := strings.HasPrefix(key, "signer/") || strings.HasPrefix(key, "integration/"); later != strings.Contains(text, `"storage_version":2`) {
			t.Errorf("with a signer %s is %.40s", key, text)
		}
	}

	m.Patch("integrations/gl", map[string]any{"signer": nil})
	m.Delete("signers/fin")
	assertFormat1(m, "after the last signer")
}
