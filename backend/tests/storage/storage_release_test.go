package storage_test

import (
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// TestStorageOf511a03eOpens opens a mount that commit 511a03e stored. It has a single account with a signer and a proxy, a pair whose
// directory has rotated its own password, a retired password, and a hold.
func TestStorageOf511a03eOpens(t *testing.T) {
	t.Parallel()
	m, written := openGolden(t, "testdata/storage-511a03e.json")
	trustStoredCertificates(m)
	write := func(path string) map[string]any { return m.Ok(logical.UpdateOperation, path, nil).Data }
	wantServed := func(name string, version int) {
		t.Helper()
		creds := m.Read("creds/" + name)
		if !m.Sim.Pod().HasPassword(creds["username"].(string), creds["password"].(string)) || creds["credential_version"] != version {
			t.Errorf("creds/%s has version %v, want version %d with the password that Oracle accepts", name, creds["credential_version"], version)
		}
	}
	ok := map[string]any{"state": "ok", "severity": "ok"}
	for name, version := range written.Versions {
		wantServed(name, version)
		mounttest.AssertFields(t, name+" is opened", m.Read("status/"+name), ok)
		mounttest.AssertFields(t, name+" is checked", write("check/"+name), ok)
		mounttest.AssertFields(t, name+" is rotated", write("rotate/"+name), ok)
		wantServed(name, version+1)
	}
	mounttest.AssertFields(t, "the directory is rotated", write("directories/pod/rotate"), map[string]any{"state": "ok"})
	mounttest.AssertFields(t, "the retired password", write("check/retired"), map[string]any{
		"state": "ok", "access": "token", "password_invalidated": true,
	})
	mounttest.AssertFields(t, "the hold", write("check/held"), map[string]any{"state": "rejected", "held": true, "refused_logins": 1})
	m.Read("token/gl")
	m.Read("token/retired")
	m.Read("connector/gl")
	for _, user := range m.Sim.Pod().States() {
		if user.RefusedInARowMax > 0 {
			t.Errorf("Oracle refused a login of %s", user.Name)
		}
	}
}
