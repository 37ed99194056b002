//go:build e2e

package consumers_test

import (
	"encoding/json"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// skipsChild matches the setting that makes the provider use its token directly.
var skipsChild = regexp.MustCompile(`(?m)^provider "vault" \{\n(?:  .*\n)*  skip_child_token\s*= true`)

// asProvider returns the mount with the token that the provider would use, given a shipped policy and docs/examples/terraform.
// The provider looks up its token and, unless skip_child_token is set, creates a child token for the run:
// https://github.com/hashicorp/terraform-provider-vault/blob/0040c8aff/internal/provider/meta.go
func asProvider(m e2etest.Mount, policy string) e2etest.Mount {
	m.T.Helper()
	by := m.WithToken(m.Token(policy, false))
	tokens := by.Client.Auth().Token()
	_, err := tokens.LookupSelfWithContext(m.T.Context())
	e2etest.MustDo(m.T, err)
	if skipsChild.Match(e2etest.ReadAll(m.T, filepath.Join("..", "..", "..", "docs", "examples", "terraform", "provider.tf"))) {
		return by
	}

	child, err := tokens.CreateWithContext(m.T.Context(), &api.TokenCreateRequest{DisplayName: "terraform", TTL: "1200s", ExplicitMaxTTL: "1200s"})
	if err != nil {
		m.T.Fatalf("configure the provider with the policy %s: %v", policy, err)
	}
	return by.WithToken(child.Auth.ClientToken)
}

// endpoint sends the same requests as the resource vault_generic_endpoint of the provider hashicorp/vault:
// https://github.com/hashicorp/terraform-provider-vault/blob/31447510c/vault/resource_generic_endpoint.go
type endpoint struct {
	e2etest.Mount
	path               string
	ignoreAbsentFields bool
	writeFields        []string

	state   string            // data_json in the state
	written map[string]string // write_data
}

// apply writes data_json, saves the response fields named in write_fields, and refreshes.
func (e *endpoint) apply(dataJSON string) {
	e.T.Helper()
	e.state = normalised(e.T, dataJSON)
	answered := e.Write(e.path, decoded(e.T, dataJSON))
	if answered.Status != http.StatusOK && answered.Status != http.StatusNoContent {
		e.T.Fatalf("apply of %s: status %d %q", e.path, answered.Status, answered.Errors)
	}

	e.written = map[string]string{}
	for _, name := range e.writeFields {
		if value, found := answered.Data[name]; found {
			e.written[name] = textOf(e.T, value)
		}
	}

	e.refresh()
}

// refresh reads the path into the state. With ignoreAbsentFields, it keeps only the fields that were written.
func (e *endpoint) refresh() {
	e.T.Helper()
	read := e.Read(e.path).Want(http.StatusOK).Data
	if e.ignoreAbsentFields {
		supplied := decoded(e.T, e.state)
		for name := range supplied {
			if value, found := read[name]; found {
				supplied[name] = value
			}
		}
		read = supplied
	}

	raw, err := json.Marshal(read)
	e2etest.MustDo(e.T, err)
	e.state = normalised(e.T, string(raw))
}

// plan describes the drift between a configuration and the state, or returns "" if there is none.
func (e *endpoint) plan(dataJSON string) string {
	e.T.Helper()
	if want := normalised(e.T, dataJSON); want != e.state {
		return "the configuration is\n" + want + "\nand the state\n" + e.state
	}
	return ""
}

func decoded(t *testing.T, text string) (data e2etest.Fields) {
	t.Helper()
	e2etest.MustDo(t, json.Unmarshal([]byte(text), &data))
	return data
}

// normalised returns data_json as the provider stores it: on one line, with sorted keys, and encoded by encoding/json.
func normalised(t *testing.T, text string) string {
	t.Helper()
	return textOf(t, decoded(t, text))
}

func textOf(t *testing.T, value any) string {
	t.Helper()
	if text, isText := value.(string); isText {
		return text
	}
	raw, err := json.Marshal(value)
	e2etest.MustDo(t, err)
	return string(raw)
}

// configurations returns data_json for each path. It has every field that an operator would manage, in the form that a read returns.
func configurations(t *testing.T, pod *oraclesim.Server) map[string]string {
	t.Helper()
	certificate := textOf(t, map[string]string{"ca_cert": strings.TrimSpace(string(pod.CACertPEM()))})
	certificate = certificate[1 : len(certificate)-1]
	return map[string]string{
		"config": `{"allowed_hosts": ["localhost"], "max_concurrent_checks": 8, "max_concurrent_checks_per_host": 2, "disable_automated_sweep": false}`,
		"policies/quarterly": `{"check_period": 7200, "password_max_age": 7776000, "expiry_warning": 1814400, "failure_threshold": 5,
			"login_failure_budget": 1, "operator_login_budget": 1, "operator_login_window": 7200, "hold_period": 86400, "unlock_delay": 1800,
			"rotation_period": 7776000, "rotate_before_expiry": 1209600, "disable_automated_rotation": false, "password_length": 32}`,
		"policies/weekly": `{"check_schedule": "0 6 * * 1-5", "rotation_schedule": "0 3 * * 0", "rotation_window": 7200}`,
		"directories/gl": `{"type": "fusion", "url": "` + pod.URL() + `", "username": "ADMIN_GL",
			"allowed_usernames": ["API_*"], "timeout": 20, ` + certificate + `}`,
		"integrations/gl": `{"server_url": "` + pod.URL() + `", ` + certificate + `, "policy": "quarterly", "directory": "gl", "modules": ["GL", "AP"],
			"timeout": 45, "retry_attempts": 2, "probes": {"GL": "11.13.18.05/ledgersLOV?limit=1"}, "self_managed": false,
			"paused_until": "2099-01-31T00:00:00Z", "pause_reason": "month end"}`,
	}
}

// Terraform must see no drift after an apply, after a second apply, or after a rotation. The integration and its password already
// exist, as docs/consumers.md advises.
func TestTerraformSeesNoDrift(t *testing.T) {
	t.Parallel()
	m, pod := e2etest.NewMount(t, e2etest.SharedVault(t), ""), e2etest.StartRotatingPod(t, oraclesim.Switches{})
	r := m.AddRotating(pod, "gl", e2etest.AsPair)
	all := configurations(t, pod)
	managed := map[string]*endpoint{}
	operator, administrator := asProvider(m, e2etest.OperatorPolicy), asProvider(m, e2etest.AdminPolicy)
	by := map[string]e2etest.Mount{
		"config": administrator, "directories/gl": administrator, "integrations/gl": operator,
		"policies/quarterly": operator, "policies/weekly": operator,
	}

	before := e2etest.Logins(pod, r.Users[0]) + e2etest.Logins(pod, r.Users[1])
	for _, path := range []string{"config", "policies/quarterly", "policies/weekly", "directories/gl", "integrations/gl"} {
		e := &endpoint{Mount: by[path], path: path, ignoreAbsentFields: true, writeFields: []string{"state", "credential_version", "password"}}
		managed[path] = e
		for range 2 {
			e.apply(all[path])
			if drift := e.plan(all[path]); drift != "" {
				t.Errorf("after apply, %s: %s", path, drift)
			}
		}
	}

	// A change of modules is verified by a login, but repeating it is not.
	if n := e2etest.Logins(pod, r.Users[0]) + e2etest.Logins(pod, r.Users[1]) - before; n == 0 || n > 4 {
		t.Errorf("two applies spent %d requests with a password, want those of one verification", n)
	}
	if written := managed["integrations/gl"].written; written["state"] != "paused" || written["credential_version"] != "1" || written["password"] != "" {
		t.Errorf("write_fields of the integration keep %v", written)
	}

	for range 2 {
		m.Write("rotate/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"rotation_phase": "idle"})
		for path, e := range managed {
			e.refresh()
			if drift := e.plan(all[path]); drift != "" {
				t.Errorf("after a rotation, %s: %s", path, drift)
			}
		}
	}

	// A manual change shows as drift, and an apply undoes it without a password.
	m.Patch("integrations/gl", e2etest.Fields{"timeout": 20}).Want(http.StatusOK)
	e := managed["integrations/gl"]
	e.refresh()
	if e.plan(all[e.path]) == "" {
		t.Error("a timeout that was changed by hand is not seen as drift")
	}

	e.apply(all[e.path])
	if e.plan(all[e.path]) != "" {
		t.Error("an apply does not put the timeout right")
	}
	m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"credential_version": 3, "timeout": 45})
}

// The configurations that docs/consumers.md warns of do cause drift.
func TestTerraformPitfallsCauseDrift(t *testing.T) {
	t.Parallel()
	m, pod := e2etest.NewMount(t, e2etest.SharedVault(t), ""), e2etest.StartRotatingPod(t, oraclesim.Switches{})
	r := m.AddRotating(pod, "gl", e2etest.AsPair)

	everything := &endpoint{Mount: m, path: "integrations/gl"}
	everything.apply(`{"timeout": 45}`)
	if everything.plan(`{"timeout": 45}`) == "" {
		t.Error("without ignore_absent_fields there is no drift: say so in docs/consumers.md")
	}
	words := &endpoint{Mount: m, path: "policies/p", ignoreAbsentFields: true}
	words.apply(`{"check_period": "2h"}`)
	if words.plan(`{"check_period": "2h"}`) == "" {
		t.Error("a duration in words is no drift: say so in docs/consumers.md")
	}
	certificate := textOf(t, map[string]string{"ca_cert": string(pod.CACertPEM())})
	lines := &endpoint{Mount: m, path: "directories/gl", ignoreAbsentFields: true}
	lines.apply(certificate)
	if lines.plan(certificate) == "" {
		t.Error("a line break at the end of a certificate is no drift: say so in docs/consumers.md")
	}
	names := &endpoint{Mount: m, path: "integrations/gl", ignoreAbsentFields: true}
	named := textOf(t, map[string]any{"username": r.Users[0], "standby_username": r.Users[1]})
	names.apply(named)
	if names.plan(named) != "" {
		t.Errorf("the user names of a pair: %s", names.plan(named))
	}
	m.Write("rotate/gl", nil).Want(http.StatusOK)
	names.refresh()
	if names.plan(named) == "" {
		t.Error("the user names of a pair are no drift after a rotation: say so in docs/consumers.md")
	}
}

// The provider expects 204 from a delete, and an empty result from a later read, which removes the resource from the state.
func TestTerraformDestroys(t *testing.T) {
	t.Parallel()
	m, _, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	m.Write("policies/p", e2etest.Fields{"check_period": 7200}).Want(http.StatusNoContent)
	for _, path := range []string{"integrations/gl", "policies/p", "directories/absent"} {
		m.Delete(path).Want(http.StatusNoContent)
		if secret, err := m.Client.Logical().ReadWithContext(t.Context(), m.Path+"/"+path); secret != nil || err != nil {
			t.Errorf("after delete, a read of %s gives the provider %v, %v; want neither", path, secret, err)
		}
	}
	m.Delete("config").Want(http.StatusOK)
	m.Read("config").Want(http.StatusOK)
}

// The ephemeral vault_generic_endpoint writes when it is planned and once more when it is applied:
// https://github.com/hashicorp/terraform-provider-vault/blob/31447510c/internal/vault/generic/generic_endpoint_ephemeral.go
func TestTerraformWritesEphemeralPassword(t *testing.T) {
	t.Parallel()
	m, pod := e2etest.NewMount(t, e2etest.SharedVault(t), ""), e2etest.StartRotatingPod(t, oraclesim.Switches{})
	password := e2etest.NewPassword()
	e2etest.MustDo(t, pod.Pod().AddUser(oraclesim.User{Name: "API_GL", Password: password}))
	m.AddFusion(pod, "gl")

	handover := e2etest.Integration(pod, "API_GL", password).With(e2etest.Fields{"directory": "gl"})
	m.Write("integrations/gl", handover).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok", "credential_version": 1})

	once := e2etest.Logins(pod, "API_GL")
	operator := asProvider(m, e2etest.OperatorPolicy)
	operator.Write("integrations/gl", handover).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok", "credential_version": 1})
	if n := e2etest.Logins(pod, "API_GL"); n != once+1 {
		t.Errorf("the second write of the same password sent %d logins, want the one of its check", n-once)
	}

	// After a rotation, the old password in the configuration is refused without a login, and the credential is unchanged.
	m.Write("rotate/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"credential_version": 2})

	for range 3 {
		operator.Write("integrations/gl", handover).Want(http.StatusBadRequest)
	}
	if n := e2etest.Refusals(pod, "API_GL"); n != 0 {
		t.Errorf("three runs with the old password cost %d failed logins, want none", n)
	}

	served := asProvider(m, e2etest.ApplicationPolicy).Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"credential_version": 2})
	if !pod.Pod().HasPassword("API_GL", served.Text("password")) {
		t.Error("creds serves a dead password")
	}
}
