package backend_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// refusals lists invalid writes. Each must change nothing, spend no login, and explain the mistake without repeating a value.
var refusals = map[string]struct {
	path  string
	data  map[string]any
	code  usererror.Code
	field string // the field that the error must name
}{
	"http": {"integrations/gl", map[string]any{"server_url": "http://pod.oraclecloud.com"}, usererror.Invalid, "server_url"},
	"a path in the server url": {
		"integrations/gl",
		map[string]any{"server_url": "https://pod.oraclecloud.com/" + mounttest.Canary},
		usererror.Invalid, "server_url",
	},
	"a login in the server url": {
		"integrations/gl",
		map[string]any{"server_url": "https://u:" + mounttest.Canary + "@pod.oraclecloud.com"},
		usererror.Invalid, "server_url",
	},
	"a server url of another type":  {"integrations/gl", map[string]any{"server_url": map[string]any{"a": mounttest.Canary}}, usererror.Invalid, "server_url"},
	"a host that is not allowed":    {"integrations/gl", map[string]any{"server_url": "https://canary.example"}, usererror.HostNotAllowed, "server_url"},
	"a user name with a colon":      {"integrations/gl", map[string]any{"username": "a:" + mounttest.Canary}, usererror.Invalid, "username"},
	"a user name with a line break": {"integrations/gl", map[string]any{"username": "a\n"}, usererror.Invalid, "username"},
	"an empty user name":            {"integrations/gl", map[string]any{"username": ""}, usererror.Invalid, "username"},
	"a password as an object": {
		"integrations/gl",
		map[string]any{"password": map[string]any{mounttest.Canary: mounttest.Canary}},
		usererror.Invalid, "password",
	},
	"a password as a list":         {"integrations/gl", map[string]any{"password": []any{mounttest.Canary}}, usererror.Invalid, "password"},
	"a password as a number":       {"integrations/gl", map[string]any{"password": json.Number("7799551133")}, usererror.Invalid, "password"},
	"a password with a line break": {"integrations/gl", map[string]any{"password": mounttest.Canary + "\nx"}, usererror.Invalid, "password"},
	"a null password":              {"integrations/gl", map[string]any{"password": nil}, usererror.Invalid, "password"},
	"a password under two names":   {"integrations/gl", map[string]any{"oracle-financials-password": mounttest.Canary}, usererror.Invalid, "password"},
	"an alias of the wrong type": {
		"integrations/gl",
		map[string]any{"oracle-financials-username": []any{mounttest.Canary}},
		usererror.Invalid, "oracle-financials-username",
	},
	"an unknown field":         {"integrations/gl", map[string]any{mounttest.Canary: "x"}, usererror.UnknownField, ""},
	"a mistyped field":         {"integrations/gl", map[string]any{"pasword": mounttest.Canary}, usererror.UnknownField, "password,"},
	"a dash for an underscore": {"integrations/gl", map[string]any{"server-url": mounttest.Canary}, usererror.UnknownField, "server_url,"},
	"a zero timeout":           {"integrations/gl", map[string]any{"timeout": 0}, usererror.Invalid, "timeout"},
	"a timeout too long":       {"integrations/gl", map[string]any{"timeout": "61s"}, usererror.Invalid, "timeout"},
	"a timeout that overflows": {"integrations/gl", map[string]any{"timeout": "430000d"}, usererror.Invalid, "timeout"},
	"a timeout in words":       {"integrations/gl", map[string]any{"timeout": mounttest.Canary}, usererror.Invalid, "timeout"},
	"too many retries":         {"integrations/gl", map[string]any{"retry_attempts": 11}, usererror.Invalid, "retry_attempts"},
	"a fraction of a retry":    {"integrations/gl", map[string]any{"retry_attempts": 1.5}, usererror.Invalid, "retry_attempts"},
	"an unknown module":        {"integrations/gl", map[string]any{"modules": mounttest.Canary}, usererror.Invalid, "modules"},
	"no module":                {"integrations/gl", map[string]any{"modules": ""}, usererror.Invalid, "modules"},
	"a probe with a host": {
		"integrations/gl",
		map[string]any{"probes": map[string]any{"GL": "https://" + mounttest.Canary}},
		usererror.Invalid, "probes",
	},
	"a probe with path traversal":   {"integrations/gl", map[string]any{"probes": map[string]any{"GL": "11/%2e%2e/x"}}, usererror.Invalid, "probes"},
	"a probe of an unknown module":  {"integrations/gl", map[string]any{"probes": map[string]any{mounttest.Canary: "11/x"}}, usererror.Invalid, "probes"},
	"probes as a list of numbers":   {"integrations/gl", map[string]any{"probes": []any{1}}, usererror.Invalid, "probes"},
	"an unknown policy":             {"integrations/gl", map[string]any{"policy": mounttest.Canary}, usererror.MissingReference, "policy"},
	"a malformed certificate":       {"integrations/gl", map[string]any{"ca_cert": mounttest.Canary}, usererror.Invalid, "ca_cert"},
	"a password set in the future":  {"integrations/gl", map[string]any{"password_set_time": "2999-01-01T00:00:00Z"}, usererror.Invalid, "password_set_time"},
	"a time in words":               {"integrations/gl", map[string]any{"password_set_time": mounttest.Canary}, usererror.Invalid, "password_set_time"},
	"a pause without a reason":      {"integrations/gl", map[string]any{"paused_until": "2999-01-01T00:00:00Z"}, usererror.Invalid, "pause_reason"},
	"a reason without a pause":      {"integrations/gl", map[string]any{"pause_reason": mounttest.Canary}, usererror.Invalid, "pause_reason"},
	"a credential version":          {"integrations/gl", map[string]any{"credential_version": 7}, usererror.Invalid, "credential_version"},
	"a cas that does not match":     {"integrations/gl", map[string]any{"cas": 3}, usererror.CASMismatch, "cas"},
	"verify_connection in words":    {"integrations/gl", map[string]any{"verify_connection": mounttest.Canary}, usererror.Invalid, "verify_connection"},
	"a name with a slash":           {"integrations/a/b", nil, usererror.Invalid, "name"},
	"a name with a space":           {"integrations/a b", nil, usererror.Invalid, "name"},
	"a name with two dots":          {"integrations/a..b", nil, usererror.Invalid, "name"},
	"a policy with two dots":        {"policies/a..b", nil, usererror.Invalid, "name"},
	"a directory with two dots":     {"directories/a..", nil, usererror.Invalid, "name"},
	"both schedules":                {"policies/p", map[string]any{"check_period": 60, "check_schedule": "0 6 * * *"}, usererror.Invalid, "check_period"},
	"a period too short":            {"policies/p", map[string]any{"check_period": "59s"}, usererror.Invalid, "check_period"},
	"a cron that panics its parser": {"policies/p", map[string]any{"check_schedule": "TZ=0"}, usererror.Invalid, "check_schedule"},
	"a cron of six fields":          {"policies/p", map[string]any{"check_schedule": "0 0 6 * * *"}, usererror.Invalid, "check_schedule"},
	"a cron that never comes":       {"policies/p", map[string]any{"check_schedule": "0 0 30 2 *"}, usererror.Invalid, "check_schedule"},
	"a login budget of three":       {"policies/p", map[string]any{"login_failure_budget": 3}, usererror.Invalid, "login_failure_budget"},
	"an operator budget of three":   {"policies/p", map[string]any{"operator_login_budget": 3}, usererror.Invalid, "operator_login_budget"},
	"a window too short":            {"policies/p", map[string]any{"operator_login_window": 1}, usererror.Invalid, "operator_login_window"},
	"a hold too short":              {"policies/p", map[string]any{"hold_period": 1}, usererror.Invalid, "hold_period"},
	"a zero threshold":              {"policies/p", map[string]any{"failure_threshold": 0}, usererror.Invalid, "failure_threshold"},
	"a warning longer than the age": {"policies/p", map[string]any{"expiry_warning": "90d"}, usererror.Invalid, "expiry_warning"},
	"a negative age":                {"policies/p", map[string]any{"password_max_age": -1}, usererror.Invalid, "password_max_age"},
	"a field of integrations":       {"policies/p", map[string]any{"password": mounttest.Canary}, usererror.UnknownField, ""},
	"no hosts":                      {"config", map[string]any{"allowed_hosts": ""}, usererror.Invalid, "allowed_hosts"},
	"a url for a host":              {"config", map[string]any{"allowed_hosts": "https://" + mounttest.Canary}, usererror.Invalid, "allowed_hosts"},
	"no workers":                    {"config", map[string]any{"max_concurrent_checks": 0}, usererror.Invalid, "max_concurrent_checks"},
	"a setting of another type": {
		"config",
		map[string]any{"disable_automated_sweep": []any{mounttest.Canary}},
		usererror.Invalid, "disable_automated_sweep",
	},
	"a field for check": {"check/gl", map[string]any{"password": mounttest.Canary}, usererror.UnknownField, ""},
	"force in words":    {"check/gl", map[string]any{"force": mounttest.Canary}, usererror.Invalid, "force"},
	"a long wait":       {"sweep", map[string]any{"wait": 11}, usererror.Invalid, "wait"},
	"a negative limit":  {"sweep", map[string]any{"limit": -1}, usererror.Invalid, "limit"},
}

func TestRefusals(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	before := m.Stored()

	for name, tt := range refusals {
		t.Run(name, func(t *testing.T) {
			data := tt.data
			if strings.HasPrefix(tt.path, "integrations/") {
				data = m.Fields(tt.data)
			}

			text := m.RefusedAs(tt.code, logical.UpdateOperation, tt.path, data, tt.field)
			for _, value := range []string{mounttest.Canary, strings.ToLower(mounttest.Canary), "7799551133", mounttest.Password} {
				if strings.Contains(text, value) {
					t.Errorf("it repeats a value: %q", text)
				}
			}
		})
	}

	if after := m.Stored(); !cmp.Equal(before, after) {
		t.Errorf("a refused write changed storage:\n%s", cmp.Diff(before, after))
	}
	if logins := m.Sim.Pod().Logins(mounttest.User); len(logins) != 0 {
		t.Errorf("refused writes spent %d logins", len(logins))
	}
}

func TestUnknownNames(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	for _, path := range []string{"integrations/no", "creds/no", "connector/no", "status/no", "policies/no"} {
		m.Refused(404, logical.ReadOperation, path, nil)
	}
	m.Refused(404, logical.UpdateOperation, "check/no", nil)
	m.Refused(404, logical.PatchOperation, "integrations/no", map[string]any{"timeout": 5})
	m.Refused(404, logical.PatchOperation, "policies/no", map[string]any{"check_period": 60})
	m.Delete("integrations/no")
	m.Delete("policies/no")
}
