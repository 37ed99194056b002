package store_test

import (
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

func TestCorruptRecordIsRebuilt(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	m.Corrupt("record/gl")
	if status := m.Read("status/gl"); status["state"] != "unchecked" {
		t.Errorf("status answered %v", status)
	}
	if status := m.Put("check/gl", nil).Data; status["state"] != "ok" {
		t.Errorf("the check answered %v", status)
	}
}

func TestCorruptIntegrationDoesNotAffectOthers(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t, mounttest.SomeUsers(2)...)
	for name, user := range map[string]string{"a": "API_0", "b": "API_1"} {
		m.Put("integrations/"+name, m.Fields(map[string]any{"username": user}))
	}

	m.Corrupt("integration/a")
	if status := m.Read("status/b"); status["state"] != "ok" {
		t.Errorf("status of the other answered %v", status)
	}
	m.Refused(500, logical.ReadOperation, "creds/a", nil)

	m.Delete("integrations/a")
	m.Put("integrations/a", m.Fields(map[string]any{"username": "API_0"}))
}
