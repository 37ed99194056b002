package backend_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// namedEntries returns the fields of a valid entry of each kind that users name, by the first part of its path.
func namedEntries(m *mounttest.Mount) map[string]map[string]any {
	return map[string]map[string]any{
		"integrations": m.Fields(),
		"policies":     {"check_period": "1h"},
		"directories":  m.DomainFields(nil),
		"signers":      m.SignerFields(nil),
		"moves":        {"server_url": m.Sim.URL(), "new_ca_cert": ""},
	}
}

func TestNewNameAboveTheLimitIsRefused(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	before := m.Stored()

	for _, length := range []int{account.MaxNameLength + 1, 100_000} {
		name := strings.Repeat("q", length)
		for noun, fields := range namedEntries(m) {
			if text := m.RefusedAs(usererror.Invalid, logical.UpdateOperation, noun+"/"+name, fields, "128"); strings.Contains(text, "qq") {
				t.Errorf("the error for %s repeats a name of %d characters", noun, length)
			}
		}
		m.RefusedAs(usererror.Invalid, logical.UpdateOperation, "integrations/"+name, m.Fields(map[string]any{"dry_run": true}), "128")
		m.RefusedAs(usererror.Invalid, logical.PatchOperation, "integrations/"+name, map[string]any{"owner": "me"}, "128")
	}

	if diff := cmp.Diff(before, m.Stored()); diff != "" {
		t.Errorf("the refused writes changed storage (-before +after):\n%s", diff)
	}
	if logins := m.Sim.Pod().Logins(mounttest.User); len(logins) != 0 {
		t.Errorf("got %d logins, want none", len(logins))
	}
}

func TestStoredNameAboveTheLimitKeepsWorking(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	longest := strings.Repeat("q", account.MaxNameLength)
	for noun, fields := range namedEntries(m) {
		m.Put(noun+"/"+longest, fields)
	}

	// Lengthen the names in storage, since no request can do that.
	name := strings.Repeat("z", 5000)
	storage := &logical.InmemStorage{}
	for key, value := range m.Stored() {
		entry := &logical.StorageEntry{Key: strings.ReplaceAll(key, longest, name), Value: []byte(strings.ReplaceAll(value, longest, name))}
		mounttest.Must(t, storage.Put(t.Context(), entry))
	}
	m = m.OtherProcess(storage)

	if got := m.Read("creds/" + name)["password"]; got != mounttest.Password {
		t.Errorf("got the password %v, want the stored one", got)
	}
	if got := m.Put("check/"+name, nil).Data["state"]; got != "ok" {
		t.Errorf("got the state %v after a check, want ok", got)
	}
	m.Patch("integrations/"+name, map[string]any{"owner": "me"})
	m.Put("signers/"+name+"/rotate", nil)

	for noun, fields := range namedEntries(m) {
		m.Put(noun+"/"+name, fields)
		m.Read(noun + "/" + name)
		m.Delete(noun + "/" + name)
		m.RefusedAs(usererror.Invalid, logical.UpdateOperation, noun+"/"+name, fields, "128")
	}
}

func TestValueAboveItsLimitGetsTheLimit(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	longCron := strings.Repeat("0,", 124) + "0 0 * * *"
	longProbe := "GL=latest/ledgersLOV?q=" + strings.Repeat("a", 1024)
	bundle := strings.Repeat(string(m.Sim.CACertPEM()), 400)

	for _, tt := range []struct {
		path   string
		fields map[string]any
		want   []string
	}{
		{"policies/p", map[string]any{"check_schedule": longCron}, []string{"check_schedule", "256 characters"}},
		{"policies/p", map[string]any{"rotation_schedule": longCron}, []string{"rotation_schedule", "256 characters"}},
		{"integrations/gl", m.Fields(map[string]any{"probes": longProbe}), []string{"probes", "1024 characters"}},
		{"integrations/gl", m.Fields(map[string]any{"ca_cert": bundle}), []string{"64 KiB", "only the CA"}},
	} {
		m.RefusedAs(usererror.Invalid, logical.UpdateOperation, tt.path, tt.fields, tt.want...)
	}
}
