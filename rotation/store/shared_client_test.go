package store_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// withApplication runs body on a mount whose identity domain has an application with Fusion's scope.
func withApplication(t *testing.T, body func(*mounttest.Mount)) {
	t.Helper()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)
		body(m)
	})
}

// directoryWithClient returns the fields of a directory that is stored with the client ID, and without a login.
func directoryWithClient(m *mounttest.Mount, id string) map[string]any {
	return m.DomainFields(map[string]any{"client_id": id, "verify_connection": false})
}

func TestIntegrationDoesNotGetDirectorysClient(t *testing.T) {
	t.Parallel()
	withApplication(t, func(m *mounttest.Mount) {
		m.Put("directories/idm", directoryWithClient(m, mounttest.OAuthID))
		m.Put("integrations/other", m.OAuthFields(map[string]any{"client_id": "other", "verify_connection": false}))
		before := m.Stored()

		for _, more := range []map[string]any{
			nil,
			{"verify_connection": false, "disabled": true},
			{"dry_run": true},
			{"client_id": " " + strings.ToLower(mounttest.OAuthID)},
			{"token_url": strings.ToUpper(m.Sim.DomainURL()) + "/oauth2/v1/token"},
		} {
			m.RefusedAs(usererror.InUse, logical.CreateOperation, "integrations/ap", m.OAuthFields(more), "idm")
		}
		m.RefusedAs(usererror.InUse, logical.PatchOperation, "integrations/other", m.OAuthFields(map[string]any{"replace_user": true}), "idm")
		m.RefusedAs(usererror.InUse, logical.PatchOperation, "integrations/gl", m.OAuthFields(map[string]any{"password": nil, "replace_user": true}))

		if fmt.Sprint(m.Stored()) != fmt.Sprint(before) {
			t.Error("a refused write has changed the storage")
		}
	})
}

func TestDirectoryDoesNotGetIntegrationsClient(t *testing.T) {
	t.Parallel()
	withApplication(t, func(m *mounttest.Mount) {
		m.Put("integrations/ap", m.OAuthFields(nil))
		m.Put("directories/other", m.DomainFields(nil))
		shared := directoryWithClient(m, mounttest.OAuthID)

		m.RefusedAs(usererror.InUse, logical.CreateOperation, "directories/idm", shared, "ap", "role")
		m.RefusedAs(usererror.InUse, logical.PatchOperation, "directories/other", shared, "ap", "role")
	})
}

func TestClientIDMayBeUsedOtherwise(t *testing.T) {
	t.Parallel()
	withApplication(t, func(m *mounttest.Mount) {
		m.Put("integrations/ap", m.OAuthFields(nil))

		m.Put("directories/elsewhere", mounttest.Merge(directoryWithClient(m, mounttest.OAuthID), map[string]any{"url": "https://localhost:1"}))
		m.Put("signers/fin", m.SignerFields(map[string]any{"client_id": mounttest.OAuthID}))

		mounttest.AssertFields(t, "with another domain and a signer", m.Read("status/ap"), map[string]any{"severity": "ok"})
	})
}

// OpenTofu writes independent resources at the same time.
func TestConcurrentWritesShareNoClient(t *testing.T) {
	t.Parallel()
	withApplication(t, func(m *mounttest.Mount) {
		m.WrapStorage(mounttest.On(mounttest.Put, "", func(op *mounttest.Op) error {
			time.Sleep(10 * time.Millisecond)
			return op.Do()
		}))
		m.Advance(time.Second)

		var writes sync.WaitGroup
		writes.Go(func() {
			m.StatusOf(logical.CreateOperation, "integrations/ap", m.OAuthFields(map[string]any{"verify_connection": false}))
		})
		writes.Go(func() {
			m.StatusOf(logical.CreateOperation, "directories/idm", directoryWithClient(m, mounttest.OAuthID))
		})
		writes.Wait()

		hasIntegration := strings.Contains(m.Listed("integrations/"), "ap")
		hasDirectory := strings.Contains(m.Listed("directories/"), "idm")
		if hasIntegration == hasDirectory {
			t.Errorf("stored the integration: %t, the directory: %t; want exactly one of them", hasIntegration, hasDirectory)
		}
	})
}

func TestStoredSharedClientIsServedWithWarning(t *testing.T) {
	t.Parallel()
	withApplication(t, func(m *mounttest.Mount) {
		m.Put("integrations/ap", m.OAuthFields(nil))
		m.Put("directories/idm", directoryWithClient(m, "placeholder"))
		m.Stop()
		stored := m.Stored()
		for key, value := range stored { // as an earlier release stored them
			stored[key] = strings.ReplaceAll(value, "placeholder", mounttest.OAuthID)
		}
		m.RestoreSnapshot(stored)
		m.Advance(time.Second)
		warns := map[string]any{"state": "ok", "severity": "warning", "reason": "configuration_trouble"}
		mounttest.AssertFields(t, "after the upgrade", m.Read("status/ap"), warns)

		// Both can still be changed.
		mounttest.Must(t, m.Sim.Pod().Domain.SetApplicationSecret(mounttest.OAuthID, "idcscs-next"))
		m.Patch("integrations/ap", map[string]any{"disabled": true})
		m.Patch("integrations/ap", map[string]any{"client_secret": "idcscs-next", "disabled": false})
		m.Patch("directories/idm", map[string]any{"client_secret": "idcscs-next", "verify_connection": false, "allowed_usernames": "A,B"})
		m.Advance(time.Second)
		status := m.Read("status/ap")
		mounttest.AssertFields(t, "after changes", status, warns)
		if !m.OracleAccepts(m.Read("creds/ap")) {
			t.Error("the connector cannot log in")
		}

		// The offered command ends the warning, and the report shows that.
		_, _, _, revision := m.Report(nil)
		repair := mounttest.CommandsIn(mounttest.AdviceOf(status))[0]
		own := m.DomainFields(nil)
		m.Ok(repair.Operation, repair.Path, map[string]any{"client_id": own["client_id"], "client_secret": own["client_secret"]})

		mounttest.AssertFields(t, "after the repair", m.Read("status/ap"), map[string]any{"severity": "ok"})
		if changed, _, _, _ := m.Report(revision); !slices.Contains(changed, "ap") {
			t.Errorf("the report has the changes %v, want ap", changed)
		}
		m.RefusedAs(usererror.InUse, logical.PatchOperation, "directories/idm", directoryWithClient(m, mounttest.OAuthID))
	})
}
