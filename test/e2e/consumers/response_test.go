//go:build e2e

package consumers_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// response is the part of a Vault response that consumers read.
type response struct {
	LeaseID       string         `json:"lease_id"`
	LeaseDuration int            `json:"lease_duration"`
	Renewable     bool           `json:"renewable"`
	Data          map[string]any `json:"data"`
}

// Programs of other projects depend on the shape in testdata/responses.json, so think of them before you change it:
//   - Vault Agent, consul-template and Vault Secrets Operator need ttl and rotation_period as numbers, and last_vault_rotation
//     as RFC 3339 text. Another type makes them panic.
//   - Vault Secrets Operator restarts workloads when a field changes, except those three. As a VaultStaticSecret it compares
//     every field of connector/, which therefore has no ttl.
//   - Vault Proxy would cache a response with a lease, and Vault Agent would try to renew it.
//   - The field names data, metadata, _raw, rotation_schedule, certificate and secret_id have a special meaning to one of these
//     programs, to External Secrets Operator or to the CSI provider.
func TestConsumersGetGoldenResponse(t *testing.T) {
	t.Parallel()
	var golden map[string]response
	e2etest.MustDo(t, json.Unmarshal(e2etest.ReadAll(t, "testdata/responses.json"), &golden))
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	pod := e2etest.StartRotatingPod(t, oraclesim.Switches{})
	password := m.AddRotating(pod, "gl", e2etest.AsPair).Written["password"].(string)
	m.Write("policies/default", e2etest.Fields{"rotation_period": "30d"}).Want(http.StatusNoContent)

	stored := m.Read("creds/gl").Want(http.StatusOK).Text("last_vault_rotation")
	if _, err := time.Parse(time.RFC3339, stored); err != nil {
		t.Fatalf("last_vault_rotation: %v", err)
	}
	m.Write("check/gl", nil).Want(http.StatusOK) // a check must not change the responses
	placeholders := strings.NewReplacer(pod.URL(), "POD", password, "PASSWORD", stored, "TIME")
	got := map[string]response{}
	for _, path := range []string{"creds/gl", "connector/gl"} {
		var r response
		raw := m.Read(path).Want(http.StatusOK).Raw
		e2etest.MustDo(t, json.Unmarshal([]byte(placeholders.Replace(string(raw))), &r))
		got[path] = r
	}
	if diff := cmp.Diff(golden, got); diff != "" {
		t.Errorf("the responses differ (-golden +got):\n%s", diff)
	}
}
