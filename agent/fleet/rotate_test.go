package fleet

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// slowRotation is a Vault whose rotation is still open when the write returns. Its value holds further fields of the status after that.
type slowRotation string

func (v slowRotation) Client() (*api.Client, error) {
	return api.NewClient(&api.Config{Address: "https://vault.invalid", HttpClient: &http.Client{Transport: v}})
}

func (slowRotation) ReportForbidden() {}

func (v slowRotation) RoundTrip(r *http.Request) (*http.Response, error) {
	fields := `"rotation_phase": "prepared", "credential_version": 1`
	if r.Method == http.MethodGet {
		fields = `"rotation_phase": "idle", ` + string(v)
	}
	body := fmt.Sprintf(`{"data": {"api_level": 99, "state": "ok", "severity": "ok", "reason": "logged_in", %s}}`, fields)
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(body)), Request: r}, nil
}

func TestPasswordStoredDuringWaitIsNoRotation(t *testing.T) {
	t.Parallel()
	for vault, want := range map[slowRotation]Outcome{
		`"credential_version": 2`:                                               Unfinished,
		`"credential_version": 1, "reason": "standby_trouble"`:                  Failed,
		`"credential_version": 2, "last_rotation_time": "2000-01-01T00:00:01Z"`: Done,
	} {
		synctest.Test(t, func(t *testing.T) {
			before := estate.Status{Mount: "erp", Name: "gl", CredentialVersion: 1, RotationPhase: account.PhaseIdle}
			if _, got := (Rotator{Engine: engine.New(vault)}).requestAndAwaitRotation(t.Context(), before, "rotate", nil); got.Outcome != want {
				t.Errorf("status with %s: outcome = %s (%s), want %s", vault, got.Outcome, got.Message, want)
			}
		})
	}
}
