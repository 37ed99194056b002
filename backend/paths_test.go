package backend_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

func TestConfig(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Put("config", map[string]any{"allowed_hosts": "abcd.oraclecloud.com", "max_concurrent_checks": 5})
	if warnings := m.Delete("config").Warnings; len(warnings) != 1 {
		t.Errorf("the deletion warns %q, want that it keeps allowed_hosts", warnings)
	}

	config := m.Read("config")
	if diff := cmp.Diff([]string{"abcd.oraclecloud.com"}, config["allowed_hosts"]); diff != "" {
		t.Errorf("allowed_hosts after the deletion (-want +got):\n%s", diff)
	}
	mounttest.AssertExactFields(t, config, map[string]any{
		"max_concurrent_checks":          16,
		"max_concurrent_checks_per_host": 4,
		"disable_automated_sweep":        false,
	})

	m.Put("config", map[string]any{"max_concurrent_checks": 3})
	if config := m.Read("config"); config["max_concurrent_checks"] != 3 || config["max_concurrent_checks_per_host"] != 4 {
		t.Errorf("what was left out was not kept: %v", config)
	}
	m.RefusedAs(usererror.HostNotAllowed, logical.UpdateOperation, "integrations/gl", m.Fields(), "allowed_hosts")
}

func TestRemovedHostGetsNoRequests(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	m.Sim.Pod().ResetLogs()
	m.Put("config", map[string]any{"allowed_hosts": "other.example.com", "force": true})
	if status := m.Read("status/gl"); status["state"] != "unreachable" || status["reason"] != "host_not_allowed" {
		t.Errorf("status answered %v", status)
	}

	m.Put("check/gl", map[string]any{"force": true})
	if requests := m.Sim.Pod().Requests(); len(requests) != 0 {
		t.Errorf("the password left for a host that is not allowed: %v", requests)
	}
	if m.Read("creds/gl")["password"] != mounttest.Password {
		t.Error("creds must be served in every state")
	}
}

func TestPolicies(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Put("policies/night", map[string]any{"check_schedule": "30 2 * * *", "password_max_age": "9999d"})
	night := m.Read("policies/night")
	mounttest.AssertExactFields(t, night, map[string]any{
		"check_schedule":   "30 2 * * *",
		"check_period":     nil,
		"password_max_age": int64(9999 * 86400),
		"hold_period":      int64(86400),
	})

	m.Patch("policies/night", map[string]any{"check_schedule": nil, "password_max_age": nil})
	night = m.Read("policies/night")
	mounttest.AssertExactFields(t, night, map[string]any{
		"check_schedule":   nil,
		"check_period":     int64(900),
		"password_max_age": int64(90 * 86400),
	})

	m.Write(map[string]any{"policy": "night"})
	m.RefusedAs(usererror.InUse, logical.DeleteOperation, "policies/night", nil, "gl")
	m.Patch("integrations/gl", map[string]any{"policy": nil})
	m.Delete("policies/night")
	m.Refused(404, logical.ReadOperation, "policies/night", nil)

	m.Put("policies/default", map[string]any{"check_period": 60})
	m.Delete("policies/default")
	if got := m.Read("policies/default")["check_period"]; got != int64(900) {
		t.Errorf("deleted, the default policy checks every %v", got)
	}
	if keys := m.List("policies/")["keys"].([]string); len(keys) != 1 || keys[0] != "default" {
		t.Errorf("listed %v", keys)
	}
}

func TestListStatusHasKeyInfo(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	data := m.List("status/")
	row := data["key_info"].(map[string]any)["gl"].(map[string]any)
	for _, name := range []string{"state", "severity", "username", "server_url", "password_expiry_time", "next_check_time"} {
		if row[name] == nil {
			t.Errorf("no %s in %v", name, row)
		}
	}
}

func TestLeastPrivilegeReportsExcessModules(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	mounttest.Must(t, m.Sim.Pod().SetPrivilege(mounttest.User, "CM", "denied"))
	m.Write()

	status := m.Put("check/gl", map[string]any{"least_privilege": true}).Data
	if got := fmt.Sprint(status["excess_modules"]); got != "[AP AR FA PA]" {
		t.Errorf("the excess is %v", got)
	}
	if status["state"] != "ok" || len(status["modules"].(map[string]any)) != 1 {
		t.Errorf("what was not selected must not change the state: %v", status)
	}
	if status := m.Put("check/gl", nil).Data; status["excess_modules"] != nil {
		t.Errorf("a check that did not ask shows %v", status["excess_modules"])
	}
}

func TestForceIgnoresHoldButNotBudget(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Second-Horse-9"))
	m.Sim.Pod().ResetLogs()
	for range 20 {
		m.Put("check/gl", nil)
	}
	if n := len(m.Sim.Pod().Logins(mounttest.User)); n != 1 {
		t.Errorf("20 checks spent %d logins", n)
	}

	var last *logical.Response
	for range 20 {
		last = m.Put("check/gl", map[string]any{"force": true})
	}
	if n := len(m.Sim.Pod().Logins(mounttest.User)); n != 3 {
		t.Errorf("with force in a loop %d logins were spent, want the engine's one and the operators' two", n)
	}
	if warnings := strings.Join(last.Warnings, " "); !strings.Contains(warnings, "operator_login_budget") {
		t.Errorf("the last answer warns %q", warnings)
	}

	text := m.RefusedAs(usererror.LoginHeld, logical.PatchOperation, "integrations/gl", map[string]any{"password": "Third-Horse-9"})
	if len(m.Sim.Pod().Logins(mounttest.User)) != 3 {
		t.Errorf("a verified write beyond the budget says %q", text)
	}
}

func TestUsageCountsReaders(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()

	for _, entity := range []string{"a", "a", "b"} {
		req := &logical.Request{Operation: logical.ReadOperation, Path: "creds/gl", Storage: m.Storage, EntityID: entity}
		if _, err := m.Backend.HandleRequest(t.Context(), req); err != nil {
			t.Fatal(err)
		}
	}

	got := m.Read("status/gl")["usage"].(map[string]any)
	mounttest.AssertExactFields(t, got, map[string]any{"reads_24h": int64(3), "readers_24h": 2})
	for _, field := range []string{"last_read_time", "since"} {
		if got[field] == nil {
			t.Errorf("usage = %v, want a time in %s", got, field)
		}
	}
}

func TestReportPagesAndChanges(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t, mounttest.SomeUsers(5)...)
	for i := range 5 {
		m.Put(fmt.Sprintf("integrations/i%d", i), m.Fields(map[string]any{"username": fmt.Sprintf("API_%d", i)}))
	}

	first := m.ReadWith("report", map[string]any{"limit": "2"})
	second := m.ReadWith("report", map[string]any{"limit": "2", "after": "i1"})
	if got, want := mounttest.ReportNames(first), "i0 i1"; got != want {
		t.Errorf("first page = %q, want %q", got, want)
	}
	if got, want := mounttest.ReportNames(second), "i2 i3"; got != want {
		t.Errorf("second page = %q, want %q", got, want)
	}
	mounttest.AssertExactFields(t, first, map[string]any{"full": true})
	mounttest.AssertExactFields(t, first["counts"].(map[string]any), map[string]any{"ok": 5})

	row := first["integrations"].([]any)[0].(map[string]any)
	if row["username"] != "API_0" || row["policy"] != "default" || fmt.Sprint(row["modules_selected"]) != "[GL]" {
		t.Errorf("a row is %v", row)
	}

	m.Delete("integrations/i4")
	m.Put("check/i2", nil)
	changed := m.ReadSince(first["revision"])
	if mounttest.ReportNames(changed) != "i2" || fmt.Sprint(changed["deleted"]) != "[i4]" || changed["full"] != false {
		t.Errorf("changed: %s, deleted %v", mounttest.ReportNames(changed), changed["deleted"])
	}

	m.Restart()
	if after := m.ReadSince(first["revision"]); after["full"] != true || mounttest.ReportNames(after) != "i0 i1 i2 i3" {
		t.Errorf("after a restart: full %v, %s", after["full"], mounttest.ReportNames(after))
	}

	for range 20 { // more changes than the first process made: its revision must still count as foreign
		m.Put("check/i2", nil)
	}
	if after := m.ReadSince(first["revision"]); after["full"] != true {
		t.Error("a revision of another process was taken for one of this")
	}
	m.RefusedAs(usererror.Invalid, logical.ReadOperation, "report", map[string]any{"since": "nonsense"})
	m.RefusedAs(usererror.Invalid, logical.ReadOperation, "report", map[string]any{"limit": 1001})
}

func TestPathsHaveHelpAndSchemas(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	for _, path := range []string{
		"config", "policies/", "policies/x", "integrations/", "integrations/x", "creds/", "creds/x", "connector/x", "check/x",
		"status/", "status/x", "report", "sweep", "info", "directories/", "directories/x", "reconcile/x", "history/x",
	} {
		router := m.Backend.(interface {
			Route(path string) *framework.Path
		})
		p := router.Route(path)
		if p == nil || p.HelpSynopsis == "" || !strings.Contains(p.HelpDescription, "vault ") {
			t.Errorf("%s has no help with an example", path)
			continue
		}

		for operation, handler := range p.Operations {
			properties := handler.Properties()
			if properties.Summary == "" || len(properties.Responses) == 0 || properties.DisplayAttrs == nil {
				t.Errorf("%s %s lacks a summary, a response or an operation id", operation, path)
			}
			if operation != logical.ReadOperation && operation != logical.ListOperation && !properties.ForwardPerformanceStandby {
				t.Errorf("%s %s is not forwarded to the active node", operation, path)
			}
		}

		for name, field := range p.Fields {
			if field.Description == "" {
				t.Errorf("%s: %s has no description", path, name)
			}
			if name != "password" && name != "client_secret" {
				continue
			}
			if field.DisplayAttrs == nil || !field.DisplayAttrs.Sensitive {
				t.Errorf("%s: display attributes of %s = %+v, want Sensitive", path, name, field.DisplayAttrs)
			}
		}
	}
}

func TestInfo(t *testing.T) {
	t.Parallel()
	if info := mounttest.NewMount(t).Read("info"); info["name"] != "test" || info["version"] != "v1.2.3" {
		t.Errorf("info is %v", info)
	}
}
