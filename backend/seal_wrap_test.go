package backend_test

import (
	"slices"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Vault Enterprise adds a layer of encryption to the entries that a plugin declares as secret. Every entry with a secret must be
// declared.
func TestEntriesWithSecretsAreSealWrapped(t *testing.T) {
	t.Parallel()
	for _, w := range mounttest.RotationModes() {
		t.Run(string(w), func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewRotatingMount(t, w, oraclesim.Switches{})
			secrets := []string{mounttest.Password, mounttest.StandbyPassword, mounttest.AdminSecret, mounttest.ClientKey}
			m.Put("rotate/gl", nil)

			secrets = append(secrets, m.Read("creds/gl")["password"].(string))
			wrapped, found := m.Backend.SpecialPaths().SealWrapStorage, 0
			for key, value := range m.Stored() {
				if !slices.ContainsFunc(secrets, func(secret string) bool { return strings.Contains(value, secret) }) {
					continue
				}
				found++
				if !slices.ContainsFunc(wrapped, func(prefix string) bool { return strings.HasPrefix(key, prefix) && strings.HasSuffix(prefix, "/") }) {
					t.Errorf("%s holds a secret and is not wrapped: wrapped are %q", key, wrapped)
				}
			}

			if found == 0 || !slices.Contains(wrapped, "fingerprint_key") {
				t.Errorf("%d entries hold a secret; wrapped are %q", found, wrapped)
			}
		})
	}
}
