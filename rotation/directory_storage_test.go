package rotation_test

import (
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestFailedDirectoryDeleteCanBeRepeated(t *testing.T) {
	t.Parallel()
	for n := 1; n <= 2; n++ {
		m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "")
		healthy := m.Storage
		m.WrapStorage((&mounttest.FailNth{N: n}).Hook)
		m.Refused(500, logical.DeleteOperation, "directories/domain", nil)

		m.Delete("directories/domain")
		m.Storage = healthy
		m.Restart()
		for key := range m.Stored() {
			if strings.HasSuffix(key, "/domain") {
				t.Errorf("left in storage: %s", key)
			}
		}
	}
}

func TestDirectoryWorksWhenHealthCannotBeStored(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	disk := m.WrapStorage(mounttest.FailPuts("health/"))

	answer := m.Put("directories/d", m.DomainFields(nil))
	if text := strings.Join(answer.Warnings, " "); answer.Data["state"] != "unchecked" || !strings.Contains(text, "but not the result of its check") {
		t.Errorf("it answered %v %q", answer.Data, text)
	}

	m.Write(map[string]any{"directory": "d"})
	mounttest.AssertFields(t, "its user", m.Check(), map[string]any{"state": "ok"})
	m.AssertSameAfterRestart("while its health cannot be stored")

	disk.SetHook(nil)
	m.Check()
	mounttest.AssertFields(t, "stored", m.Read("directories/d"), map[string]any{"state": "ok"})
}
